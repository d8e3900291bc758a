package hunt

import (
	"fmt"
	"path/filepath"

	"lightcone/experiments/result"
	"lightcone/internal/search"
	"lightcone/internal/search/triage"
	"lightcone/sim"
)

// This file reports the failures that no seed had, but that have turned up while others were minimized or measured.

func sightingFile(i int) string { return fmt.Sprintf("also-%d.json", i+1) }

// sightingRepro returns the path of the i-th sighting's repro, or "" if there is no directory.
func sightingRepro(dir string, i int) string {
	if dir == "" {
		return ""
	}
	return filepath.Join(dir, sightingFile(i))
}

func (d *Hunted) sightingFiles() (files []result.File) {
	for i, s := range d.failures.Sightings() {
		run := detailOf(s.Run.Outcome)
		found := d.origin
		found.Recurrence = &search.Recurrence{Failure: s.Identity()}
		repro := run.Repro()
		repro.Property = verdictWith(run.Verdicts, s.Symptom).Name
		repro.Hunt = &found
		files = append(files, result.File{Name: sightingFile(i), Data: repro.JSON()})
	}
	return files
}

// AlsoFound describes the failures that only minimizing or measuring has met: as lines of text, in JSON form, and by their
// worst verdict. dir is where their repros will be, or "".
func (d *Hunted) AlsoFound(dir string) (text string, groups []GroupSummary, worst sim.Verdict) {
	all := d.failures.Sightings()
	for i, s := range all {
		seeds := []uint64{s.Run.Trial.Seed}
		groups = append(groups, GroupSummary{Failure: s.Identity(), Message: s.Message, Seeds: seeds, Repro: sightingRepro(dir, i)})
		worst = max(worst, s.Verdict)
	}
	return triage.SightingsText(all, func(i int) string { return sightingRepro(dir, i) }), groups, worst
}
