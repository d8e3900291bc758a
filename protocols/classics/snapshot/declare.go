package snapshot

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
	Load       kit.Load      `yaml:"load" jsonschema_description:"the money transfers that processes make, and their timing; a line of the script can give one, as in do: send 7 to n2"`
	At         time.Duration `yaml:"at" jsonschema:"description=when the snapshot begins"`
	Initiators int           `yaml:"initiators" jsonschema:"minimum=1" jsonschema_description:"number of nodes that start the snapshot, counted from node 0"`
	Bug        string        `yaml:"bug" jsonschema:"enum=,enum=no-channels,enum=late-markers,enum=until-the-last-marker,description=a bug to plant"`
}

const (
	consistent = "the cut is consistent"
	conserved  = "the money adds up"
)

// Protocol declares the snapshot.
func Protocol() declare.Protocol {
	return declare.Of(Params{Load: kit.Load{Each: 12, Within: 120 * time.Millisecond}, At: 50 * time.Millisecond, Initiators: 1}, build, declare.Protocol{
		Name:     "chandy-lamport",
		About:    "Marker messages take a consistent snapshot of a running system, including the messages in flight",
		MaxNodes: 50_000, // each node keeps state for every other
		Terms:    declare.Terms{Source: "Chandy and Lamport 1985", Guarantees: "a consistent global state, channels included", Timing: "asynchronous; FIFO links", Failures: "none"},
		Roles:    []string{"recording", "snapshot", "balance"},
		Bugs: []declare.Bug{
			{Name: "no-channels", Property: conserved, About: "only process states are recorded, not channels"},
			{Name: "late-markers", Property: consistent, About: "markers are sent only after the state is saved, and the process keeps working meanwhile"},
			{Name: "until-the-last-marker", Property: consistent, About: "every channel is recorded until the last marker arrives, instead of until its own marker"},
		},
		Features: []declare.Feature{declare.OneOf("params.initiators", "1", "2", "3")},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	none := make([]int, nodes)
	return declare.Instance{
		New: func(id sim.NodeID) sim.Process {
			return &Process{Params: p, ID: id, Account: Account{opening, none, none}, Channels: make([][]Transfer, nodes)}
		},
		Properties: []sim.Property{
			kit.OfPairs(consistent, noOrphan),
			{Name: conserved, Check: addsUp},
			kit.Eventually("the snapshot is finished", "never finished recording", (*Process).Done),
			kit.Somebody("money is caught under way", func(p *Process) bool { return p.UnderWay() > 0 }),
		},
		Watch:    p.Load.Watch(kit.CostOf("markers", func(m sim.Message) bool { return m == Marker{} })),
		Assumes:  declare.Benign(declare.Crashes, declare.Loss, declare.Duplicates, declare.Reordering),
		Warnings: declare.IgnoredIf(len(p.Load.Script) > 0, "with params.load.script", "load.each", "load.within"),
	}, errors.Join(p.Load.Fits("chandy-lamport", nodes), checkTransfers(p.Load.Script, nodes))
}

func noOrphan(_ sim.View, p, q *Process) error {
	if p.Recorded == nil || q.Recorded == nil {
		return nil
	}
	last := q.Recorded.Received[p.ID]
	for _, m := range q.Channels[p.ID] {
		last = max(last, m.Serial)
	}
	if last > p.Recorded.Sent[q.ID] {
		return fmt.Errorf("%v has recorded transfer %d, which %v sent after the cut", q.ID, last, p.ID)
	}
	return nil
}

func addsUp(v sim.View) error {
	sum, parts := 0, 0
	for _, p := range kit.Up[*Process](v) {
		if p.Done() {
			sum, parts = sum+p.Recorded.Balance+p.UnderWay(), parts+1
		}
	}
	if parts == v.Nodes() && sum != opening*parts {
		return fmt.Errorf("the snapshot has $%d, want $%d", sum, opening*parts)
	}
	return nil
}
