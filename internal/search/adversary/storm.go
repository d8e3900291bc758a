package adversary

import (
	"math"

	"lightcone/sim"
)

// Storm runs a protocol without faults, and returns the result if its messages keep multiplying. Otherwise it returns nil.
// Virtual time barely advances in a storm, so a run of any length sees only the protocol's first moments.
func (p *Profile) Storm(cfg sim.Config) *sim.Result {
	const (
		maxEvents        = 250_000
		eventsPerMessage = 20 // in a storm, the messages in flight grow in proportion to the events
	)
	nodes := uint64(cfg.Nodes)
	maxInFlight := 1_000_000 + 4*nodes*nodes // all nodes may broadcast at once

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
		if before > 0 && (r.Events > maxEvents+nodes*nodes || inFlight > maxInFlight) {
			return r
		}
		before = inFlight
	}
	return nil
}

// StormRules says which rules may stop the wait for liveness. They read only counts of the run, so a seed has the same verdict on
// every machine, in strict mode or not. A repro stores them, and so keeps its verdict when a rule is added.
type StormRules struct {
	// ByTicks stops a run with far more broadcasts than ticks. Only ticks give such a fixed pace to compare with.
	ByTicks bool `json:"stops-storms,omitzero"`
	// ByGrowth stops a run whose timers keep starting exchanges that never end, whatever its pace is.
	ByGrowth bool `json:"stops-runaways,omitzero"`
}

// gauges returns a gauge for each rule, which starts at the current step.
func (r StormRules) gauges(v sim.View) (gauges []*stormGauge) {
	if r.ByTicks {
		const maxBroadcastsPerTick = 50
		rule := stormRule{shortestWindow: 2500, minRises: 4, maxPerTimeout: maxBroadcastsPerTick, messagesPerUnit: uint64(v.Nodes())}
		gauges = append(gauges, newStormGauge(v, rule))
	}
	if r.ByGrowth {
		// The limit is low, since two nodes of many may be in the storm. So the other conditions must be stricter.
		const maxMessagesPerTimeout = 20
		rule := stormRule{shortestWindow: 4000, minRises: 5, maxPerTimeout: maxMessagesPerTimeout, messagesPerUnit: 1, needsGrowth: true}
		gauges = append(gauges, newStormGauge(v, rule))
	}
	return gauges
}

// stormRule holds the thresholds of a stormGauge.
type stormRule struct {
	shortestWindow uint64 // in events
	minRises       int

	// A window is busy if it has more than maxPerTimeout units of deliveries for each timeout.
	maxPerTimeout   uint64
	messagesPerUnit uint64

	// needsGrowth also requires that timers have kept firing during the rises, and that the deliveries for each timeout have grown
	// by half. A flood that ends by itself has no timers, and a protocol that falls behind a steady load has no growth.
	needsGrowth bool
}

// stormGauge watches a run for messages that multiply. Many messages for each timeout are no proof, since a correct protocol
// may start a round as soon as the last has ended. In a storm, the number in flight also keeps rising. That alone is no proof
// either, since held messages pile up without causing any deliveries.
type stormGauge struct {
	stormRule
	view   sim.View
	length uint64 // of the current window, in events
	end    uint64

	before       sim.Stats // at the start of the window
	fewest       uint64    // the fewest messages in flight during the window, which a burst does not raise
	fewestBefore uint64    // the same for the previous window

	rises     int    // the consecutive busy windows in which that number rose
	firstLoad uint64 // the deliveries for each timeout in the first of them
	timed     int    // those of them in which a timer fired
}

func newStormGauge(v sim.View, rule stormRule) *stormGauge {
	length := max(rule.shortestWindow, v.Events()/2) // a few windows must outlast the burst in which a node catches up
	return &stormGauge{stormRule: rule, view: v, length: length, end: v.Events() + length, before: v.Stats(), fewest: math.MaxUint64}
}

// isStorm must be called after each step, or after each instant.
func (g *stormGauge) isStorm() bool {
	now := g.view.Stats()
	g.fewest = min(g.fewest, now.InFlight)
	if g.view.Events() < g.end {
		return false
	}
	delivered := now.Delivered - g.before.Delivered
	timeouts := now.Timeouts - g.before.Timeouts
	load := delivered / max(timeouts, 1)
	isBusy := delivered/g.messagesPerUnit > g.maxPerTimeout*timeouts
	if isBusy && g.fewest > g.fewestBefore {
		g.addRise(load, timeouts)
	} else {
		g.rises = 0
		g.timed = 0
	}
	if isBusy { // as a storm grows, it takes more events to reach the next timeout
		g.length += g.length / 2
	}
	g.end += g.length
	g.before = now
	g.fewestBefore = g.fewest
	g.fewest = math.MaxUint64

	// The load need not rise in every window, since a window may have only two timeouts.
	hasGrown := g.timed >= g.minRises && load >= g.firstLoad+g.firstLoad/2
	return g.rises >= g.minRises && (hasGrown || !g.needsGrowth)
}

func (g *stormGauge) addRise(load, timeouts uint64) {
	if g.rises == 0 {
		g.firstLoad = load
	}
	g.rises++
	if timeouts > 0 {
		g.timed++
	}
}
