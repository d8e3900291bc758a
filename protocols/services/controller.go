package services

import (
	"math"
	"slices"
	"time"

	"lightcone/sim"
)

// controller is the process that health-checks and autoscales a service's instances and announces the result to their
// callers. While it is down, callers use its last announcement.
type controller struct {
	*service
	recorder *recorder

	serial uint64 // number of the last round or roster; later incarnations use higher numbers
	rounds [surveys]round
	out    []bool  // by instance: out of service
	streak []int   // by instance: consecutive health checks that disagree with its current status
	loads  []int32 // as last reported

	warm    int  // the group's size; it consists of the first warm instances
	settles bool // a warm-up or cool-down is in progress
}

// round is a survey in progress.
type round struct {
	number  uint64 // 0 once the round is over
	awaited []sim.NodeID
	sum     float64
	heard   int // instances of the group that have responded
}

// A controller's timers, other than those for surveys.
type (
	warmed struct{ Instances int }
	cooled struct{}
)

// sizeKey is the storage key under which a controller keeps the size of its group.
const sizeKey = "instances"

// size returns the group size, given the value stored under sizeKey.
func (s *service) size(stored any) int {
	if n, ok := stored.(int); ok && n >= 1 && n <= len(s.nodes) {
		return n
	}
	return s.Instances
}

// every returns how often the controller polls its instances for s (health, load or demand), or 0 if it never does.
func (w *controller) every(s survey) time.Duration {
	switch {
	case s == ofHealth && w.Health != nil:
		return w.Health.Every
	case s == ofDemand && w.Scale != nil:
		return w.Scale.Every
	case s == ofLoad:
		return w.Reports
	}
	return 0
}

// Init starts with all instances considered healthy.
func (w *controller) Init(env *sim.Env) {
	n := len(w.nodes)
	stored, _ := env.Recall(sizeKey)
	w.serial, w.warm, w.out, w.streak = uint64(env.Incarnation())<<40, w.size(stored), make([]bool, n), make([]int, n)
	if w.Reports > 0 {
		w.loads = make([]int32, n)
	}
	for s := range surveys {
		if d := w.every(s); d > 0 {
			env.After(d, s)
		}
	}
}

// Timeout begins a round, or ends a warm-up or a cool-down.
func (w *controller) Timeout(env *sim.Env, tag any) {
	switch tag := tag.(type) {
	case survey:
		env.After(w.every(tag), tag)
		w.conclude(env, tag)
		w.ask(env, tag)
	case warmed:
		w.resize(env, tag.Instances)
		w.publish(env)
	case cooled:
		w.settles = false
	}
}

func (w *controller) ask(env *sim.Env, s survey) {
	asked := w.nodes[:w.warm]
	if s == ofDemand {
		asked = w.nodes // include instances that are finishing their last requests or about to get their first
		for _, c := range w.callers {
			if w.Scale.Metric == Backlog && (w.Balancer == Free || c.Messages != nil) && c != w.service {
				asked = slices.Concat(asked, c.nodes)
			}
		}
	}
	w.serial++
	r := round{number: w.serial}
	for _, id := range asked {
		if w.Silent || !env.Failed(id) {
			r.awaited = append(r.awaited, id)
			env.Send(id, probe{s, r.number})
		} else if s == ofHealth {
			w.checked(id, false)
		}
	}
	w.rounds[s] = r
}

// Receive handles a response to a probe or a request for the roster.
func (w *controller) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if m == (rosterWanted{}) {
		env.Send(from, w.roster())
		return
	}
	s, ok := m.(status)
	r := &w.rounds[s.Of]
	i := slices.Index(r.awaited, from)
	if !ok || s.Round != r.number || i < 0 {
		return
	}
	r.awaited, r.sum = slices.Delete(r.awaited, i, i+1), r.sum+s.Value
	switch instance := int(from - w.nodes[0]); {
	case s.Of == ofHealth:
		w.checked(from, s.Value > 0)
	case s.Of == ofLoad:
		w.loads[instance] = int32(s.Value)
	case instance >= 0 && instance < w.warm:
		r.heard++
	}
	if len(r.awaited) == 0 {
		w.conclude(env, s.Of)
	}
}

// conclude acts on the results of a polling round, unless that was already done. It is called when all instances have
// responded or the next round starts.
func (w *controller) conclude(env *sim.Env, s survey) {
	r := w.rounds[s]
	w.rounds[s] = (round{})
	if r.number == 0 {
		return
	}
	switch {
	case s == ofHealth:
		for _, id := range r.awaited {
			w.checked(id, false)
		}
	case s == ofDemand && !w.settles:
		w.scale(env, r)
	}
	w.publish(env)
}

func (w *controller) checked(id sim.NodeID, healthy bool) {
	i, enough := id-w.nodes[0], w.Health.Out
	if healthy {
		enough = w.Health.In
	}
	w.streak[i]++
	if healthy != w.out[i] {
		w.streak[i] = 0
	} else if w.streak[i] >= enough {
		w.out[i], w.streak[i] = !healthy, 0
		w.recorder.checked(id, healthy)
	}
}

// scale sizes the group: it aims for enough instances to bring the metric to its target, plus one for each instance
// that did not respond.
func (w *controller) scale(env *sim.Env, r round) {
	needed := max(int(min(math.Ceil(r.sum/w.Scale.Target), float64(w.Scale.Max))), w.Scale.Min)
	switch want := min(needed+w.warm-r.heard, w.Scale.Max); {
	case want > w.warm:
		w.settles = true
		env.After(w.Scale.WarmUp, warmed{want})
	case want < w.warm:
		w.resize(env, want)
	}
}

func (w *controller) resize(env *sim.Env, n int) {
	w.recorder.scaled(w.warm, n)
	w.warm, w.settles, w.rounds[ofDemand] = n, true, round{}
	env.Persist(sizeKey, n)
	env.After(w.Scale.CoolDown, cooled{})
}

func (w *controller) roster() roster {
	w.serial++
	r := roster{Version: w.serial, Group: w.nodes[:w.warm], Loads: slices.Clone(w.loads)}
	r.Members = slices.DeleteFunc(slices.Clone(w.nodes[:w.warm]), func(id sim.NodeID) bool { return w.out[id-w.nodes[0]] })
	if len(r.Members) == 0 {
		r.Members = w.nodes[:w.warm]
	}
	return r
}

func (w *controller) publish(env *sim.Env) {
	w.recorder.listed(w.warm, w.out)
	m, told := sim.Message(w.roster()), w.callers
	if w.needsSize() {
		told = append(slices.Clip(told), w.service)
	}
	for _, c := range told {
		for _, id := range c.nodes {
			env.Send(id, m)
		}
	}
}

// Clone returns an independent copy that collects no statistics.
func (w *controller) Clone() sim.Process {
	c := *w
	c.recorder, c.out, c.streak, c.loads = nil, slices.Clone(w.out), slices.Clone(w.streak), slices.Clone(w.loads)
	for s := range c.rounds {
		c.rounds[s].awaited = slices.Clone(w.rounds[s].awaited)
	}
	return &c
}
