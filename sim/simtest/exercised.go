package simtest

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/host/retest"
	"lightcone/internal/search/harness"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// A pass means little if the test has never made the protocol do much. This file says what the runs have done.

// activity is an observer that collects the message types and the roles of one run.
type activity struct {
	types map[string]bool
	roles map[sim.NodeID]string
	taken map[string]int // how often some node has taken each role
}

func newActivity() *activity {
	return &activity{types: map[string]bool{}, roles: map[sim.NodeID]string{}, taken: map[string]int{}}
}

func (*activity) Wants(k sim.Kind) bool { return k == sim.Deliver || k == sim.BadgeSet }

func (a *activity) Observe(e *sim.Event) {
	switch {
	case e.Kind == sim.Deliver && e.From != e.To:
		a.types[sim.MessageType(e.Value)] = true
	case e.Kind == sim.BadgeSet && e.Role != a.roles[e.Node]:
		a.roles[e.Node] = e.Role
		if e.Role != "" {
			a.taken[e.Role]++
		}
	}
}

// exercised sums up the runs of a hunt.
type exercised struct {
	sampled    int // the runs with an activity
	types      map[string]bool
	taken      map[string]int
	operations map[string]int
	declined   map[string]bool     // the operations that no server accepted at some time
	settings   map[string][]string // the values that each has had, by their indexes
	process    reflect.Type
}

func (x *exercised) add(a *attempt) {
	if x.types == nil {
		x.types = map[string]bool{}
		x.taken = map[string]int{}
		x.operations = map[string]int{}
		x.declined = map[string]bool{}
		x.settings = map[string][]string{}
	}
	x.process = cmp.Or(x.process, a.process)
	for _, e := range a.faults {
		if ask, ok := e.Action.(sim.Ask); ok {
			x.operations[ask.Operation]++
		}
	}
	for _, name := range a.declined {
		x.declined[name] = true
	}
	for _, s := range a.settings {
		for len(x.settings[s.Name]) <= s.Index {
			x.settings[s.Name] = append(x.settings[s.Name], "one not tried")
		}
		x.settings[s.Name][s.Index] = s.Value
	}
	if a.activity == nil {
		return
	}
	x.sampled++
	maps.Copy(x.types, a.activity.types)
	for role, count := range a.activity.taken {
		x.taken[role] += count
	}
}

// listed returns a line with an item for each key of a map, or "" if there is none.
func listed[V any](heading string, items map[string]V, text func(string, V) string) string {
	const maxItems = 30 // a type or a role may contain a number
	if len(items) == 0 {
		return ""
	}
	texts := prose.Strings(slices.Sorted(maps.Keys(items)), func(key string) string { return text(key, items[key]) })
	if len(texts) > maxItems {
		texts = append(texts[:maxItems], fmt.Sprintf("and %d more", len(texts)-maxItems))
	}
	return heading + ": " + strings.Join(texts, ", ")
}

// exercisedLines returns the lines of a pass about what the protocol has done. Some may be empty.
func (h *hunt) exercisedLines() []string {
	x := &h.coverage.exercised
	lines := []string{
		listed("messages in "+prose.Count(x.sampled, "sampled run"), x.types, func(name string, _ bool) string { return name }),
		listed("roles, and how often a node took each in such a run", x.taken, func(role string, count int) string {
			return fmt.Sprintf("%s %.3g", role, float64(count)/float64(x.sampled))
		}),
		listed("operations requested", x.operations, func(name string, count int) string { return fmt.Sprint(name, " ", count) }),
		listed("settings", x.settings, func(name string, values []string) string { return name + " (" + strings.Join(values, ", ") + ")" }),
	}
	if len(x.taken) < 2 && h.hunter.profile.CountsTicks {
		lines = append(lines, "Badge shows no leader, so no run could cut off each new one")
	}
	if packages := librariesOf(x.process); packages != nil && retest.Patched {
		wholeTest, _, _ := strings.Cut(h.t.Name(), "/") // another subtest may reach what this one does not
		flags := harness.ShellWord("--coverpkg="+strings.Join(packages, ",")) + " --coverprofile=cover.out"
		lines = append(lines,
			"to list the library's functions that never ran, look for 0.0% after:",
			"  "+harness.ReplayFlags(noTest{name: wholeTest}, flags),
			"  go tool cover --func=cover.out")
	}
	return lines
}

// unusedOperations returns a reason to doubt a pass for each operation that no run has made.
func (h *hunt) unusedOperations() (doubts []string) {
	x := &h.coverage.exercised
	for _, name := range h.hunter.model.Operations {
		if x.operations[name] == 0 && x.declined[name] {
			doubts = append(doubts, fmt.Sprintf("no server accepted the operation %q in any run; check its condition in sim.Operable, or leave it out", name))
		}
	}
	if line := h.unrequestedLine(); line != "" && !h.hasOwnExtent() {
		doubts = append(doubts, line+"; raise HuntOptions.Events or Config.Until")
	}
	return doubts
}

// hasOwnExtent reports whether a flag has set the extent of the hunt. With few runs, the user cannot expect every operation.
func (h *hunt) hasOwnExtent() bool { return h.request.Runs > 0 || h.request.Hunt > 0 }

// unrequestedLine names the operations that were never due, and so say nothing about the servers. It returns "" if there are none.
func (h *hunt) unrequestedLine() string {
	x := &h.coverage.exercised
	var names []string
	for _, name := range h.hunter.model.Operations {
		if x.operations[name] == 0 && !x.declined[name] {
			names = append(names, strconv.Quote(name))
		}
	}
	if names == nil {
		return ""
	}
	return "the runs were too few or too short to request " + prose.And(names)
}

// librariesOf returns the other packages whose types a process holds, sorted.
func librariesOf(process reflect.Type) []string {
	if process != nil && process.Kind() == reflect.Pointer {
		process = process.Elem()
	}
	found := map[string]bool{}
	seen := map[reflect.Type]bool{}
	var visit func(t reflect.Type)
	visit = func(t reflect.Type) {
		if t == nil || seen[t] {
			return
		}
		seen[t] = true
		switch kind := t.Kind(); {
		case isLibrary(t.PkgPath(), process.PkgPath()):
			if !reflect.PointerTo(t).Implements(reflect.TypeFor[interface{ ProtoMessage() }]()) { // generated code would crowd the list
				found[t.PkgPath()] = true
			}
		case kind == reflect.Pointer || kind == reflect.Slice || kind == reflect.Array || kind == reflect.Map:
			visit(t.Elem())
		case kind == reflect.Struct:
			for field := range t.Fields() {
				visit(field.Type)
			}
		}
	}
	visit(process)
	return slices.Sorted(maps.Keys(found))
}

// isLibrary reports whether a package is not the adapter's, and belongs to neither this module nor the standard library.
func isLibrary(path, adapter string) bool {
	engine := strings.TrimSuffix(reflect.TypeFor[sim.World]().PkgPath(), "sim")
	root, _, _ := strings.Cut(path, "/")
	isStandard := !strings.Contains(root, ".") && !strings.HasPrefix(adapter, root+"/") // a host's path may lack a dot too
	return path != adapter && !strings.HasPrefix(path, engine) && !isStandard
}
