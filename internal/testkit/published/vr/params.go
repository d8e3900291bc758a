package vr

import (
	"time"

	"lightcone/sim"
)

// Params configures the protocol. Start from [Defaults].
type Params struct {
	FixTransfer bool          `yaml:"fix-transfer"` // keep the log and the view until the new state has arrived
	FixRecovery bool          `yaml:"fix-recovery"` // persist the view number when a view change begins
	Heartbeat   time.Duration `yaml:"heartbeat"`    // the time between heartbeats, and between recovery attempts
	Patience    time.Duration `yaml:"patience"`     // a view change begins after one to two times Patience
	Write       time.Duration `yaml:"write"`        // the mean time between client requests
}

// Defaults returns parameters with both bugs.
func Defaults() Params {
	return Params{
		Heartbeat: 50 * time.Millisecond,
		Patience:  150 * time.Millisecond,
		Write:     100 * time.Millisecond,
	}
}

// New returns a replica. Use it as sim.Config.New.
func (p Params) New(sim.NodeID) sim.Process { return &replica{Params: p} }
