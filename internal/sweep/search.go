package sweep

import (
	"fmt"
	"math"
	"slices"
	"sync"

	"lightcone/internal/analysis/limit"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/batch"
)

// search is a sweep that looks for the values of one factor that meet the goals. Package limit chooses the values.
//
// Each combination of the other factors is a series. For package batch, a series is one point of a sequential task, whose
// replications are the runs of all its rounds in order. Journals, resuming and shards therefore work as for any sweep.
type search struct {
	sweep  *Sweep
	factor int
	span   limit.Range
	others sweepspec.Vary // the other factors, whose points are the series

	lock   sync.Mutex // guards series, since runs are looked up while the next round is planned
	series []*series
}

// Limits on a search.
const (
	maxSearches   = 100
	seedsPerRound = 10_000 // at least; each round begins so much later than the one before, so that its seeds are fresh
	usualRuns     = 200    // of a series with noise, for each seed of the scan
)

// newSearch plans the scan of each series. The sweep's grid has the ends of the range, and has been validated.
func newSearch(s *Sweep) (*search, error) {
	vary := s.Scenario.Vary
	h := &search{sweep: s, factor: vary.Searched()}
	h.span = *vary[h.factor].Search
	h.others = slices.Delete(slices.Clone(vary), h.factor, h.factor+1)
	if err := h.check(); err != nil {
		return nil, err
	}
	h.span.IsWhole = h.span.IsWhole || h.takesOnlyWholeNumbers()
	problems := gathering{index: map[document.Problem]int{}}
	for i := range h.others.Size() {
		p := h.others.Point(i)
		e := &series{Series: limit.NewSeries(h.span, s.Seeds().Count), levels: p.Levels}
		e.Label = p.Label
		h.plan(e)
		problems.add(e.rounds[0].sweep.points())
		h.series = append(h.series, e)
	}
	return h, problems.all().Sorted()
}

// check reports a scenario that cannot be searched.
func (h *search) check() error {
	s := h.sweep.Scenario
	f := s.Vary[h.factor]
	seeds := h.sweep.Seeds()
	var problems document.Problems
	if len(s.Goals) == 0 {
		problems = append(problems, f.Key.Value.Problem(document.Member("$.vary", f.Name), "a range without count or step, and no goals",
			"goals, for which the range is then searched, or a count or a step"))
	}
	if n := h.others.Size(); n > maxSearches {
		problems = append(problems, f.Key.Value.Problem(document.Member("$.vary", f.Name), fmt.Sprintf("a search for each of %d settings", n),
			fmt.Sprintf("at most %d combinations of the other factors", maxSearches)))
	}
	if len(s.Baseline) > 0 {
		problems = append(problems, s.Document().Get("baseline").Problem("$.baseline", "a baseline in a search",
			"only one of them: each series tries other values, so no runs can be paired"))
	}
	if seeds.Count == 0 {
		problems = append(problems, s.Document().Get("seeds").Problem("$.seeds", "a precision in a search",
			"a number of seeds for its first round; the search adds seeds where it needs them"))
	}
	if highest := math.MaxUint64 - limit.MostLooks*h.stride(); seeds.First > highest {
		problems = append(problems, s.Document().Get("seeds").Problem("$.seeds", seeds.String(),
			fmt.Sprintf("a first seed of at most %d, to leave room for the rounds of a search", highest)))
	}
	return problems.Sorted()
}

// stride returns the distance between the first seeds of two rounds.
func (h *search) stride() uint64 {
	return uint64(max(seedsPerRound, limit.MostSeeds(h.sweep.Seeds().Count)))
}

// takesOnlyWholeNumbers reports whether the key is a count, such as one of nodes or bytes. The ends cannot tell, since 0..1 may be a
// probability, so the scenario is asked whether it accepts a fraction.
func (h *search) takesOnlyWholeNumbers() bool {
	if !h.span.HasWholeEnds() {
		return false
	}
	trial := h.sweepOf([]place{{h.others.Point(0).Levels, h.span.Low + 0.5}})
	_, err := trial.cache.get(trial, 0)
	return err != nil
}

func (h *search) extent() Extent {
	seeds := h.sweep.Seeds().Count
	scan := len(limit.NewSeries(h.span, seeds).Next())
	n := len(h.series)
	return Extent{Points: n, Least: n * scan * seeds, Most: n * usualRuns * seeds, IsSearch: true}
}

// place is a value in a series.
type place struct {
	others []int // the levels of the other factors
	value  float64
}

// sweepOf returns a sweep with a point for each place. Its defaults, such as scaled timers, still follow from the ends of the range,
// so that a value means the same in every round.
func (h *search) sweepOf(places []place) *Sweep {
	var values []float64
	for _, p := range places {
		values = append(values, p.value)
	}
	slices.Sort(values)
	values = slices.Compact(values)
	var labels []string
	for _, v := range values {
		labels = append(labels, h.span.Text(v))
	}

	origin := h.sweep
	c := *origin.Scenario
	c.Vary = slices.Clone(c.Vary)
	c.Vary[h.factor] = c.Vary[h.factor].WithLevels(labels)
	s := &Sweep{Scenario: &c, Study: origin.Study, Factors: c.Vary.Factors(), origin: origin}
	for _, p := range places {
		level, _ := slices.BinarySearch(values, p.value)
		index := 0
		for f, l := range slices.Insert(slices.Clone(p.others), h.factor, level) {
			index = index*len(c.Vary[f].Levels) + l
		}
		s.listed = append(s.listed, index)
	}
	return s
}

// results joins the rounds of all series into one table, in which a value has the runs of all its looks.
func (h *search) results(records batch.Records) (*Swept, error) {
	var places []place
	var byPoint batch.Records
	var all []*limit.Series
	for i, e := range h.series {
		if need := h.need(i, records[i]); need != len(records[i]) {
			return nil, fmt.Errorf("experiments: got %d records for the search, want %d", len(records[i]), need)
		}
		byValue := map[float64][][]byte{}
		for _, r := range e.rounds {
			for k, own := range r.recordsOf(records[i]) {
				byValue[r.steps[k].Value] = append(byValue[r.steps[k].Value], own...)
			}
		}
		for _, v := range e.Values() {
			places = append(places, place{e.levels, v})
			byPoint = append(byPoint, byValue[v])
		}
		all = append(all, e.Series)
	}
	w, err := h.sweepOf(places).Results(byPoint)
	if err != nil {
		return nil, err
	}
	// The verdicts on the pooled runs give way to those of the looks, which alone are independent of the choice of the values.
	w.answer, w.found = limit.Decide(w.writtenGoals(), h.sweep.Factors[h.factor].Name, all)
	w.found.Notes = append(w.found.Notes, w.explanations()...)
	return w, nil
}

// Searching describes the search of a sweep, as in "search of nodes from 3 to 9". It returns "" for any other sweep.
func (s *Sweep) Searching() string {
	if s.search == nil {
		return ""
	}
	span := s.search.span
	return fmt.Sprintf("search of %s from %s to %s", s.Factors[s.search.factor].Name, span.Text(span.Low), span.Text(span.High))
}
