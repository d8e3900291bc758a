package stress

import (
	"encoding/json"
	"fmt"

	"lightcone/experiments/batch"
	"lightcone/experiments/result"
)

// Results analyzes the records of the test's Task. run is the command that runs the baseline scenario.
func (t *Test) Results(records batch.Records, run string) (*Results, error) {
	r := &Results{Format: result.StressFormat, Scenario: t.Baseline.Name, FirstSeed: t.FirstSeed, Seeds: t.Seeds, Rate: t.pilot.rate,
		For: t.For.Seconds(), Watched: t.recovery().Seconds(), Capacity: t.Capacity, Notes: append([]string{}, t.Notes...), Loads: []*Row{}, test: t}
	for i, e := range t.system().AllEntries() {
		r.Entries = append(r.Entries, EntryPoint{e.String(), t.Objectives[i].Seconds()})
	}
	for i, c := range t.Cases {
		row := &Row{Case: c, Name: c.String(), For: (c.to - c.from).Seconds(), trials: make([]trial, len(records[i]))}
		for j, record := range records[i] {
			if err := json.Unmarshal(record, &row.trials[j]); err != nil {
				return nil, fmt.Errorf("lightcone: the record of %s cannot be read: %w", row.Name, err)
			}
			r.Events += row.trials[j].Events
		}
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
	}
	rank(r.Faults)
	r.Findings = r.findings()
	return r, nil
}
