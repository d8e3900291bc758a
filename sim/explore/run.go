package explore

import (
	"errors"
	"fmt"
	"slices"

	"lightcone/sim"
	"lightcone/sim/trace"
)

// Run is one run of an explored world.
type Run struct {
	Steps   []Step // the Start step, or one for each node in an untimed run; then the counted steps
	Digest  uint64
	Failure *Failure // nil if nothing was violated
	Trace   *trace.Trace

	records []uint64 // the last record of each step
	drifts  []int
	delayed []sim.MessageName

	isUntimed bool
	overtakes []bool // by step of an untimed run: see player.overtakes
}

// Length returns the number of steps after the start.
func (r *Run) Length() int {
	return len(slices.DeleteFunc(slices.Clone(r.Steps), func(s Step) bool { return s.Do == Start }))
}

// ErrDiverged reports that replayed steps behaved differently than before.
var ErrDiverged = errors.New("the run is not repeatable")

// Replay repeats the steps of a [Run], up to the first failure. It returns [ErrDiverged] if the Config and Options do
// not allow one of the steps at its time.
func Replay(cfg sim.Config, o Options, steps []Step) (*Run, error) {
	m, err := newModel(cfg, o)
	if err != nil {
		return nil, err
	}
	if len(steps) == 0 {
		return nil, errors.New("explore: Replay was given no steps, want at least the start")
	}
	if m.Untimed {
		return m.replayUntimed(steps)
	}
	r, err := m.replay(steps)
	if err == nil && r.Failure == nil && !m.cfg.Strict { // the steps may come from the sample, which is always strict
		return m.strict().replay(steps)
	}
	return r, err
}

func (m *model) replay(steps []Step) (*Run, error) {
	recorder := &trace.Recorder{Header: trace.Header{Seed: m.cfg.Seed, Nodes: m.cfg.Nodes}}
	d, s, r := &driver{model: m, observers: []sim.Observer{recorder}}, m.before(), &Run{}
	defer d.close()
	for i := 0; i < len(steps) && r.Failure == nil; i++ {
		mv, err := d.find(s, steps[i])
		if err != nil {
			return nil, err
		}
		mv.zone = mv.zone.at(mv.time, mv.At)
		o := d.play(s, mv)
		s, r.Failure, r.delayed = o.state, o.failure, append(r.delayed, d.delayed...)
		r.Steps, r.records = append(r.Steps, o.step), append(r.records, d.world.View().Records())
	}
	recorder.Header.End = d.world.Now()
	r.Digest, r.Trace, r.drifts = d.world.Digest(), recorder.Trace(), d.drifts
	r.Trace.Header.Digest = fmt.Sprintf("%016x", r.Digest)
	return r, nil
}

// find returns the move that matches a step.
func (d *driver) find(s *state, step Step) (move, error) {
	if s == nil {
		return move{}, fmt.Errorf("%w: it ends before %v", ErrDiverged, step.At)
	}
	moves, _ := d.moves(s)
	for _, mv := range moves {
		first, last := mv.zone.span(mv.time)
		if mv.Do == step.Do && mv.Node == step.Node && mv.Link == step.Link && mv.Copy == step.Copy && first <= step.At && step.At <= min(last, far) {
			mv.Step = step
			return mv, nil
		}
	}
	return move{}, fmt.Errorf("%w: step %d (%.20q on %v at %v) cannot happen", ErrDiverged, s.depth+1, step.Do, step.Node, step.At)
}

// gap constrains one step to be at least a given time after another. The time may be negative.
type gap struct {
	step, other int
	least       sim.Time
}

// realize turns the path to a failure into a run with consistent times. The search took each step as early as the
// preceding steps allowed, but later steps may force it to be later. For example, a response misses its timeout only if
// the request was slow too.
func (m *model) realize(path []Step, f *Failure) (*Run, error) {
	gaps, err := m.gaps(path)
	if err != nil {
		return nil, err
	}
	steps := slices.Clone(path)
	for moved := true; moved; { // terminates, because the zones show that feasible times exist
		moved = false
		for _, g := range gaps {
			if t := steps[g.other].At + g.least; t > steps[g.step].At {
				steps[g.step].At, moved = t, true
			}
		}
	}
	r, err := m.replay(steps)
	if err == nil && (r.Failure == nil || r.Failure.Name != f.Name) {
		return nil, fmt.Errorf("%w: %q was violated only the first time", ErrDiverged, f.Name)
	}
	return r, err
}

// gaps returns the constraints that the events' windows place on the times of a path.
func (m *model) gaps(path []Step) (gaps []gap, err error) {
	d, s := &driver{model: m}, m.before()
	defer d.close()
	for i, step := range path {
		mv, err := d.find(s, step)
		if err != nil {
			return nil, err
		}
		gaps = append(gaps, gap{i, max(i-1, 0), 0})
		for j, e := range s.events {
			if firstEvent+j == mv.time {
				gaps = append(gaps, gap{i, e.since, sim.Time(e.window.Min)})
			}
			gaps = append(gaps, gap{e.since, i, -sim.Time(e.window.Max)})
		}
		s = d.play(s, mv).state
	}
	return gaps, nil
}
