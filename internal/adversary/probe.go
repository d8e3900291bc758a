package adversary

import "lightcone/sim"

// pilotObservers returns the observers of a run that studies the protocol: the given ones, and the model's probe.
func (m *Model) pilotObservers(own ...sim.Observer) []sim.Observer {
	if m.Probe == nil {
		return own
	}
	return append(own, m.Probe)
}
