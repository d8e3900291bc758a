package program

import (
	"bytes"
	"fmt"
	"iter"
	"slices"
	"time"

	"lightcone/internal/host/kernel"
	"lightcone/sim"
)

// The limits of a node's log.
const (
	maxWhole     = 16 << 20 // bytes of a log that is kept
	maxRecent    = 64 << 10 // bytes of one that is not
	lastLines    = 10       // in a failure
	longestShown = 1000     // bytes of each of those
)

// nodeLog holds the end of what a node has written to its standard output and error.
type nodeLog struct {
	whole   bool
	writes  []Output
	size    int
	dropped int // bytes
}

// add keeps text.
func (l *nodeLog) add(at sim.Time, text []byte) {
	limit := maxRecent
	if l.whole {
		limit = maxWhole
	}
	if extra := len(text) - limit; extra > 0 {
		l.dropped += extra
		text = bytes.Clone(text[extra:])
	}
	l.writes = append(l.writes, Output{at, text})
	l.size += len(text)
	if l.size <= 2*limit {
		return
	}
	old := 0
	for ; l.size > limit; old++ {
		l.size -= len(l.writes[old].Text)
		l.dropped += len(l.writes[old].Text)
	}
	l.writes = slices.Delete(l.writes, 0, old)
}

// bytes returns the log, with the time at the start of each line.
func (l *nodeLog) bytes() (out []byte) {
	if l.dropped > 0 {
		out = fmt.Appendf(out, "(%d bytes are left out)\n", l.dropped)
	}
	for _, w := range l.writes {
		for line := range bytes.Lines(w.Text) {
			if len(out) == 0 || out[len(out)-1] == '\n' {
				out = fmt.Appendf(out, "%11.6fs ", time.Duration(w.At).Seconds())
			}
			out = append(out, line...)
		}
	}
	return out
}

// since returns the output from a time on, starting with the latest.
func (l *nodeLog) since(start sim.Time) iter.Seq[Output] {
	return func(yield func(Output) bool) {
		for _, w := range slices.Backward(l.writes) {
			if w.At < start || !yield(w) {
				return
			}
		}
	}
}

// last returns the last lines, without the reports of failpoints, whose stacks would crowd out the program's own lines.
func (l *nodeLog) last() (lines []string) {
	isHit := func(w Output) bool { return bytes.HasPrefix(w.Text, []byte(kernel.HitPrefix)) }
	own := nodeLog{writes: slices.DeleteFunc(slices.Clone(l.writes), isHit), dropped: l.dropped}
	all := slices.Collect(bytes.Lines(own.bytes()))
	for _, line := range all[max(len(all)-lastLines, 0):] {
		lines = append(lines, fmt.Sprintf("%.*s", longestShown, bytes.TrimRight(line, "\r\n")))
	}
	return lines
}
