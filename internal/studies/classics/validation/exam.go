// Package validation validates the classic algorithms. It runs each one under the faults that it tolerates, hunts its planted
// bugs, and compares its message counts with the formulas in its paper.
package validation

import (
	"context"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/studies/classics"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/sweep/runs"
	"lightcone/sim"
)

// Result is the outcome of validating one algorithm.
type Result struct {
	Family   string    `json:"family"`
	Protocol string    `json:"protocol"`
	Runs     int       `json:"runs"`     // runs without a planted bug, with the scenario's settings and with random ones
	Unjudged int       `json:"unjudged"` // the runs among them that were undecided or reached a limit
	Alarms   []string  `json:"alarms"`   // the properties that those runs violated, and expected situations that never occurred
	Mistakes []Mistake `json:"mistakes"`
	Counts   []Count   `json:"counts"`
}

// Mistake is the result of hunting one planted bug without hints.
type Mistake struct {
	Name  string `json:"name"`
	Seeds int    `json:"seeds"`
	Fell  string `json:"fell"` // the violated property; empty if the bug was not found
	Want  string `json:"want"`
}

// AsExpected reports whether the bug violated the property that it declares, or one of them if it declares several.
func (m Mistake) AsExpected() bool {
	return m.Fell == m.Want || slices.Contains(strings.Split(m.Want, ", "), m.Fell)
}

// Count compares a formula at one system size with the measured count.
type Count struct {
	At       string  `json:"at"`
	Measure  string  `json:"measure"`
	Formula  string  `json:"formula"`
	Computed float64 `json:"computed"`
	Counted  float64 `json:"counted"`
}

// Equal reports whether the two values agree up to rounding.
func (c Count) Equal() bool { return math.Abs(c.Computed-c.Counted) < 1e-9 }

// Passed reports whether the results agree with the paper and the protocol's declaration.
func (r *Result) Passed() bool {
	return len(r.Alarms) == 0 && !slices.ContainsFunc(r.Mistakes, func(m Mistake) bool { return !m.AsExpected() }) &&
		!slices.ContainsFunc(r.Counts, func(c Count) bool { return !c.Equal() })
}

// tries is the number of seeds within which a planted bug must be found.
const tries = 5000

// Of validates one algorithm of a catalog. Without a planted bug, it runs the given number of seeds with the scenario's
// settings, and the same number with random settings.
func Of(catalog *scenario.Catalog, c classics.Classic, seeds int) (*Result, error) {
	r := &Result{Family: c.Family, Protocol: c.Name, Alarms: []string{}}
	s, _, err := catalog.Open(c.Name + "-hunt")
	if err != nil {
		return nil, err
	}
	for _, drawn := range []bool{false, true} {
		found, err := (&hunt.Hunt{Scenario: s, First: 1, Last: uint64(seeds), Swarm: drawn}).Run()
		if err != nil {
			return nil, err
		}
		r.note(found, drawn)
	}
	for _, b := range c.Bugs {
		planted, err := s.With("params.bug=" + b.Name)
		if err != nil {
			return nil, err
		}
		found, err := (&hunt.Hunt{Scenario: planted, First: 1, Last: tries, Swarm: true, From: sim.Liveness}).Run()
		if err != nil {
			return nil, err
		}
		m := Mistake{Name: b.Name, Seeds: found.Total(), Want: b.Property}
		if len(found.Failures) > 0 {
			m.Fell = found.Failures[0].First.Name
		}
		r.Mistakes = append(r.Mistakes, m)
	}
	r.Counts, err = Counts(catalog, c)
	return r, err
}

// telling is the minimum number of runs at which an expected situation that never occurs counts as an alarm.
const telling = 100

func (r *Result) note(found *hunt.Hunted, drawn bool) {
	r.Runs += found.Total()
	r.Unjudged += found.Runs[sim.Undecided] + found.Runs[sim.LimitReached]
	for _, f := range found.Failures {
		r.Alarms = append(r.Alarms, fmt.Sprintf("%s at seed %d with --swarm=%t", runs.CheckLabel(f.First.Name), f.Seed, drawn))
	}
	if drawn && found.Total() >= telling {
		for _, name := range found.Unseen() {
			r.Alarms = append(r.Alarms, "never seen: "+name)
		}
	}
}

// Counts runs an algorithm's counts.yaml.
func Counts(catalog *scenario.Catalog, c classics.Classic) (counts []Count, err error) {
	w, err := swept(catalog, c.Name+"-counts")
	if err != nil {
		return nil, err
	}
	for _, e := range w.Expectations {
		counts = append(counts, Count{w.Sweep.Point(e.Point).Label, e.Measure, e.Source, e.Expected, e.Value.Value})
	}
	return counts, nil
}

// swept runs a sweep without writing files. It returns an error if any run fails.
func swept(catalog *scenario.Catalog, name string) (*sweep.Swept, error) {
	s, err := sweep.New(catalog, name, sweep.Options{})
	if err != nil {
		return nil, err
	}
	journal, err := os.MkdirTemp("", "lightcone-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(journal)
	records, err := batch.Run(context.Background(), journal, s.Task(), batch.Options{})
	if err != nil {
		return nil, err
	}
	w, err := s.Results(records)
	if err == nil && len(w.Failures) > 0 {
		err = fmt.Errorf("exam: runs of %s fail at %d points, want none; run it with the sweep command to see them", name, len(w.Failures))
	}
	return w, err
}
