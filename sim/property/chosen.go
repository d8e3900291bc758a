package property

import (
	"fmt"
	"maps"
	"slices"

	"lightcone/internal/search/hunted"
	"lightcone/sim"
	"lightcone/sim/brief"
)

// chosenValues holds, by group, the first value that a node had for each key. The keys of a log are its indexes.
type chosenValues[K comparable, V any] map[int]map[K]V

// in returns the chosen values of a group, to which the caller may add.
func (c chosenValues[K, V]) in(group int) map[K]V {
	values := c[group]
	if values == nil {
		values = map[K]V{}
		c[group] = values
	}
	return values
}

// newGroups returns the groups for a new cache of the invariant that remembers these values.
func (c chosenValues[K, V]) newGroups(v sim.View, missing string) groups[evidence[K]] {
	g := newGroups[evidence[K]](v, missing)
	if len(c) == 1 { // in a fork, the node after which the only group is named may be down
		g.roster.First = &slices.Sorted(maps.Keys(c))[0]
	}
	return g
}

// joinGroup returns the group of a node that is or has been up. It counts a node that is new as a member.
func joinGroup[K comparable](v sim.View, all *groups[evidence[K]], id sim.NodeID) (g *group[evidence[K]], isNew bool) {
	g = all.byNode[id]
	isNew = g == nil
	if v.Up(id) { // only a process can name its group
		g = all.of(v, id)
	}
	if isNew {
		g.state.members++
		hunted.Of(v).Compares(id)
	}
	return g, isNew
}

// evidence is what a run has shown of one group.
type evidence[K comparable] struct {
	origins     []origin[K] // of its chosen values
	members     int         // the nodes that have been up
	hasProgress bool        // some value is no initial state
	hasCompared bool        // such a value was compared with that of another node
}

// isConclusive reports whether the invariant could have failed. A node can disagree only with itself if it is alone.
func (e *evidence[K]) isConclusive() bool { return e.hasCompared || e.hasProgress && e.members == 1 }

// add notes that a node is the first to have a value for a key.
func (e *evidence[K]) add(here origin[K]) {
	e.origins = append(e.origins, here)
	e.hasProgress = e.hasProgress || !here.isInitial
}

// compare notes that a node has the value that was chosen for a key.
func (e *evidence[K]) compare(here origin[K]) {
	if e.hasCompared || e.members == 1 {
		return
	}
	e.hasCompared = slices.ContainsFunc(e.origins, func(o origin[K]) bool {
		return o.key == here.key && o.node != here.node && !o.isInitial
	})
}

// originOf returns the origin of a chosen value. A fork does not know the node or the time of a value that was chosen before it.
func (e *evidence[K]) originOf(key K) origin[K] {
	for _, o := range e.origins {
		if o.key == key {
			return o
		}
	}
	return origin[K]{key: key, node: sim.Nobody, at: sim.Never}
}

// origin says which node had a value for a key, and since when. An error names both, which makes a failure summary show
// that handler.
type origin[K comparable] struct {
	key  K
	node sim.NodeID // sim.Nobody if unknown
	at   sim.Time   // sim.Never if unknown

	isInitial bool // the node had the value from its start, as a state machine has its state before any command
}

func (o origin[K]) who() string {
	if o.node == sim.Nobody {
		return "a node"
	}
	return o.node.String()
}

func (o origin[K]) when() string {
	if o.at == sim.Never {
		return "earlier"
	}
	return fmt.Sprintf("at %v", brief.Time(o.at))
}
