// Package relation checks metamorphic relations on generated cases. Such a relation needs no expected output: it compares
// runs that must agree, or states what every run must satisfy. A failing case is shrunk, and the failures are grouped by
// the parts that remain, so that one defect gives one report.
//
// Only tests import this package.
package relation

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"lightcone/sim"
)

// Part is one removable piece of a case, such as a fault or an option. Reports print it with %v.
type Part interface {
	// Kind names the part without its arguments. Failing cases that shrink to the same kinds are reported together.
	Kind() string
}

// Relation is a claim about generated cases.
type Relation[P Part] struct {
	// Generate returns the parts of one case. All randomness must come from r.
	Generate func(r *sim.Rand) []P

	// Check returns nil if the claim holds, an [Exemption] if it does not apply, and any other error if it is violated.
	// It must be deterministic, and accept any subset of the generated parts. A panic counts as a violation.
	Check func(seed uint64, parts []P) error

	// MinApplied is the least share of the cases that must not be exempt. The default is one half.
	MinApplied float64
}

// Exemption says that a relation does not apply to a case. Its text names the documented behavior that is the reason.
type Exemption string

func (e Exemption) Error() string { return string(e) }

// Test checks the given number of cases, with consecutive seeds from firstSeed. It logs how many each exemption removed.
func (rel Relation[P]) Test(t testing.TB, firstSeed, cases int) {
	t.Helper()
	applied := 0
	exempt := map[Exemption]int{}
	failures := map[string]int{}    // by the kinds of the shrunk case
	examples := map[string]string{} // the first failure of each group
	for i := range cases {
		seed := uint64(firstSeed + i)
		r := sim.NewRand(seed, sim.ForStudy)
		parts := rel.Generate(&r)
		err := rel.check(seed, parts)
		if reason, ok := errors.AsType[Exemption](err); ok {
			exempt[reason]++
			continue
		}
		applied++
		if err == nil {
			continue
		}
		parts = rel.shrink(seed, parts)
		group := kindsOf(parts)
		failures[group]++
		if failures[group] == 1 {
			examples[group] = fmt.Sprintf("seed %d: %v\n%v", seed, parts, rel.check(seed, parts))
		}
	}

	t.Logf("%d of %d cases applied", applied, cases)
	for _, reason := range slices.Sorted(maps.Keys(exempt)) {
		t.Logf("%d exempt: %s", exempt[reason], reason)
	}
	for _, group := range slices.Sorted(maps.Keys(failures)) {
		t.Errorf("%d of the cases shrink to %s\n%s", failures[group], group, examples[group])
	}
	minApplied := rel.MinApplied
	if minApplied == 0 {
		minApplied = 0.5
	}
	if applied == 0 || float64(applied) < minApplied*float64(cases) {
		t.Errorf("only %d of %d cases applied, want at least %.0f%%", applied, cases, 100*minApplied)
	}
}

// check turns a panic into a violation, so that its case is shrunk and reported like any other.
func (rel Relation[P]) check(seed uint64, parts []P) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v", p)
		}
	}()
	return rel.Check(seed, parts)
}

// shrink removes parts from a failing case until removing any further one would make it pass or be exempt.
func (rel Relation[P]) shrink(seed uint64, parts []P) []P {
	for i := range parts {
		fewer := slices.Delete(slices.Clone(parts), i, i+1)
		err := rel.check(seed, fewer)
		if _, isExempt := errors.AsType[Exemption](err); err != nil && !isExempt {
			// Start over, since a part that was needed before may no longer be.
			return rel.shrink(seed, fewer)
		}
	}
	return parts
}

// kindsOf returns the sorted kinds of the parts, as in "Crash + Pause".
func kindsOf[P Part](parts []P) string {
	var kinds []string
	for _, p := range parts {
		kinds = append(kinds, p.Kind())
	}
	slices.Sort(kinds)
	return strings.Join(kinds, " + ")
}

// Pick returns one of the choices at random.
func Pick[T any](r *sim.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }
