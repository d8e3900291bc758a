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

	autoscaler
}

// round is a survey in progress.
type round struct {
	number  uint64 // 0 once the round is over
	began   sim.Local
	awaited []sim.NodeID
	sum     float64
	values  []float64 // by instance; NaN without a response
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
	w.serial, w.out, w.streak = uint64(env.Incarnation())<<40, make([]bool, n), make([]int, n)
	w.autoscaler = newAutoscaler(w.groupFrom(stored), n, env.Now())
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
		w.onWarmed(env)
		w.publish(env, nil)
	case cooled:
		w.settles = false
	}
}

func (w *controller) ask(env *sim.Env, s survey) {
	asked := w.group
	if s == ofDemand {
		asked = w.nodes // include instances that are finishing their last requests or about to get their first
		for _, c := range w.callers {
			if w.Scale.Metric == Backlog && (w.Balancer == Free || c.Messages != nil) && c != w.service {
				asked = slices.Concat(asked, c.nodes)
			}
		}
	}
	w.serial++
	r := round{number: w.serial, began: env.Now(), values: slices.Repeat([]float64{math.NaN()}, len(w.nodes))}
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
	instance := int(from - w.nodes[0])
	if instance >= 0 && instance < len(w.nodes) { // callers report their backlog too
		r.values[instance] = s.Value
	}
	if s.Of == ofHealth {
		w.checked(from, s.Value > 0)
	} else if s.Of == ofLoad {
		w.loads[instance] = int32(s.Value)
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
	var passed []sim.NodeID
	switch {
	case s == ofHealth:
		for _, id := range r.awaited {
			w.checked(id, false)
		}
		for i, id := range w.nodes {
			if w.Outliers != nil && r.values[i] > 0 && !w.out[i] {
				passed = append(passed, id)
			}
		}
	case s == ofDemand:
		w.scale(env, r)
	}
	w.publish(env, passed)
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

func (w *controller) roster() roster {
	w.serial++
	r := roster{Version: w.serial, Group: w.group, Loads: slices.Clone(w.loads)}
	r.Members = slices.DeleteFunc(slices.Clone(w.group), func(id sim.NodeID) bool { return w.out[id-w.nodes[0]] })
	if len(r.Members) == 0 {
		r.Members, r.AllOut = w.group, true
	}
	return r
}

// publish sends the roster to the callers. passed lists the instances that have just passed a health check.
func (w *controller) publish(env *sim.Env, passed []sim.NodeID) {
	w.recorder.listed(w.has, w.out)
	r := w.roster()
	r.Passed = passed
	m, told := sim.Message(r), w.callers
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
	c.autoscaler = w.autoscaler.clone()
	for s, r := range w.rounds {
		c.rounds[s].awaited, c.rounds[s].values = slices.Clone(r.awaited), slices.Clone(r.values)
	}
	return &c
}
