package adversary

import (
	"time"

	"lightcone/sim"
)

// pilotObservers returns the observers of a run that studies the protocol: the given ones, and the model's probe.
func (m *Model) pilotObservers(own ...sim.Observer) []sim.Observer {
	if m.Probe == nil {
		return own
	}
	return append(own, m.Probe)
}

// calm returns the configuration of a run that studies the protocol without faults. Such a run must keep the model too, since
// a handler may fail the test. The latency applies if the test has no network.
func (m *Model) calm(cfg sim.Config, latency time.Duration) sim.Config {
	cfg.Faults = nil
	guard := NewGuard(m)
	cfg.Network = guard.Network(Noise{Latency: latency, Delay: latency}, cfg.Network)
	guard.Prepare(&cfg, Conditions{})
	return cfg
}

// settledLatency returns the longest mean latency that a run has once its faults have ended.
func (p *Profile) settledLatency() time.Duration { return p.Short / 40 }
