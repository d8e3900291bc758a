package lock

import (
	"errors"
	"fmt"
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are what a scenario can set.
type Params struct {
	Lease time.Duration `yaml:"lease" jsonschema:"description=how long the lock is lent"`
	Every time.Duration `yaml:"every" jsonschema:"description=how often it is asked for"`
	Bug   string        `yaml:"bug" jsonschema:"description=a bug to plant; none if empty"`
}

// Protocol declares the lock: what scenarios, tests and the command know of it.
func Protocol() declare.Protocol {
	return declare.Of(Params{Lease: 100 * time.Millisecond, Every: 70 * time.Millisecond}, build, declare.Protocol{
		Name:  "lock",
		About: "A lock that node 0 lends for a time",
		Bugs:  []declare.Bug{{Name: "late", About: "a lease counts from when the answer came, not from when it was asked for", Property: "one holder"}},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	lends := declare.Counter("times lent", "times", func(p *Process) int { return p.Lends }) // over all lives of all processes
	return lends.Of(declare.Instance{
		New:        func(sim.NodeID) sim.Process { return &Process{Params: p} },
		Properties: []sim.Property{{Name: "one holder", Check: oneHolder}, {Name: "somebody has the lock", Mode: sim.Sometimes, Check: aHolder}},
	}), declare.AtLeast("lock", 2, nodes)
}

func oneHolder(v sim.View) error {
	if list := holders(v); len(list) > 1 {
		return fmt.Errorf("%v have the lock", list)
	}
	return nil
}

func aHolder(v sim.View) error {
	if len(holders(v)) == 0 {
		return errors.New("nobody ever had it")
	}
	return nil
}

func holders(v sim.View) (list []sim.NodeID) {
	for id := sim.NodeID(1); int(id) < v.Nodes(); id++ {
		if p, up := v.Process(id).(*Process); up && p.Holds && v.Local(id) < p.Until {
			list = append(list, id)
		}
	}
	return list
}
