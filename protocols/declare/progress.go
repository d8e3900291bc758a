package declare

import (
	"time"

	"lightcone/sim"
)

// Progress is a protocol's liveness guarantee: once Enough has held for the duration Settles, the service works and
// keeps working. The guarantee is checked in runs, not proved: a run fails if the service makes no progress for that
// long.
type Progress struct {
	// Enough reports whether enough nodes are working and can reach each other. The steady function reports whether a
	// pair of nodes, or a node paired with itself, has been working and connected without any fault for the Settles
	// duration.
	Enough func(v sim.View, steady func(a, b sim.NodeID) bool) bool
	// Settles is the longest time that the service may need to start working, allowing for unlucky random choices.
	Settles time.Duration
	// Hears is the longest message delay or disk write that the protocol's timeouts are designed for; 0 means no limit.
	// The guarantee does not apply when many messages or writes take longer or are lost.
	Hears time.Duration
	// Failover is the longest time for which the protocol's timeouts and leases delay the replacement of a failed leader, if
	// the first attempt succeeds. A default duration leaves room for it. If it is 0, it is Settles divided by Elections.
	Failover time.Duration
	// Lag is the time for which the protocol holds an acknowledged write back from the other servers. A fault shows the
	// full loss only if the clients have been writing for that long.
	Lag time.Duration
}

// Elections is the number of consecutive election timeouts that may pass without electing a leader. Each election fails
// with probability below one half.
const Elections = 40

// Leaderless is the value of Progress.Settles for a service without a leader. It is long enough for clients to retry
// the requests whose responses were lost.
const Leaderless = 10 * time.Second

// EverybodySteady returns the Progress of a service that must work whenever all of its nodes do.
func EverybodySteady(nodes int, settles, hears time.Duration) *Progress {
	return &Progress{Settles: settles, Hears: hears, Enough: func(_ sim.View, steady func(a, b sim.NodeID) bool) bool {
		for a := range sim.NodeID(nodes) {
			for b := range a + 1 {
				if !steady(a, b) {
					return false
				}
			}
		}
		return true
	}}
}
