package sweep

import (
	"fmt"
	"math"
	"slices"
	"sync"

	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/limit"
	"lightcone/internal/input/document"
	"lightcone/internal/input/grid"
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
	others grid.Vary // the other factors, whose points are the series

	lock   sync.Mutex // guards series, since runs are looked up while the next round is planned
	series []*series
}

// series holds the rounds that have been planned for one combination of the other factors.
type series struct {
	*limit.Series
	levels []int // of the other factors
	rounds []*round
	isDone bool
	err    error // why no further round could be planned
}

// round is a set of values that are judged together.
type round struct {
	steps     []limit.Step
	firstSeed uint64
	firstRun  int // among the runs of the series
	// sweep has the values of the steps, and after them those of the scan. The judge needs those to tell whether a setting has an
	// effect anywhere.
	sweep *Sweep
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

// takesOnlyWholeNumbers reports whether the key is a count. The ends cannot tell, since 0..1 may be a probability, so the scenario
// is asked whether it accepts a fraction.
func (h *search) takesOnlyWholeNumbers() bool {
	if h.span.Unit != "" || !h.span.HasWholeEnds() {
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
	return Extent{Points: n, Least: n * scan * seeds, Most: n * usualRuns * seeds}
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

// plan adds the next round to a series, or marks the series as done.
func (h *search) plan(e *series) {
	steps := e.Next()
	if steps == nil {
		e.isDone = true
		return
	}
	r := &round{steps: steps, firstRun: e.runs()}
	r.firstSeed = h.sweep.Seeds().First + uint64(len(e.rounds))*h.stride()
	if len(e.rounds) > 0 {
		steps = slices.Concat(steps, e.rounds[0].steps)
	}
	var places []place
	for _, step := range steps {
		places = append(places, place{e.levels, step.Value})
	}
	r.sweep = h.sweepOf(places)
	e.rounds = append(e.rounds, r)
}

// runs returns the number of runs that have been planned.
func (e *series) runs() (n int) {
	for _, r := range e.rounds {
		for _, step := range r.steps {
			n += step.Seeds
		}
	}
	return n
}

// need returns the number of runs that a series should have, given its first records. It judges each round once its runs are
// there, and plans the next.
func (h *search) need(index int, records [][]byte) int {
	h.lock.Lock()
	defer h.lock.Unlock()
	e := h.series[index]
	for !e.isDone && e.err == nil && len(records) >= e.runs() {
		if e.err = e.judgeLastRound(records); e.err == nil {
			h.plan(e)
		}
	}
	if e.err != nil {
		return e.runs() + 1 // that run reports the error
	}
	// A task may be walked twice, as when shards are merged. It must not learn of a round before it has the earlier ones.
	for _, r := range e.rounds {
		if len(records) < r.firstRun {
			return r.firstRun
		}
	}
	return e.runs()
}

// recordsOf returns the records of each step of a round, given those of its series.
func (r *round) recordsOf(records [][]byte) (byStep batch.Records) {
	records = records[r.firstRun:]
	for _, step := range r.steps {
		byStep = append(byStep, records[:step.Seeds])
		records = records[step.Seeds:]
	}
	return byStep
}

// judgeLastRound adds a look for each step of the latest round.
func (e *series) judgeLastRound(records [][]byte) error {
	r := e.rounds[len(e.rounds)-1]
	byPoint := r.recordsOf(records)
	if len(e.rounds) > 1 {
		byPoint = append(byPoint, e.rounds[0].recordsOf(records)...)
	}
	w, err := r.sweep.tabulate(byPoint)
	if err != nil {
		return err
	}
	isMeasured := r.sweep.missing(w.measureNames()) == nil // otherwise only another series has the metric
	if isMeasured {
		defer w.Table.Index()()
		if err := w.checkGoals(); err != nil {
			return err
		}
	}
	for i, step := range r.steps {
		look := limit.Look{Step: step}
		if isMeasured {
			look.Point = w.answer.Points[i]
		} else {
			look.Point = w.unmeasured(i)
		}
		e.Add(look)
	}
	return nil
}

// unmeasured returns the verdict on a point whose runs lack a metric.
func (w *Swept) unmeasured(point int) goal.Point {
	p := goal.Point{Label: w.Sweep.Point(point).Label, Violation: w.violationAt(point)}
	for range w.Sweep.Scenario.Goals {
		p.Findings = append(p.Findings, goal.Finding{
			Judgment: goal.Undecided,
			Value:    "not measured",
			Distance: math.Inf(1),
			Why:      "the runs lack a metric",
			IsFinal:  true,
		})
	}
	return p
}

// searchRun is a run that a search has planned.
type searchRun struct {
	sweep *Sweep
	point int
	seed  uint64
}

// runOf returns the run that a job stands for.
func (h *search) runOf(j batch.Job) (searchRun, error) {
	h.lock.Lock()
	defer h.lock.Unlock()
	e := h.series[j.Point]
	rest := j.Replication
	for _, r := range e.rounds {
		for point, step := range r.steps {
			if rest < step.Seeds {
				return searchRun{r.sweep, point, r.firstSeed + uint64(rest)}, nil
			}
			rest -= step.Seeds
		}
	}
	if e.err != nil {
		return searchRun{}, e.err
	}
	return searchRun{}, fmt.Errorf("experiments: the search has not planned %v, since earlier runs are missing; start over with --fresh", j)
}

func (h *search) run(j batch.Job) ([]byte, error) {
	r, err := h.runOf(j)
	if err != nil {
		return nil, err
	}
	return r.sweep.runSeed(r.point, r.seed)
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
