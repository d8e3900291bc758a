// Package text groups the packages that turn values into words for people: plurals, lists, rounding, quoting, suggestions,
// sentences about faults, and the progress line. The layout of the command's output belongs in cmd/internal/cli.
package text
