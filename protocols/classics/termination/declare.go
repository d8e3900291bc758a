package termination

import (
	"fmt"
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Jobs int           `yaml:"jobs" jsonschema:"minimum=0,description=total number of jobs in the computation"`
	Job  time.Duration `yaml:"job" jsonschema:"description=maximum duration of a job; each job takes at least half as long"`
	Bug  string        `yaml:"bug" jsonschema:"enum=,enum=no-counts,enum=no-colours,enum=passed-while-active,description=a bug to plant"`
}

const truly = "announced only when all is over"

// Protocol declares the detection.
func Protocol() declare.Protocol {
	return declare.Of(Params{Jobs: 12, Job: 10 * time.Millisecond}, build, declare.Protocol{
		Name:     "termination-detection",
		About:    "A token sums the messages sent and received, and colors show whether the sum can be trusted",
		MaxNodes: 1_000_000,
		Terms:    declare.Terms{Source: "Safra, in Dijkstra 1987", Guarantees: "termination is announced, and never early", Timing: "asynchronous", Failures: "none"},
		Roles:    []string{"active", "passive", "terminated"},
		Bugs: []declare.Bug{
			{Name: "no-counts", Property: truly, About: "a white token is taken to prove termination, ignoring messages in flight"},
			{Name: "no-colours", Property: truly, About: "a sum of 0 is taken to prove termination, even though the counts were read at different times"},
			{Name: "passed-while-active", Property: truly, About: "a machine forwards the token while it is still active"},
		},
		Features: []declare.Feature{declare.OneOf("params.job", "10ms", "1ms", "50ms")},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	announced := declare.Liveness{Unmet: "never announced the end", Blocked: func(v sim.View, id sim.NodeID) bool {
		p, ok := v.Process(id).(*Process)
		return id == 0 && ok && !p.Announced
	}, Enough: func(v sim.View) bool { return v.Up(0) }}.Property("the end is announced")
	return declare.Instance{
		New: func(sim.NodeID) sim.Process { return &Process{Params: p} },
		Properties: []sim.Property{
			kit.OfEach(truly, over),
			announced,
			kit.Somebody("a probe fails", func(p *Process) bool { return p.Repeated }),
		},
		Watch:   kit.CostOf("passes of the token", func(m sim.Message) bool { _, ok := m.(Token); return ok }),
		Assumes: declare.Benign(declare.Crashes, declare.Loss, declare.Duplicates),
	}, declare.AtLeast("termination-detection", 2, nodes)
}

// over checks an announced termination against the network. The token has arrived, so any message in flight is work.
func over(v sim.View, p *Process) error {
	if !p.Announced {
		return nil
	}
	active, inFlight := kit.Where(v, func(q *Process) bool { return q.Todo > 0 }), v.Stats().InFlight
	if len(active) > 0 || inFlight > 0 {
		return fmt.Errorf("announces termination; active nodes: %v, messages in flight: %d", active, inFlight)
	}
	return nil
}
