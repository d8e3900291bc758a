package paxos

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/classics/synod"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Proposers int           `yaml:"proposers" jsonschema:"minimum=1" jsonschema_description:"number of proposers, counted from node 0"`
	Stagger   time.Duration `yaml:"stagger" jsonschema:"description=delay between the starts of successive proposers"`
	Patience  time.Duration `yaml:"timeout" jsonschema:"description=time after which a ballot is abandoned"`
	Backoff   time.Duration `yaml:"backoff" jsonschema:"description=maximum random delay before the next ballot"`
	Bug       string        `yaml:"bug" jsonschema:"enum=,enum=own-value,enum=last-promise-wins,enum=promise-broken,enum=ledger-forgotten,description=a bug to plant"`

	Phase1 synod.Quorum `yaml:"phase-1-quorum" jsonschema:"minimum=0,description=number of promises that a proposer needs; 0 means a majority"`
	Phase2 synod.Quorum `yaml:"phase-2-quorum" jsonschema:"minimum=0,description=number of acceptors that choose a value; 0 means a majority"`
}

// Protocol declares single-decree Paxos.
func Protocol() declare.Protocol {
	return declare.Of(Params{Proposers: 2, Patience: 150 * time.Millisecond, Backoff: 100 * time.Millisecond}, build, declare.Protocol{
		Name:     "paxos",
		About:    "Consensus on one value: a proposer asks a majority which value may already be chosen, and proposes that value if there is one",
		MaxNodes: 64, // the size of kit.Voters
		Terms:    declare.Terms{Source: "Lamport 1998, 2001", Guarantees: "one value is chosen", Timing: "asynchronous; liveness needs timely messages", Failures: "crash and recovery, loss, partitions; needs a majority"},
		Starter:  declare.Starter{Timers: []string{"timeout", "backoff"}},
		Roles:    []string{"proposer", "acceptor", "learnt"},
		Bugs: []declare.Bug{
			{Name: "own-value", Property: synod.Agreement, About: "a proposer proposes its own value, ignoring the values reported in promises"},
			{Name: "last-promise-wins", Property: synod.Agreement, About: "a proposer uses the promise that arrived last instead of the highest proposal"},
			{Name: "promise-broken", Property: synod.Agreement, About: "an acceptor compares ballot numbers only in phase 1"},
			{Name: "ledger-forgotten", Property: synod.Agreement, About: "an acceptor recovers without its promises and votes"},
		},
		Features: []declare.Feature{{Name: "backoff", Cases: []declare.Case{declare.With(), declare.Stalling("params.backoff=10ms")}}},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	warnings, err := synod.CheckQuorums(p.Phase1, p.Phase2, nodes)
	// A restarted proposer waits for its turn before it retries.
	catchUp := time.Duration(p.Proposers)*p.Stagger + p.Backoff + kit.Retries*p.Patience
	return declare.Instance{
		New: func(sim.NodeID) sim.Process { return &Process{Params: p} },
		Properties: []sim.Property{
			synod.OneValueBy(p.Phase2, func(p *Process) []string { return []string{p.Learnt} }),
			kit.OfEach(synod.Validity, proposed),
			synod.Learning("all learn the value", catchUp, func(p *Process) bool { return p.Learnt != "" }),
			kit.Somebody("a proposer adopts the value of another", func(p *Process) bool { return p.v != "" && p.v != synod.Letter(p.n.By) }),
		},
		Watch:    func() declare.Watcher { return &duel{Watcher: kit.Cost(nil)(), quorum: p.Phase2.Of(nodes)} },
		Assumes:  declare.Benign(),
		Warnings: warnings,
	}, errors.Join(kit.Seats("paxos", 2, nodes), kit.Lasts("timeout", p.Patience), err)
}

func proposed(v sim.View, p *Process) error {
	for id := range sim.NodeID(min(p.Proposers, v.Nodes())) {
		if p.Learnt == "" || p.Learnt == synod.Letter(id) {
			return nil
		}
	}
	return fmt.Errorf("learned %s", p.Learnt)
}

// duel measures the round in which a value is first chosen.
type duel struct {
	declare.Watcher
	tally       synod.Tally
	quorum      int // of phase 2
	latest, won int
}

func (d *duel) Observe(e *sim.Event) {
	d.Watcher.Observe(e)
	if l, ok := e.Value.(synod.Ledger); ok && e.Kind == sim.Durable && d.won == 0 {
		d.latest = max(d.latest, l.Promised.Round)
		d.tally.AddUpTo(e.Node, l, d.quorum, func(_ int, p synod.Proposal) { d.won = p.N.Round })
	}
}

func (d *duel) Measures(end sim.View) []declare.Measure {
	rounds := declare.Count("rounds", "rounds", cmp.Or(d.won, d.latest))
	rounds.Above = d.won == 0
	return append(d.Watcher.Measures(end), rounds, declare.Plain("another round", "of runs", min(1, max(0, rounds.Value-1)), 1))
}
