package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/setup/precedence"
	"lightcone/internal/stats/quorumloss"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/sweep/runs"
	"lightcone/sim/measure"
)

// Limits on the number of failed runs that are saved as repros.
const (
	failuresPerPoint = 3
	failuresInAll    = 50
)

// Results builds the results of the sweep from the records of all its runs.
func (s *Sweep) Results(r batch.Records) (*Swept, error) {
	if points := s.Extent().Points; len(r) != points {
		return nil, fmt.Errorf("experiments: got records for %d points, want %d", len(r), points)
	}
	if s.search != nil {
		return s.search.results(r)
	}
	w, err := s.tabulate(r)
	if err != nil {
		return nil, err
	}
	if err := s.missing(w.measureNames()); err != nil {
		return nil, err
	}
	if err := w.Table.Check(); err != nil {
		return nil, err
	}
	if err := w.checkExpectations(); err != nil {
		return w, err
	}
	return w, w.checkGoals()
}

// tabulate reads the records of each point.
func (s *Sweep) tabulate(r batch.Records) (*Swept, error) {
	w := &Swept{Sweep: s, Table: &runs.Table{Factors: s.Factors}, startups: map[int][]*startup{}}
	w.exposure = map[[2]int]float64{}
	w.evidence = make([][]evidence, len(r))
	columns := map[string]int{}
	var histograms [][]runs.Histogram         // by row
	var lengths []map[string]*measure.Lengths // by row
	poolable := true                          // the first records had no histograms
	for point, texts := range r {
		records, limits, err := parsePoint(texts)
		if err != nil {
			return nil, err
		}
		w.limits = append(w.limits, limits)
		w.Table.Points = append(w.Table.Points, s.Point(point).Levels)
		of := 0
		risk := sync.OnceValue(func() quorumloss.Risk { return s.riskAt(point) })
		for _, rec := range records {
			w.row(point, rec, columns)
			histograms = append(histograms, rec.Histograms)
			lengths = append(lengths, rec.Lengths)
			if rec.Outages != nil {
				w.Table.Rows[len(w.Table.Rows)-1].Crashes = rec.crashes(risk())
			}
			if rec.Startup != nil {
				w.startups[point] = append(w.startups[point], rec.Startup)
			}
			if rec.Revision < recordRevision {
				w.older++
			}
			poolable = poolable && rec.Revision > 0
			notes := rec.notes()
			w.countNotes(point, notes)
			w.notePredicted(rec.Values)
			w.evidence[point] = append(w.evidence[point], rec.Evidence)
			w.consistency.add(point, rec.Consistency)
			if rec.Timeline != nil {
				w.timelines = append(w.timelines, rec.Timeline)
			}
			if rec.Waits != nil {
				w.waits = append(w.waits, rec.Waits)
			}
			if caveats.Has(notes, caveats.Silent) {
				w.silent++
				w.Table.Rows[len(w.Table.Rows)-1].Silent = true
				if rec.Failed == "" {
					w.onlySilent++
				}
			}
			w.noteUnchecked(rec)
			if rec.Stuck != "" {
				w.noteStuck(point, rec)
			}
			if rec.Failed != "" && of < failuresPerPoint && len(w.Failures) < failuresInAll {
				of++
				w.fail(point, rec)
			}
		}
	}
	w.fill()
	w.copyEnded()
	for m := range w.Table.Kinds {
		w.Table.Kinds[m] = w.Table.Kind(m) // infers the undeclared kinds only once
	}
	for row := 0; row < len(histograms) && poolable; row++ { // all points are pooled or none, so that they can be compared
		if err := w.Table.SetHistograms(row, histograms[row]); err != nil {
			return nil, fmt.Errorf("experiments: the record of seed %d: %w", w.Table.Rows[row].Seed, err)
		}
	}
	for row := range lengths {
		if err := w.Table.SetLengths(row, lengths[row]); err != nil {
			return nil, fmt.Errorf("experiments: the record of seed %d: %w", w.Table.Rows[row].Seed, err)
		}
	}
	return w, nil
}

// row adds a run to the table, with new columns for metrics that no earlier run had.
func (w *Swept) row(point int, rec record, columns map[string]int) {
	t := w.Table
	row := runs.Row{Point: point, Seed: rec.Seed, Verdict: rec.Verdict, Failed: rec.Failed, Digest: rec.Digest, Events: rec.Events, VirtualTime: rec.VirtualTime}
	row.Random = rec.Random
	row.Spared = rec.Spared
	for _, v := range rec.Values {
		c, known := columns[v.Name]
		if !known {
			c = len(t.Measures)
			columns[v.Name] = c
			t.Measures = append(t.Measures, runs.Measure{Name: v.Name, Unit: v.Unit})
			t.Kinds = append(t.Kinds, "")
		}
		if v.WholeRun && !slices.Contains(w.wholeRun, c) {
			w.wholeRun = append(w.wholeRun, c)
		}
		if v.Exposure != nil {
			w.exposure[[2]int{point, c}] += *v.Exposure
		}
		t.Kinds[c] = cmp.Or(t.Kinds[c], v.Kind)
		if v.Above {
			row.Above = widened(row.Above, c+1)
			row.Above[c] = true
		}
		if v.Unbiased {
			row.Unbiased = widened(row.Unbiased, c+1)
			row.Unbiased[c] = true
		}
		put(&row.Values, c, v.Value)
		put(&row.Parts, c, v.Part)
		put(&row.Wholes, c, v.Whole)
	}
	if !slices.ContainsFunc(rec.Values, func(v recordValue) bool { return v.Name == meter.EndedName }) {
		w.ended = append(w.ended, len(t.Rows))
	}
	t.Rows = append(t.Rows, row)
}

// copyEnded fills in the availability of completed operations (meter.EndedName) for runs that ended with no overdue
// operations. In those runs it equals overall availability. Without this step, the metric would be averaged only over
// the runs that have overdue operations.
func (w *Swept) copyEnded() {
	from := slices.IndexFunc(w.Table.Measures, func(m runs.Measure) bool { return m.Name == meter.AvailabilityName })
	to := slices.IndexFunc(w.Table.Measures, func(m runs.Measure) bool { return m.Name == meter.EndedName })
	if from < 0 || to < 0 {
		return
	}
	for _, i := range w.ended {
		r := &w.Table.Rows[i]
		r.Values[to], r.Parts[to], r.Wholes[to] = r.Values[from], r.Parts[from], r.Wholes[from]
	}
}

// fill pads every row to the full number of metrics.
func (w *Swept) fill() {
	last := len(w.Table.Measures) - 1
	for i := range w.Table.Rows {
		r := &w.Table.Rows[i]
		for _, list := range []*[]float64{&r.Values, &r.Parts, &r.Wholes} {
			if len(*list) <= last {
				put(list, last, nil)
			}
		}
		if r.Unbiased != nil {
			r.Unbiased = widened(r.Unbiased, last+1)
		}
		if r.Above != nil {
			r.Above = widened(r.Above, last+1)
		}
	}
}

// widened pads a list to at least n elements.
func widened(list []bool, n int) []bool { return append(list, make([]bool, max(0, n-len(list)))...) }

func (w *Swept) measureNames() (names []string) {
	for _, m := range w.Table.Measures {
		names = append(names, m.Name)
	}
	return names
}

// fail records a failed run and its repro.
func (w *Swept) fail(point int, rec record) {
	s := w.Sweep.Scenario
	f := Failure{Point: point, Seed: rec.Seed, Check: rec.Failed, Detail: rec.Detail, Repro: fmt.Sprintf("repro-%d-%d.json", point, rec.Seed)}
	r := &scenario.Repro{Format: scenario.ReproFormat, Version: versionOf(rec.Revision), Scenario: s.Name, Source: s.Source(), Files: w.Sweep.dataFiles(),
		Set: append([]string{}, precedence.Sets(slices.Concat(s.Set(), w.Sweep.Point(point).Set))...), Seed: rec.Seed, Drop: []string{}, Without: []string{},
		Property: rec.Failed, Digest: rec.Digest, Every: 1}
	if at, err := w.Sweep.cache.get(w.Sweep, point); err == nil { // the point has run
		r.Set = at.SavedSet()
		if rec.Revision == recordRevision { // an older record ran with other defaults
			r.Resolved = at.Resolved(r.Set)
		}
	}
	if t := rec.Trail; t != nil {
		r.Records, r.Every, r.Trail = t.Records, t.Every, t.Steps
	}
	w.Failures = append(w.Failures, f)
	w.Repros = append(w.Repros, result.File{Name: f.Repro, Data: r.JSON()})
}

// Runs returns the total number of runs and the number that failed.
func (w *Swept) Runs() (all, failed int) {
	for _, r := range w.Table.Rows {
		if r.Failed != "" {
			failed++
		}
	}
	return len(w.Table.Rows), failed
}

// reservations returns the caveats on the runs' verdicts. It includes the scenario's caveats only if they apply at
// every point.
func (w *Swept) reservations() []caveats.Note {
	notes := slices.Concat(w.withoutIdleWarnings(w.caveatNotes()), w.ofEveryPoint(), caveats.All(caveats.Setup, w.Sweep.Scenario.SetInVain()...))
	if len(w.unchecked) > 0 { // a reader would take "pass" to cover these checks
		class := caveats.Ordinary
		if slices.Equal(w.unchecked, []string{"effects-once"}) { // most workloads have no appends
			class = caveats.Routine
		}
		notes = append(notes, caveats.New(class, "nothing to check in any run: "+strings.Join(runs.CheckLabels(w.unchecked), "; ")))
	}
	for i := range notes {
		notes[i] = notes[i].Sentence()
	}
	return notes
}

// maxAsked is the maximum number of grid points that are examined for warnings about the scenario.
const maxAsked = 64

// ofEveryPoint returns the warnings about the scenario that apply at every point of the grid. It examines only the
// first maxAsked points.
func (w *Swept) ofEveryPoint() []caveats.Note {
	var common []caveats.Note
	for point := range min(len(w.Table.Points), maxAsked) {
		at, err := w.Sweep.cache.get(w.Sweep, point)
		if err != nil {
			return nil
		}
		notes := at.ClassifiedReservations()
		if point == 0 {
			common = notes
		}
		common = slices.DeleteFunc(common, func(n caveats.Note) bool { return !slices.Contains(notes, n) })
	}
	return common
}

// noteStuck records a run that did not recover. Runs must be passed in point order.
func (w *Swept) noteStuck(point int, rec record) {
	if n := len(w.stuck); n == 0 || w.stuck[n-1].point != point {
		w.stuck = append(w.stuck, stuckPoint{point: point, seed: rec.Seed, why: rec.Stuck})
	}
	w.stuck[len(w.stuck)-1].runs++
}

// noteUnchecked keeps the checks that had nothing to check in any run so far. rec is the last row of the table.
func (w *Swept) noteUnchecked(rec record) {
	if len(w.Table.Rows) == 1 {
		w.unchecked = slices.Clone(rec.Unchecked)
	}
	w.unchecked = slices.DeleteFunc(w.unchecked, func(name string) bool { return !slices.Contains(rec.Unchecked, name) })
}
