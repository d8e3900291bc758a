// Package program runs main packages as nodes. A Go test and a scenario share the command that starts a node, the reports
// that a node writes as JSON lines, and the description of its failure. A [Run] is a whole run of a scenario.
//
// docs/howto/test-a-program.md is the manual.
package program
