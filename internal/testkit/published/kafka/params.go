package kafka

import (
	"time"

	"lightcone/sim"
)

// The values of Params.Truncate. Each says how a follower truncates its log when a new epoch begins.
const (
	HighWatermark = "hw"     // to its own high watermark; has the bug of KIP-101
	KIP101        = "kip101" // to where its last epoch ends in the leader's log; has the bug of KIP-279
	KIP279        = "kip279" // to the end of the last epoch that it shares with the leader
)

// Params configures the protocol. Start from [Defaults].
type Params struct {
	Truncate  string        `yaml:"truncate"`   // HighWatermark, KIP101 or KIP279
	JoinGuard bool          `yaml:"join-guard"` // a follower joins the ISR only once it has reached the leader's epoch
	Tick      time.Duration `yaml:"tick"`       // the time between heartbeats, and between an idle follower's fetches
	Session   time.Duration `yaml:"session"`    // a broker's session timeout, and the lag that the ISR allows
	Write     time.Duration `yaml:"write"`      // the mean time between records
}

// Defaults returns parameters with the bug of KIP-101.
func Defaults() Params {
	return Params{
		Truncate:  HighWatermark,
		JoinGuard: true,
		Tick:      50 * time.Millisecond,
		Session:   200 * time.Millisecond,
		Write:     100 * time.Millisecond,
	}
}

// New returns the controller for node 0, and a broker for any other node. Use it as sim.Config.New.
func (p Params) New(id sim.NodeID) sim.Process {
	if id == controllerID {
		return &controller{Params: p}
	}
	return &broker{Params: p}
}
