package hunt

import (
	"cmp"
	"fmt"
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/search"
)

// Groups returns the failures by symptom, in the order in which each symptom first appeared. A run with several failures is
// in several groups, and First is the failure of that group.
func (d *Hunted) Groups() (groups [][]Failure) {
	var all []search.Failure
	for _, f := range d.Failures {
		for _, v := range d.AllOf(f) {
			all = append(all, search.Failure{Seed: f.Seed, Symptom: symptomOf(v)})
		}
	}
	for _, b := range search.Group(all) {
		var group []Failure
		for _, f := range b.Failures {
			i, _ := slices.BinarySearchFunc(d.Failures, f.Seed, func(run Failure, seed uint64) int { return cmp.Compare(run.Seed, seed) })
			group = append(group, Failure{f.Seed, verdictWith(d.AllOf(d.Failures[i]), f.Symptom)})
		}
		groups = append(groups, group)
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

// The numbers of failures that get a repro besides the first.
const (
	reprosPerGroup = 5
	maxRepros      = 50
)

// OtherRepros returns repros for the first few failures of each group, other than the hunt's first failure. They are
// named seed-N.json, and are not minimized. Only a swarm hunt has them: its seeds do not describe its runs. It runs nothing.
func (d *Hunted) OtherRepros(scenario.Execution) ([]result.File, error) {
	var files []result.File
	groups := d.Groups()
	for rank := range reprosPerGroup { // every group gets one before any gets a second
		for _, group := range groups {
			if rank >= len(group) || len(files) == maxRepros {
				continue
			}
			seed := group[rank].Seed
			name := fmt.Sprintf("seed-%d.json", seed)
			run := d.failures.runs[seed]
			if run != nil && run.trial != nil && seed != d.Failures[0].Seed && !slices.Contains(result.Names(files), name) {
				files = append(files, result.File{Name: name, Data: run.repro.JSON()})
			}
		}
	}
	return files, nil
}
