package stress

import (
	"encoding/json"
	"fmt"

	"lightcone/experiments/result"
	"lightcone/internal/sweep/batch"
)

// Results analyzes the records of the test's Task. run is the command that runs the baseline scenario.
func (t *Test) Results(records batch.Records, run string) (*Results, error) {
	r := &Results{Format: result.StressFormat, Scenario: t.Baseline.Name, FirstSeed: t.FirstSeed, Seeds: t.Seeds, Rate: t.pilot.rate,
		For: t.For.Seconds(), Watched: t.recovery().Seconds(), Capacity: t.Capacity, Notes: append([]string{}, t.Notes...), Loads: []*Row{}, test: t}
	for i, e := range t.system().AllEntries() {
		r.Entries = append(r.Entries, EntryPoint{e.String(), t.Objectives[i].Seconds()})
	}
	trials := make([][]trial, len(records))
	for i := range records {
		trials[i] = make([]trial, len(records[i]))
		for j, record := range records[i] {
			if err := json.Unmarshal(record, &trials[i][j]); err != nil {
				return nil, fmt.Errorf("lightcone: the record of a run cannot be read: %w", err)
			}
			r.Events += trials[i][j].Events
		}
	}
	for i, c := range t.Cases {
		row := &Row{Case: c, Name: c.String(), For: (c.to - c.from).Seconds(), trials: trials[i]}
		switch c.Kind {
		case Baseline:
			r.Baseline = row
		case Load:
			r.Loads = append(r.Loads, row)
		default:
			r.Faults = append(r.Faults, row)
		}
		r.impact(row)
		r.damage(row)
		row.recovery()
		t.reproduce(row, run)
		row.conditions = r.conditionsOf(row)
		row.Condition = t.condition(row.conditions)
	}
	rank(r.Faults)
	r.Questions = r.questions(trials[len(t.Cases):])
	r.Headline = append(olderImport(t.Baseline), r.headline()...)
	r.Findings = r.findings()
	if r.Capacity != nil {
		r.Capacity.Condition = t.condition(t.loadConditions())
	}
	return r, nil
}
