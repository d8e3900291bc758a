package twophase

import (
	"time"

	"lightcone/protocols/classics/commit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Against  []int         `yaml:"against" jsonschema:"description=the participants that vote no"`
	Start    time.Duration `yaml:"start" jsonschema:"description=when the coordinator asks for votes"`
	Patience time.Duration `yaml:"timeout" jsonschema:"description=how long a site waits for a response"`
	Bug      string        `yaml:"bug" jsonschema:"enum=,enum=silence-is-yes,enum=uncertain-aborts,enum=send-before-log,enum=asks-once,description=a bug to plant"`
}

// Protocol declares two-phase commit.
func Protocol() declare.Protocol {
	return declare.Of(Params{Patience: 50 * time.Millisecond}, build, declare.Protocol{
		Name:     "two-phase-commit",
		About:    "All sites vote, the coordinator decides, and sites that voted yes wait for the decision",
		MaxNodes: 64, // the size of kit.Voters
		Terms:    declare.Terms{Source: "Gray 1978", Guarantees: "all sites commit or none does; blocks while the coordinator is down", Timing: "asynchronous", Failures: "crash and recovery, loss, partitions"},
		Starter:  declare.Starter{Timers: []string{"timeout"}},
		Roles:    []string{"uncertain", "working", "committed", "aborted"},
		Bugs: []declare.Bug{
			{Name: "silence-is-yes", Property: commit.Validity, About: "the coordinator commits if no site has voted no by the timeout"},
			{Name: "uncertain-aborts", Property: commit.Agreement, About: "a participant that has voted yes aborts when the decision is late"},
			{Name: "send-before-log", Property: commit.Agreement, NeedsSlowDisk: true, About: "the decision is sent before its record is durable"},
			{Name: "asks-once", Property: commit.Termination, About: "an uncertain participant asks for the decision only once"},
		},
		Features: []declare.Feature{declare.OneOf("params.against", "[]", "[1]")},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	return commit.Instance("two-phase-commit", nodes, p.Against, p.Patience, func(sim.NodeID) sim.Process { return &Process{Params: p} })
}
