package rga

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
	Load  kit.Load      `yaml:"load" jsonschema_description:"the edits that replicas make, such as insert x 0 or delete 2, and their timing"`
	Every time.Duration `yaml:"every" jsonschema:"description=how often a replica resends its state"`
	Bug   string        `yaml:"bug" jsonschema:"enum=,enum=no-tie-break,enum=own-counter,enum=tombstone-overwritten,description=a bug to plant"`
}

const intention = "edits do what was meant"

// Protocol declares the sequence.
func Protocol() declare.Protocol {
	return declare.Of(Params{Load: crdt.Edits(), Every: 200 * time.Millisecond}, build, declare.Protocol{
		Name:     "crdt-sequence",
		About:    "A letter is inserted next to another letter, not at an index, and timestamps order concurrent insertions",
		MaxNodes: 50_000, // each node keeps state for every other
		Terms:    crdt.Terms("Roh et al. 2011", "converges to one text with all edits"),
		Bugs: []declare.Bug{
			{Name: "no-tie-break", Property: crdt.Convergence, About: "insertions with equal timestamps stay in arrival order"},
			{Name: "own-counter", Property: intention, About: "a replica's timestamps ignore the insertions that it has seen"},
			{Name: "tombstone-overwritten", Property: intention, About: "a merge takes the other replica's copy of a letter, even if the letter was deleted here"},
		},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	spec := crdt.Specification{Name: intention, Operations: `(insert [a-z]|delete) [0-9]{1,6}`, Wrong: meant}
	return crdt.Instance(Array{Bug: p.Bug}, spec, p.Load, p.Every, nodes)
}

// meant checks each edit against the plain text that its author saw. It ignores letters that a script inserts twice.
func meant(at sim.NodeID, value string, known []crdt.Update) error {
	var inserted, deleted string
	for _, u := range known {
		text := []rune(strings.Trim(u.On, `"`))
		if r, place := parse(u.Op, len(text)); r != 0 {
			inserted += string(r)
			text = slices.Insert(text, place, r)
		} else if place < len(text) {
			deleted += string(text[place])
			text = slices.Delete(text, place, place+1)
		}
		seen := 1
		for _, n := range u.Past {
			seen += n
		}
		if u.Node == at && seen == len(known) && string(text) != strings.Trim(value, `"`) {
			return fmt.Errorf("but %s on %s produces %q", u.Op, u.On, string(text))
		}
	}
	for _, r := range inserted + strings.Trim(value, `"`) {
		once, want := strings.Count(inserted, string(r)), 0
		if !strings.ContainsRune(deleted, r) {
			want = once
		}
		if once <= 1 && strings.Count(value, string(r)) != want {
			return fmt.Errorf("after %q were inserted and %q deleted", inserted, deleted)
		}
	}
	return nil
}
