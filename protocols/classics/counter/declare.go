package counter

import (
	"fmt"
	"strconv"
	"time"

	"lightcone/protocols/classics/crdt"
	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Load  kit.Load      `yaml:"load" jsonschema_description:"the updates that replicas make, such as +3 or -1, and their timing"`
	Every time.Duration `yaml:"every" jsonschema:"description=how often a replica resends its state"`
	Bug   string        `yaml:"bug" jsonschema:"enum=,enum=one-entry,enum=one-vector,enum=merge-adds,description=a bug to plant"`
}

const counts = "every update counts once"

// Protocol declares the counter.
func Protocol() declare.Protocol {
	return declare.Of(Params{Load: crdt.Edits(), Every: 200 * time.Millisecond}, build, declare.Protocol{
		Name:     "crdt-counter",
		About:    "Each replica counts its own increments and decrements, and a merge takes the maximum of each count",
		MaxNodes: 50_000, // each node keeps state for every other
		Terms:    crdt.Terms("Shapiro et al. 2011", "converges to the sum of all updates"),
		Bugs: []declare.Bug{
			{Name: "one-entry", Property: counts, About: "all replicas share one counter entry, and a merge keeps the larger total"},
			{Name: "one-vector", Property: counts, About: "a decrement lowers an entry, which the next merge raises again"},
			{Name: "merge-adds", Property: counts, About: "a merge adds the entries, so updates that were merged before count again"},
		},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	zero := make([]int, nodes)
	return crdt.Instance(Counter{zero, zero, p.Bug}, crdt.Specification{Name: counts, Operations: `[+-]?[0-9]{1,6}`, Wrong: sum}, p.Load, p.Every, nodes)
}

func sum(_ sim.NodeID, value string, known []crdt.Update) error {
	want := 0
	for _, u := range known {
		by, _ := strconv.Atoi(u.Op)
		want += by
	}
	if value != strconv.Itoa(want) {
		return fmt.Errorf("but its updates add up to %d", want)
	}
	return nil
}
