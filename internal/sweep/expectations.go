package sweep

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	_ "lightcone/internal/input/formula" // evaluates the formulas of expectations
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/studies/accepted"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/mismatch"
)

// checkExpectations checks all expectations of the scenario and the study, and sorts them by metric, statistic and point.
func (w *Swept) checkExpectations() error {
	s := w.Sweep
	for i := range w.Table.Points {
		expected, err := s.expected(i)
		if err != nil {
			return err
		}
		for _, e := range expected {
			e.Point = i
			w.Expectations = append(w.Expectations, e)
		}
	}
	for i := range w.Expectations {
		if err := w.compare(&w.Expectations[i], w.chanceOfEach()); err != nil {
			return err
		}
	}
	w.shareConfirmations()
	slices.SortStableFunc(w.Expectations, func(a, b sweepspec.Expectation) int {
		return cmp.Or(strings.Compare(a.Measure, b.Measure), strings.Compare(a.Statistic, b.Statistic), cmp.Compare(a.Bound, b.Bound))
	})
	return nil
}

// shareConfirmations lets a formula agree at a point whose confidence interval is too wide to confirm it, if it fits there
// and another point has confirmed it. A formula that is far off would have failed at that point. Rare events get no such
// credit, since the runs may have missed what decides them.
func (w *Swept) shareConfirmations() {
	type formula struct {
		metric, statistic, source string
		bound                     sweepspec.Bound
	}
	isConfirmed := map[formula]bool{}
	for _, e := range w.Expectations {
		if e.Agrees == result.Agrees {
			isConfirmed[formula{e.Measure, e.Statistic, e.Source, e.Bound}] = true
		}
	}
	for i := range w.Expectations {
		e := &w.Expectations[i]
		v := e.Value
		isSteady := !w.Table.Random(e.Point) && v.Events == 0 && v.Reason == "" && v.Low < v.High && !math.IsInf(v.High-v.Low, 1)
		if e.Agrees != result.Unknown || !isSteady || !isConfirmed[formula{e.Measure, e.Statistic, e.Source, e.Bound}] {
			continue
		}
		if w.fits(*e) {
			e.Agrees = result.Agrees
		}
	}
}

// fits reports whether the runs of its point are consistent with an expected value that compare has seen.
func (w *Swept) fits(e sweepspec.Expectation) bool {
	statistic, _ := runs.ParseStatistic(e.Statistic)
	metric, _ := w.Table.Measure(e.Measure)
	off := e.Within * math.Abs(e.Expected)
	expected := runs.Range{Low: e.Expected - off, High: e.Expected + off, Error: e.Error}
	switch e.Bound {
	case sweepspec.AtMost:
		expected.Low = math.Inf(-1)
	case sweepspec.AtLeast:
		expected.High = math.Inf(1)
	}
	return w.Table.Judge(e.Point, metric, statistic, expected, w.chanceOfEach()) == runs.Upheld
}

// chanceOfEach returns the significance level of one expectation.
func (w *Swept) chanceOfEach() float64 { return sweepspec.FalseAlarm / float64(len(w.Expectations)) }

// expected returns the expectations at a point, for the metrics that are kept.
func (s *Sweep) expected(point int) (list []sweepspec.Expectation, err error) {
	p := s.Point(point)
	at, err := s.cache.get(s, point)
	if err != nil {
		return nil, err
	}
	isCovered := s.Study == nil || accepted.FirstOutside(s.Study.Name(), at.Set()) == ""
	setsExpect := func(set string) bool { return strings.HasPrefix(set, "expect") }
	if !isCovered && !slices.ContainsFunc(s.Scenario.Set(), setsExpect) { // the section is the study's own
		return nil, nil
	}
	names := s.names(at, p)
	for i := range s.Scenario.Expect {
		e := &s.Scenario.Expect[i]
		if !applies(e, s, p) {
			continue
		}
		more, err := computed(e, names, p.Label)
		if err != nil {
			return nil, err
		}
		list = append(list, more...)
	}
	if study, ok := s.Study.(Study); ok && isCovered {
		more, err := study.Expect(s, p)
		if err != nil {
			return nil, fmt.Errorf("experiments: study %s at %s: %w\n%s", study.Name(), p.Label, err,
				"to sweep without the study, remove the key study, and the study's own metrics from metrics, plot and expect")
		}
		wanted := s.wanted()
		for _, e := range more {
			if wanted == nil || runs.AnyRefersTo(wanted, e.Measure) {
				list = append(list, e)
			}
		}
	}
	return list, nil
}

// keyOutsideStudy returns the key of an override, at any point, that the study does not accept, or "".
func (s *Sweep) keyOutsideStudy() string {
	for point := 0; s.Study != nil && point < s.size(); point++ {
		if key := accepted.FirstOutside(s.Study.Name(), slices.Concat(s.Scenario.Set(), s.Point(point).Set)); key != "" {
			return key
		}
	}
	return ""
}

// computed evaluates an entry of the expect section at a point.
func computed(e *sweepspec.Expect, names map[string]any, point string) (list []sweepspec.Expectation, err error) {
	for bound, f := range []document.Formula{e.Value, e.AtMost, e.AtLeast} {
		if !f.Is() {
			continue
		}
		value, err := f.Evaluate(names)
		if err != nil {
			return nil, fmt.Errorf("experiments: expect %s = %s at %s: %w", e.Measure, f.Text, point, err)
		}
		x := sweepspec.Expectation{Measure: e.Measure, Statistic: e.Statistic, Bound: sweepspec.Bound(bound), Expected: value, Source: f.Text, Because: e.Because}
		if e.Within != nil {
			x.Within = float64(*e.Within)
		}
		list = append(list, x)
	}
	return list, nil
}

// compare estimates an expectation's statistic and tests it against the expected value. The parameter chance is the
// significance level.
func (w *Swept) compare(e *sweepspec.Expectation, chance float64) error {
	if e.Statistic == "" {
		e.Statistic = runs.Mean.String()
	}
	statistic, err := runs.ParseStatistic(e.Statistic)
	if err != nil {
		return fmt.Errorf("experiments: expect %s: %w", e.Measure, err)
	}
	m, err := w.Table.Measure(e.Measure)
	if err != nil {
		return fmt.Errorf("experiments: expect: %w", err)
	}
	e.Measure = w.Table.Measures[m].Name // the scenario may have given its id
	scale, err := scaleOf(e.Source, w.Table.Measures[m].Unit, e.Statistic)
	if err != nil {
		return fmt.Errorf("experiments: expect %s: %w", e.Measure, err)
	}
	e.Expected *= scale
	e.Value = w.Table.Estimate(e.Point, m, statistic, runs.Confidence)
	e.Agrees = sweepspec.AgreementOf(w.Table, m, statistic, *e, chance)
	return nil
}

// scaleOf returns the factor that converts an expected value to the unit of a statistic of a metric.
func scaleOf(expected, metricUnit, statistic string) (float64, error) {
	if statistic == runs.Nonzero.String() {
		metricUnit = "of runs"
	}
	return document.Formula{Text: expected}.Scale(metricUnit)
}

// checkUnits reports the expected values whose unit does not fit their metric in a run.
func (s *Sweep) checkUnits(o *scenario.Outcome) error {
	var problems document.Problems
	for i, e := range s.Scenario.Expect {
		m := slices.IndexFunc(o.Measures, func(m result.Measure) bool { return runs.RefersTo(e.Measure, m.Name) })
		if m < 0 {
			continue
		}
		for _, f := range e.Formulas() {
			if _, err := scaleOf(f.Formula.Text, o.Measures[m].Unit, e.Statistic); err != nil {
				wrong := mismatch.Of(err)
				path := document.Member(document.Element("$.expect", i), f.Key)
				problems = append(problems, s.Scenario.Document().Follow(path).Problem(path, wrong.Got, wrong.Want))
			}
		}
	}
	return problems.Sorted()
}
