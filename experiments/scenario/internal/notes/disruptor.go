package notes

import (
	"slices"

	"lightcone/internal/analysis/caveats"
	"lightcone/sim"
)

// Disruptor is a Source that finds a server whose hopeless elections keep deposing the leader. It is for a Raft without pre-vote.
type Disruptor struct {
	role       string
	leader     sim.NodeID
	challenger sim.NodeID // the last server that campaigned against this leader
	deposed    []int      // by server: the leaders that stepped down after it campaigned
	won        []int
}

// NewDisruptor returns a Source for a world with the given number of nodes.
func NewDisruptor(role string, nodes int) *Disruptor {
	return &Disruptor{role: role, leader: sim.Nobody, challenger: sim.Nobody, deposed: make([]int, nodes), won: make([]int, nodes)}
}

// Wants selects changes of role, and crashes.
func (*Disruptor) Wants(k sim.Kind) bool { return k == sim.BadgeSet || k == sim.Crashed }

// Observe follows the leader and its challengers.
func (d *Disruptor) Observe(e *sim.Event) {
	switch {
	case e.Kind == sim.Crashed && e.Node == d.leader:
		d.leader = sim.Nobody
	case e.Kind == sim.Crashed, e.Role == d.role && e.Node == d.leader:
	case e.Role == d.role:
		d.leader = e.Node
		d.challenger = sim.Nobody
		d.won[e.Node]++
	case e.Node == d.leader:
		d.leader = sim.Nobody
		if d.challenger != sim.Nobody {
			d.deposed[d.challenger]++
		}
	case e.Role == "candidate":
		d.challenger = e.Node
	}
}

// Caveats returns a note if one server has deposed most leaders, and has rarely won.
func (d *Disruptor) Caveats(Run) []caveats.Note {
	const often = 5
	total := 0
	for _, count := range d.deposed {
		total += count
	}
	most := slices.Max(d.deposed)
	culprit := sim.NodeID(slices.Index(d.deposed, most))
	if most < often || 4*most < 3*total || 2*d.won[culprit] > most {
		return nil
	}
	return []caveats.Note{caveats.New(caveats.Gap, "a follower keeps starting elections, which params.pre-vote would prevent").
		Detail(": %v deposed the %s %d times", culprit, d.role, most)}
}
