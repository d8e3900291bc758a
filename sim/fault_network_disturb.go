package sim

import (
	"errors"
	"time"
)

// Disturb degrades the network until it is healed. It affects messages between the nodes in From and the nodes in To,
// in both directions unless OneWay is set. A fraction Loss of them is lost. The rest are delayed by Delay plus a random
// amount of up to Jitter.
//
// The random choices are keyed by the message's name, so they do not affect any other random choice. If several
// disturbances are active, each one applies.
type Disturb struct {
	Name     string
	From, To []NodeID // nil means all nodes
	OneWay   bool
	Loss     float64       // in [0, 1]
	Delay    time.Duration // at least 0
	Jitter   time.Duration // at least 0
}

// Apply starts the disturbance.
func (a Disturb) Apply(c *Control) { c.beginCondition(a) }

// Label returns the name of the disturbance.
func (a Disturb) Label() string   { return a.Name }
func (a Disturb) subject() NodeID { return Nobody }

func (a Disturb) String() string { return format(a) }

// Validate reports every problem with the action, for a world with the given number of nodes.
func (a Disturb) Validate(nodes int) error {
	err := validate(a, nodes)
	if a.Loss == 0 && a.Delay == 0 && a.Jitter == 0 {
		return errors.Join(err, errors.New("sim: Disturb does nothing, want a Loss, a Delay or a Jitter"))
	}
	return err
}

// updateNetworkModel wraps the world's network if any Disturb is active, and unwraps it otherwise.
func (w *World) updateNetworkModel() {
	w.net.model = w.net.undisturbed
	for i := range w.faults.conditions {
		if _, ok := w.faults.conditions[i].action.(Disturb); ok {
			w.net.model = disturbed{w}
			return
		}
	}
}

// disturbed is a world's network with the active disturbances applied.
type disturbed struct{ w *World }

// Route calls the underlying network, and then applies each Disturb that covers the link to each new copy. Every pair of
// a disturbance and a copy has its own random stream, so the draws from r stay as they would be without the fault.
func (n disturbed) Route(dst []Copy, p *Packet, r *Rand) []Copy {
	first := len(dst)
	dst = n.w.net.undisturbed.Route(dst, p, r)
	keys := make(streamKeys, 0, fewConditions)
	for i := range n.w.faults.conditions {
		cond := &n.w.faults.conditions[i]
		if a, ok := cond.action.(Disturb); ok && cond.coversLink(p.From, p.To, a.OneWay) {
			keys = keys.with(cond)
			for k := first; k < len(dst); k++ {
				numberAndCopy := p.K<<8 | uint64(k-first)&255
				r := NewRand(n.w.cfg.Seed, forCondition, keys.last(), disturbing, uint64(p.From), uint64(p.To), numberAndCopy)
				a.disturb(&dst[k], r)
			}
		}
	}
	return dst
}

// coversLink reports whether the condition applies to messages from one node to another. Unless oneWay is set, its two
// sides count in both directions.
func (cond *condition) coversLink(from, to NodeID, oneWay bool) bool {
	return cond.from.matches(from) && cond.to.matches(to) || !oneWay && cond.from.matches(to) && cond.to.matches(from)
}

// disturb applies the disturbance to one copy of a message.
func (a *Disturb) disturb(c *Copy, r Rand) {
	if r.Bool(a.Loss) && c.Cause == Delivered { // a copy that is already lost keeps its cause
		c.Cause = Loss
	}
	c.Delay += a.Delay
	if a.Jitter > 0 {
		c.Delay += r.Duration(0, a.Jitter)
	}
}
