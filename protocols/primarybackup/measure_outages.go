package primarybackup

import (
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// outages times the interruptions of writes, whatever caused them.
type outages struct {
	takeover    measure.Stopwatch // runs while no primary can acknowledge a write
	downtime    measure.Stopwatch // starts with takeover, and runs until a write is acknowledged or the clients go idle
	betweenAcks measure.Stopwatch // runs from the first request or failure, and from each acknowledgment, until the next one

	failedAt   sim.Time // when the running downtime began
	restoredAt sim.Time // when the last takeover ended

	isPastStartup bool // a primary has served or a fault has begun; the time before that is startup, not an outage
	sawWrites     bool // clients have issued writes

	awaitsAck  map[sim.NodeID]bool // the running clients that have issued a write since the last acknowledgment
	pendingOps map[operation]bool  // the operations of any kind that running clients are waiting for; true if delayed

	delayedOps     int      // the number of pending operations that an outage can hold up: writes, and reads from before its end
	lastDelayedEnd sim.Time // when one of those last ended
}

// operation identifies a client's operation.
type operation struct {
	client sim.NodeID
	id     uint64
}

// idleShare is the longest pause of the clients that counts as downtime, as a share of the downtime before it. Busy
// clients pause between attempts too, and the first write after such a pause may still need to find the new primary.
const idleShare = 0.1

// idleSince applies while a primary is available again (the takeover is over) but no write has ended the downtime yet.
// It returns when the clients stopped waiting, and whether they have been idle since for more than idleShare of the
// downtime. The next write would then measure the clients' think time, and not the recovery.
func (o *outages) idleSince(now sim.Time) (since sim.Time, idle bool) {
	if !o.downtime.Running() || o.takeover.Running() || o.delayedOps > 0 {
		return 0, false
	}
	since = max(o.restoredAt, o.lastDelayedEnd)
	pause := float64(now.Sub(since))
	downtime := float64(since.Sub(o.failedAt))
	// The conversion of the product rules out a fused multiply-add, which would differ between platforms.
	return since, pause > float64(idleShare*downtime)
}

// endDowntimeIfIdle ends the downtime, backdated to when the clients went idle, if they have.
func (o *outages) endDowntimeIfIdle(now sim.Time) {
	if since, idle := o.idleSince(now); idle {
		o.downtime.Stop(since)
	}
}

// endOperation records the end of an operation.
func (o *outages) endOperation(now sim.Time, op operation) {
	if o.pendingOps[op] {
		o.delayedOps--
		o.lastDelayedEnd = now
	}
	delete(o.pendingOps, op)
}

// endOperationsOf ends the operations of a client that has crashed.
func (o *outages) endOperationsOf(now sim.Time, client sim.NodeID) {
	delete(o.awaitsAck, client)
	for op := range o.pendingOps { //det:ok all of them end at the same time
		if op.client == client {
			o.endOperation(now, op)
		}
	}
}

// setAvailable records whether a write could be acknowledged now. A failure starts three stopwatches: takeover runs
// until a primary is available again, downtime until a write is acknowledged, and betweenAcks times every interval
// without an acknowledgment.
func (o *outages) setAvailable(now sim.Time, available bool) {
	o.isPastStartup = o.isPastStartup || available
	down := o.isPastStartup && !available
	if down == o.takeover.Running() {
		return
	}
	o.endDowntimeIfIdle(now) // if the clients went idle after the last outage, a new one must not extend its downtime
	o.takeover.Set(now, down)
	switch {
	case down && !o.downtime.Running():
		o.failedAt = now
		o.downtime.Start(now)
		o.betweenAcks.Start(now)
	case !down && o.failedAt == now: // the outage took no time
		o.downtime.Set(now, false)
	case !down:
		o.restoredAt = now
	}
}

// hasWaitingClients reports whether clients are waiting for a response, or have issued a write since the last acknowledgment.
func (o *outages) hasWaitingClients() bool { return len(o.awaitsAck) > 0 || len(o.pendingOps) > 0 }

// observe follows one event: a fault, the start or end of a client's operation, or the acknowledgment of a write.
func (o *outages) observe(e *sim.Event) {
	o.isPastStartup = o.isPastStartup || measure.StartsFault(e)
	if e.Kind == sim.Crashed {
		o.endOperationsOf(e.Time, e.Node)
	}
	switch note := e.Value.(type) {
	case kv.Invoked:
		o.beginOperation(e.Time, operation{e.Node, note.ID}, note.Op.Kind)
	case kv.Returned:
		o.endOperation(e.Time, operation{e.Node, note.ID})
	case Acknowledged:
		o.onAcknowledged(e.Time)
	}
}

// beginOperation records that a client has invoked an operation. The takeover stopwatch runs while no primary can
// acknowledge a write, and the downtime stopwatch runs on until a primary has done so.
func (o *outages) beginOperation(now sim.Time, op operation, kind kv.Kind) {
	isWrite := kind != kv.Get
	awaitsFirstWrite := o.downtime.Running() && !o.takeover.Running()
	isDelayed := isWrite || !awaitsFirstWrite // the outage does not delay a read that starts after the takeover
	o.pendingOps[op] = isDelayed
	if isDelayed {
		// If the clients were idle until now, that pause was no downtime. This is the last chance to see the pause, since
		// the new operation ends it.
		o.endDowntimeIfIdle(now)
		o.delayedOps++
	}
	if isWrite {
		o.sawWrites = true
		o.awaitsAck[op.client] = true
		o.betweenAcks.Start(now) // unless it is running already
	}
}

// onAcknowledged records that a primary has acknowledged a write. That ends the downtime, and begins the next interval
// between acknowledgments.
func (o *outages) onAcknowledged(now sim.Time) {
	o.sawWrites = true
	// While no primary is available, one can still acknowledge a write that was in flight, or whose client cannot hear it.
	if o.takeover.Running() {
		return
	}
	clear(o.awaitsAck)
	o.downtime.Stop(now)
	o.betweenAcks.Stop(now)
	o.betweenAcks.Start(now)
}

// downtimes returns the times from each failure until the next acknowledged write. The takeover stopwatch runs while no
// primary is available. A run without writes has no downtimes, unless it ends without a primary.
func (o *outages) downtimes(measured measure.Span) measure.Intervals {
	if !o.sawWrites && !o.takeover.Running() {
		return nil
	}
	if since, idle := o.idleSince(measured.To); idle { // the last downtime ended when the clients went idle
		downtime := o.downtime // a copy, since the run may go on
		downtime.Stop(since)
		return downtime.Intervals(measured)
	}
	if o.downtime.Running() && !o.takeover.Running() && !o.hasWaitingClients() {
		measured.To = o.restoredAt // nobody has tried to write since
	}
	return o.downtime.Intervals(measured)
}

// longestGap returns the longest time without an acknowledged write. Every run ends between two writes, so the last gap
// counts only if it follows a failure (the downtime stopwatch is running), or if clients are waiting and it is already
// the longest.
func (o *outages) longestGap(measured measure.Span) measure.Length {
	gaps := o.betweenAcks.Intervals(measured)
	if len(gaps) == 0 || o.downtime.Running() {
		return gaps.Longest()
	}
	lastGap := gaps[len(gaps)-1]
	longestEarlier := gaps[:len(gaps)-1].Longest()
	if o.hasWaitingClients() && lastGap.Length() > longestEarlier.Duration {
		return gaps.Longest()
	}
	return longestEarlier
}
