package scenario

import (
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario/internal/notes"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/meter"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// watchCoordinators returns the source of the warning that all clients used one server, or nil if that cannot decide a figure.
// It can if the store has no leader, and its servers differ in their clocks, their faults or their regions.
func (p *Plan) watchCoordinators() *notes.Coordinators {
	s := p.Scenario
	if !s.keepsHistory() || !s.Clients.Sticky || s.Clients.Near || s.Clients.Closest || len(s.Clients.Script) > 0 {
		return nil // the servers are chosen at random, or by the scenario's author
	}
	isLeaderless := s.Declaration().LeadingRole() == "" && len(p.Instance.Helpers) == 0 && s.NodeCount() > 1
	mayHideStaleReads := p.Instance.Stale && (p.Config.Clock != nil || len(p.Faults) > 0)
	if !isLeaderless || !mayHideStaleReads && s.Network.Matrix == "" {
		return nil
	}
	fix := "clients.spread=true"
	if s.Clients.Spread || s.Clients.Count == 1 {
		fix = "clients.sticky=false"
	}
	return &notes.Coordinators{Servers: s.NodeCount(), From: sim.Time(s.WarmUp), Fix: fix}
}

// sessionCaveats warns if opening sessions distorts the figures.
func (o *Outcome) sessionCaveats(end sim.View) []caveats.Note {
	s := o.Plan.Scenario
	if s.system != nil || s.Clients == nil || !s.Clients.Tokens {
		return nil
	}
	counts := kv.CountsOf(end)
	if counts.WithoutSession == 0 {
		return o.sessionsInTail(counts)
	}
	note := caveats.New(caveats.Setup, s.Protocol+` opens no sessions, but its declaration offers them`).
		More(`, so each operation costs an extra round trip, and a retried write can take effect twice; ` +
			`add Refuses: []string{"tokens"} to the declaration, or use a declare.Store without "tokens" in Offers`)
	return []caveats.Note{note}
}

// sessionsInTail warns if opening sessions decides the 99th percentile of the latency, and that figure leads.
func (o *Outcome) sessionsInTail(counts kv.Counts) []caveats.Note {
	s := o.Plan.Scenario
	if s.Clients.Preregister {
		return nil
	}
	const negligible = 500 // operations per registration; most runs are spared the sorting of their latencies
	if counts.Asked > negligible*counts.Registrations {
		return nil
	}
	list := o.clients().SessionsInTail(s.client(0))
	isTail := func(m result.Measure) bool { return m.Name == meter.TailName || m.Name == meter.OKTailName }
	if list == nil || !slices.ContainsFunc(o.leadingMetrics(), isTail) {
		return nil
	}
	return list
}
