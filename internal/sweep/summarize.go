package sweep

import (
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/runs"
)

// Summary returns the JSON form of the results. files lists the files that were written.
func (w *Swept) Summary(files []string) *Summary {
	s := w.Sweep
	sum := &Summary{Scenario: s.Scenario.Name, Question: s.Scenario.About, Version: scenario.Version, Key: s.Key(), Set: append([]string{}, s.Scenario.SavedSet()...),
		Seeds: s.Seeds().String(), Digest: w.Digest(), Verdicts: w.verdicts(), Baseline: s.Scenario.Baseline.String(), Expectations: []SummaryExpectation{}, Differences: []SummaryDifference{},
		Failures: []SummaryFailure{}, Summary: w.Table.Summary(), Files: append([]string{}, files...), Findings: w.findings()}
	sum.ClassifiedNotes = slices.Concat(w.deadWarnings(), w.notes)
	sum.Notes = caveats.Texts(sum.ClassifiedNotes)
	sum.Overview = texts(w.overview())
	sum.Setup = s.setupLines()
	sum.Comparison = w.comparison()
	sum.Brief = w.brief(sum.Comparison)
	sum.Goal = w.answer
	sum.Search = w.found
	sum.OnlyFailovers = w.gaps()
	sum.Derived = s.Derived()
	leading := w.leading()
	sum.Leading = w.names(leading)
	if len(leading) < len(w.important()) {
		sum.BriefFindings = w.findingsOn(leading)
	}
	w.arrange(sum)
	sum.Runs, sum.Failed = w.Runs()
	sum.Silent = w.silent
	sum.OnlySilent = w.onlySilent
	for _, r := range w.Table.Rows {
		sum.Events += r.Events
		sum.VirtualTime += r.VirtualTime
	}
	for _, e := range w.Expectations {
		sum.Expectations = append(sum.Expectations, w.summaryExpectation(e))
		if e.Finding().AsExpected() {
			sum.AsExpected++
		}
	}
	ids := w.Table.MetricIDs()
	for i := range sum.Expectations {
		sum.Expectations[i].ID = ids[sum.Expectations[i].Measure]
	}
	for _, d := range w.Differences() {
		var ratio *runs.SummaryEstimate
		if d.Skewed && d.Ratio.Known() {
			e := d.Ratio.JSON()
			ratio = &e
		}
		sum.Differences = append(sum.Differences, SummaryDifference{s.Point(d.Point).Label, s.Point(d.From).Label, w.Table.Measures[d.Measure].Name,
			ids[w.Table.Measures[d.Measure].Name], w.Table.Measures[d.Measure].Unit, d.Estimate.JSON(), d.Paired, result.Known(d.P), result.Known(d.Gain), d.Left, ratio})
	}
	for _, f := range w.Failures {
		sum.Failures = append(sum.Failures, SummaryFailure{s.Point(f.Point).Label, f.Seed, f.Check, f.Detail, f.Repro})
	}
	return sum
}

func (w *Swept) summaryExpectation(e sweepspec.Expectation) SummaryExpectation {
	x := SummaryExpectation{Point: w.Sweep.Point(e.Point).Label, Measure: e.Measure, Unit: w.UnitOf(e.Measure), Statistic: e.Statistic, Measured: e.Value.JSON(),
		Bound: e.Bound.String(), Expected: result.Known(e.Expected), Error: e.Error, Within: e.Within, Finding: e.Finding().String(), Source: e.Source, Because: e.Because}
	if e.Agrees != result.Unknown {
		agrees := e.Agrees == result.Agrees
		x.Agrees = &agrees
	}
	return x
}

// verdicts counts the runs by verdict, the most frequent first.
func (w *Swept) verdicts() []runs.SummaryCount {
	counts := []runs.SummaryCount{}
	for _, r := range w.Table.Rows {
		i := slices.IndexFunc(counts, func(c runs.SummaryCount) bool { return c.Verdict == r.Verdict })
		if i < 0 {
			i = len(counts)
			counts = append(counts, runs.SummaryCount{Verdict: r.Verdict})
		}
		counts[i].Runs++
	}
	slices.SortStableFunc(counts, func(a, b runs.SummaryCount) int { return b.Runs - a.Runs })
	return counts
}
