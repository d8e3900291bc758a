package schedule

import (
	"math"
	"slices"
	"time"
)

// script is the policy that replays a list of decisions.
type script struct {
	s      *Scheduler
	delays map[Position]time.Duration
	waits  map[Position]Position
	first  map[Position]bool
	points map[uint64][]uint64 // by task: the switch points at which it may have to stop, in order
}

func newScript(s *Scheduler, decisions Decisions) *script {
	p := &script{
		s:      s,
		delays: map[Position]time.Duration{},
		waits:  map[Position]Position{},
		first:  map[Position]bool{},
		points: map[uint64][]uint64{},
	}
	for _, d := range decisions {
		if d.Delay > 0 {
			p.delays[d.At] = d.Delay
		} else {
			p.waits[d.At] = d.Until
		}
		if d.First {
			p.first[d.At] = true
		}
		if d.At.Stops == 0 {
			p.points[d.At.Task] = append(p.points[d.At.Task], d.At.Point)
		}
	}
	for _, points := range p.points {
		slices.Sort(points)
	}
	return p
}

// pick returns the first task that does not have to wait, or else the one that has waited longest.
func (p *script) pick(queue []*Task) int {
	if len(p.first) > 0 {
		if i := slices.IndexFunc(queue, func(t *Task) bool { return p.first[t.Position] && p.mayRun(t) }); i >= 0 {
			return i
		}
	}
	return max(0, slices.IndexFunc(queue, p.mayRun))
}

func (p *script) mayRun(t *Task) bool {
	until, waits := p.waits[t.Position]
	if !waits || p.s.exited[until.Task] {
		return true
	}
	other := p.s.tasks[until.Task]
	return other != nil && other.reached(until)
}

func (p *script) horizon(t *Task, _ []*Task) (uint64, bool) {
	points := p.points[t.Task]
	if i, _ := slices.BinarySearch(points, t.Point+1); i < len(points) {
		return points[i] - t.Point, false
	}
	return math.MaxUint64, false
}

func (p *script) preempts(t *Task, _ []*Task) bool {
	_, waits := p.waits[t.Position]
	return waits
}

func (p *script) delay(t *Task) time.Duration { return p.delays[t.Position] }
