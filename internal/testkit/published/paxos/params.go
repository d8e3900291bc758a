package paxos

import (
	"time"

	"lightcone/sim"
)

// Params configures the protocol. Start from [Defaults].
type Params struct {
	Fix       bool          `yaml:"fix"`       // accepting a proposal also raises the promise
	Proposers int           `yaml:"proposers"` // the last nodes propose and learn, and the others accept
	Retry     time.Duration `yaml:"retry"`     // a proposer starts a new round after one to two times Retry
	Tries     int           `yaml:"tries"`     // the most rounds that a proposer starts; 0 means no limit
}

// Defaults returns parameters with the bug.
func Defaults() Params {
	return Params{Proposers: 2, Retry: 50 * time.Millisecond}
}

// New returns the process factory for a world of the given size, which must exceed p.Proposers.
func (p Params) New(nodes int) func(sim.NodeID) sim.Process {
	acceptors := nodes - p.Proposers
	return func(id sim.NodeID) sim.Process {
		if int(id) < acceptors {
			return &acceptor{fix: p.Fix}
		}
		return &proposer{Params: p, acceptors: acceptors}
	}
}
