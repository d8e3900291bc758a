package sweep

import (
	"fmt"
	"math"
	"slices"

	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/limit"
	"lightcone/internal/sweep/batch"
)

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
