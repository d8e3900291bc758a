// Package calibration holds the test of a sweep's statistics against known truths, for rare and frequent events.
// "make calibration" runs it in full.
package calibration
