package chain

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Beat time.Duration `yaml:"beat" jsonschema:"description=heartbeat interval; must be more than twice the longest delay"`
	Bug  string        `yaml:"bug" jsonschema:"enum=,enum=read-anywhere,enum=head-replies,enum=no-resend,enum=ack-on-receipt,description=a bug to plant"`

	Phase kit.Phase `yaml:"phase" jsonschema:"enum=random,enum=aligned" jsonschema_description:"random: the heartbeats start at a random point of their interval; aligned: they start with the node, which is useful for staging one execution"`
}

const (
	linearizable = "linearizable"
	propagation  = "update propagation"
	inprocess    = "inprocess requests"
)

// Protocol declares the service.
func Protocol() declare.Protocol {
	return declare.Of(Params{Beat: 50 * time.Millisecond}, build, declare.Protocol{
		Name:     "chain-replication",
		About:    "Updates pass down a chain of servers, and the tail responds to updates and queries",
		MaxNodes: 50_000, // the progress check keeps a time for each pair of servers
		Starter: declare.Starter{
			Set:      []string{"nodes=4"},
			Timers:   []string{"beat"},
			Replicas: func(n int) []string { return []string{fmt.Sprint("nodes=", n+1)} },
		},
		Terms:   declare.Terms{Source: "van Renesse and Schneider 2004", Guarantees: "a linearizable store", Timing: "synchronous, to detect failures; FIFO links", Failures: "fail-stop of all but one server; the master must stay up"},
		Roles:   []string{"head", "inner", "tail", "master", "out"},
		Leader:  "head",
		Serves:  true,
		Sizes:   []int{4, 6, 3},
		Refuses: []string{"propagate"}, // a server drops no expired request
		Bugs: []declare.Bug{
			{Name: "read-anywhere", Property: linearizable, About: "any server answers queries, even with data that the tail does not have yet"},
			{Name: "head-replies", Property: linearizable, About: "the head answers an update as soon as it has applied it"},
			{Name: "no-resend", Property: propagation, About: "updates that a failed successor lost are not resent to its replacement"},
			{Name: "ack-on-receipt", Property: inprocess, About: "a middle server acknowledges updates before the tail has them"},
		},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	master := sim.NodeID(nodes - 1)
	var whole Chain
	for id := range master {
		whole = append(whole, id)
	}
	return declare.Instance{
		New: func(id sim.NodeID) sim.Process {
			if id == master {
				return &Master{Beat: p.Beat, Chain: whole}
			}
			return &Server{Params: p, ID: id, Chain: whole, master: master, store: kv.NewStore(0)}
		},
		Properties: []sim.Property{
			kit.OfPairs(propagation, prefix),
			kit.OfPairs(inprocess, kept),
			kit.Somebody("the head is replaced", func(m *Master) bool { return m.Chain[0] != 0 }),
			kit.Somebody("an inner server is bridged", func(s *Server) bool { return s.neighbour(+1) > s.ID+1 }),
			kit.Somebody("the tail is replaced", func(m *Master) bool { return !slices.Contains(m.Chain, master-1) }),
		},
		Replication: replication(p, master),
		Promises:    []string{linearizable},
		ServesAt:    servesAt,
		Helpers:     []declare.Helper{{Node: int(master), Name: "master"}},
		Progress: &declare.Progress{Settles: time.Duration(2*nodes) * p.Beat, Hears: p.Beat / 2, Failover: p.Beat * 3 / 2, Enough: func(v sim.View, steady func(a, b sim.NodeID) bool) bool {
			return slices.ContainsFunc(whole, func(id sim.NodeID) bool { return v.Incarnation(id) == 0 && steady(id, master) })
		}},
		Watch: kit.CostOf("updates and successful responses", func(m sim.Message) bool {
			_, update := m.(Update)
			reply, ok := m.(kv.Reply)
			return update || ok && reply.Status == kv.OK
		}),
		Assumes: p.assumptions(master),
	}, errors.Join(declare.AtLeast("chain-replication", 2, nodes), kit.Lasts("beat", p.Beat))
}

func precedes(i, j *Server) bool { return i.ID < j.ID && i.Chain != nil && j.Chain != nil }

// prefix checks that j's history is a prefix of i's. It compares only j's latest state; earlier steps covered the rest.
func prefix(_ sim.View, i, j *Server) error {
	if n := len(j.Hist); precedes(i, j) && n > 0 && (n > len(i.Hist) || i.Hist[n-1] != j.Hist[n-1]) {
		return fmt.Errorf("the %d updates of %v are not a prefix of the %d of %v", n, j.ID, len(i.Hist), i.ID)
	}
	return nil
}

func kept(_ sim.View, i, j *Server) error {
	if forgotten := len(i.Hist) - len(i.Sent); precedes(i, j) && forgotten > len(j.Hist) {
		return fmt.Errorf("%v has discarded update %d, which %v lacks", i.ID, forgotten, j.ID)
	}
	return nil
}
