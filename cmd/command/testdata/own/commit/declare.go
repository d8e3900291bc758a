package commit

import (
	"fmt"
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Protocol declares two-phase commit.
func Protocol() declare.Protocol {
	return declare.Of(Params{Retry: 50 * time.Millisecond, Agree: 0.8}, build, declare.Protocol{
		Name: "commit", About: "Two-phase commit: all nodes commit a transaction, or none does",
		Bugs: []declare.Bug{{Name: "forgetful", About: "the coordinator does not write down what it has decided", Scenario: "commit", Property: "all or nothing"}},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	commits := declare.Counter("commits", "commits", func(p *Process) int { return p.Commits })
	return commits.Of(declare.Instance{
		New:        func(sim.NodeID) sim.Process { return &Process{Params: p} },
		Properties: []sim.Property{{Name: "all or nothing", Check: agree}},
	}), declare.AtLeast("commit", 2, nodes)
}

func agree(v sim.View) error {
	commit := map[int]bool{}
	for id := range sim.NodeID(v.Nodes()) {
		p, up := v.Process(id).(*Process)
		if !up || p.Last.Tx == 0 {
			continue
		}
		if other, known := commit[p.Last.Tx]; known && other != p.Last.Commit {
			return fmt.Errorf("transaction %d is committed on one node and not on another", p.Last.Tx)
		}
		commit[p.Last.Tx] = p.Last.Commit
	}
	return nil
}
