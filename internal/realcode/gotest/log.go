package gotest

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"lightcone/internal/host/guest"
)

// status is the state of one test in one process.
type status uint8

const (
	running status = iota
	paused         // it has called t.Parallel, and waits for its turn
	passed
	skipped
	failed
	unsimulated // it needs something that the simulation lacks
)

// log is the output of a test binary, by test.
type log struct {
	lines  []string // without their ends
	names  []string // the tests, in the order in which they started
	tests  map[string]*loggedTest
	listed []string
}

type loggedTest struct {
	status    status
	ancestors []string // the outermost first
	parallel  bool
	elapsed   time.Duration
	lines     []string
	marks     []int  // the number of its lines, each time that it was marked as failed
	open      int    // how many have started and not ended
	result    status // of those that have ended
}

// end notes the end of a test. Tests of one name fail if any of them fails, and are skipped if all are.
func (t *loggedTest) end(s status, elapsed time.Duration) {
	if t.result == running || t.result == skipped || s == failed {
		t.result = s
	}
	t.elapsed += elapsed
	if t.open--; t.open <= 0 {
		t.status = t.result
	}
}

var (
	endFrame   = regexp.MustCompile(`^--- (PASS|FAIL|SKIP): (\S+) \(([\d.]+s)\)$`)
	logEntry   = regexp.MustCompile(`^    (\S+\.\w+:\d+): `)
	plainFrame = regexp.MustCompile(`(?m)(=== (RUN  |PAUSE|CONT |NAME ) | *--- (PASS|FAIL|SKIP): |^(PASS|FAIL)$)`)
)

var statusOfFrame = map[string]status{"PASS": passed, "FAIL": failed, "SKIP": skipped}

// Go 1.27 puts these bytes around the messages of t.Error, and escapes them elsewhere.
var errorMarks = strings.NewReplacer("\x1b\x1b", "\x1b", "\x0f", "", "\x0e", "")

// parsePlainLog reads the output of -test.v=true, whose frames have no marker.
func parsePlainLog(output string) *log {
	return parseLog(plainFrame.ReplaceAllString(output, guest.Marker+"$0"))
}

// parseLog reads output with the frames of -test.v=test2json.
func parseLog(output string) *log {
	l := &log{tests: map[string]*loggedTest{}}
	current := ""
	output = colorCode.ReplaceAllString(errorMarks.Replace(output), "")
	for i, part := range strings.Split(output, guest.Marker) {
		rest := part
		if i > 0 {
			frame, after, _ := strings.Cut(part, "\n")
			if next, ok := l.readFrame(frame, current); ok {
				current = next
				rest = after
			}
		}
		for text := range strings.Lines(rest) {
			l.add(current, strings.TrimSuffix(text, "\n"))
		}
	}
	return l
}

func (l *log) add(test, text string) {
	l.lines = append(l.lines, text)
	if t := l.tests[test]; t != nil {
		t.lines = append(t.lines, text)
	}
}

// readFrame applies a frame, and returns the test that the next lines belong to. It reports false for other text.
func (l *log) readFrame(frame, current string) (next string, ok bool) {
	if frame == "PASS" || frame == "FAIL" {
		return "", true
	}
	if m := endFrame.FindStringSubmatch(strings.TrimLeft(frame, " ")); m != nil && l.tests[m[2]] != nil {
		t := l.tests[m[2]]
		elapsed, _ := time.ParseDuration(m[3])
		t.end(statusOfFrame[m[1]], elapsed)
		return m[2], true
	}
	const width = len(guest.FailFrame)
	if len(frame) < width {
		return current, false
	}
	kind, name := frame[:width], frame[width:]
	t := l.tests[name]
	switch {
	case kind == "=== NAME  ":
	case kind == guest.ListFrame:
		if !slices.Contains(l.listed, name) {
			l.listed = append(l.listed, name)
		}
	case kind == "=== RUN   " && t == nil:
		l.names = append(l.names, name)
		l.tests[name] = &loggedTest{open: 1, ancestors: l.ancestors(name)}
	case kind == "=== RUN   ":
		t.status = running
		t.open++
	case kind == guest.FailFrame:
		if t != nil {
			t.marks = append(t.marks, len(t.lines))
		}
	case kind == "=== PAUSE " && t != nil:
		t.status = paused
		t.parallel = true
	case kind == "=== CONT  " && t != nil:
		t.status = running
	default:
		return current, false
	}
	return name, true
}

// ancestors returns the tests that a starting test is a subtest of. Its name alone does not say so, since the name of a
// sibling may have a slash too.
func (l *log) ancestors(name string) (names []string) {
	for i, c := range name {
		if t := l.tests[name[:i]]; c == '/' && t != nil && t.status == running {
			names = append(names, name[:i])
		}
	}
	return names
}

// lacksResultOf reports whether a subtest has no result, although another test has started after it. Under -test.v=true, the
// result waits for the top-level test, and is lost if a later subtest ends the process.
func (l *log) lacksResultOf(name string) bool {
	t := l.tests[name]
	last := l.names[len(l.names)-1]
	isLast := last == name || slices.Contains(l.tests[last].ancestors, name)
	return t.status < passed && len(t.ancestors) > 0 && !isLast
}

// text returns all output, without the frames.
func (l *log) text() string {
	var b strings.Builder
	for _, line := range l.lines {
		b.WriteString(line + "\n")
	}
	return b.String()
}

// innermost returns the tests with a status that have no subtest with that status.
func (l *log) innermost(s status) []string {
	var names []string
	for _, name := range l.names {
		if l.tests[name].status == s {
			names = slices.DeleteFunc(names, func(outer string) bool { return slices.Contains(l.tests[name].ancestors, outer) })
			names = append(names, name)
		}
	}
	return names
}
