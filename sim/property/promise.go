package property

import (
	"fmt"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// PromisesKept returns the invariant that a node never returns to an earlier round, and never changes or forgets its choice
// in a round, even across a restart. A round is a term, a ballot or a view. The choice may be a vote, and its zero value means
// that the node has made none. A forgotten vote seldom makes two logs differ, so this finds it far sooner than [LogsAgree].
//
// A promise counts once the node has no write in flight. promised must not show one that the node has yet to pass to Persist
// in a later handler. A node that has lost durable data is not checked.
func PromisesKept[P any, V comparable](promised func(P) (round uint64, choice V)) sim.Property {
	return sim.Remembering("promises are kept", func() sim.Memory {
		return &promises[P, V]{promised: promised, made: map[sim.NodeID]promise[V]{}}
	})
}

type promise[V comparable] struct {
	round  uint64
	choice V
}

// promises is the memory of PromisesKept. A model checker compares it, so it holds no times.
type promises[P any, V comparable] struct {
	promised func(P) (uint64, V) `explore:"-"`
	made     map[sim.NodeID]promise[V]
}

// promisesCache holds what only speeds up the check, or improves its message.
type promisesCache[P any] struct {
	changes changes[P]
	madeAt  map[sim.NodeID]sim.Time
	groups  groups[struct{}] // only for their goals
}

func (m *promises[P, V]) Check(v sim.View) error {
	cache := v.Shared(m, func() any {
		const missing = `"promises are kept" checked nothing, since no node showed a round or a choice in any run`
		return &promisesCache[P]{madeAt: map[sim.NodeID]sim.Time{}, groups: newGroups[struct{}](v, missing)}
	}).(*promisesCache[P])

	knowsTime := cache.changes.started // as in agreement.Check
	for id, end := cache.changes.next(v); id < end; id++ {
		p, ok := v.Process(id).(P)
		if !ok || v.LostData(id) {
			continue
		}
		group := cache.groups.of(v, id)
		var now promise[V]
		now.round, now.choice = m.promised(p)
		old := m.made[id]
		switch {
		case now == old:
		case now.breaks(old):
			when := "earlier"
			if at, ok := cache.madeAt[id]; ok {
				when = fmt.Sprint("at ", brief.Time(at))
			}
			if now.round < old.round {
				return fmt.Errorf("%v went back to round %d, but %v was in round %d %s", id, now.round, id, old.round, when)
			}
			return fmt.Errorf("%v has %v, but %v had %v %s", id, now, id, old, when)
		case v.Unsynced(id) == 0:
			m.made[id] = now
			group.goal.Reached = true
			if knowsTime {
				cache.madeAt[id] = v.Now()
			}
		}
	}
	return nil
}

func (p promise[V]) hasChoice() bool {
	var none V
	return p.choice != none
}

func (p promise[V]) breaks(old promise[V]) bool {
	return p.round < old.round || p.round == old.round && old.hasChoice() && !equal(p.choice, old.choice)
}

func (p promise[V]) String() string {
	if !p.hasChoice() {
		return fmt.Sprintf("no choice in round %d", p.round)
	}
	return fmt.Sprintf("the choice %v in round %d", p.choice, p.round)
}
