package tokenring

import (
	"errors"
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Laps     int           `yaml:"laps" jsonschema:"minimum=1,description=number of times that the token goes around the ring"`
	Hold     time.Duration `yaml:"hold" jsonschema:"description=how long a station keeps the token"`
	Patience time.Duration `yaml:"patience" jsonschema:"description=how long the monitor station waits for the token or a purge frame to return"`
	Bug      string        `yaml:"bug" jsonschema:"enum=,enum=no-purge,enum=old-token-honoured,enum=purge-does-not-wait,description=a bug to plant"`
}

const exclusion = "mutual exclusion"

// Protocol declares the ring.
func Protocol() declare.Protocol {
	return declare.Of(Params{Laps: 8, Hold: 20 * time.Millisecond, Patience: 200 * time.Millisecond}, build, declare.Protocol{
		Name:     "token-ring",
		About:    "The token holder may enter the critical section; a lost token is replaced once the ring is purged",
		MaxNodes: 1_000_000,
		Terms:    declare.Terms{Source: "Le Lann 1977; IEEE 802.5", Guarantees: "mutual exclusion, in ring order", Timing: "asynchronous; a timeout for progress", Failures: "lost and duplicated messages"},
		Starter:  declare.Starter{Timers: []string{"patience"}, TimerNodes: 5},
		Roles:    []string{"inside", "outside", "purged"},
		Bugs: []declare.Bug{
			{Name: "no-purge", Property: exclusion, About: "the monitor mistakes a late token for a lost one and issues another immediately"},
			{Name: "old-token-honoured", Property: exclusion, About: "stations ignore the token's number"},
			{Name: "purge-does-not-wait", Property: exclusion, About: "a station forwards the purge while it is in the critical section"},
		},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	return declare.Instance{
		New: func(sim.NodeID) sim.Process { return &Process{Params: p} },
		Properties: []sim.Property{
			kit.AtMostOne(exclusion, func(p *Process) bool { return p.Inside }),
			kit.Eventually("all have their turns", "had too few turns", func(p *Process) bool { return p.Entries >= p.Laps }),
			kit.Somebody("the ring is purged", func(p *Process) bool { return p.Last.Purge }),
		},
		Watch:   kit.Cost(nil),
		Assumes: declare.Benign(declare.Crashes),
	}, errors.Join(declare.AtLeast("token-ring", 2, nodes), kit.Lasts("patience", p.Patience))
}
