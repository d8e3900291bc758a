package site

import (
	"fmt"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
)

// starter is the scenario that a protocol's name stands for.
type starter struct {
	Name, Source, About string
	Watched             string // the source of the scenario for watching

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
		one.Watched = one.Source
		if s.System() == nil {
			// A user's starter may have keys that do not go with these overrides. It then opens as it is.
			if watched, err := catalog.Rewritten(nil, p.Name+".yaml", s.Source(), forWatching(s), false); err == nil {
				one.Watched = watched
			}
			one.Set = protocolOverrides(s)
		}
		starters = append(starters, one)
	}
	return starters
}

// forWatching returns the overrides that turn a starter, which is made for measuring, into a run that a student can follow and act on.
func forWatching(s *scenario.Scenario) []string {
	sets := []string{"trace.level=messages"}

	// The protocols' default timers allow for these delays, which are long enough to be seen next to those timers.
	const shortestVisible = 8 * time.Millisecond
	if s.Network.Matrix == "" && s.MessageDelay() < shortestVisible {
		sets = append(sets, "network.latency=8ms..12ms")
	}
	if s.Declaration().Serves {
		sets = append(sets, "clients={count: 1, timeout: 1s, workload: {loop: none}}", "duration=10s")
	}
	if p := s.Declaration(); p.Serves && p.LeadingRole() != "" && p.Starter.Replicas != nil {
		sets = append(sets, p.Starter.Replicas(3)...) // with two, a comparison with Raft would show no failover
	}
	const maxLanes = 6 // on a laptop
	if s.NodeCount() > maxLanes {
		sets = append(sets, fmt.Sprint("nodes=", maxLanes))
	}
	// A fault from the start, such as a traitor, is part of the problem. The student causes all others.
	for i, f := range s.Faults {
		if f.At == nil || *f.At > 0 {
			sets = append(sets, document.Element("faults", i)+"=null")
		}
	}
	return sets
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
