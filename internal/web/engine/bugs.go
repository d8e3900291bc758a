package engine

import (
	"cmp"
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/protocols/declare"
)

// BugOffer lists the planted bugs that a hunt in a scenario can trigger.
type BugOffer struct {
	Bugs      []declare.Bug // Set has only the settings that the scenario does not have yet
	Says      string        // why other bugs are not offered; "" if there are none
	Elsewhere string        // a scenario that can trigger the other bugs
}

// offer selects the bugs for a scenario. A bug is offered if its settings can be applied, a check that catches it is enabled, and
// the scenario has every hazard of the scenario in which the bug is known to show. The last rule errs toward offering too few.
func (e Engine) offer(s *scenario.Scenario, q *Question) *BugOffer {
	bugs, o := s.Declaration().Bugs, &BugOffer{}
	named := slices.ContainsFunc(bugs, func(b declare.Bug) bool { return b.Scenario != "" })
	var lacking []string
	others := 0
	for _, b := range bugs {
		if named && b.Scenario == "" { // only a scripted test is known to trigger it
			continue
		}
		b.Scenario = cmp.Or(b.Scenario, s.Protocol+"-hunt")
		lacks := e.lacks(s, q, b)
		if len(lacks) == 0 {
			b.Set = slices.DeleteFunc(slices.Clone(b.Set), func(set string) bool { return has(s, set) })
			o.Bugs = append(o.Bugs, b)
			continue
		}
		others++
		if _, listed := q.Hunts[b.Scenario]; listed {
			o.Elsewhere = cmp.Or(o.Elsewhere, b.Scenario)
		}
		if lacking == nil || len(lacks) < len(lacking) {
			lacking = lacks
		}
	}
	if others > 0 {
		o.Says = "Not offered: " + document.Counting(others, "planted bug") + ". This scenario lacks, for example: " + strings.Join(lacking, ", ") + "."
	}
	return o
}

// lacks returns what the request's scenario would need to trigger a bug.
func (e Engine) lacks(s *scenario.Scenario, q *Question, b declare.Bug) (lacks []string) {
	read := func(source string, sets []string) *scenario.Scenario {
		s, err := e.read(&Question{Name: q.Name, Source: source, Files: q.Files, Set: sets})
		if err != nil {
			return nil
		}
		return s
	}
	here := read(q.Source, append(slices.Clip(b.Set), "params.bug="+b.Name))
	applies := here != nil
	here = cmp.Or(here, s)
	if source, listed := q.Hunts[b.Scenario]; listed {
		if known := read(source, b.Set); known != nil {
			present := hazards(here)
			lacks = slices.DeleteFunc(hazards(known), func(h string) bool { return slices.Contains(present, h) })
		}
	}
	catches := func(check string) bool {
		return check == b.Property || slices.Contains(strings.Split(b.Property, ", "), check)
	}
	if here.Checks != nil && b.Property != "" && !slices.ContainsFunc(here.Checks, catches) {
		lacks = append(lacks, "the check “"+b.Property+"”")
	}
	if !applies && len(lacks) == 0 {
		return []string{"the keys that " + strings.Join(b.Set, " and ") + " would change"}
	}
	return lacks
}

// hazards names the kinds of load and of faults in a scenario.
func hazards(s *scenario.Scenario) (names []string) {
	if loop := s.Document().Given("clients.workload.loop"); s.Clients != nil && (loop == nil || loop.Raw != "none") {
		names = append(names, "a client workload")
	}
	for _, f := range s.Faults {
		if name := f.Kind + " faults"; !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	for _, key := range []string{"network.loss", "network.duplicate", "network.reorder", "network.corrupt"} {
		if s.Document().Given(key) != nil {
			names = append(names, key)
		}
	}
	return names
}

// has reports whether a scenario already has a setting, written the same way.
func has(s *scenario.Scenario, set string) bool {
	path, value, _ := strings.Cut(set, "=")
	v := s.Document().Given(path)
	return v != nil && v.Typable() == value
}
