package program

import (
	"bytes"
	"iter"
	"slices"
	"strings"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/kernel"
	"lightcone/internal/search"
	"lightcone/sim"
)

// This file finds out why a program has failed, in words that all runs with the same bug share.

var (
	// networkError matches what depends on the moment at which a peer went away, and not on the bug.
	networkError = host.LazyRegexp(`((Get|Head|Post|Put|Patch|Delete) "|(dial|read|write) (tcp|udp)|lookup \S+( on \S+)?: |` +
		`connection (refused|reset)|broken pipe|i/o timeout|context deadline exceeded).*`)
	// filePath matches the names of files, which often include a key or a node.
	filePath = host.LazyRegexp(`(^|[ =])[\w.-]*/[\w./-]*[./][\w./-]*\w`)
	// farewell matches what a server logs on its way out, whatever the reason.
	farewell = host.LazyRegexp(`(?i)\b(shut(ting)? ?down|stopp(ing|ed)|clos(ing|ed)|exit(ing|ed)|terminat(ing|ed)|(good)?bye)\b`)
	// complaint matches a line that reports an error.
	complaint = host.LazyRegexp(`(?i)err\b|error|fatal|fail|cannot|can't|could not|unable|invalid|corrupt|: \w+ \w+ \w`)
)

// CauseOf returns the stable form of an error or a log message.
func CauseOf(message string, peers search.Peers) string {
	line, _, _ := strings.Cut(strings.TrimSpace(message), "\n")
	line = networkError().ReplaceAllString(line, "a network error")
	line = filePath().ReplaceAllString(line, "${1}_")
	return search.CauseOf(peers.Mask(line))
}

// Output is what a node has written to its log at once.
type Output struct {
	At   sim.Time
	Text []byte
}

// Reason returns the message with which a process has explained its exit at a time, or "". log starts with its latest output.
func Reason(log iter.Seq[Output], exit sim.Time) string {
	const recently = 100 * time.Millisecond // an ordinary line from before that is only the last one by chance
	var lastFarewell string
	for out := range log {
		if kernel.IsRemark(out.Text) {
			continue
		}
		for _, line := range slices.Backward(slices.Collect(bytes.Lines(out.Text))) {
			message := search.LogMessage(line)
			isIndented := line[0] == ' ' || line[0] == '\t' // as a stack is
			switch {
			case message == "" || isIndented || meantAsReport.Match(line):
			case complaint().MatchString(message):
				return message
			case farewell().MatchString(message):
				lastFarewell = message
				exit = out.At
			case exit.Sub(out.At) <= recently:
				return message
			default:
				return lastFarewell
			}
		}
	}
	return lastFarewell
}

// Identify sets the cause and the stem of a node's failure. lastLine is that of its log, and reason is the result of [Reason].
func Identify(f *host.Failure, lastLine, reason string, peers search.Peers) {
	switch f.Kind {
	case host.Exit:
		f.Cause = reason
		if f.Logged && lastLine != "" {
			f.Stem = f.Signature()
			f.Site += ": " + lastWords(lastLine)
			f.Cause = search.LogMessage([]byte(lastLine))
		}
	case host.Panic:
		if masked := peers.Mask(f.Signature()); masked != f.Signature() {
			f.Stem = masked
		}
	}
	f.Cause = CauseOf(f.Cause, peers)
}
