package studies

import (
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/runs"
	"lightcone/sim"
)

// Expecting returns a YAML-only study that also shows the values from its expect section in the output of a single run.
func Expecting(d Declared) scenario.Study {
	return Sweep{Declared: d, Alone: func(p *scenario.Plan) (*scenario.Analysis, error) { return Beside(sweep.AsWritten(p.Scenario)), nil }}
}

// OrExpecting returns study if it is not nil. Otherwise it returns a study that shows the scenario's expected values,
// or nil if there are none.
func OrExpecting(study scenario.Study, s *scenario.Scenario) scenario.Study {
	if study != nil || len(s.Expect) == 0 {
		return study
	}
	return Expecting(Declared{name: s.Name})
}

// Beside returns an analysis that adds expected means to the metrics of a single run. Bounds, other statistics and
// declared differences need a sweep and are ignored.
func Beside(expected []sweepspec.Expectation) *scenario.Analysis {
	return &scenario.Analysis{Finish: func(_ sim.View, o *scenario.Outcome) (*scenario.Report, error) {
		r := &scenario.Report{Picture: o.Picture}
		for _, e := range expected {
			i := slices.IndexFunc(o.Measures, func(m result.Measure) bool { return runs.RefersTo(e.Measure, m.Name) })
			if i >= 0 && e.Bound == sweepspec.Exactly && e.Because == "" && (e.Statistic == "" || e.Statistic == runs.Mean.String()) {
				m := o.Measures[i]
				scale, err := document.Formula{Text: e.Source}.Scale(m.Unit)
				if err != nil {
					continue // a sweep reports it
				}
				m.Expected = e.Expected * scale
				r.Measures = append(r.Measures, m)
			}
		}
		return r, nil
	}}
}
