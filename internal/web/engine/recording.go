package engine

import (
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// Numbers of trace records.
const (
	stretch = 12_000          // what the page holds at once; to show another part of the run, the engine runs it again
	latest  = stretch * 3 / 4 // the target must come within this many
	probe   = 1000            // enough to estimate the rate of records

	// Recording a full stretch takes longer than simulating most runs, so a long run opens with a shorter one.
	opening = stretch / 4
)

// recording records the trace and the scene of one stretch of a run, during the same simulation that checks and measures the run.
//
// The stretch should hold a target time. The recording starts at time 0, since most runs fit as a whole, and skips ahead when it
// finds that the target is out of reach. If the caller has no target, the recording predicts the moment that [highlight] will
// pick. If the prediction is wrong, the page may need a second simulation.
type recording struct {
	plan     *scenario.Plan
	recorder trace.Recorder
	scene    *sceneRecorder // nil for a system of services

	from, target sim.Time
	predicted    bool   // the target is a prediction, and nothing has been skipped yet
	awaited      string // the leading role, until a node takes it; the prediction depends on that node
}

// newRecording prepares a plan for recording. The target may be nil, and a target of 0 keeps the start of the run.
func newRecording(p *scenario.Plan, target *sim.Time) *recording {
	r := &recording{plan: p}
	switch {
	case target != nil:
		r.target = *target
	case len(p.Faults) > 0:
		r.target = p.Faults[0].Time
		r.predicted = true
		r.awaited = p.Scenario.Declaration().LeadingRole()
	}
	p.Config.Observers = append(slices.Clip(p.Config.Observers), r)
	if p.Scenario.System() == nil {
		r.scene = newSceneRecorder(p)
		// This property comes first, so that the scene also has the step that violates an invariant.
		step := sim.Property{Name: sceneProperty, Mode: sim.Always, Check: r.step}
		p.Config.Properties = slices.Insert(slices.Clone(p.Config.Properties), 0, step)
	}
	return r
}

// sceneProperty names a property that cannot fail. It gives the scene access to the nodes after each step.
const sceneProperty = "the scene is recorded"

// execute runs the plan.
func (r *recording) execute(x scenario.Execution) (*scenario.Outcome, error) {
	x.Record = true
	x.Recorder = &r.recorder
	o, err := r.plan.Execute(x)
	if err != nil {
		return nil, err
	}
	o.Verdicts = slices.DeleteFunc(o.Verdicts, func(v result.Verdict) bool { return v.Name == sceneProperty })
	// To mark a failure, Execute may have replaced the trace with another part of the run.
	o.Trace = r.recorder.Trace()
	o.Trace.Header.Digest = scenario.Hex(o.Result.Digest)
	return o, nil
}

func (r *recording) Wants(k sim.Kind) bool { return k != sim.Persist && k != sim.Durable }

func (r *recording) Observe(e *sim.Event) {
	if r.recorder.Full() {
		return
	}
	if r.predicted && r.awaited != "" && e.Kind == sim.BadgeSet && e.Role == r.awaited {
		r.predict(e)
	}
	if r.outOfReach(e.Time) {
		r.skip(e.Time)
	}
	if r.scene != nil {
		r.scene.observe(e)
	}
}

func (r *recording) step(v sim.View) error {
	if v.Now() >= r.from && !r.recorder.Full() {
		r.scene.step(v)
	}
	return nil
}

// predict moves the target to the first planned fault that will depose the first leader, if there is one.
func (r *recording) predict(e *sim.Event) {
	r.awaited = ""
	for _, f := range r.plan.Faults {
		if f.Time > e.Time && deposes(f.Action, e.Node, e.Role, r.plan.Scenario.NodeCount()) {
			r.target = f.Time
			return
		}
	}
}

// deposes reports whether an action stops a leader, or cuts it off from a majority of the servers.
func deposes(action sim.Action, leader sim.NodeID, role string, servers int) bool {
	switch a := action.(type) {
	case sim.Crash:
		return a.Node == leader
	case sim.Pause:
		return a.Node == leader
	case fault.ByRole:
		return slices.Contains(a.Roles(), role)
	case sim.Cut:
		others := a.To
		if slices.Contains(a.To, leader) {
			others = a.From
		} else if !slices.Contains(a.From, leader) {
			return false
		}
		lost := 0
		for _, id := range others {
			if int(id) < servers {
				lost++
			}
		}
		return 2*lost >= servers
	}
	return false
}

// outOfReach reports whether the stretch that is being recorded will end before, or too soon after, the target.
func (r *recording) outOfReach(now sim.Time) bool {
	records := r.recorder.Len()
	if now >= r.target || now == r.from || records < probe {
		return false
	}
	if records >= latest {
		return true
	}
	// Skipping early saves work. It relies on a steady rate of records, so it is done only for a predicted target.
	if !r.predicted || r.awaited != "" {
		return false
	}
	expected := func(until sim.Time) float64 { return float64(records) * float64(until-r.from) / float64(now-r.from) }
	return expected(r.target) > opening/2 && expected(r.plan.Config.Until) > stretch
}

// skip discards what has been recorded, and resumes a little before the target.
func (r *recording) skip(now sim.Time) {
	leadIn := stretch / 4
	if r.predicted && r.recorder.Len() < latest {
		r.recorder.Keep.Events = opening
		leadIn = opening / 8
	}
	lead := float64(now-r.from) * float64(leadIn) / float64(r.recorder.Len())
	r.from = max(now, r.target-sim.Time(lead))
	r.predicted = false
	r.recorder.SkipTo(r.from)
	if r.scene != nil {
		r.scene.skipTo(r.from)
	}
}
