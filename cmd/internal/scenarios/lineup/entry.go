package lineup

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"lightcone/cmd/internal/scenarios/aliases"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
	"lightcone/internal/setup/precedence"
	"lightcone/internal/sweep"
	"lightcone/protocols/declare"
)

// An entry is one column of a comparison: the starter of a protocol, or a scenario.
type entry struct {
	arg      string // as the user typed it
	protocol declare.Protocol
	scenario *scenario.Scenario // without overrides; nil for a starter
}

func (e entry) isScenario() bool { return e.scenario != nil }

func (e entry) hasOwnDuration() bool {
	return e.isScenario() && e.scenario.Question().Facts&metrics.OurDuration == 0
}

// translates reports whether an override has one of the entry's aliases that stand outside params, as Kafka's acks does.
func (e entry) translates(set string) bool {
	return e.isScenario() && aliases.IsTranslated(e.scenario.Written(), precedence.Path(set))
}

func (e entry) name() string {
	if e.isScenario() {
		return e.scenario.Name
	}
	return e.protocol.Name
}

// entryOf returns the entry for an argument. The name of a protocol always stands for its starter.
func entryOf(c *scenario.Catalog, arg string) (entry, error) {
	for _, p := range c.Protocols() {
		if p.Name == arg {
			return entry{arg: arg, protocol: p}, nil
		}
	}
	s, _, err := c.Open(arg)
	if err != nil {
		return entry{}, err
	}
	if len(s.Files()) > 0 {
		return entry{}, fmt.Errorf("lightcone: %s reads data files, so sweep each scenario, and compare the folders", arg)
	}
	return entry{arg: arg, protocol: s.Declaration(), scenario: s}, nil
}

// lookUp returns the entries for the arguments, or says why they cannot be compared.
func lookUp(c *scenario.Catalog, names []string) ([]entry, error) {
	var found []entry
	var errs []error
	for _, name := range names {
		e, err := entryOf(c, name)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		_, hasSection := e.protocol.Params().(scenario.System)
		twin := slices.IndexFunc(found, func(other entry) bool { return other.name() == e.name() })
		switch {
		case hasSection && e.isScenario():
			errs = append(errs, fmt.Errorf("lightcone: %s has a section %s, so run or sweep each case, and compare the folders", name, e.protocol.Name))
		case hasSection:
			errs = append(errs, fmt.Errorf("lightcone: %s needs a scenario of your own, so run or sweep each case, and compare the folders", name))
		case twin >= 0 && found[twin].arg == name:
			errs = append(errs, fmt.Errorf("lightcone: got %s twice, want different protocols; to compare settings, use sweep %[1]s --vary KEY=A,B", name))
		case twin >= 0:
			errs = append(errs, fmt.Errorf("lightcone: %s and %s are both called %s, want different names; give a file the key name", found[twin].arg, name, e.name()))
		case len(found) > 0 && e.protocol.Serves != found[0].protocol.Serves:
			store, other := name, found[0].arg
			if !e.protocol.Serves {
				store, other = other, store
			}
			errs = append(errs, fmt.Errorf("lightcone: %s serves clients and %s does not, so they cannot have the same load; leave out one of them, as in %s sweep %[2]s", store, other, c.Program()))
		default:
			found = append(found, e)
		}
	}
	if len(names) == 1 {
		errs = append(errs, fmt.Errorf("lightcone: got only %s, want two or more protocols; to compare settings, use sweep %[1]s --vary KEY=A,B", names[0]))
	}
	return found, errors.Join(errs...)
}

// ownKeysOf returns the keys that each entry has to itself. If there is a scenario, they include every key of a run in which
// the entries differ, apart from the duration: a scenario with another's disks or sites would not be the one that was named.
func ownKeysOf(c *scenario.Catalog, entries []entry) []string {
	keys := slices.Clone(ownKeys)
	if !slices.ContainsFunc(entries, entry.isScenario) {
		return keys
	}
	var roots []*document.Value
	for _, e := range entries {
		text, _ := c.Starter(e.protocol.Name) // opening it reports any problem
		if e.isScenario() {
			text = e.scenario.Source()
		}
		if root, _ := document.Parse("", []byte(text)); root != nil {
			roots = append(roots, root)
		}
	}
	for _, root := range roots {
		for _, k := range root.Keys {
			differs := func(other *document.Value) bool {
				return other.Key(k.Name) == nil || other.Get(k.Name).Flow() != k.Value.Flow()
			}
			isShared := k.Name == "duration" || slices.Contains(document.Sections(), k.Name) || !slices.ContainsFunc(roots, differs)
			if !isShared && !slices.Contains(keys, k.Name) {
				keys = append(keys, k.Name)
			}
		}
	}
	return keys
}

// size returns the overrides that give the entry the size that a request asks for.
func (e entry) size(r Request) []string {
	switch {
	case (e.isScenario() || choosesCopies(r)) && r.Replicas > 0:
		return []string{fmt.Sprintf("nodes=%d replicas", r.Replicas)}
	case e.isScenario():
		return nil
	case isVaried(r, "nodes") || hasSites(r):
		return unsized(e.protocol)
	}
	return sized(e.protocol, r.Replicas)
}

// text returns the entry's YAML with its own overrides written in, and its duration. It validates them together with the
// shared ones, so that an error points to the user's flag and not into the generated sweep.
func (e entry) text(c *scenario.Catalog, own []string, shared sweep.Options) (string, time.Duration, error) {
	s, err := shared.Read(func(sets ...string) (*scenario.Scenario, error) {
		s, _, err := c.StartersFirst().Open(e.arg, slices.Concat(own, sets)...)
		return s, err
	})
	if err != nil {
		return "", 0, err
	}
	text, err := c.Rewritten(nil, e.name()+".yaml", s.Source(), own, false)
	return text, time.Duration(s.Duration), err
}

var openingComment = regexp.MustCompile(`\A(#.*\n)+`)

// sharedPart turns the first entry's text into the start of the sweep. It removes what describes only that entry or its own
// sweep, and sets the duration unless that is 0.
func sharedPart(text string, duration time.Duration) (string, error) {
	var edits []string
	for _, key := range document.Sections() {
		edits = append(edits, key+"=null")
	}
	if duration > 0 {
		edits = append(edits, "duration="+amount.Short(duration))
	}
	return document.Rewritten("", openingComment.ReplaceAllString(text, ""), edits)
}

// choosesCopies reports whether a request says how many of the servers store a key. The default quorums must then follow that
// number, as they do for the short form "N replicas".
func choosesCopies(r Request) bool {
	return slices.ContainsFunc(slices.Concat(r.Options.Set, r.Options.Vary), func(set string) bool { return precedence.Path(set) == "params.replicas" })
}
