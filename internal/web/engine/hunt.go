package engine

import (
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/input/document"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// Trial is the result of one seed of a hunt.
type Trial struct {
	Fails, Undecided bool
	Events           uint64
}

// shrinkRuns is the maximum number of runs that the page spends on shrinking.
const shrinkRuns = 1000

func (e Engine) try(s *scenario.Scenario, seed uint64) (*Trial, error) {
	p, err := s.Plan(seed)
	if err != nil {
		return nil, err
	}
	o, err := p.Execute(scenario.Execution{Quick: true, Watch: e.Watch})
	if err != nil {
		return nil, err
	}
	v := o.Overall()
	return &Trial{v >= sim.Liveness, v == sim.Undecided || v == sim.LimitReached, o.Result.Events}, nil
}

func (e Engine) shrink(s *scenario.Scenario, seed uint64) (*Story, error) {
	shrinker := hunt.Shrinker{Most: shrinkRuns, Workers: 1, Execution: scenario.Execution{Record: true}}
	if e.Shrinking != nil {
		shrinker.Progress = shrinkReporter{e.Shrinking}
	}
	small, err := shrinker.ShrinkSeed(s, seed)
	if err != nil {
		return nil, err
	}
	summary := summaryOf(small)
	summary.Picture, err = diagramOf(small.Outcome)
	return summary, err
}

// shrinkReporter passes the progress of a hunt.Shrinker to a ShrinkWatch.
type shrinkReporter struct{ watch ShrinkWatch }

func (t shrinkReporter) Shrinking(runs int, best *hunt.Shrunk) {
	var summary *Story
	if best != nil {
		summary = summaryOf(best)
	}
	t.watch.Shrinking(runs, summary)
}

// summaryOf returns a story without a diagram.
func summaryOf(s *hunt.Shrunk) *Story {
	size := document.Counting(s.Left, "fault")
	if s.Before.Mishaps > 0 {
		size += ", " + document.Counting(s.After.Mishaps, "message fault")
	}
	if s.Before.Operations > 0 {
		size += ", " + document.Counting(s.After.Operations, "operation")
	}
	return &Story{Text: s.Story(), Repro: string(s.Outcome.Repro().JSON()), Size: size}
}

// draw returns a story that has only the diagram of a run.
func (e Engine) draw(s *scenario.Scenario, q *Question) (*Story, error) {
	p, err := q.plan(s)
	if err != nil {
		return nil, err
	}
	o, err := p.Execute(scenario.Execution{Record: true})
	if err != nil {
		return nil, err
	}
	diagram, err := diagramOf(o)
	return &Story{Picture: diagram}, err
}

func diagramOf(o *scenario.Outcome) (string, error) {
	o.Picture.Width = 1200
	var svg strings.Builder
	err := trace.Write(&svg, o.Trace, "svg", o.Picture)
	return svg.String(), err
}
