package paxos

import (
	"errors"
	"fmt"
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Protocol declares Paxos.
func Protocol() declare.Protocol {
	return declare.Of(Params{Patience: 100 * time.Millisecond}, build, declare.Protocol{
		Name: "paxos", About: "One value, chosen for good by a majority",
		Bugs: []declare.Bug{{Name: "stubborn", About: "a proposer ignores what others have accepted", Scenario: "paxos", Property: "one value"}},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	ballots := declare.Counter("ballots", "ballots", func(p *Process) int { return p.Ballots })
	return ballots.Of(declare.Instance{
		New:        func(sim.NodeID) sim.Process { return &Process{Params: p} },
		Properties: []sim.Property{{Name: "one value", Check: oneValue}, {Name: "a value is chosen", Mode: sim.Sometimes, Check: chosen}},
	}), declare.AtLeast("paxos", 3, nodes)
}

func values(v sim.View) (list []int) {
	for id := range sim.NodeID(v.Nodes()) {
		if p, up := v.Process(id).(*Process); up && p.Chosen != 0 {
			list = append(list, p.Chosen)
		}
	}
	return list
}

func oneValue(v sim.View) error {
	for _, value := range values(v) {
		if first := values(v)[0]; value != first {
			return fmt.Errorf("%d and %d are chosen", first, value)
		}
	}
	return nil
}

func chosen(v sim.View) error {
	if len(values(v)) == 0 {
		return errors.New("no node knows of one")
	}
	return nil
}
