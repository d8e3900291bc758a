package network

import (
	"time"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Asynchronous is the asynchronous timing model: every message arrives after a finite but unbounded delay (Fischer,
// Lynch and Paterson 1985, section 2). Within that rule, a seeded adversary has three tools:
//
//   - It holds back a fraction of the messages for a heavy-tailed time (Held, Tail).
//   - It starves a link, delivering nothing for a while and then everything at once (Starved, Starvation).
//   - It reverses the order of a link's messages within a time window (Reversed, Window). The reversal is exact if
//     Inner's delay is constant.
//
// Each tool is off if its fraction is 0. A message that Inner loses is held back instead, since a reliable link would
// retransmit it. Delays are capped at 100 years. Messages that are still in flight when a run ends do not violate the
// model.
type Asynchronous struct {
	Inner sim.Network // nil delivers instantly

	Held float64   // the fraction of copies held back
	Tail dist.Dist // the extra delay in ns; nil means Pareto with min 100 ms and alpha 1.5 (mean 300 ms, infinite variance)

	Starved    float64       // the fraction of time that each link is starved, less than 1
	Starvation time.Duration // the mean length of a starvation

	Reversed float64       // the fraction of each link's windows that are reversed
	Window   time.Duration // the length of a window

	links links[adversary]
}

// adversary is the adversary's state for one link.
type adversary struct {
	onOff   onOff
	windows uint64 // keys the random choice of reversed windows
}

// Claim returns a claim with no delay bound.
func (n *Asynchronous) Claim() Claim { return Claim{} }

// Route adds the adversary's delays to the copies from Inner.
func (n *Asynchronous) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	first := len(dst)
	dst = routeOne(n.Inner, dst, p, r)
	wait := n.wait(p, r)
	for i := first; i < len(dst); i++ {
		c := &dst[i]
		if r.Bool(n.Held) || c.Cause != sim.Delivered {
			c.Delay = later(c.Delay, n.tail(r))
		}
		c.Delay, c.Cause = later(c.Delay, wait), sim.Delivered
	}
	return dst
}

// wait returns the extra delay that the adversary adds to a message, by starving its link or by reversing the order of
// messages.
func (n *Asynchronous) wait(p *sim.Packet, r *sim.Rand) time.Duration {
	distribution := onOffParams{n.Starved, n.Starvation}
	a, first := n.links.at(p.From, p.To)
	if first {
		a.onOff.begin(distribution, p)
	}
	if first || a.onOff.followReseed(distribution, p) {
		a.windows = a.onOff.r.Uint64()
	}
	var wait time.Duration
	a.onOff.advance(p.Now, distribution)
	if a.onOff.bad {
		wait = a.onOff.until.Sub(p.Now)
	}
	return later(wait, n.reversal(a, p.Now))
}

// reversal returns the delay that makes the messages sent in one time window arrive in reverse order. It mirrors the
// send time about the end of the window.
func (n *Asynchronous) reversal(a *adversary, now sim.Time) time.Duration {
	if n.Window <= 0 {
		return 0
	}
	window, since := now/sim.Time(n.Window), now%sim.Time(n.Window)
	if choice := sim.NewRand(a.windows, uint64(window)); !choice.Bool(n.Reversed) {
		return 0
	}
	return 2 * (n.Window - time.Duration(since))
}

// The default distribution of Tail.
const (
	tailMin   = 100 * time.Millisecond
	tailAlpha = 1.5
)

func (n *Asynchronous) tail(r *sim.Rand) time.Duration {
	if n.Tail == nil {
		return dist.Duration(dist.Pareto{Min: float64(tailMin), Alpha: tailAlpha}, r)
	}
	return dist.Duration(n.Tail, r)
}

// CloneNetwork clones Inner and the state of the links.
func (n *Asynchronous) CloneNetwork() sim.Network {
	c := *n
	c.Inner, c.links = clone(n.Inner), n.links.clone()
	return &c
}

// Validate checks the fractions, and that each nonzero fraction has a duration.
func (n *Asynchronous) Validate() error {
	p := problems{model: "Asynchronous"}
	p.probability("Held", n.Held)
	p.distribution("Tail", n.Tail, true)
	if !(n.Starved >= 0 && n.Starved < 1) {
		p.add("Starved", n.Starved, "a fraction of time in [0, 1)")
	}
	if n.Starved != 0 {
		p.positive("Starvation", n.Starvation)
	}
	p.probability("Reversed", n.Reversed)
	if n.Reversed != 0 {
		p.positive("Window", n.Window)
	}
	return p.join(n.Inner)
}
