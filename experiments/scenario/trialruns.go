package scenario

import (
	"fmt"
	"runtime"
	"slices"
	"time"

	"lightcone/experiments/scenario/internal/short"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/input/document"
	"lightcone/sim"
)

// This file has the short runs from which defaults are chosen. They have fixed seeds, so the choice is always the same.

// Limits that keep reading a scenario quick. Beyond them, the usual defaults apply.
const (
	trialEvents = 50_000
	trialNodes  = 200
	trialPoints = 8
)

// trial runs the scenario without metrics or checks of the history. It returns nil if the scenario cannot run, or is too large.
func (s *Scenario) trial(seed uint64, observers ...sim.Observer) *sim.Result {
	if s.NodeCount() > trialNodes {
		return nil
	}
	limited := *s
	limited.Limits.Events = trialEvents
	p, err := limited.Plan(seed)
	if err != nil {
		return nil
	}
	cfg := p.Config
	cfg.Observers = slices.Concat(cfg.Observers, observers)
	w, err := sim.New(cfg)
	if err != nil {
		return nil
	}
	return new(measuring).run(w, cfg.Until)
}

// StartCopy starts the nodes of a copy of the run that has fewer of them, and calls look while they exist. It does nothing
// if the scenario is invalid with that many nodes, or runs real code.
func (p *Plan) StartCopy(nodes int, look func()) {
	if p.Scenario.IsExternal() || p.open != nil {
		return
	}
	fewer, err := p.Scenario.With(fmt.Sprint("nodes=", nodes), "faults=null") // a fault may name any node
	if err != nil {
		return
	}
	copied, err := fewer.Plan(p.Seed)
	if err != nil {
		return
	}
	cfg := copied.Config
	cfg.Naming = p.Config.Naming // the default for few nodes has a table of all pairs
	cfg.Properties = nil         // many look at every node after each event
	w, err := sim.New(cfg)
	if err != nil {
		return
	}
	defer w.Close()
	m := meter.New(copied.measuredInstance(), w)
	w.Steps(uint64(nodes))
	look()
	runtime.KeepAlive(m)
}

// finishes reports whether the runs with the first seeds do their work, or end early with a violation.
func (s *Scenario) finishes(seeds uint64) bool {
	for seed := uint64(1); seed <= seeds; seed++ {
		r := s.trial(seed)
		if r == nil || r.Verdict != sim.Violation && Failed(r.Verdict) {
			return false
		}
	}
	return true
}

// somePoints returns the scenario at evenly spaced points of its sweep, including the first and the last. It returns nil if one
// is invalid.
func (s *Scenario) somePoints() (points []*Scenario) {
	count := min(s.Vary.Size(), trialPoints)
	for i := range count {
		at, err := s.At(s.Vary.Point(int(float64(s.Vary.Size()-1) * float64(i) / float64(max(count-1, 1)))))
		if err != nil {
			return nil
		}
		points = append(points, at)
	}
	return points
}

// activityOf implements short.Context.Activity.
func (s *Scenario) activityOf(root *document.Value, by time.Duration) []short.Step {
	calm := &Scenario{Name: s.Name, document: root, files: s.files.Clone(), catalog: s.catalog}
	if ofValues, ofWhole := calm.fill(root); len(ofValues)+len(ofWhole) > 0 {
		return nil
	}
	a := &activity{roles: map[sim.NodeID]string{}}
	r := calm.trial(1, a)
	if r == nil || r.Verdict == sim.LimitReached || r.Stats.Sent == 0 {
		return nil
	}
	if last := a.steps[len(a.steps)-1]; by > 0 && last.At >= by {
		return nil
	}
	return a.steps
}

// activity records the sends and the deliveries of a run.
type activity struct {
	steps []short.Step
	roles map[sim.NodeID]string
}

func (*activity) Wants(k sim.Kind) bool {
	return k == sim.Send || k == sim.Deliver || k == sim.BadgeSet
}

func (a *activity) Observe(e *sim.Event) {
	step := short.Step{At: time.Duration(e.Time), Node: int(e.Node), Role: a.roles[e.Node]}
	if e.Kind == sim.BadgeSet {
		a.roles[e.Node] = e.Role
		// A role is reported after the handler that took it. That handler counts for the new role too.
		isAfterStep := len(a.steps) > 0 && a.steps[len(a.steps)-1] == step
		if !isAfterStep && e.Time > 0 || e.Role == step.Role {
			return
		}
		step.Role = e.Role
	}
	a.steps = append(a.steps, step)
}
