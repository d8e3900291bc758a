package renewal

import (
	"errors"
	"fmt"
	"iter"
	"math"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Forcing sets how much failures are accelerated in a cycle. The zero value is a good default.
type Forcing struct {
	// Failures is the expected number of extra failures before the next repair ends. It applies while some component is
	// down and the system has not yet failed in this cycle. The extra failures are spread evenly over all components
	// and shocks that can fire. The weight of each period between transitions is then at most e^Failures. Zero means 1.
	// If an outage needs three or more components down at once, a value of 2 or 3 halves the number of cycles needed;
	// larger values increase that number again.
	Failures float64
	// First is the counterpart of Failures while all components are up: the expected number of extra failures within
	// the mean time to the first failure. It makes all components more equally likely to fail first, so that rare first
	// failures are sampled. Zero means 0.2.
	First float64
	// Multiply, if positive, replaces Failures with a constant hazard multiplier that ignores repairs. The weight is
	// then unbounded.
	Multiply float64
}

// Validate reports every problem with the forcing.
func (f Forcing) Validate() error {
	var errs []error
	for _, x := range []struct {
		name  string
		value float64
	}{{"Failures", f.Failures}, {"First", f.First}, {"Multiply", f.Multiply}} {
		if !(x.value >= 0 && x.value <= math.MaxFloat64) {
			errs = append(errs, fmt.Errorf("renewal: Forcing.%s is %v, want at least 0", x.name, x.value))
		}
	}
	if f.Multiply > 0 && f.Failures > 0 {
		errs = append(errs, errors.New("renewal: Forcing.Multiply and Failures are both set, want one of them"))
	}
	return errors.Join(errs...)
}

func (f Forcing) withDefaults() Forcing {
	if f.Failures == 0 {
		f.Failures = 1
	}
	if f.First == 0 {
		f.First = 0.2
	}
	return f
}

// Transition is the failure or repair of a component.
type Transition struct {
	At   float64 // since the start of the cycle
	Part int
	Up   bool
}

// Cycle is one biased sequence of failures and repairs that starts and ends with all components up. For any per-cycle
// quantity X, the true expectation of X equals the biased expectation of X * e^LogWeight. The long-run fraction of time
// in a state is therefore E[T * e^LogWeight] / E[Plain], where T is the cycle's time in that state.
type Cycle struct {
	Transitions []Transition // from the first failure to the last repair; valid only until the next cycle
	LogWeight   float64      // the log of the likelihood ratio: the true probability divided by the biased probability
	Length      float64      // the time of the last transition
	Down        float64      // the system's downtime
	Outages     int          // the number of system outages
	Plain       float64      // the length of an unbiased cycle from the same starting state
}

// Forced yields an infinite sequence of biased cycles. An unbiased copy of the system is simulated alongside, and each
// biased cycle starts from the same state as the corresponding unbiased cycle.
//
// With exponential distributions, the cycles are independent. Otherwise components have aged when a cycle starts, so
// consecutive cycles are dependent, though only weakly if failures are rare. If the components are almost never all up,
// cycles are too long to bias, and the sequence stops when one exceeds a million transitions.
func (s System) Forced(f Forcing, seed uint64) (iter.Seq[Cycle], error) {
	if err := errors.Join(s.Validate(), f.Validate()); err != nil {
		return nil, err
	}
	for _, p := range s.Parts {
		if p.standby != nil {
			return nil, errors.New("renewal: Forced: " + p.Name + " is a standby group, want components that are repaired")
		}
	}
	return func(yield func(Cycle) bool) {
		plain := s.start(seed)
		r := newForcedRun(s, f.withDefaults())
		for n := uint64(0); ; n++ {
			if !r.cycle(plain, seed, n) {
				return
			}
			length, ok := plain.cycle()
			if !ok {
				return
			}
			r.Plain = length
			if !yield(r.Cycle) {
				return
			}
		}
	}, nil
}

const longestCycle = 1_000_000

// cycle runs from all components up until they are all up again.
func (e *engine) cycle() (length float64, ok bool) {
	start := e.base + e.now
	for range longestCycle {
		if !e.step() {
			return 0, false
		}
		if e.down == 0 && e.changed {
			return e.base + e.now - start, true
		}
	}
	return 0, false
}

// forcedRun simulates failure-and-repair cycles with importance sampling, which makes failures more likely and weights
// the results to compensate.
//
// Each working component, and each shock, has a clock that fires when its cumulative hazard reaches an exponential
// threshold. While accelerated by c, it accumulates hazard c times as fast. The weight gains a factor of e^((c-1) H)
// for a period with true cumulative hazard H, and 1/c when the clock fires. Clocks with discrete distributions are not
// accelerated.
type forcedRun struct {
	System
	Forcing
	Cycle
	sources []source
	up      []bool
	down    int
	works   bool // no outage in this cycle yet; acceleration stops after one
	now     float64
	free    int
	waiting queue
	mean    float64 // the approximate mean time to the first failure
}

// source is a component or a shock.
type source struct {
	of      hazard // nil if the distribution has no density, or the source never fires
	sampled bool   // the distribution has no density, so at was sampled directly
	key     uint64
	r       sim.Rand

	born   float64 // when its clock started, in cycle time; negative if it has already aged
	left   float64 // the hazard remaining until it fires
	used   float64 // cumulative hazard at the time of the last transition
	factor float64 // its acceleration
	at     float64 // when it fires or its repair ends; +Inf if never, or while it waits for a crew
}

func newForcedRun(s System, f Forcing) *forcedRun {
	r := &forcedRun{System: s, Forcing: f, sources: make([]source, len(s.Parts)+len(s.Shocks)), up: make([]bool, len(s.Parts))}
	keys, rate := s.keys(), 0.0
	for i := range r.sources {
		x := &r.sources[i]
		x.key = keys[i]
		if distribution := r.distribution(i); distribution != nil {
			x.of = hazardOf(distribution)
			x.sampled = x.of == nil
			rate += 1 / dist.Mean(distribution)
		}
	}
	r.mean = 1 / rate
	return r
}

// distribution returns the distribution of the time to the next failure of component or shock i, or nil if it has none.
func (r *forcedRun) distribution(i int) dist.Dist {
	if i < len(r.Parts) {
		return r.Parts[i].Up
	}
	return r.Shocks[i-len(r.Parts)].Every
}

// cycle runs cycle n from the state of the unbiased engine, in which all components are up. It reports whether the
// cycle ended.
func (r *forcedRun) cycle(plain *engine, seed, n uint64) bool {
	r.Cycle = Cycle{Transitions: r.Transitions[:0]}
	r.now, r.down, r.works, r.waiting = 0, 0, true, queue{}
	r.free = r.Crews
	if r.Crews == 0 {
		r.free = len(r.Parts)
	}
	for i := range r.sources {
		x := &r.sources[i]
		x.r = sim.NewRand(seed, sim.ForStudy, forForced, x.key, n)
		if i < len(r.Parts) {
			r.up[i] = true
		}
		r.renew(i, plain.since[i]-plain.now)
		if x.sampled {
			x.at = plain.at[i] - plain.now
		}
	}
	r.accelerate()
	for len(r.Transitions) == 0 || r.down > 0 {
		if !r.step() || len(r.Transitions) > longestCycle {
			return false
		}
	}
	r.Length = r.now
	return true
}

// renew schedules the next failure of component or shock i, whose age is counted from the time born.
func (r *forcedRun) renew(i int, born float64) {
	x := &r.sources[i]
	x.born, x.at, x.factor = born, math.Inf(1), 1
	switch {
	case x.sampled:
		x.at = born + r.distribution(i).Sample(&x.r)
	case x.of != nil:
		x.left = dist.Exponential{Mean: 1}.Sample(&x.r)
		x.used = x.of.at(r.now - born)
	}
}

// step advances to the next transition.
func (r *forcedRun) step() bool {
	next := 0
	for i := range r.sources {
		if r.sources[i].at < r.sources[next].at {
			next = i
		}
	}
	at := r.sources[next].at
	if math.IsInf(at, 1) {
		return false
	}
	r.use(at)
	wasUp := r.Works(r.up)
	if !wasUp {
		r.Down += at - r.now
	}
	r.now = at
	switch {
	case next >= len(r.Parts):
		r.shock(next)
	case r.up[next]:
		r.LogWeight -= dist.Log(r.sources[next].factor)
		r.fail(next)
	default:
		r.repaired(next)
	}
	if up := r.Works(r.up); !up {
		r.works = false
		if wasUp {
			r.Outages++
		}
	}
	r.accelerate()
	return true
}

// use advances to the given time, and updates the importance sampling weight for the hazard that the components and
// shocks accumulate meanwhile.
func (r *forcedRun) use(until float64) {
	for i := range r.sources {
		x := &r.sources[i]
		if !r.running(i) {
			continue
		}
		used := x.of.at(until - x.born)
		h := used - x.used
		x.left -= float64(x.factor * h)
		x.used = used
		r.LogWeight += float64((x.factor - 1) * h)
	}
}

// running reports whether component or shock i is currently accumulating hazard. A component that is down is not.
func (r *forcedRun) running(i int) bool {
	return r.sources[i].of != nil && (i >= len(r.Parts) || r.up[i])
}

// accelerate recomputes the hazard multiplier and the next failure time of every component and shock.
func (r *forcedRun) accelerate() {
	running, repaired := 0, math.Inf(1)
	for i := range r.sources {
		if r.running(i) {
			running++
		} else if i < len(r.Parts) && !r.up[i] {
			repaired = min(repaired, r.sources[i].at)
		}
	}
	share, over := 0.0, 0.0 // the expected extra failures per source, and the period over which they are expected
	switch {
	case !r.works:
	case r.down == 0:
		share, over = r.First/float64(running), r.mean
	default:
		share, over = r.Failures/float64(running), repaired-r.now
	}
	for i := range r.sources {
		if !r.running(i) {
			continue
		}
		x := &r.sources[i]
		x.factor = 1
		if share > 0 {
			x.factor = r.factor(x, share, over)
		}
		x.at = x.firesAt(r.now)
	}
}

// factor returns the hazard multiplier for x. The argument share is the desired expected number of extra failures, and
// over is the length of the period in which they should occur.
func (r *forcedRun) factor(x *source, share, over float64) float64 {
	if r.Multiply > 0 && r.down > 0 {
		return r.Multiply
	}
	h := x.of.at(r.now+over-x.born) - x.used
	if !(h > 0) || math.IsInf(h, 1) {
		return 1
	}
	return 1 + share/h
}

// firesAt returns when a source fires.
func (x *source) firesAt(now float64) float64 {
	return max(now, x.born+x.of.inverse(x.used+max(0, x.left)/x.factor))
}

func (r *forcedRun) shock(i int) {
	x, k := &r.sources[i], r.Shocks[i-len(r.Parts)]
	r.LogWeight -= dist.Log(x.factor)
	for _, p := range k.Parts {
		if hit := x.r.Bool(k.Hit); hit && r.up[p] {
			r.fail(p)
		}
	}
	r.renew(i, r.now)
}

func (r *forcedRun) fail(i int) {
	r.up[i] = false
	r.down++
	r.Transitions = append(r.Transitions, Transition{At: r.now, Part: i})
	if r.free == 0 {
		r.waiting.push(int32(i))
		r.sources[i].at = math.Inf(1)
		return
	}
	r.free--
	r.repair(i)
}

func (r *forcedRun) repair(i int) {
	x := &r.sources[i]
	x.at = r.now + r.Parts[i].Down.Sample(&x.r)
}

func (r *forcedRun) repaired(i int) {
	r.up[i] = true
	r.down--
	r.Transitions = append(r.Transitions, Transition{At: r.now, Part: i, Up: true})
	r.renew(i, r.now)
	if r.waiting.len() == 0 {
		r.free++
		return
	}
	r.repair(int(r.waiting.pop()))
}
