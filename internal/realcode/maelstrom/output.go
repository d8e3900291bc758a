package maelstrom

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"lightcone/internal/host"
	hosted "lightcone/internal/host/program"
	"lightcone/internal/realcode/maelstrom/internal/cluster"
	"lightcone/internal/search"
	"lightcone/sim"
)

// The limits of a quotation from a node's standard error.
const (
	maxQuotedLines = 12
	maxQuotedBytes = 200
)

var (
	// crashStart matches the line that starts the report of a panic or an exception in Go, Python, JavaScript or Rust.
	crashStart = regexp.MustCompile(`\bpanic(: |ked at )|^fatal error: |^Traceback \(most recent|^Exception in thread|^\w*Error\b.*: `)
	// goCrash matches the reports that start with their message. The others end with it.
	goCrash = regexp.MustCompile(`^(panic|fatal error): `)
	// afterCrash matches the lines that follow the message in JavaScript, Java or Rust.
	afterCrash = regexp.MustCompile(`^(\s|$|}|Node\.js v|note: run with)`)
)

// advice returns the lines that follow a node's failure: the likely cause, and the end of the node's standard error.
func advice(c *cluster.Cluster) string {
	var text string
	f := c.Failure
	if f.Detail != "" {
		text = "\n" + f.Detail
	}
	if int(f.Node) >= len(c.Stderr) {
		return text
	}
	lines := stderrLines(c, f.Node)
	if lines[0] == "" {
		return text + "\nIts standard error is empty."
	}
	first := slices.IndexFunc(lines, goCrash.MatchString)
	if first < 0 {
		first = max(0, len(lines)-maxQuotedLines)
	}
	return text + fmt.Sprintf("\nFrom its standard error (%v.log):", f.Node) + quotation(lines[first:])
}

// causeOf says how a node has misbehaved and, if it has exited, why. It leaves out the messages that the failure quotes.
func causeOf(c *cluster.Cluster) string {
	f := c.Failure
	what := cmp.Or(f.Stem, f.Symptom)
	if f.Kind == host.Exit && int(f.Node) < len(c.Stderr) {
		if reason := hosted.CauseOf(lastComplaint(stderrLines(c, f.Node)), nil); reason != "" {
			return search.Identity(what) + ": " + reason
		}
	}
	return search.CauseOf(what)
}

// lastComplaint returns the message of the panic or exception that ends a node's standard error, or else its last message.
func lastComplaint(lines []string) string {
	if first := slices.IndexFunc(lines, goCrash.MatchString); first >= 0 {
		return lines[first]
	}
	for _, line := range slices.Backward(lines) {
		if !afterCrash.MatchString(line) {
			return search.LogMessage([]byte(line))
		}
	}
	return ""
}

// clues returns the lines that follow a check that did not pass although no node broke the protocol. They quote the
// first panic or exception that a node survived, and the first line that a node did not finish.
func clues(c *cluster.Cluster) string {
	var text string
	for id := range sim.NodeID(c.Nodes) {
		lines := stderrLines(c, id)
		if first := slices.IndexFunc(lines, crashStart.MatchString); first >= 0 {
			text = fmt.Sprintf("\n%v reported a panic or an exception (%[1]v.log):", id) + quotation(lines[first:])
			break
		}
	}
	for id, line := range c.Unfinished {
		if line != "" {
			return text + fmt.Sprintf("\n%v wrote %s without a newline at its end.", sim.NodeID(id), line)
		}
	}
	return text
}

func stderrLines(c *cluster.Cluster, id sim.NodeID) []string {
	return strings.Split(strings.TrimSpace(string(c.Stderr[id])), "\n")
}

// quotation returns the first of the given lines, indented.
func quotation(lines []string) string {
	var b strings.Builder
	for _, line := range lines[:min(len(lines), maxQuotedLines)] {
		fmt.Fprintf(&b, "\n  %.*s", maxQuotedBytes, strings.Map(printable, line))
	}
	return b.String()
}

func printable(r rune) rune {
	if unicode.IsPrint(r) {
		return r
	}
	return ' '
}
