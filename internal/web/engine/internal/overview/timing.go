package overview

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/text/prose"
	"lightcone/models/network"
	"lightcone/sim"
)

// Timing compares message delays with the timing model. A message's point is at the time of its send.
type Timing struct {
	Says       string
	Model      string   // the model and its guarantee
	Delta, GST sim.Time // 0 if the model has none

	Delays     Series
	Pending    Series // messages in flight at the end, whose delays are lower bounds
	Lost       Series
	Suspicions Series // when a failure detector began to suspect a node that was running

	firstSuspicion sim.Time
	firstLate      Point // the first message that arrived much later than the network's usual delays allow; its Value is 0 if none did
}

// HasFalseSuspicion reports whether a failure detector has suspected a node that was running.
func (t *Timing) HasFalseSuspicion() bool { return len(t.Suspicions.Points) > 0 }

// FirstEffect returns the time of the first false suspicion, or else that of the first late message, with a sentence about it.
func (t *Timing) FirstEffect() (at sim.Time, says string, ok bool) {
	if t.HasFalseSuspicion() {
		at = t.firstSuspicion
		return at, fmt.Sprintf("At %s, a node that is still running is suspected.", Roughly(at)), true
	}
	at = t.firstLate.At + t.firstLate.Value
	return at, fmt.Sprintf("At %s, a message arrives that was delayed for %s.", Roughly(at), Roughly(t.firstLate.Value)), t.firstLate.Value > 0
}

// claimOf returns the guarantee of a network's timing model, with the values that were sampled for this run.
func claimOf(n sim.Network) (network.Claim, bool) {
	switch n := n.(type) {
	case *network.FIFO:
		return claimOf(n.Inner)
	case network.TimingModel:
		return n.Claim(), true
	}
	return network.Claim{}, false
}

// lacksAdversary reports whether a network is asynchronous in name only. The model turns each lost message into a late one.
func lacksAdversary(n scenario.Network) bool {
	t := n.Timing
	delays := t == nil || t.Held > 0 || t.Starved != nil || t.Reversed != nil
	return !delays && !n.LosesMessages() && t.Model == "asynchronous"
}

// suspicion is the note of a failure detector that has changed its opinion.
type suspicion interface {
	Suspicion() (of sim.NodeID, suspected bool)
}

type timingRecorder struct {
	Timing
	claim    network.Claim
	usual    sim.Time            // the bound on the delays without the timing model
	inFlight map[uint64]sim.Time // the time of each send, by its ID
	stopped  map[sim.NodeID]bool // crashed or paused

	overdue         int // messages that missed the model's bound
	falseSuspicions int
}

func newTimingRecorder(claim network.Claim, usual time.Duration) *timingRecorder {
	return &timingRecorder{
		Timing:   Timing{Model: guarantee(claim), Delta: sim.Time(claim.Delta), GST: claim.GST},
		claim:    claim,
		usual:    sim.Time(usual),
		inFlight: map[uint64]sim.Time{},
		stopped:  map[sim.NodeID]bool{},
	}
}

func guarantee(c network.Claim) string {
	bound := "messages arrive within Δ = " + Roughly(sim.Time(c.Delta))
	switch {
	case c.Delta == 0:
		return "Asynchronous: delays have no bound"
	case c.GST > 0:
		return fmt.Sprintf("Partially synchronous: after the stabilization time GST = %s, %s", Roughly(c.GST), bound)
	case c.Unknown:
		return "Partially synchronous: " + bound + ", but the nodes do not know Δ"
	}
	return "Synchronous: " + bound
}

func (r *timingRecorder) Wants(k sim.Kind) bool { return k != sim.Persist && k != sim.Durable }

func (r *timingRecorder) Observe(e *sim.Event) {
	switch e.Kind {
	case sim.Send:
		if e.From != e.To {
			r.inFlight[e.ID] = e.Time
		}
	case sim.Deliver:
		if sent, ok := r.inFlight[e.Link]; ok {
			delete(r.inFlight, e.Link)
			r.addDelay(&r.Delays, sent, e.Time)
			if r.firstLate.Value == 0 && e.Time-sent > 2*r.usual {
				r.firstLate = Point{At: sent, Value: e.Time - sent}
			}
		}
	case sim.Drop:
		if sent, ok := r.inFlight[e.Link]; ok && e.Copy == 0 {
			delete(r.inFlight, e.Link)
			r.Lost.add(Point{At: sent})
		}
	case sim.Crashed, sim.Paused:
		r.stopped[e.Node] = true
	case sim.Recovered, sim.Resumed:
		r.stopped[e.Node] = false
	case sim.Note:
		r.noted(e)
	}
}

func (r *timingRecorder) addDelay(s *Series, sent, now sim.Time) {
	s.add(Point{At: sent, Value: now - sent})
	if now > r.claim.Due(sent) {
		r.overdue++
	}
}

func (r *timingRecorder) noted(e *sim.Event) {
	note, ok := e.Value.(suspicion)
	if !ok {
		return
	}
	if of, suspected := note.Suspicion(); suspected && !r.stopped[of] {
		if r.falseSuspicions == 0 {
			r.firstSuspicion = e.Time
		}
		r.falseSuspicions++
		r.Suspicions.add(Point{At: e.Time})
	}
}

func (r *timingRecorder) finish(end sim.Time) *Timing {
	for _, id := range slices.Sorted(maps.Keys(r.inFlight)) {
		if sent := r.inFlight[id]; sent < end {
			r.addDelay(&r.Pending, sent, end)
		}
	}
	switch {
	case r.Pending.highest() > r.Delays.highest():
		r.Says = fmt.Sprintf("The slowest message took at least %s, and was still in flight at the end.", Roughly(r.Pending.highest()))
	case len(r.Delays.Points) > 0:
		r.Says = fmt.Sprintf("The slowest message took %s.", Roughly(r.Delays.highest()))
	default:
		r.Says = "No message arrived."
	}
	if r.overdue > 0 {
		r.Says += fmt.Sprintf(" %s missed the bound, which covers only the network and not faults or waiting at a node.", prose.Count(r.overdue, "message"))
	}
	if r.GST >= end && r.GST > 0 {
		r.Says += " The run ends before the network stabilizes."
	}
	if points := r.Suspicions.Points; len(points) > 0 {
		last := points[len(points)-1].At
		r.Says += fmt.Sprintf(" A running node was falsely suspected %s, last at %s.", prose.Count(r.falseSuspicions, "time"), Roughly(last))
	}
	return &r.Timing
}
