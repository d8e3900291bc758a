package adversary

import (
	"math"

	"lightcone/sim"
)

// Storm runs a protocol without faults, and returns the result if its messages keep multiplying. Otherwise it returns nil.
// Virtual time barely advances in a storm, so a run of any length sees only the protocol's first moments.
func (p *Profile) Storm(cfg sim.Config) *sim.Result {
	const (
		mostEvents       = 250_000
		eventsPerMessage = 20 // in a storm, the messages in flight grow in proportion to the events
	)
	nodes := uint64(cfg.Nodes)
	mostInFlight := 1_000_000 + 4*nodes*nodes // all nodes may broadcast at once

	cfg.Strict = false
	cfg.Properties = nil
	cfg.Observers = p.model.pilotObservers()
	cfg = p.model.calm(cfg, p.settledLatency())
	w, err := sim.New(cfg)
	if err != nil {
		return nil // the runs report it
	}
	defer w.Close()
	var before uint64 // the messages in flight after half as many events
	for steps := p.longest + nodes; w.Steps(steps) == steps; steps = w.View().Events() {
		r := w.Result()
		inFlight := r.Stats.InFlight
		grows := inFlight > before+before/2 && inFlight > r.Events/eventsPerMessage
		if !grows || cfg.Until > 0 && r.Now > cfg.Until {
			return nil
		}
		if before > 0 && (r.Events > mostEvents+nodes*nodes || inFlight > mostInFlight) {
			return r
		}
		before = inFlight
	}
	return nil
}

// stormGauge watches a run for messages that multiply. Many messages for each timeout are no proof, since a correct protocol
// may start a round as soon as the last has ended. In a storm, the number in flight also keeps rising.
type stormGauge struct {
	view   sim.View
	length uint64 // of the current window, in events
	end    uint64

	before       sim.Stats // at the start of the window
	fewest       uint64    // the fewest messages in flight during the window, which a burst does not raise
	fewestBefore uint64    // the same for the previous window
	rises        int       // the consecutive busy windows in which that number rose
}

func newStormGauge(v sim.View) *stormGauge {
	const shortestWindow = 2500
	length := max(shortestWindow, v.Events()/2) // a few windows must outlast the burst in which a node catches up
	return &stormGauge{view: v, length: length, end: v.Events() + length, before: v.Stats(), fewest: math.MaxUint64}
}

// isStorm must be called after each step.
func (g *stormGauge) isStorm() bool {
	const (
		mostBroadcastsPerTick = 50
		leastRises            = 4
	)
	now := g.view.Stats()
	g.fewest = min(g.fewest, now.InFlight)
	if g.view.Events() < g.end {
		return false
	}
	broadcasts := (now.Delivered - g.before.Delivered) / uint64(g.view.Nodes())
	isBusy := broadcasts > mostBroadcastsPerTick*(now.Timeouts-g.before.Timeouts)
	if isBusy && g.fewest > g.fewestBefore {
		g.rises++
	} else {
		g.rises = 0
	}
	if isBusy { // as a storm grows, it takes more events to reach the next timeout
		g.length += g.length / 2
	}
	g.end += g.length
	g.before = now
	g.fewestBefore = g.fewest
	g.fewest = math.MaxUint64
	return g.rises >= leastRises
}
