package kernel

import (
	"lightcone/internal/host"
	"lightcone/sim"
)

// AddToDigest makes the digest depend on something that no event shows, such as an exit status. The value must be plain data.
func (m *Machine) AddToDigest(value any) {
	r := sim.NewRand(m.effects, sim.Fingerprint(value))
	m.effects = r.Uint64()
}

// AddToDigest is like [Machine.AddToDigest].
func (c Caller) AddToDigest(value any) { c.p.m.AddToDigest(value) }

// EventDigest returns a hash of the run's events, its scheduling decisions and the bytes that its nodes sent. This is the
// digest in the files of lightcone 0.4.
func (m *Machine) EventDigest() uint64 {
	r := sim.NewRand(m.World.Digest(), uint64(m.content))
	return r.Uint64()
}

// Digest returns a hash of the run. Besides the events, it covers what crashes lost, how processes exited, and the failure
// that ended the run, which may be nil. It leaves out the logs, so that a new log line does not change it.
func (m *Machine) Digest(f *host.Failure) uint64 {
	var ending uint64
	if f != nil && f.Kind != host.DataRace { // the race detector does not report a race every time
		ending = sim.Fingerprint(host.MaskNumbers(f.Symptom))
	}
	if ending == 0 && m.effects == 0 {
		return m.EventDigest()
	}
	r := sim.NewRand(m.EventDigest(), m.effects, ending)
	return r.Uint64()
}
