package triage

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	fake "lightcone/internal/search/searchtest"
	"lightcone/sim"
)

func TestOnlyANewAndCredibleFailureIsASighting(t *testing.T) {
	split := search.Symptom{Verdict: sim.Violation, Text: "two leaders"}
	for name, test := range map[string]struct {
		symptom search.Symptom
		edited  bool
		want    int
	}{
		"safety in an edited run":   {split, true, 1},
		"liveness in a seed":        {fake.Stuck, false, 1},
		"liveness in an edited run": {fake.Stuck, true, 0},
		"undecided":                 {fake.Unchecked, false, 0},
		"known":                     {fake.Lost, false, 0},
		"found by the hunt":         {fake.Stale, false, 0},
	} {
		t.Run(name, func(t *testing.T) {
			tr := newTriage(twoBugs, lostAfterCrash())
			addSeeds(t.Context(), t, tr)
			run := fake.System{{Symptom: test.symptom}}.Try(search.Trial{Edited: test.edited})
			tr.Notice(run)
			tr.Notice(run)
			require.Len(t, tr.Sightings(), test.want)
		})
	}
}

func TestFirstFiveSightingsAreReported(t *testing.T) {
	var code fake.System
	for text := range strings.FieldsSeq("red green blue black white pink") {
		code = append(code, fake.Bug{Symptom: search.Symptom{Verdict: sim.Violation, Text: text}})
	}
	tr := newTriage(code)
	tr.Notice(code.Seed(7))
	require.Len(t, tr.Sightings(), 5)
	text := SightingsText(tr.Sightings(), func(i int) string { return fmt.Sprint("file", i) })
	require.Contains(t, text, "seed 7: white; repro: file4\n")
}
