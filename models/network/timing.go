package network

import (
	"fmt"
	"time"

	"lightcone/sim"
)

// TimingModel is a network that guarantees one of the classical timing assumptions. Its Claim says which, and a
// [Certifier] checks it.
type TimingModel interface {
	sim.Network
	Claim() Claim
}

// Claim is a timing model's guarantee for every message between two nodes. The zero Claim is the asynchronous model, in
// which every message eventually arrives. To claim only FIFO, set EarlyLoss with a GST of sim.Never, which allows any
// loss.
type Claim struct {
	Delta     time.Duration // the bound on the delay; 0 means no bound
	Unknown   bool          // the protocol does not know Delta, which makes a permanent bound partially synchronous
	GST       sim.Time      // when Delta starts to hold; a message sent earlier arrives by GST + Delta
	EarlyLoss bool          // a message sent before GST may also be lost
	FIFO      bool          // no message overtakes an earlier one on its link
}

// Due returns the latest allowed arrival time for a message, or sim.Never if there is no bound.
func (c Claim) Due(sent sim.Time) sim.Time {
	if c.Delta == 0 {
		return sim.Never
	}
	return max(sent, c.GST).Add(c.Delta)
}

func (c Claim) String() string {
	s := "asynchronous"
	switch {
	case c.Delta > 0 && c.GST > 0:
		s = fmt.Sprintf("partially synchronous (Delta %v after GST %v)", c.Delta, c.GST)
	case c.Delta > 0 && c.Unknown:
		s = fmt.Sprintf("partially synchronous (unknown Delta %v)", c.Delta)
	case c.Delta > 0:
		s = fmt.Sprintf("synchronous (Delta %v)", c.Delta)
	}
	if c.FIFO {
		s += ", FIFO"
	}
	return s
}

// keep enforces the delay bound of c on the copies of one message. A late copy arrives at the deadline instead, and so
// does a lost one unless loss is allowed. A real network would achieve this by retransmission.
func (c Claim) keep(copies []sim.Copy, now sim.Time) {
	limit := c.Due(now).Sub(now)
	mayLose := c.EarlyLoss && now < c.GST
	for i := range copies {
		d := &copies[i]
		switch {
		case d.Cause == sim.Delivered:
			d.Delay = min(d.Delay, limit)
		case !mayLose:
			d.Cause, d.Delay = sim.Delivered, limit
		}
	}
}

// Synchronous is the synchronous timing model: every message arrives within a known bound Delta (Dwork, Lynch and
// Stockmeyer 1988, section 1). Links are reliable, so only a crashed receiver misses a message.
//
// Inner proposes each delay. A message that Inner would lose or deliver late arrives after exactly Delta.
type Synchronous struct {
	Inner sim.Network // nil delivers instantly
	Delta time.Duration
}

// Claim guarantees Delta from the start.
func (n Synchronous) Claim() Claim { return Claim{Delta: n.Delta} }

// Route bounds the delays from Inner.
func (n Synchronous) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	first := len(dst)
	dst = routeOne(n.Inner, dst, p, r)
	n.Claim().keep(dst[first:], p.Now)
	return dst
}

// CloneNetwork clones Inner.
func (n Synchronous) CloneNetwork() sim.Network { n.Inner = clone(n.Inner); return n }

// Validate checks that Delta is positive.
func (n Synchronous) Validate() error {
	p := problems{model: "Synchronous"}
	p.positive("Delta", n.Delta)
	return p.join(n.Inner)
}

// PartiallySynchronous is the partially synchronous model of Dwork, Lynch and Stockmeyer (1988, section 1), in both of
// its forms and their combination (Chandra and Toueg 1996, section 9.1):
//
//   - If GST is 0, a bound Delta always holds, but the protocol does not know it. Choose Delta or sample it with
//     [DrawDelta], and do not pass it to the protocol.
//   - If GST is positive, the bound holds only after that global stabilization time, which the protocol does not know
//     either. Choose it or sample it with [DrawGST]. A message sent before GST arrives by GST + Delta or, with
//     EarlyLoss, may be lost by Before.
//
// Before proposes the delays until GST, and Inner afterward. Delays beyond the bound are handled as in [Synchronous].
type PartiallySynchronous struct {
	Inner     sim.Network   // nil delivers instantly
	Before    sim.Network   // the network before GST; nil means Inner
	Delta     time.Duration // the bound on the delay
	GST       sim.Time      // when the bound starts to hold
	EarlyLoss bool          // messages that Before loses stay lost
}

// Claim guarantees Delta from GST on. If GST is 0, Delta is marked as unknown.
func (n PartiallySynchronous) Claim() Claim {
	return Claim{Delta: n.Delta, Unknown: n.GST == 0, GST: n.GST, EarlyLoss: n.EarlyLoss}
}

// Route bounds the delays from Before and Inner.
func (n PartiallySynchronous) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	now := n.Inner
	if p.Now < n.GST && n.Before != nil {
		now = n.Before
	}
	first := len(dst)
	dst = routeOne(now, dst, p, r)
	n.Claim().keep(dst[first:], p.Now)
	return dst
}

// CloneNetwork clones Inner and Before.
func (n PartiallySynchronous) CloneNetwork() sim.Network {
	n.Inner, n.Before = clone(n.Inner), clone(n.Before)
	return n
}

// Validate checks that Delta is positive and GST is finite and not negative.
func (n PartiallySynchronous) Validate() error {
	p := problems{model: "PartiallySynchronous"}
	p.positive("Delta", n.Delta)
	if n.GST < 0 || n.GST == sim.Never {
		p.add("GST", n.GST, "a finite time of 0 or later")
	}
	return p.join(n.Inner, n.Before)
}

// routeOne is like route, but returns a lost copy if inner returns no copies.
func routeOne(inner sim.Network, dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	first := len(dst)
	dst = route(inner, dst, p, r)
	if len(dst) == first {
		dst = append(dst, sim.Copy{Cause: sim.Loss})
	}
	return dst
}

// These keys identify the random streams of DrawDelta and DrawGST.
const (
	forDelta = forOnOff + 1 + iota
	forGST
)

// DrawDelta samples an unknown bound uniformly from [lo, hi], using the run's seed.
func DrawDelta(seed uint64, lo, hi time.Duration) time.Duration {
	r := sim.NewRand(seed, forDelta)
	return r.Duration(lo, hi)
}

// DrawGST samples an unknown global stabilization time uniformly from [lo, hi], using the run's seed.
func DrawGST(seed uint64, lo, hi sim.Time) sim.Time {
	r := sim.NewRand(seed, forGST)
	return sim.Time(r.Duration(time.Duration(lo), time.Duration(hi)))
}
