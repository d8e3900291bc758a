package orset

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/protocols/classics/crdt"
	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Load  kit.Load      `yaml:"load" jsonschema_description:"the updates that replicas make, such as add x or remove x, and their timing"`
	Every time.Duration `yaml:"every" jsonschema:"description=how often a replica resends its state"`
	Bug   string        `yaml:"bug" jsonschema:"enum=,enum=no-tombstones,enum=no-tags,enum=add-if-absent,description=a bug to plant"`
}

const addWins = "a remove undoes the adds it saw"

// Protocol declares the set.
func Protocol() declare.Protocol {
	return declare.Of(Params{Load: crdt.Edits(), Every: 200 * time.Millisecond}, build, declare.Protocol{
		Name:     "crdt-set",
		About:    "Every add has a unique tag, and a remove deletes only the tags that it has observed",
		MaxNodes: 50_000, // each node keeps state for every other
		Terms:    crdt.Terms("Shapiro et al. 2011", "converges; an add wins over a concurrent remove"),
		Bugs: []declare.Bug{
			{Name: "no-tombstones", Property: addWins, About: "a remove leaves no tombstone, so the next merge brings the element back"},
			{Name: "no-tags", Property: addWins, About: "the tombstone covers the element itself, so it can never be added again"},
			{Name: "add-if-absent", Property: addWins, About: "adding an element that is already present creates no new tag"},
		},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	return crdt.Instance(Set{Bug: p.Bug}, crdt.Specification{Name: addWins, Operations: `(add|remove) [a-z]`, Wrong: survivors}, p.Load, p.Every, nodes)
}

func survivors(_ sim.NodeID, value string, known []crdt.Update) error {
	var elements []string
	for _, a := range known {
		e, add := strings.CutPrefix(a.Op, "add ")
		if add && !slices.ContainsFunc(known, func(r crdt.Update) bool { return r.Saw(a) && r.Op == "remove "+e }) {
			elements = append(elements, e)
		}
	}
	if want := braced(elements); value != want {
		return fmt.Errorf("but its updates produce %s", want)
	}
	return nil
}
