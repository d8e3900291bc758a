package studies

import (
	"lightcone/experiments/scenario"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep"
	"lightcone/sim"
)

// Sweep is a study whose scenario declares a sweep. Its functions add what YAML cannot express, and each may be nil.
type Sweep struct {
	Declared
	// Trial observes one run and adds metrics that the protocol does not provide.
	Trial func(p *scenario.Plan) (*scenario.Analysis, error)
	// Alone replaces Trial for a single run outside a sweep, which can have a diagram and figures.
	Alone func(p *scenario.Plan) (*scenario.Analysis, error)
	// Form returns expected values for a point, in addition to those in the expect section. at is the point's scenario.
	Form func(s *sweep.Sweep, p sweepspec.Point, at *scenario.Scenario) ([]sweepspec.Expectation, error)
	// Draw returns figures in addition to those in the plot section.
	Draw func(r *sweep.Swept) ([]sweep.Figure, error)
}

// Analyse returns the analysis for a single run outside a sweep.
func (s Sweep) Analyse(p *scenario.Plan) (*scenario.Analysis, error) {
	if s.Alone != nil {
		return s.Alone(p)
	}
	return s.Watch(p)
}

// Watch returns the analysis for one run of the sweep.
func (s Sweep) Watch(p *scenario.Plan) (*scenario.Analysis, error) {
	if s.Trial != nil {
		return s.Trial(p)
	}
	return &scenario.Analysis{}, nil
}

// Expect implements sweep.Study.
func (s Sweep) Expect(w *sweep.Sweep, p sweepspec.Point) ([]sweepspec.Expectation, error) {
	if s.Form == nil {
		return nil, nil
	}
	at, err := w.At(p)
	if err != nil {
		return nil, err
	}
	return s.Form(w, p, at)
}

// Figures implements sweep.Study.
func (s Sweep) Figures(r *sweep.Swept) ([]sweep.Figure, error) {
	if s.Draw == nil {
		return nil, nil
	}
	return s.Draw(r)
}

// Again reruns a point with its seeds, limited by the parameter most, and returns the number of runs. For each run it
// calls watch to get an observer and a function to call when the run ends.
func Again(r *sweep.Swept, point, most int, watch func() (o sim.Observer, ended func(at sim.Time))) (runs int, err error) {
	at, err := r.Sweep.At(r.Sweep.Point(point))
	if err != nil {
		return 0, err
	}
	rows := r.Table.At(point)
	runs = min(most, len(rows))
	for _, row := range rows[:runs] {
		p, err := at.Plan(row.Seed)
		if err != nil {
			return 0, err
		}
		o, ended := watch()
		p.Config.Observers = append(p.Config.Observers, o)
		end, _ := Run(p.Config, nil) // a run that violates a property is drawn up to the violation
		ended(end)
	}
	return runs, nil
}

// Without reports whether the scenario sets none of the given paths.
func Without(s *scenario.Scenario, paths ...string) bool {
	return len(scenario.Refuse(s, "", paths...)) == 0
}
