// Package lineup writes the sweep that compares protocols: their starters, under one network, load and list of faults.
package lineup

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/document"
	"lightcone/experiments/scenario"
	"lightcone/protocols/declare"
)

// Request says what to compare.
type Request struct {
	Protocols []string
	Replicas  int      // 0 for the usual number
	Set       []string // overrides; a parameter applies to the protocols that have it
}

// seeds is enough for a confidence interval, and takes a few seconds.
const seeds = 10

// ownKeys are the keys that each protocol has to itself. All protocols get the other keys of the first one's starter.
var ownKeys = []string{"protocol", "nodes", "timers", "params"}

// Scenario returns the sweep, which has one case for each protocol.
func Scenario(c *scenario.Catalog, r Request) (*scenario.Scenario, error) {
	protocols, err := lookUp(c, r.Protocols)
	if err != nil {
		return nil, err
	}
	var shared, own []string
	for _, set := range r.Set {
		if topKey(set) == "protocol" {
			return nil, fmt.Errorf("lightcone: got --set %s, want the protocols of a comparison as its arguments", set)
		}
		if slices.Contains(ownKeys, topKey(set)) {
			own = append(own, set)
		} else {
			shared = append(shared, set)
		}
	}

	var first, cases string
	var errs []error
	for _, p := range protocols {
		text, err := starter(c, p, slices.Concat(sized(p, r.Replicas), applicable(c, own, p, protocols)), shared)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		if first == "" {
			first = text
		}
		cases += fmt.Sprintf("      %s: %s\n", p.Name, caseOf(text))
	}
	if err := document.Distinct(errs...); err != nil {
		return nil, err
	}
	name := scenario.NameOf(strings.Join(r.Protocols, "-") + ".yaml")
	text := fmt.Sprintf("%sseeds: %d\nvary:\n  protocol:\n    cases:\n%s", first, seeds, cases)
	return c.Read(name+".yaml", []byte(text), shared...)
}

// lookUp returns the named protocols, or says why they cannot be compared.
func lookUp(c *scenario.Catalog, names []string) ([]declare.Protocol, error) {
	all := c.Protocols()
	var found []declare.Protocol
	var errs []error
	for i, name := range names {
		at := slices.IndexFunc(all, func(p declare.Protocol) bool { return p.Name == name })
		if at < 0 {
			_, err := c.Starter(name) // it suggests the nearest
			errs = append(errs, err)
			continue
		}
		p := all[at]
		_, hasSection := p.Params().(scenario.System)
		switch {
		case hasSection:
			errs = append(errs, fmt.Errorf("lightcone: %s needs a scenario of your own, so run or sweep each case, and compare the folders", name))
		case slices.Contains(names[:i], name):
			errs = append(errs, fmt.Errorf("lightcone: got %s twice, want different protocols; to compare settings, use sweep %[1]s --vary KEY=A,B", name))
		case len(found) > 0 && p.Serves != found[0].Serves:
			store, other := p.Name, found[0].Name
			if !p.Serves {
				store, other = other, store
			}
			errs = append(errs, fmt.Errorf("lightcone: %s serves clients and %s does not, so they cannot have the same load; leave out one of them", store, other))
		default:
			found = append(found, p)
		}
	}
	if len(names) == 1 {
		errs = append(errs, fmt.Errorf("lightcone: got only %s, want two or more protocols; to compare settings, use sweep %[1]s --vary KEY=A,B", names[0]))
	}
	return found, errors.Join(errs...)
}

// topKey returns the top-level key that an override changes.
func topKey(set string) string {
	if end := strings.IndexAny(set, ".[=+"); end >= 0 {
		return set[:end]
	}
	return set
}

// sized returns the overrides that give a protocol a number of replicas.
func sized(p declare.Protocol, replicas int) []string {
	const usual = 3 // as most starters have; with fewer, a store would seem to be cheaper
	switch {
	case replicas == 0 && p.Starter.Replicas != nil:
		return p.Starter.Replicas(usual)
	case replicas == 0:
		return nil
	case p.Starter.Replicas == nil:
		return []string{fmt.Sprint("nodes=", replicas)}
	}
	return p.Starter.Replicas(replicas)
}

// applicable leaves out the overrides of parameters that p lacks and another protocol has. One that no protocol has stays,
// so that it is reported.
func applicable(c *scenario.Catalog, sets []string, p declare.Protocol, all []declare.Protocol) []string {
	return slices.DeleteFunc(slices.Clone(sets), func(set string) bool {
		key, _, _ := strings.Cut(set, "=")
		has := func(p declare.Protocol) bool { return slices.Contains(c.KeysLike(key, p.Name), key) }
		return topKey(set) == "params" && !has(p) && slices.ContainsFunc(all, has)
	})
}

// starter returns a protocol's starter with its own overrides written in. It validates them together with the shared ones,
// so that an error points to the user's flag and not into the generated sweep.
func starter(c *scenario.Catalog, p declare.Protocol, own, shared []string) (string, error) {
	s, _, err := c.StartersFirst().Open(p.Name, slices.Concat(own, shared)...)
	if err != nil {
		return "", err
	}
	return c.Rewritten(nil, p.Name+".yaml", s.Source(), own, false)
}

// caseOf returns the overrides that turn another protocol's starter into this one.
func caseOf(starter string) string {
	root, _ := document.Parse("", []byte(starter)) // it has been read
	var keys []string
	for _, key := range ownKeys {
		value := "null"
		if v := root.Get(key); v != nil {
			value = v.Typable()
		}
		keys = append(keys, key+": "+value)
	}
	return "{" + strings.Join(keys, ", ") + "}"
}
