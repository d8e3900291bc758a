package services

import (
	"math"
	"slices"
	"time"

	"lightcone/sim"
)

// autoscaler is the part of a controller that sizes a scaling group.
type autoscaler struct {
	group  []sim.NodeID // the instances that have warmed up, in order; never modified in place
	silent []bool       // by instance: did not respond to the last evaluation
	joined []sim.Local  // by instance: when it finished warming up

	settles   bool       // for TargetTracking: a warm-up or cool-down is in progress
	warming   []batch    // oldest first
	decisions []decision // those that can still affect the next one, oldest first
}

// batch is a number of instances that were started together.
type batch struct {
	instances int
	timer     sim.Timer
}

// decision is a past evaluation.
type decision struct {
	at                sim.Local
	size, recommended int // size includes instances that were warming up
}

// An autoscaler's timers.
type (
	warmed struct{ Instances int } // the size that the group was to reach
	cooled struct{}
)

// sizeKey is the storage key under which a controller keeps its group: the size if the group consists of the first
// instances, and otherwise a list.
const sizeKey = "instances"

// groupFrom returns a service's group, given the value stored under sizeKey.
func (s *service) groupFrom(stored any) []sim.NodeID {
	if n, ok := stored.(int); ok && n >= 1 && n <= len(s.nodes) {
		return s.nodes[:n]
	}
	foreign := func(id sim.NodeID) bool { return id < s.nodes[0] || id >= s.controller() }
	if list, ok := stored.([]sim.NodeID); ok && len(list) > 0 && slices.IsSorted(list) && !slices.ContainsFunc(list, foreign) {
		return list
	}
	return s.nodes[:s.Instances]
}

func newAutoscaler(group []sim.NodeID, instances int, now sim.Local) autoscaler {
	return autoscaler{group: group, silent: make([]bool, instances),
		joined: slices.Repeat([]sim.Local{math.MinInt64}, instances), decisions: []decision{{now, len(group), len(group)}}}
}

func (a autoscaler) clone() autoscaler {
	a.silent = slices.Clone(a.silent)
	a.joined = slices.Clone(a.joined)
	a.warming, a.decisions = slices.Clone(a.warming), slices.Clone(a.decisions)
	return a
}

// inGroup reports whether a group, which is sorted, has an instance.
func inGroup(group []sim.NodeID, id sim.NodeID) bool {
	_, found := slices.BinarySearch(group, id)
	return found
}

func (a *autoscaler) has(id sim.NodeID) bool { return inGroup(a.group, id) }

// size returns the number of instances, including those that are warming up.
func (a *autoscaler) size() int {
	n := len(a.group)
	for _, b := range a.warming {
		n += b.instances
	}
	return n
}

// scale evaluates a round of measurements, and starts or removes instances.
func (w *controller) scale(env *sim.Env, r round) {
	for i := range w.nodes {
		w.silent[i] = math.IsNaN(r.values[i])
	}
	if w.settles || w.predatesScaleOut(r) {
		return
	}
	recommended := w.trackTarget(r)
	if w.Scale.Policy == Kubernetes {
		recommended = w.replicas(r)
	}
	switch want, size := w.stabilize(r.began, recommended), w.size(); {
	case want > size:
		w.settles = w.Scale.Policy != Kubernetes
		w.warming = append(w.warming, batch{want - size, env.After(w.Scale.WarmUp, warmed{want})})
	case want < size:
		w.stopWarming(env, size-want)
		if want < len(w.group) {
			w.resize(env, w.without(len(w.group)-want))
		}
	}
}

// predatesScaleOut reports whether target tracking must ignore a round because an instance joined too late to take part
// in it. Such an instance looks idle for the time before it joined, which understates the demand on a saturated group.
// Even without a warm-up, an instance joins a round trip after the interval began, so a tenth of it may be missing.
func (w *controller) predatesScaleOut(r round) bool {
	if w.Scale.Policy == Kubernetes || w.Scale.Metric == Backlog {
		return false // Kubernetes treats such an instance as unready, and a backlog is not a mean over the interval
	}
	latest := r.began - sim.Local(w.Scale.Every-w.Scale.Every/10)
	return slices.Max(w.joined) > latest
}

// needed returns the number of instances that would bring a total to the target.
func (g *Scale) needed(total float64) int { return int(min(math.Ceil(total/g.Target), float64(g.Max))) }

// tolerates reports whether a total is close enough to the target for n instances.
func (g *Scale) tolerates(total float64, n int) bool {
	return n > 0 && math.Abs(total/float64(n)/g.Target-1) <= *g.Tolerance
}

// trackTarget recommends enough instances to bring the metric to its target, plus one for each that did not respond.
func (w *controller) trackTarget(r round) int {
	heard := len(slices.DeleteFunc(slices.Clone(w.group), func(id sim.NodeID) bool { return w.silent[id-w.nodes[0]] }))
	needed := w.Scale.needed(r.sum)
	if w.Scale.tolerates(r.sum, heard) {
		needed = heard
	}
	return max(needed, w.Scale.Min) + len(w.group) - heard
}

// replicas recommends a size as Kubernetes does (pkg/controller/podautoscaler/replica_calculator.go). An instance is
// unready until it has been in service for a whole measurement, and a crashed instance is a pod with missing metrics.
func (w *controller) replicas(r round) int {
	g, size := w.Scale, w.size()
	total, ready, missing := 0.0, 0, 0
	for _, id := range w.group {
		if i := id - w.nodes[0]; w.silent[i] {
			missing++
		} else if w.joined[i] <= r.began-sim.Local(g.Every) {
			total, ready = total+r.values[i], ready+1
		}
	}
	if g.Metric == Backlog { // an external metric, which is divided among all replicas
		total, ready, missing = r.sum, size, 0
	}
	if ready == 0 {
		return size
	}
	// Recompute the mean with the assumptions that work against the change: idle instances when scaling up, and fully
	// used ones when scaling down.
	up, counted := total/float64(ready) > g.Target, size
	if !up {
		total, counted = total+float64(missing), ready+missing
	}
	want := g.needed(total)
	if g.tolerates(total, counted) || up != (total/float64(counted) > g.Target) || !up && want > size {
		return size
	}
	return want
}

// The rate at which Kubernetes scales up by default.
const (
	scaleUpPeriod = 15 * time.Second
	scaleUpPods   = 4
)

// stabilize records a recommendation and returns the size to adopt. The group shrinks only to the highest
// recommendation within the window.
func (w *controller) stabilize(now sim.Local, recommended int) int {
	g, size := w.Scale, w.size()
	w.decisions = slices.DeleteFunc(w.decisions, func(d decision) bool { return now.Sub(d.at) >= max(*g.Window, scaleUpPeriod) })
	want, limit := recommended, max(2*size, size+scaleUpPods)
	for _, d := range slices.Backward(w.decisions) {
		if now.Sub(d.at) < *g.Window {
			want = max(want, min(d.recommended, size))
		}
		if now.Sub(d.at) < scaleUpPeriod {
			limit = max(2*d.size, d.size+scaleUpPods, size)
		}
	}
	w.decisions = append(w.decisions, decision{now, size, recommended})
	if g.Policy == Kubernetes {
		want = min(want, limit)
	}
	return min(max(want, g.Min), g.Max)
}

// stopWarming removes up to n instances that are warming up, the newest first.
func (w *controller) stopWarming(env *sim.Env, n int) {
	for ; n > 0 && len(w.warming) > 0; n-- {
		last := &w.warming[len(w.warming)-1]
		if last.instances--; last.instances == 0 {
			env.Cancel(last.timer)
			w.warming = w.warming[:len(w.warming)-1]
		}
	}
}

// onWarmed adds the oldest batch to the group. An instance that is down, or did not respond to the last evaluation,
// cannot finish its warm-up. If too few others are left, the group stays smaller, and a later evaluation tries again.
func (w *controller) onWarmed(env *sim.Env) {
	spare := slices.DeleteFunc(slices.Clone(w.nodes), func(id sim.NodeID) bool {
		return w.has(id) || w.silent[id-w.nodes[0]] || env.Failed(id)
	})
	added := spare[:min(len(spare), w.warming[0].instances)]
	for _, id := range added {
		w.joined[id-w.nodes[0]] = env.Now()
	}
	w.warming = w.warming[1:]
	if len(added) == 0 {
		w.settles = false
		return
	}
	w.resize(env, slices.Concat(w.group, added))
}

// without returns the group without n of its instances: unhealthy ones first, and then those with the highest numbers.
func (w *controller) without(n int) []sim.NodeID {
	healthy := func(i int) bool { return !w.silent[i] && !w.out[i] }
	return w.preferring(w.group, healthy)[:len(w.group)-n]
}

// preferring returns a copy of a list in which the preferred instances come first.
func (w *controller) preferring(list []sim.NodeID, preferred func(instance int) bool) []sim.NodeID {
	var first, rest []sim.NodeID
	for _, id := range list {
		if preferred(int(id - w.nodes[0])) {
			first = append(first, id)
		} else {
			rest = append(rest, id)
		}
	}
	return append(first, rest...)
}

func (w *controller) resize(env *sim.Env, group []sim.NodeID) {
	slices.Sort(group)
	w.recorder.scaled(len(w.group), len(group))
	w.group = group
	if slices.Equal(group, w.nodes[:len(group)]) {
		env.Persist(sizeKey, len(group))
	} else {
		env.Persist(sizeKey, group)
	}
	if w.Scale.Policy != Kubernetes {
		w.settles, w.rounds[ofDemand] = true, round{}
		env.After(w.Scale.CoolDown, cooled{})
	}
}
