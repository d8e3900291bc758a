package property

import (
	"fmt"

	"lightcone/sim"
)

// KeysAgree returns the invariant that no two nodes ever decide different values for one key, and that no node does so across
// a restart. A key may be a slot of a log with holes, an instance or a shard. To check the order of the commands on each
// object, use the object and a position as the key. The invariant has the given name, since a protocol may need several.
//
// decided returns the keys that a process has decided, in the order of the decisions, and a function that looks up the value
// of one of them. The list may start over after a restart, and may drop its oldest keys. Only its new keys are looked up, so
// a step costs the same however long the list is. A process that decides a key again must therefore list it again. The lookup
// must work for every key in the list.
//
// Keys are compared with ==. Values are compared by their contents, so they may hold slices, maps and pointers, whose contents
// must never change.
//
// A decision counts once the writes that were in flight at the end of its handler are durable. Until then a crash may undo
// it. decided must not show a decision that depends on a call of Persist in a later handler. The untimed search of package
// explore does not show which writes are in flight, so it is undecided if a crash can lose one; use the timed search.
func KeysAgree[P any, K comparable, V any](name string, decided func(P) (keys []K, value func(K) V)) sim.Property {
	return sim.Remembering(name, func() sim.Memory {
		return &keyAgreement[P, K, V]{name: name, decided: decided, chosen: chosenValues[K, V]{}}
	})
}

// keyAgreement is the memory of KeysAgree. A model checker compares it, so it holds no times and no nodes.
type keyAgreement[P any, K comparable, V any] struct {
	name    string                   `explore:"-"`
	decided func(P) ([]K, func(K) V) `explore:"-"`
	chosen  chosenValues[K, V]
}

// keysCache holds what KeysAgree has read of the nodes. A fork starts without it, and reads all keys again. Their decisions
// then wait for the writes that are in flight at the fork, which may delay a failure but cannot cause one.
type keysCache[P any, K comparable, V any] struct {
	changes changes[P]
	nodes   []decisions[K, V]
	groups  groups[evidence[K]]
}

func (a *keyAgreement[P, K, V]) newCache(v sim.View) *keysCache[P, K, V] {
	missing := fmt.Sprintf("%q checked nothing, since no two nodes durably decided one key in any run; check that values are proposed and spread", a.name)
	return &keysCache[P, K, V]{nodes: make([]decisions[K, V], v.Nodes()), groups: a.chosen.newGroups(v, missing)}
}

func (a *keyAgreement[P, K, V]) Check(v sim.View) error {
	cache := v.Shared(a, func() any { return a.newCache(v) }).(*keysCache[P, K, V])

	knowsTime := cache.changes.started // as in agreement.Check
	for id, end := cache.changes.next(v); id < end; id++ {
		p, ok := v.Process(id).(P)
		if !ok {
			continue
		}
		node := &cache.nodes[id]
		node.follow(v.Incarnation(id), v.Unsynced(id))
		keys, value := a.decided(p)
		for _, key := range node.unread(keys) {
			here := origin[K]{key: key, node: id, at: sim.Never}
			if knowsTime {
				here.at = v.Now()
			}
			node.add(here, value(key))
		}
		group, _ := joinGroup(v, &cache.groups, id)
		if err := a.choose(group, node.takeDurable()); err != nil {
			return err
		}
	}
	return nil
}

// choose compares durable decisions with the chosen values, and chooses those that are the first for their key.
func (a *keyAgreement[P, K, V]) choose(g *group[evidence[K]], durable []decision[K, V]) error {
	values := a.chosen.in(g.name)
	for _, d := range durable {
		chosen, ok := values[d.key]
		switch {
		case !ok:
			values[d.key] = d.value
			g.state.add(d.origin)
		case equal(chosen, d.value):
			g.state.compare(d.origin)
		default:
			return d.conflict(chosen, g.state.originOf(d.key))
		}
	}
	g.goal.Reached = g.state.isConclusive()
	return nil
}

// decision is a node's value for a key.
type decision[K comparable, V any] struct {
	origin[K]
	value        V
	durableAfter int // the decision counts once decisions.completed has reached this number
}

// conflict describes a decision that differs from the chosen value, which came from first. It also gives the time of the
// decision itself, since the run fails only when that decision is durable.
func (d decision[K, V]) conflict(chosen V, first origin[K]) error {
	got, earlier := contrast(d.value, chosen)
	here := fmt.Sprintf("%v decided %s for %s", d.node, got, format(d.key))
	if d.at != sim.Never {
		here += " " + d.when()
	}
	return fmt.Errorf("%s, but %s decided %s %s", here, first.who(), earlier, first.when())
}

// decisions follows the decisions of one incarnation of a node until they are durable.
type decisions[K comparable, V any] struct {
	incarnation int
	read        int              // the length of its list of keys at the previous check
	lastKey     K                // the end of that list
	inFlight    int              // its writes in flight at the previous check
	completed   int              // its writes that have become durable
	waiting     []decision[K, V] // oldest first
}

// follow notes a restart, or the writes that have become durable since the previous check. It counts them because a busy node
// may never be without a write in flight. Writes complete in order, and a check follows each one.
func (d *decisions[K, V]) follow(incarnation, inFlight int) {
	if incarnation != d.incarnation { // the crash may have undone the waiting decisions
		*d = decisions[K, V]{incarnation: incarnation}
	}
	d.completed += max(d.inFlight-inFlight, 0)
	d.inFlight = inFlight
}

// unread returns the keys that are new since the previous call. It returns all keys if the list has started over.
func (d *decisions[K, V]) unread(keys []K) []K {
	start := min(d.read, len(keys))
	for start > 0 && keys[start-1] != d.lastKey { // the list has dropped its oldest keys
		start--
	}
	d.read = len(keys)
	if d.read > 0 {
		d.lastKey = keys[d.read-1]
	}
	return keys[start:]
}

// add makes a decision wait for the writes that are in flight now.
func (d *decisions[K, V]) add(here origin[K], value V) {
	d.waiting = append(d.waiting, decision[K, V]{origin: here, value: value, durableAfter: d.completed + d.inFlight})
}

// takeDurable removes and returns the decisions that a crash can no longer undo.
func (d *decisions[K, V]) takeDurable() []decision[K, V] {
	n := 0
	for n < len(d.waiting) && d.waiting[n].durableAfter <= d.completed {
		n++
	}
	durable := d.waiting[:n]
	d.waiting = d.waiting[n:]
	return durable
}
