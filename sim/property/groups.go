package property

import (
	"fmt"
	"slices"

	"lightcone/internal/search/hunted"
	"lightcone/sim"
)

// group is a set of nodes that a property checks apart from the others (sim.GroupMember). S is what the property knows of it.
type group[S any] struct {
	name  int
	goal  *hunted.Goal // nil if the property has none
	state S
}

// groups has the groups of one property in one run. It remembers them, so a group whose members are all down still counts.
type groups[S any] struct {
	missing string // the hunted.Goal.Missing of each group, or ""
	roster  hunted.Roster
	all     []*group[S]
	byNode  []*group[S] // nil until the node has been up
}

func newGroups[S any](v sim.View, missing string) groups[S] {
	return groups[S]{missing: missing, byNode: make([]*group[S], v.Nodes())}
}

// of returns the group of a node that is up. It panics if the node was in another before.
func (g *groups[S]) of(v sim.View, id sim.NodeID) *group[S] {
	if known := g.byNode[id]; known != nil && !g.roster.IsDeclared { // most protocols, at every step
		return known
	}
	name := g.roster.Of(v, id)
	if g.byNode[id] == nil {
		g.byNode[id] = g.named(v, name)
	}
	return g.byNode[id]
}

// named returns the group with a name, and adds it if it is new.
func (g *groups[S]) named(v sim.View, name int) *group[S] {
	if i := slices.IndexFunc(g.all, func(known *group[S]) bool { return known.name == name }); i >= 0 {
		return g.all[i]
	}
	added := &group[S]{name: name}
	g.all = append(g.all, added)
	if g.missing == "" {
		return added
	}
	// Each group has its own goal, or a busy group would vouch for one in which nothing happens.
	added.goal = hunted.Of(v).Goal(g.missing)
	if len(g.all) > 1 {
		for _, each := range g.all {
			each.goal.Missing = fmt.Sprintf("in %s, %s", hunted.GroupName(each.name), g.missing)
		}
	}
	return added
}

// locate adds the name of a group to its error, if there are several groups. The error may be nil.
func (g *groups[S]) locate(in *group[S], err error) error {
	if err == nil || len(g.all) == 1 {
		return err
	}
	return groupError{in.name, err}
}

// groupError is formatted only if the run ends with it.
type groupError struct {
	group int
	err   error
}

func (e groupError) Error() string { return fmt.Sprintf("in %s, %v", hunted.GroupName(e.group), e.err) }
