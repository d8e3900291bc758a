package studies

import (
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/search/pool"
	"lightcone/sim"
)

// Trials is a study that makes its own runs, in addition to its scenario's run: several trials at each of its points.
//
// M is the model that the trials are compared with, along with anything else that they share. P is a point, which gets
// its settings from Points and its results from Try.
type Trials[M, P any] struct {
	Declared
	// Model derives the model from the plan of the scenario's own run, before that run starts. It returns an error that
	// names any part of the scenario that the model does not cover.
	Model func(p *scenario.Plan) (M, error)
	// Watch returns the observers for the scenario's own run. It may be nil.
	Watch func(m M) []sim.Observer
	// Points returns the points, in reporting order. It may be nil.
	Points func(m M, p *scenario.Plan) []P
	// Try runs the trials of one point. Points run in parallel, so each must derive its own random stream from the
	// seed.
	Try func(pt *P, p *scenario.Plan, m M) error
	// Measure adds the metrics that need no trials, which every sweep then has. It is called before Report, and may be
	// nil.
	Measure func(m M, r *Report)
	// Report reports the results of all points.
	Report func(m M, r *Report, points []P)
	// TriesModes indicates that the trials run the protocol in other modes than the scenario's (see scenario.Analysis).
	TriesModes bool
}

// Analyse runs all points after the scenario's own run, and then reports.
func (t Trials[M, P]) Analyse(p *scenario.Plan) (*scenario.Analysis, error) {
	return t.analysis(p, t.runTrials)
}

// Metrics returns the analysis for one run of a sweep, which adds only metrics. It runs the trials if needsTrials
// returns true for the names of the metrics that the run has without them.
func (t Trials[M, P]) Metrics(p *scenario.Plan, needsTrials func(have []string) bool) (*scenario.Analysis, error) {
	t.TriesModes = false // most sweeps run only the scenario's own mode
	return t.analysis(p, func(m M, r *Report) {
		r.MetricsOnly = true
		var have []string
		for _, metric := range slices.Concat(r.Own.Measures, r.Measures) {
			have = append(have, metric.Name)
		}
		if needsTrials(have) {
			t.runTrials(m, r)
		}
		// A statistical check that is sound for one run would raise false alarms over the many runs of a sweep.
		r.Report = scenario.Report{Measures: r.Measures}
	})
}

func (t Trials[M, P]) runTrials(m M, r *Report) {
	var points []P
	if t.Points != nil {
		points = t.Points(m, r.Plan)
	}
	if err := SideBySide(len(points), func(i int) error { return t.Try(&points[i], r.Plan, m) }); err != nil {
		r.Fail(err)
		return
	}
	own := len(r.Measures)
	t.Report(m, r, points)
	WholeRun(r.Plan, r.Measures[own:]...) // trials choose their own periods, whatever the warm-up
}

// analysis returns an analysis that observes and measures the scenario's own run, and then calls finish.
func (t Trials[M, P]) analysis(p *scenario.Plan, finish func(M, *Report)) (*scenario.Analysis, error) {
	m, err := t.Model(p)
	if err != nil {
		return nil, err
	}
	a := &scenario.Analysis{Finish: func(_ sim.View, o *scenario.Outcome) (*scenario.Report, error) {
		r := &Report{Plan: p, Own: o}
		if t.Measure != nil {
			t.Measure(m, r)
		}
		finish(m, r)
		return r.Done()
	}}
	a.TriesModes = t.TriesModes
	if t.Watch != nil {
		a.Observers = t.Watch(m)
	}
	return a, nil
}

// SideBySide calls f for 0 to n-1, using one goroutine per processor, and joins the errors in index order. It starts
// with the last index, which usually takes longest.
func SideBySide(n int, f func(i int) error) error {
	errs := make([]error, n)
	jobs, stop := pool.Start(0, func(i int) { errs[i] = f(i) })
	for i := n - 1; i >= 0; i-- {
		jobs <- i
	}
	stop()
	return document.Distinct(errs...)
}

// Observe runs a scenario with one seed and no checks, only to feed the observers. It returns the time at which the run
// ended.
func Observe(s *scenario.Scenario, seed uint64, observers ...sim.Observer) (sim.Time, error) {
	p, err := s.Plan(seed)
	if err != nil {
		return 0, err
	}
	p.Config.Properties = nil
	p.Config.Observers = append(p.Config.Observers, observers...)
	return Run(p.Config, nil)
}

// Run runs a simulation until it ends or enough returns true, and returns the time at which it stopped.
func Run(c sim.Config, enough func() bool) (sim.Time, error) {
	w, err := sim.New(c)
	if err != nil {
		return 0, err
	}
	defer w.Close()
	if enough == nil {
		r := w.Run()
		return r.Now, r.Err
	}
	for !enough() && w.Step() {
	}
	return w.Now(), w.Err()
}

// Each returns the result of applying f to each element of list.
func Each[T, U any](list []T, f func(i int, x T) U) []U {
	made := make([]U, len(list))
	for i, x := range list {
		made[i] = f(i, x)
	}
	return made
}
