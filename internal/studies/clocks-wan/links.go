package clockswan

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/models/dist"
	"lightcone/protocols/clocks"
	"lightcone/sim"
)

// links models the delay of each link: half a round trip, plus independent jitter for each message.
type links struct {
	nodes  int
	base   []time.Duration // by sender and receiver
	jitter dist.Dist       // nil: none
	spread []float64       // its quantiles, ns
	watch  *clocks.Watch   // observes the scenario's own run
}

// linksOf returns the links of a scenario. It refuses settings that the closed form does not cover. The closed form
// needs a latency matrix with jitter, and nodes that never crash or pause.
func linksOf(p *scenario.Plan) (*links, error) {
	s := p.Scenario
	if s.Protocol != "clocks" {
		return nil, fmt.Errorf("protocol is %q, want clocks, whose four stamps are compared", s.Protocol)
	}
	if s.Network.Matrix != "aws" {
		return nil, errors.New("network.matrix is missing, want aws, from which the expected share is computed")
	}
	errs := scenario.Refuse(s, "the expected share is computed from matrix and jitter alone",
		"network.timing", "network.duplicate", "network.reorder", "network.fifo", "network.bandwidth")
	for i := range s.Faults {
		if kind := s.Faults[i].Kind; kind == "crash" || kind == "pause" {
			errs = append(errs, fmt.Errorf("faults[%d] is a %s, want none: the expected share is that of nodes that never stop", i, kind))
		}
	}
	l := &links{nodes: p.Config.Nodes, spread: make([]float64, 400)}
	l.watch = clocks.NewWatch(l.nodes, l.below)
	if s.Network.Jitter != nil {
		l.jitter = s.Network.Jitter.Dist
		for q := range l.spread {
			l.spread[q] = l.jitter.Quantile((float64(q) + 0.5) / float64(len(l.spread)))
		}
	}
	for _, a := range s.Lanes() {
		for _, b := range s.Lanes() {
			rtt, err := s.Matrix().RTT(a, b)
			if err != nil {
				return nil, errors.Join(append(errs, err)...)
			}
			l.base = append(l.base, rtt/2)
		}
	}
	if l.jitter != nil && 1-l.jitter.CDF(float64(clocks.Slowest-slices.Max(l.base))) > 1e-6 {
		errs = append(errs, fmt.Errorf("network.jitter is %s, want a distribution that almost never gives a delay of %v", s.Network.Jitter.Text, clocks.Slowest))
	}
	return l, errors.Join(errs...)
}

// below returns the probability of a delay of less than d.
func (l *links) below(from, to sim.NodeID, d time.Duration) float64 {
	d -= l.base[int(from)*l.nodes+int(to)]
	switch {
	case l.jitter != nil:
		return l.jitter.CDF(float64(d) - 0.5) // a delay is a whole number of nanoseconds: less than d is at most d-1, up to rounding
	case d > 0:
		return 1
	}
	return 0
}
