// Package amount parses numbers, fractions and durations as people write them, such as 1_000, 1e3, 5%, 10min and 1.5
// hours.
//
//	d, err := amount.Duration("1.5 hours") // 1h30m0s
//	n, err := amount.Whole("1_000")        // 1000
//	p, err := amount.Share("5%")           // 0.05
//
// A duration is one or more numbers, each followed by one of the [Units], with optional spaces: 90s, 1h30m, 2 days 3 h.
// A number uses a decimal point. It may have underscores between digits, leading zeros (010 is ten) and an exponent.
//
// # Rejected input
//
// Numbers with commas, such as 1,5 and 1,000, are rejected, because a comma is a decimal mark in some locales and a
// thousands separator in others. Durations without a unit are rejected too. The error is an *[Error], which says which
// part of the text is wrong and why.
//
// # Out of scope
//
// For distributions of durations, see models/dist. For tables, in which other cells can resolve an ambiguous comma, see
// internal/input/sheet. Months are not supported.
package amount
