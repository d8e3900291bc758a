package primarybackup

import (
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// outages times the interruptions of writes, whatever caused them.
type outages struct {
	takeover measure.Stopwatch // runs while no primary can acknowledge a write
	downtime measure.Stopwatch // starts with takeover, and runs until a write is acknowledged
	gap      measure.Stopwatch // runs from the first request or failure, and from each acknowledgment, until the next one

	failed   sim.Time // when the running downtime began
	restored sim.Time // when the last takeover ended

	started bool // a primary has served or a fault has begun; the time before that is startup, not an outage
	writes  bool // clients have issued writes
	owed    bool // a write has been issued since the last acknowledgment
	pending int  // operations of any kind that clients are waiting for
}

// update records whether a write could be acknowledged now.
func (o *outages) update(now sim.Time, available bool) {
	o.started = o.started || available
	down := o.started && !available
	if down == o.takeover.Running() {
		return
	}
	o.takeover.Set(now, down)
	switch {
	case down && !o.downtime.Running():
		o.failed = now
		o.downtime.Start(now)
		o.gap.Start(now)
	case !down && o.failed == now: // the outage took no time
		o.downtime.Set(now, false)
	case !down:
		o.restored = now
	}
}

// waiting reports whether clients are waiting for a response.
func (o *outages) waiting() bool { return o.owed || o.pending > 0 }

// observe follows the faults, the clients' operations and the acknowledgments.
func (o *outages) observe(e *sim.Event) {
	o.started = o.started || measure.StartsFault(e)
	switch note := e.Value.(type) {
	case kv.Invoked:
		o.pending++
		if note.Op.Kind != kv.Get {
			o.writes = true
			o.owed = true
			o.gap.Start(e.Time)
		}
	case kv.Returned:
		o.pending--
	case Acknowledged:
		o.writes = true
		// During an outage, a primary can still acknowledge a write that was in flight, or one whose client cannot hear it.
		if !o.takeover.Running() {
			o.owed = false
			o.downtime.Stop(e.Time)
			o.gap.Stop(e.Time)
			o.gap.Start(e.Time)
		}
	}
}

// downtimes returns the times from each failure until the next write. Without writes, there are none to wait for.
func (o *outages) downtimes(measured measure.Span) measure.Intervals {
	if !o.writes && !o.takeover.Running() {
		return nil
	}
	if o.downtime.Running() && !o.takeover.Running() && !o.waiting() {
		measured.To = o.restored // nobody has tried to write since
	}
	return o.downtime.Intervals(measured)
}

// longestGap returns the longest time without an acknowledged write. Every run ends between two writes, so the last gap
// counts only if it follows a failure, or if clients are waiting and it is already the longest.
func (o *outages) longestGap(measured measure.Span) measure.Length {
	gaps := o.gap.Intervals(measured)
	if len(gaps) == 0 || o.downtime.Running() {
		return gaps.Longest()
	}
	ended := gaps[:len(gaps)-1].Longest()
	if o.waiting() && gaps[len(gaps)-1].Length() > ended.Duration {
		return gaps.Longest()
	}
	return ended
}
