package network

import (
	"fmt"
	"time"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Latency adds a delay sampled from Law, in nanoseconds, to each copy from Inner. Delays are independent, so messages
// overtake each other if the distribution is wider than the gaps between them. Wrap it in [FIFO] to keep them in order.
type Latency struct {
	Inner sim.Network // nil delivers instantly
	Law   dist.Dist   // in ns; negative samples count as 0
}

// Route delays the copies from Inner.
func (n Latency) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	if n.Inner == nil {
		return append(dst, sim.Copy{Delay: dist.Duration(n.Law, r)})
	}
	first := len(dst)
	dst = route(n.Inner, dst, p, r)
	for i := first; i < len(dst); i++ {
		dst[i].Delay = later(dst[i].Delay, dist.Duration(n.Law, r))
	}
	return dst
}

// CloneNetwork clones Inner.
func (n Latency) CloneNetwork() sim.Network { n.Inner = clone(n.Inner); return n }

// Validate checks that Law is set and valid.
func (n Latency) Validate() error {
	p := problems{model: "Latency"}
	p.distribution("Law", n.Law, false)
	return p.join(n.Inner)
}

// Jitter randomizes a base delay: delay = base * Factor + Extra, with both sampled for every copy. The zero Jitter
// leaves the base unchanged.
type Jitter struct {
	Factor dist.Dist // unitless; nil means 1
	Extra  dist.Dist // in ns; nil means 0
}

// delay samples one delay.
func (j Jitter) delay(base time.Duration, r *sim.Rand) time.Duration {
	d := base
	if j.Factor != nil {
		d = scale(base, j.Factor.Sample(r))
	}
	if j.Extra != nil {
		d = later(d, dist.Duration(j.Extra, r))
	}
	return d
}

// scale returns d * by to the nearest nanosecond, in [0, a century].
func scale(d time.Duration, by float64) time.Duration {
	x := float64(float64(d)*by) + 0.5
	switch {
	case !(x >= 1):
		return 0
	case x >= float64(century):
		return century
	}
	return time.Duration(x)
}

func (j Jitter) validate(p *problems) {
	p.distribution("Jitter.Factor", j.Factor, true)
	p.distribution("Jitter.Extra", j.Extra, true)
}

// LatencyMatrix delays each copy according to the locations of its sender and receiver. Delay[a][b] is the one-way
// delay from place a to place b, and Delay[a][a] is the delay between two nodes in place a.
type LatencyMatrix struct {
	Inner  sim.Network       // nil delivers instantly
	Delay  [][]time.Duration // square
	Place  []int             // node i is at Place[i mod len(Place)]; nil means place i mod len(Delay)
	Jitter Jitter
}

// Route delays the copies from Inner.
func (n LatencyMatrix) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	first := len(dst)
	dst = route(n.Inner, dst, p, r)
	base := n.Delay[n.place(p.From)][n.place(p.To)]
	for i := first; i < len(dst); i++ {
		dst[i].Delay = later(dst[i].Delay, n.Jitter.delay(base, r))
	}
	return dst
}

func (n *LatencyMatrix) place(id sim.NodeID) int {
	if len(n.Place) == 0 {
		return int(id) % len(n.Delay)
	}
	return n.Place[int(id)%len(n.Place)]
}

// CloneNetwork clones Inner. The table is immutable and shared.
func (n LatencyMatrix) CloneNetwork() sim.Network { n.Inner = clone(n.Inner); return n }

// Validate checks that the table is square and nonempty, that no delay is negative, and that every place is in range.
func (n LatencyMatrix) Validate() error {
	p := problems{model: "LatencyMatrix"}
	if len(n.Delay) == 0 {
		p.add("Delay", "empty", "at least one place")
	}
	for a, row := range n.Delay {
		if len(row) != len(n.Delay) {
			p.add(fmt.Sprintf("Delay[%d]", a), fmt.Sprintf("%d long", len(row)), fmt.Sprintf("%d, the number of rows", len(n.Delay)))
		}
		for b, d := range row {
			if d < 0 || d > century {
				p.add(fmt.Sprintf("Delay[%d][%d]", a, b), d, "0 to 100 years")
			}
		}
	}
	for i, k := range n.Place {
		if k < 0 || k >= len(n.Delay) {
			p.add(fmt.Sprintf("Place[%d]", i), k, "a row of Delay")
		}
	}
	n.Jitter.validate(&p)
	return p.join(n.Inner)
}
