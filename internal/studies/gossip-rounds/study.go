// Package gossiprounds is a study of how many rounds a rumor takes to reach every node.
package gossiprounds

import (
	"lightcone/experiments/scenario"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/studies"
	"lightcone/internal/sweep"
	"lightcone/models/dist"
	"lightcone/protocols/gossip"
)

// New returns the study. It sweeps the number of nodes for push, pull and push-pull gossip, and compares the mean
// number of rounds with a Markov chain over the number of informed nodes. Asymptotically, push takes log2 n + ln n +
// O(1) rounds (Frieze and Grimmett 1985, Pittel 1987), pull takes log2 n + log2 ln n, and push-pull takes log3 n +
// O(log log n) (Karp et al. 2000).
//
// The protocol supports message loss, slow messages, clock skew and stop rules, but the chain does not model them.
func New(d studies.Declared) scenario.Study {
	return studies.Sweep{Declared: d, Form: expect}
}

// expect returns the mean number of rounds for a point that meets the chain's assumptions.
func expect(_ *sweep.Sweep, _ sweepspec.Point, at *scenario.Scenario) ([]sweepspec.Expectation, error) {
	mode, ok := chainedGossip(at)
	if !ok {
		return nil, nil
	}
	source := "Markov chain"
	if at.Nodes > gossip.ChainExact {
		source = "Markov chain, to 0.001"
	}
	return []sweepspec.Expectation{{Measure: "rounds until all know", Expected: gossip.Rounds(mode, at.Nodes), Within: 0.005, Source: source}}, nil
}

// chainedGossip returns the gossip mode of a scenario, and whether the chain models that scenario.
func chainedGossip(s *scenario.Scenario) (gossip.Mode, bool) {
	p, ok := s.Params.(*gossip.Params)
	if !ok || s.Until != gossip.EverybodyKnows || p.Fanout != 1 || p.Sources != 1 || p.Timing != string(gossip.Aligned) || p.Stop != string(gossip.Never) || s.Network.Latency == nil ||
		!studies.Without(s, "params.bug", "faults", "domains", "network.timing", "network.matrix", "network.jitter", "network.loss", "network.bursts", "network.duplicate",
			"network.reorder", "network.corrupt", "network.bandwidth", "clocks.drift", "clocks.walk", "clocks.sync") {
		return "", false
	}
	if latency, constant := s.Network.Latency.Dist.(dist.Constant); !constant || 2*latency.Value >= float64(p.Round) {
		return "", false
	}
	return gossip.Mode(p.Mode), true
}
