package hunt

import (
	"fmt"
	"path/filepath"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/search"
	"lightcone/internal/search/triage"
	"lightcone/sim"
)

// AlsoFound describes the failures that no seed had, but that have turned up while others were minimized or measured.
type AlsoFound struct {
	Text   string // a line for each
	Groups []GroupSummary
	Files  []result.File // their repros
	Worst  sim.Verdict
}

// AlsoFound returns those failures so far. It may be called while a [Triage] is at work. dir is where the repros will be, or "".
func (d *Hunted) AlsoFound(dir string) (a AlsoFound) {
	if d.failures.Triage == nil { // the caller has made d
		return a
	}
	all := d.failures.Sightings()
	for i, s := range all {
		file := result.File{Name: fmt.Sprintf("also-%d.json", i+1), Data: d.reproOf(s).JSON()}
		group := GroupSummary{Failure: s.Identity(), Message: s.Message, Seeds: []uint64{s.Run.Trial.Seed}}
		if dir != "" {
			group.Repro = filepath.Join(dir, file.Name)
		}
		a.Files = append(a.Files, file)
		a.Groups = append(a.Groups, group)
		a.Worst = max(a.Worst, s.Verdict)
	}
	a.Text = triage.SightingsText(all, func(i int) string { return a.Groups[i].Repro })
	return a
}

func (d *Hunted) reproOf(s triage.Sighting) *scenario.Repro {
	run := detailOf(s.Run.Outcome)
	found := d.origin
	found.Recurrence = &search.Recurrence{Failure: s.Identity()}
	repro := run.Repro()
	repro.Property = verdictWith(run.Verdicts, s.Symptom).Name
	repro.Hunt = &found
	return repro
}
