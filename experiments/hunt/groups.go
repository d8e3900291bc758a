package hunt

import (
	"fmt"
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
)

// Groups returns the failures by symptom, in the order in which each symptom first appeared.
func (d *Hunted) Groups() [][]Failure {
	var groups [][]Failure
	for _, f := range d.Failures {
		i := slices.IndexFunc(groups, func(g []Failure) bool { return symptomOf(g[0].First) == symptomOf(f.First) })
		if i < 0 {
			i = len(groups)
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], f)
	}
	return groups
}

// Rerun executes the run of a failure again, as it was.
func (d *Hunted) Rerun(f Failure, x scenario.Execution) (*scenario.Outcome, error) {
	t, err := d.trialOf(f)
	if err != nil {
		return nil, err
	}
	p, err := planOf(t)
	if err != nil {
		return nil, err
	}
	return p.Execute(x)
}

// The numbers of failures that get a repro besides the first. Each costs a run.
const (
	reprosPerGroup = 5
	mostRepros     = 50
)

// OtherRepros returns repros for the first few failures of each group, other than the hunt's first failure. They are
// named seed-N.json, and are not minimized. Only a swarm hunt has them: its seeds do not describe its runs. With an error,
// it returns the repros so far.
func (d *Hunted) OtherRepros(x scenario.Execution) ([]result.File, error) {
	var files []result.File
	groups := d.Groups()
	for rank := range reprosPerGroup { // every group gets one before any gets a second
		for _, group := range groups {
			if rank >= len(group) || len(files) == mostRepros {
				continue
			}
			f := group[rank]
			if _, known := d.trials[f.Seed]; !known || f.Seed == d.Failures[0].Seed {
				continue
			}
			o, err := d.Rerun(f, x)
			if err != nil {
				return files, fmt.Errorf("seed %d: %w", f.Seed, err)
			}
			files = append(files, result.File{Name: fmt.Sprintf("seed-%d.json", f.Seed), Data: o.Repro().JSON()})
		}
	}
	return files, nil
}
