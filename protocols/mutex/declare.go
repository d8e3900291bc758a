package mutex

import (
	"errors"
	"time"

	"lightcone/protocols/declare"
	"lightcone/protocols/lamport"
	"lightcone/sim"
)

// Params are the parameters of "lamport-mutex".
type Params struct {
	Entries int           `yaml:"entries" jsonschema:"minimum=0,description=number of times that each node acquires the resource"`
	Think   time.Duration `yaml:"think" jsonschema:"description=mean time between a node's release and its next request"`
	Hold    time.Duration `yaml:"hold" jsonschema:"description=how long a node holds the resource"`
}

// Protocol declares "lamport-mutex" for use in scenarios.
func Protocol() declare.Protocol {
	return declare.Of(Params{Entries: 5, Think: 50 * time.Millisecond, Hold: 5 * time.Millisecond}, build, declare.Protocol{
		Name:     "lamport-mutex",
		About:    "Mutual exclusion in request order, using Lamport clocks; needs FIFO links and no faults",
		MaxNodes: 50_000, // every node sends to every other
		Roles:    []string{"thinking", "waiting", "holding"},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	mp := lamport.MutexParams{Entries: p.Entries, Think: p.Think, Hold: p.Hold}
	return counting().Of(declare.Instance{
		New:        func(sim.NodeID) sim.Process { return lamport.NewMutex(mp) },
		Properties: lamport.MutexProperties(),
		Assumes:    declare.Benign(declare.Crashes, declare.Loss, declare.Duplicates, declare.Reordering),
	}), errors.Join(mp.Validate(), declare.AtLeast("lamport-mutex", 1, nodes))
}

// counted holds the nodes' counters.
type counted struct {
	entries  int
	underWay int // nodes that want or hold the resource, or did when they crashed
}

func counting() declare.Counting[counted] {
	return declare.Counting[counted]{Measures: measures, Add: func(sum *counted, l declare.Life) {
		if p, ok := l.Process.(*lamport.Mutex); ok {
			sum.entries += p.Entered
			if p.State != lamport.Thinking {
				sum.underWay++
			}
		}
	}}
}

// measures counts the messages per entry, which is exactly 3(N-1) once no entry is in progress.
func measures(p *declare.Period[counted]) []declare.Measure {
	entries := p.Count("entries", "entries", func(c *counted) int { return c.entries })
	each := declare.Ratio("messages per entry", "messages", 0, 0)
	if !p.Partial && p.End.underWay == 0 && p.Stats().InFlight == 0 && entries.Value > 0 {
		each = declare.Ratio(each.Name, each.Unit, float64(p.Sent()), entries.Value)
		each.N = int(entries.Value)
		if p.From == 0 && p.Stats().Crashes == 0 {
			each.Expected = float64(3 * (p.Nodes() - 1))
		}
	}
	return []declare.Measure{entries, each}
}
