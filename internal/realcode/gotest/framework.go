package gotest

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"lightcone/internal/host/guest"
)

// This file reads the failures that test frameworks print by themselves, before they mark the test as failed.

// colorCode matches the escape sequences that color a terminal's text.
var colorCode = regexp.MustCompile("\x1b\\[[0-9;]*m")

// hasGinkgoSuite reports whether a Ginkgo suite has run. Ginkgo refuses to run twice in one process.
func (l *log) hasGinkgoSuite() bool {
	return slices.ContainsFunc(l.lines, func(line string) bool { return strings.HasPrefix(line, "Running Suite: ") })
}

// The parts of a report of Ginkgo 1 or 2.
var (
	// The summary at the end has each failed spec, with its place on the next line.
	ginkgoSummary  = regexp.MustCompile(`(?m)^Summarizing \d+ Failures?:\s+\[[\w!.]+\] (.*?) *\n\s*(.+:\d+)`)
	ginkgoMessages = []*regexp.Regexp{
		regexp.MustCompile(`(?m)^  \[(?:FAILED|PANICKED|TIMEDOUT)\] ((?:.+\n)+?)  In \[`),
		regexp.MustCompile(`(?m)^•\S* (?:Failure|Panic|Timeout).*\n(?:.+\n)+\n((?:.+\n)+)`),
	}
	// The timeline of a spec mentions the failure without its message.
	ginkgoTimeline = regexp.MustCompile(`(?s)Timeline >>.*?<< Timeline`)
)

// printedFailure returns the message and the place of the first failure in a test's output. Both may be empty.
func printedFailure(lines []string) (text, place string) {
	output := ginkgoTimeline.ReplaceAllString(strings.Join(lines, "\n")+"\n", "")
	if spec := ginkgoSummary.FindStringSubmatch(output); spec != nil {
		place = path.Base(spec[2])
		text = place + ": " + strings.Replace(spec[1], "[It] ", "", 1)
		for _, pattern := range ginkgoMessages {
			if m := pattern.FindStringSubmatch(output); m != nil {
				for line := range strings.Lines(m[1]) {
					text += "\n    " + strings.TrimSpace(line)
				}
			}
		}
		return text, place
	}
	if i := printedPanic(lines); i >= 0 {
		return strings.TrimSpace(lines[i]), ""
	}
	return "", ""
}

var stackHeader = regexp.MustCompile(`goroutine \d+ \[running.*\]:$`)

// printedPanic returns the index of the line that precedes the first stack trace, or -1.
func printedPanic(lines []string) int {
	i := slices.IndexFunc(lines, stackHeader.MatchString) - 1
	for i >= 0 && strings.TrimSpace(lines[i]) == "" {
		i--
	}
	return max(i, -1)
}

// printedFrames returns the different frames of a printed stack trace that are in a module's folder.
func printedFrames(lines []string, module string) (frames []string) {
	for i := 1; i < len(lines); i++ {
		file, _, _ := strings.Cut(strings.TrimSpace(lines[i]), " +0x")
		call := strings.TrimSpace(lines[i-1])
		if arguments := strings.LastIndex(call, "("); arguments > 0 && isWithin(file, module) {
			frames = append(frames, path.Base(file)+" in "+guest.ShortName(call[:arguments]))
		}
	}
	return slices.Compact(frames)
}

// gist returns the part of a message that says most in one line.
func gist(message string) string {
	first, rest, _ := strings.Cut(strings.TrimSpace(message), "\n")
	if !strings.HasSuffix(strings.TrimSpace(first), ":") {
		return first
	}
	if at := assertion.FindStringSubmatchIndex(rest); at != nil {
		rest, _, _ = strings.Cut(rest[at[2]:], "\tTest:")
	}
	return strings.Join(strings.Fields(first+" "+rest), " ")
}
