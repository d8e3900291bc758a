package site

import (
	"lightcone/experiments/document"
	"lightcone/experiments/scenario"
)

// starter is the scenario that a protocol's name stands for.
type starter struct {
	Name, Source, About string

	// Serves is set for a store. A store can be compared only with another, since both must take the same clients.
	Serves bool
	// Set holds the overrides that put the protocol into another scenario. It is nil for a system of services, which has
	// no protocol to exchange.
	Set []string
}

// protocolKeys are the keys that a protocol takes from its starter in a comparison. The page sets nodes, and both runs share
// the other keys, as in "lightcone compare".
var protocolKeys = []string{"protocol", "timers", "params"}

func startersOf(catalog *scenario.Catalog) (starters []starter) {
	for _, p := range catalog.Protocols() {
		s, _, err := catalog.StartersFirst().Open(p.Name)
		if err != nil || s.IsExternal() { // it needs the user's programs, which a page cannot start
			continue
		}
		one := starter{Name: p.Name, Source: s.Source(), About: p.About, Serves: p.Serves}
		if s.System() == nil {
			one.Set = protocolOverrides(s)
		}
		starters = append(starters, one)
	}
	return starters
}

func protocolOverrides(s *scenario.Scenario) (sets []string) {
	root, _ := document.Parse(s.Name, []byte(s.Source())) // the scenario has been read
	for _, key := range protocolKeys {
		value := "null"
		if v := root.Get(key); v != nil {
			value = v.Typable()
		}
		sets = append(sets, key+"="+value)
	}
	return sets
}
