package quorum

import (
	"slices"

	"lightcone/sim"
)

// The methods in this file define how a Byzantine server falsifies messages. Neither store tolerates such a server. It sends
// values that were never written, and its replies carry timestamps higher than any others. Other messages are sent
// unchanged.

// Falsify invents a newer version.
func (m ReadReply) Falsify(sim.NodeID, *sim.Rand) sim.Message {
	latest, _ := newest(m.Versions)
	latest.Value = "made up"
	latest.Deleted = false
	latest.Stamp.Count++
	m.Versions = []Version{latest}
	return m
}

// Falsify changes the values.
func (m Write) Falsify(sim.NodeID, *sim.Rand) sim.Message {
	m.Versions = slices.Clone(m.Versions)
	for i := range m.Versions {
		m.Versions[i].Value = "made up"
	}
	return m
}
