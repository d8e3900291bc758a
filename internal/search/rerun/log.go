package rerun

import (
	"fmt"
	"slices"

	"lightcone/sim"
	"lightcone/sim/trace"
)

// Limits on a Log, in events.
const (
	prefix    = 5_000      // events in a Log from NewLog; the digest covers the rest of the run
	wholeRun  = 50_000_000 // events in a Log that locates a known mismatch, at 8 bytes each
	described = 200_000    // events that are stored in full, so that they can be printed
)

// Log is an observer that remembers the start of a run, so that [Check] can compare reruns with it event by event.
type Log struct {
	limit  int
	hashes []uint64
	events []sim.Event
}

// NewLog returns an empty Log.
func NewLog() *Log { return &Log{limit: prefix} }

// Wants skips badges, which are not part of the digest either.
func (l *Log) Wants(k sim.Kind) bool { return k != sim.BadgeSet }

// Observe remembers an event.
func (l *Log) Observe(e *sim.Event) {
	if len(l.hashes) == l.limit {
		return
	}
	if len(l.hashes) < described {
		if len(l.events) == cap(l.events) { // events are large, and append would grow by only a quarter
			l.events = slices.Grow(l.events, len(l.events)+1)
		}
		l.events = append(l.events, *e)
	}
	l.hashes = append(l.hashes, hash(e))
}

// hash identifies an event. Like strict mode, it includes the contents of sent messages, notes and stored values.
func hash(e *sim.Event) uint64 {
	var content uint64
	if e.Kind == sim.Send || e.Kind == sim.Note || e.Kind == sim.Persist {
		content = sim.Fingerprint(e.Value)
	}
	r := sim.NewRand(content, uint64(e.Time), uint64(e.At), e.Link, uint64(e.Kind)<<32|uint64(uint32(e.Node)), uint64(uint32(e.To)))
	return r.Uint64()
}

// comparison is an observer that finds the first event at which a run differs from a Log.
type comparison struct {
	log     *Log
	equal   int        // the number of events that matched
	differs *sim.Event // the next event, if it did not match
}

func (c *comparison) Wants(k sim.Kind) bool { return c.log.Wants(k) }

func (c *comparison) Observe(e *sim.Event) {
	switch {
	case c.differs != nil || c.equal == c.log.limit:
	case c.equal < len(c.log.hashes) && c.log.hashes[c.equal] == hash(e):
		c.equal++
	default:
		c.differs = new(*e)
	}
}

// describe reports whether the finished run differed from the log, and if so writes the difference to m.
func (c *comparison) describe(m *Mismatch) bool {
	if c.differs == nil && c.equal == len(c.log.hashes) {
		return false
	}
	m.Event, m.One, m.Other = uint64(c.equal)+1, "has ended", "has ended"
	if c.equal < len(c.log.events) {
		m.One = sentence(&c.log.events[c.equal])
	} else if c.equal < len(c.log.hashes) {
		m.One = "has a different event"
	}
	if c.differs != nil {
		m.Other = sentence(c.differs)
	}
	if m.One == m.Other {
		m.Other += " (the value differs in a part that is not printed)"
	}
	return true
}

// sentence describes an event with its time.
func sentence(e *sim.Event) string {
	var r trace.Recorder
	r.Observe(e)
	return fmt.Sprintf("at %v, %s", e.Time, r.Trace().Sentence(0))
}
