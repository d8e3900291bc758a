package synod

import (
	"fmt"

	"lightcone/protocols/classics/kit"
	"lightcone/sim"
)

// The names of the properties.
const (
	Agreement = "only one value is chosen"
	Validity  = "only what was proposed is learnt"
)

// Tally records which nodes have ever accepted which proposals, by slot.
type Tally []map[Proposal]kit.Voters

// Add counts a node's ledger, and calls chosen for each proposal that thereby reaches a majority of nodes.
func (t *Tally) Add(id sim.NodeID, l Ledger, nodes int, chosen func(slot int, p Proposal)) {
	t.AddUpTo(id, l, nodes/2+1, chosen)
}

// AddUpTo is like Add, for proposals that are chosen by the given number of votes.
func (t *Tally) AddUpTo(id sim.NodeID, l Ledger, quorum int, chosen func(slot int, p Proposal)) {
	for slot, p := range l.Accepted {
		if slot == len(*t) {
			*t = append(*t, map[Proposal]kit.Voters{})
		}
		if votes := (*t)[slot]; p.V != "" && !votes[p].Has(id) {
			votes[p] = votes[p].With(id)
			if votes[p].Len() == quorum {
				chosen(slot, p)
			}
		}
	}
}

// OneValue returns the invariant that majorities only ever accept one value per slot, and that no node learns a value
// before a majority has accepted it. The empty string means that nothing is learned.
func OneValue[P any](learnt func(P) []string) sim.Property {
	return OneValueBy(0, learnt)
}

// OneValueBy is like [OneValue], but a value is chosen once the given quorum of phase 2 has accepted it.
func OneValueBy[P any](phase2 Quorum, learnt func(P) []string) sim.Property {
	return sim.Remembering(Agreement, func() sim.Memory {
		return &oneValue[P]{learnt: learnt, phase2: phase2, settled: kit.Settled[string]{}}
	})
}

// oneValue is the memory of [OneValue].
type oneValue[P any] struct {
	learnt  func(P) []string `explore:"-"`
	phase2  Quorum           `explore:"-"`
	tally   Tally
	settled kit.Settled[string]
}

func (m *oneValue[P]) Check(v sim.View) error {
	id := v.Touched()
	if id == sim.Nobody {
		return nil
	}
	if err := m.count(v, id); err != nil {
		return err
	}
	p, up := v.Process(id).(P)
	if !up {
		return nil
	}
	for slot, value := range m.learnt(p) {
		if value == "" || value == m.settled[slot] {
			continue
		}
		if _, chosen := m.settled[slot]; !chosen {
			return fmt.Errorf("%v learned %s in slot %d, but no %s has accepted that value", id, value, slot+1, m.phase2.Noun())
		}
		if err := m.settled.Decide(slot, value); err != nil {
			return fmt.Errorf("%v %w", id, err)
		}
	}
	return nil
}

// count adds the votes on a node's disk, and returns an error if they choose a second value.
func (m *oneValue[P]) count(v sim.View, id sim.NodeID) (err error) {
	saved, _ := v.Durable(id, key)
	ledger, _ := saved.(Ledger)
	m.tally.AddUpTo(id, ledger, m.phase2.Of(v.Nodes()), func(slot int, p Proposal) {
		if wrong := m.settled.Decide(slot, p.V); wrong != nil {
			err = fmt.Errorf("a %s in ballot %v %w", m.phase2.Noun(), p.N, wrong)
		}
	})
	return err
}
