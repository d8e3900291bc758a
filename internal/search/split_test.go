package search_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	"lightcone/sim"
)

// dice is a toy system that has the same faults in every run. Any change to them changes all of its random choices.
type dice struct {
	faults sim.Schedule
	needs  []search.Class // it can fail if it has a fault of any of these, or always if there are none
	rate   float64
}

func (dice) Traits(search.Trial) search.Traits { return search.Traits{Timing: search.Free} }

func (d dice) Run(_ context.Context, t search.Trial) (*search.Outcome, error) {
	o := &search.Outcome{Faults: t.Faults, Facts: search.Facts{}}
	if !t.Edited {
		o.Faults = d.faults
	}
	o.Facts.AddFaults(o.Faults)
	canFail := d.needs == nil
	for _, class := range d.needs {
		canFail = canFail || o.Facts.HasClass(class)
	}
	r := sim.NewRand(t.Seed, sim.ForStudy, sim.Fingerprint(fmt.Sprint(o.Faults)))
	if canFail && r.Bool(d.rate) {
		o.Symptom = "broken"
		o.Verdict = sim.Violation
	}
	return o, nil
}

func TestClassIsNotNeededIfRunsPassByLuck(t *testing.T) {
	crash := sim.Schedule{{Time: 10, Action: sim.Crash{Node: 1}}, {Time: 20, Action: sim.Recover{Node: 1}}}
	both := search.Merge(crash, pause(50))
	for name, c := range map[string]struct {
		dice
		want search.Class
	}{
		"no fault, with a crash":    {dice{faults: crash, rate: 0.03}, search.NoFault},
		"no fault, and rare":        {dice{faults: crash, rate: 0.01}, search.NoFault},
		"no fault, with two faults": {dice{faults: both, rate: 0.03}, search.NoFault},
		"a crash":                   {dice{faults: both, needs: []search.Class{search.Crashes}, rate: 0.03}, search.Crashes},
		"a crash, and rare":         {dice{faults: crash, needs: []search.Class{search.Crashes}, rate: 0.01}, search.Crashes},
		"a pause":                   {dice{faults: both, needs: []search.Class{search.Pauses}, rate: 0.02}, search.Pauses},
		"either":                    {dice{faults: both, needs: []search.Class{search.Crashes, search.Pauses}, rate: 0.03}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			searcher := &search.Search{System: c.dice}
			var failures []search.Failure
			for r := range searcher.Seeds(t.Context(), search.Seeds{First: 1, Last: huntedSeeds}) {
				failures = append(failures, search.FailuresOf(r.Seed, r.Run)...)
			}
			bugs, err := searcher.Bugs(t.Context(), failures, &search.Census{})
			require.NoError(t, err)
			require.Len(t, bugs, 1)
			require.Equal(t, c.want, bugs[0].Needs)
			require.Len(t, bugs[0].Failures, len(failures))
		})
	}
}
