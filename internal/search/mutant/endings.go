package mutant

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	"lightcone/sim"
)

// endings has the values with which the nodes end the original's runs, by variable. A mutant that breaks an agreement shows
// as a combination that the original never has.
type endings map[string]*ending

// ending sums up one variable. It leaves out zero values, which usually mean "not yet".
type ending struct {
	Values map[string]int  // how often a node has ended with each; it stops growing beyond fewValues
	Pairs  map[string]bool // the different values that two nodes have ended one run with; likewise
	Shared int             // the runs in which several nodes have had a value
}

const fewValues = 8 // more make no enumeration

// held is the value of a variable at one node.
type held struct {
	node   sim.NodeID
	text   string
	isName bool // as in an enumeration
}

func pairOf(a, b held) string { return min(a.text, b.text) + "\x00" + max(a.text, b.text) }

func (all endings) add(processes []sim.Process) {
	for name, values := range all.variables(processes) {
		e := all[name]
		if e == nil {
			e = &ending{Values: map[string]int{}, Pairs: map[string]bool{}}
			all[name] = e
		}
		if len(values) > 1 {
			e.Shared++
		}
		for i, a := range values {
			if len(e.Values) <= fewValues {
				e.Values[a.text]++
			}
			for _, b := range values[:i] {
				if a.text != b.text && !e.isArbitrary() {
					e.Pairs[pairOf(a, b)] = true
				}
			}
		}
	}
}

func (e *ending) isArbitrary() bool { return e != nil && len(e.Values) > fewValues && len(e.Pairs) > 0 }

// excludes reports whether the original's runs suggest that two nodes must not have these values.
func (e *ending) excludes(a, b held) bool {
	const enoughRuns, usual = 10, 5
	switch {
	case e == nil || e.Shared < enoughRuns || a.text == b.text:
		return false
	case len(e.Pairs) == 0:
		return true
	}
	return a.isName && e.Values[a.text] >= usual && e.Values[b.text] >= usual && !e.Pairs[pairOf(a, b)]
}

// conflict returns the first disagreement at the end of a mutant's run, or nil.
func (all endings) conflict(processes []sim.Process, seed uint64) *Effect {
	variables := all.variables(processes)
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		for i, b := range variables[name] {
			for _, a := range variables[name][:i] {
				if all[name].excludes(a, b) {
					kind := "nodes disagree on " + name
					text := fmt.Sprintf("%s: %v ends with %s, and %v with %s", kind, a.node, a.text, b.node, b.text)
					return &Effect{Rank: Disagreement, Kind: kind, Text: text, Seed: seed}
				}
			}
		}
	}
	return nil
}

// variables returns the numbers and strings in the processes, and the status that goes with each role.
func (all endings) variables(processes []sim.Process) map[string][]held {
	found := map[string][]held{}
	for id, p := range processes {
		add := func(name string, value reflect.Value, isName bool) {
			if !value.IsZero() && !all[name].isArbitrary() {
				found[name] = append(found[name], held{sim.NodeID(id), describe(value), isName})
			}
		}
		if reporter, ok := p.(sim.StatusReporter); ok {
			role, status := reporter.Badge()
			add(fmt.Sprintf("the status of the role %q", role), reflect.ValueOf(status), false)
		}
		for name, value := range exported(p) {
			if isName := value.Kind() == reflect.String; isName || value.CanInt() || value.CanUint() {
				add(name, value, isName || value.Type().Implements(reflect.TypeFor[fmt.Stringer]()))
			}
		}
	}
	return found
}

// exported returns the exported fields of a process, and those of the structs in it. Properties usually read those, so only
// they count as its result. A pointer usually leads to a library's state, and is left out.
func exported(p sim.Process) map[string]reflect.Value {
	fields := map[string]reflect.Value{}
	var visit func(path string, v reflect.Value)
	visit = func(path string, v reflect.Value) {
		for i := range v.NumField() {
			field, value := v.Type().Field(i), v.Field(i)
			switch kind := value.Kind(); {
			case kind == reflect.Struct && field.Anonymous:
				visit(path, value)
			case !value.CanInterface() || kind == reflect.Pointer || kind == reflect.Func:
			case kind == reflect.Struct:
				visit(path+"."+field.Name, value)
			default:
				fields[path+"."+field.Name] = value
			}
		}
	}
	if v := reflect.Indirect(reflect.ValueOf(p)); v.Kind() == reflect.Struct {
		visit(v.Type().Name(), v)
	}
	return fields
}
