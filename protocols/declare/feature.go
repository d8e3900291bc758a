package declare

import (
	"fmt"
	"slices"
)

// Feature is something of which a hunt that draws its settings takes one case for each run. The protocol must keep its promises in
// every case, beside every case of its other features.
type Feature struct {
	Name  string
	Cases []Case // the simplest first: a failing run is shrunk towards it
}

// Case is one way in which a Feature can be.
type Case struct {
	Set    []string // settings of the scenario, as key=value: params.reads=lease. None: as the scenario is written
	Unless []string // kinds of faults, and keys of a scenario such as clocks.walk, beside which the case promises nothing
	Stalls bool     // the protocol is safe with it, but may be too slow for what it promises of its Progress
}

// OneOf is the feature that a key of the scenario has one of some values:
//
//	declare.OneOf("params.pre-vote", "false", "true")
func OneOf(key string, values ...string) Feature {
	f := Feature{Name: key}
	for _, v := range values {
		f.Cases = append(f.Cases, With(key+"="+v))
	}
	return f
}

// With is a case of some settings.
func With(set ...string) Case { return Case{Set: set} }

// Stalling is a case that Stalls.
func Stalling(set ...string) Case { return Case{Set: set, Stalls: true} }

// Leased is a case that rests on a bound on the drift of clocks, in parts per million. The clocks then do the worst that the bound
// allows: their rates jump about between its two ends.
func Leased(ppm int, set ...string) Case {
	wide := fmt.Sprintf("uniform(-%[1]dppm, %[1]dppm)", 9*ppm) // a walk holds the rate within its max
	walk := fmt.Sprintf("clocks.walk={every: 500ms, step: %q, max: %dppm}", wide, ppm)
	return Case{Set: append(slices.Clip(set), fmt.Sprintf("clocks.drift=uniform(-%[1]dppm, %[1]dppm)", ppm), walk), Unless: []string{"drift", "clock-step"}}
}
