// Package runreport has the plots, tables and sentences that show a single run in a report. [Timeline] and [Lanes] plot what
// happened during the run.
package runreport
