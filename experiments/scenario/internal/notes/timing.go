package notes

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/text/prose"
	"lightcone/models/network"
	"lightcone/sim"
	"lightcone/sim/brief"
)

// tap is a network that shows the decisions of another network to a function.
type tap struct {
	inner sim.Network
	see   func(*sim.Packet, []sim.Copy)
}

func (t tap) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	first := len(dst)
	dst = t.inner.Route(dst, p, r)
	t.see(p, dst[first:])
	return dst
}

func (t tap) CloneNetwork() sim.Network {
	if c, ok := t.inner.(sim.NetworkCloner); ok {
		t.inner = c.CloneNetwork()
	}
	return t
}

// Timing is a Source that says how a timing model changed the delays and losses of the network beneath it.
type Timing struct {
	Until sim.Time // the end of the run, after which a fork of the world may still send messages; 0 if unknown

	claim     network.Claim
	adversary bool // the model adds delays of its own

	messages int
	hastened int           // messages that would have been late
	rescued  int           // messages that would have been lost
	longest  time.Duration // of the delays before the model changed them
}

// Watch returns a network that behaves like n, and shows t the input of its timing model.
func (t *Timing) Watch(n sim.Network) sim.Network {
	if model, ok := n.(network.TimingModel); ok {
		t.claim = model.Claim()
	}
	switch n := n.(type) {
	case *network.FIFO:
		watched := *n
		watched.Inner = t.Watch(n.Inner)
		return &watched
	case network.Synchronous:
		n.Inner = tap{n.Inner, t.count}
		return n
	case network.PartiallySynchronous:
		if n.Before != nil {
			t.adversary = true
			n.Before = tap{n.Before, t.count}
		}
		n.Inner = tap{n.Inner, t.count}
		return n
	case *network.Asynchronous:
		t.adversary = n.Held > 0 || n.Starved > 0 || n.Reversed > 0
		watched := *n
		watched.Inner = tap{n.Inner, t.count}
		return &watched
	}
	return n
}

func (t *Timing) count(p *sim.Packet, copies []sim.Copy) {
	if t.Until > 0 && p.Now > t.Until {
		return
	}
	mayLose := t.claim.EarlyLoss && p.Now < t.claim.GST
	for _, c := range copies {
		t.messages++
		switch {
		case c.Cause == sim.Delivered:
			t.longest = max(t.longest, c.Delay)
			if p.Now.Add(c.Delay) > t.claim.Due(p.Now) {
				t.hastened++
			}
		case !mayLose:
			t.rescued++
		}
	}
}

// Caveats says what the model overrode, or why it had no effect.
func (t *Timing) Caveats(r Run) (list []caveats.Note) {
	all := prose.Count(t.messages, "message")
	if t.hastened > 0 {
		note := caveats.New(caveats.Routine, "network.timing shortened delays")
		if 2*t.hastened > t.messages && t.claim.GST == 0 { // with a gst, long delays are there for the time before it
			note = caveats.New(caveats.Setup, "network.timing shortened most delays").Unless("raise its delta, or lower network.latency")
		}
		list = append(list, note.Detail(
			": %d of %s would have taken up to %v, but delta is %v", t.hastened, all, brief.Time(t.longest), brief.Time(t.claim.Delta)))
	}
	if t.rescued > 0 {
		list = append(list, caveats.New(caveats.Routine, "network.timing prevented message loss").
			Detail(": %d of %s would have been lost, but the model's links are reliable", t.rescued, all))
	}
	// Delays that come close to the bound test it, although the model never has to shorten one.
	reachesBound := t.claim.Delta > 0 && t.claim.GST == 0 && t.longest >= t.claim.Delta/10*9
	if list != nil || t.adversary || reachesBound || t.messages == 0 {
		return list
	}
	return []caveats.Note{caveats.New(caveats.Setup, "network.timing had no effect").Detail(": %s", t.whyIdle(r.End.Now())).
		Unless("remove network.timing")}
}

func (t *Timing) whyIdle(end sim.Time) string {
	switch {
	case t.claim.Delta == 0:
		return "the asynchronous model adds delays only with held, starved or reversed"
	case t.claim.GST >= end:
		return fmt.Sprintf("the run ended before gst, which is %v", brief.Time(t.claim.GST))
	case t.claim.GST > 0:
		return "every message met its bound anyway, and the model adds no delay before gst"
	}
	return fmt.Sprintf("the longest delay was %v, and delta is %v", brief.Time(t.longest), brief.Time(t.claim.Delta))
}

// lateOrLost returns the breach in err if it is of a kind that a fault can cause, and otherwise nil.
func lateOrLost(err error) *network.Breach {
	var b *network.Breach
	if !errors.As(err, &b) || b.Overtaker != 0 {
		return nil
	}
	return b
}

const allowEarlyLoss = "to allow loss before gst, set network.timing.early-loss: true"

func isEarlyLoss(b *network.Breach) bool { return b.Cause != sim.Delivered && b.Sent < b.Claim.GST }

// Overridden returns the note for a breach of the timing model that a fault can cause. ok is false for any other err.
func Overridden(err error) (note caveats.Note, ok bool) {
	b := lateOrLost(err)
	if b == nil {
		return caveats.Note{}, false
	}
	note = caveats.New(caveats.Explanation, "a fault delayed or lost a message that the timing model promises to deliver").
		More(", so guarantees that rest on the model need not hold").
		Detail(" (%s)", strings.TrimPrefix(b.Error(), "network: "))
	if isEarlyLoss(b) {
		note = note.Detail("; %s", allowEarlyLoss)
	}
	return note, true
}

// ExplainBreach adds the cause and the remedy to a violation of the timing model. It returns nil for nil.
func ExplainBreach(err error) error {
	b := lateOrLost(err)
	if b == nil {
		return err
	}
	const cause = "faults and network.drop override the timing model"
	if isEarlyLoss(b) {
		return fmt.Errorf("%w; %s: %s", err, cause, allowEarlyLoss)
	}
	return fmt.Errorf("%w; %s: to allow that, list the checks without timing", err, cause)
}
