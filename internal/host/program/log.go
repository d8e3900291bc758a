package program

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"lightcone/sim"
)

// The limits of a node's log.
const (
	mostWhole    = 16 << 20 // bytes of a log that is kept
	mostRecent   = 64 << 10 // bytes of one that is not
	lastLines    = 10       // in a failure
	longestShown = 1000     // bytes of each of those
)

// nodeLog holds the end of what a node has written to its standard output and error.
type nodeLog struct {
	whole   bool
	writes  []write
	size    int
	dropped int // bytes
}

type write struct {
	at   sim.Time
	text []byte
}

// add keeps text.
func (l *nodeLog) add(at sim.Time, text []byte) {
	limit := mostRecent
	if l.whole {
		limit = mostWhole
	}
	if extra := len(text) - limit; extra > 0 {
		l.dropped += extra
		text = bytes.Clone(text[extra:])
	}
	l.writes = append(l.writes, write{at, text})
	l.size += len(text)
	if l.size <= 2*limit {
		return
	}
	old := 0
	for ; l.size > limit; old++ {
		l.size -= len(l.writes[old].text)
		l.dropped += len(l.writes[old].text)
	}
	l.writes = slices.Delete(l.writes, 0, old)
}

// bytes returns the log, with the time at the start of each line.
func (l *nodeLog) bytes() (out []byte) {
	if l.dropped > 0 {
		out = fmt.Appendf(out, "(%d bytes are left out)\n", l.dropped)
	}
	for _, w := range l.writes {
		for line := range bytes.Lines(w.text) {
			if len(out) == 0 || out[len(out)-1] == '\n' {
				out = fmt.Appendf(out, "%11.6fs ", time.Duration(w.at).Seconds())
			}
			out = append(out, line...)
		}
	}
	return out
}

// last returns the last lines.
func (l *nodeLog) last() (lines []string) {
	all := slices.Collect(bytes.Lines(l.bytes()))
	for _, line := range all[max(len(all)-lastLines, 0):] {
		lines = append(lines, fmt.Sprintf("%.*s", longestShown, bytes.TrimRight(line, "\r\n")))
	}
	return lines
}
