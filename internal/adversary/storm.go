package adversary

import "lightcone/sim"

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
	cfg.Faults = nil
	cfg.Network = p.model.Ordered(NewGuard(p.model).Network(Noise{Latency: p.Short / 40}, cfg.Network))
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
