package ricart

import (
	"errors"
	"fmt"
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Load kit.Load      `yaml:"load" jsonschema_description:"the requests for the critical section that processes make, and their timing"`
	Hold time.Duration `yaml:"hold" jsonschema:"description=how long a process stays in the critical section"`
	Bug  string        `yaml:"bug" jsonschema:"enum=,enum=ties-granted,enum=own-counter,enum=ties-deferred,description=a bug to plant"`
}

const (
	exclusion = "mutual exclusion"
	served    = "every request is served"
)

// Protocol declares the algorithm.
func Protocol() declare.Protocol {
	return declare.Of(Params{Load: kit.Load{Each: 3, Within: 300 * time.Millisecond}, Hold: 20 * time.Millisecond}, build, declare.Protocol{
		Name:     "ricart-agrawala",
		About:    "A process enters the critical section once all others have replied; a process with an earlier request defers its reply",
		MaxNodes: 1_000_000,
		Terms:    declare.Terms{Source: "Ricart and Agrawala 1981", Guarantees: "mutual exclusion without starvation", Timing: "asynchronous", Failures: "none"},
		Roles:    []string{"inside", "waiting", "outside"},
		Bugs: []declare.Bug{
			{Name: "ties-granted", Property: exclusion, About: "when two requests have the same number, each yields to the other"},
			{Name: "own-counter", Property: exclusion, About: "a process's request numbers ignore the requests that it has seen"},
			{Name: "ties-deferred", Property: served, About: "when two requests have the same number, neither yields"},
		},
		Features: []declare.Feature{declare.OneOf("params.load.within", "300ms", "10ms", "1s")},
	})
}

// maxRequesters limits the processes if all of them make requests, since each sends to every other.
const maxRequesters = 50_000

func build(p Params, nodes int) (declare.Instance, error) {
	err := p.Load.FitsOneAction("ricart-agrawala", nodes)
	if nodes > maxRequesters && len(p.Load.Script) == 0 && p.Load.Each > 0 {
		err = errors.Join(err, fmt.Errorf("protocols: ricart-agrawala has %d nodes that all make requests, want at most %d", nodes, maxRequesters))
	}
	return declare.Instance{
		New: func(sim.NodeID) sim.Process { return &Process{Params: p} },
		Properties: []sim.Property{
			kit.AtMostOne(exclusion, (*Process).Inside),
			kit.Eventually(served, "never finished entering the critical section", func(p *Process) bool { return p.Left == 0 }),
			kit.Somebody("a reply is deferred", func(p *Process) bool { return len(p.ReplyDeferred) > 0 }),
		},
		Watch:    p.Load.Watch(kit.Cost(nil)),
		Assumes:  declare.Benign(declare.Crashes, declare.Loss, declare.Duplicates),
		Warnings: declare.IgnoredIf(len(p.Load.Script) > 0, "with params.load.script", "load.each", "load.within"),
	}, err
}
