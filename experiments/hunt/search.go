package hunt

import (
	"reflect"
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/sim"
)

// search holds the state of minimizing one failure.
type search struct {
	x       scenario.Execution
	workers int
	verdict result.Verdict // the failure to preserve
	best    attempt
	runs    int // runs so far, not counting speculative ones, which depend on the number of workers
	spent   int // the same runs, weighted by cost
	most    int
	events  uint64 // the event limit for one run
	luck    int    // reruns per candidate: the first keeps the original random choices, and the rest are reseeded
	taken   int    // changes accepted
	report  func() // called after each run and each accepted change; may be nil
	err     error
}

// attempt is a candidate run in the shrinking search, together with its result.
type attempt struct {
	trial
	outcome       *scenario.Outcome // nil if the check did not fail
	messageFaults []messageFault
	events        uint64
	err           error
}

// change is a candidate run that is smaller than the smallest failing run so far. The two first differ at the time
// from.
type change struct {
	trial
	from sim.Time
}

// try tests n candidate changes in order and accepts the first that still fails the check. It returns that candidate's
// index, or -1 if there is none.
func (s *search) try(n int, nth func(int) change) int {
	start, i := s.runs, 0
	work := func(k int) attempt { return s.attempt(nth(k/s.luck).lucky(k%s.luck, start+k)) }
	var found attempt
	for found = range inOrder(s.workers, upTo(min(n*s.luck, s.most-s.spent)), work) {
		s.runs++
		s.spent += cost(found.events)
		if s.report != nil {
			s.report()
		}
		if found.outcome != nil || found.err != nil || s.spent >= s.most {
			break
		}
		i++
	}
	if found.err != nil {
		s.err, s.most = found.err, 0
	}
	if found.outcome == nil {
		return -1
	}
	s.take(found)
	return i / s.luck
}

// cost returns how much of the run budget is charged for a run with the given number of events. Long runs are charged
// more, so that shrinking them does not take much longer than shrinking short ones.
func cost(events uint64) int { return 1 + int(min(events/5000, 19)) }

// tryEach is like try for a list of changes, and reports whether one was accepted.
func (s *search) tryEach(changes ...change) bool {
	return s.try(len(changes), func(i int) change { return changes[i] }) >= 0
}

// take records a as the smallest failing run so far. It drops the faults and reseeds that come after the failure. It
// also cuts the run off 25% past the time of the failure, which leaves later candidates time to fail.
func (s *search) take(a attempt) {
	if o := a.outcome; o.Result.Err != nil { // the failure ended the run
		end := o.Result.Now + 1
		if a.Until == 0 || a.Until > end+end/4 {
			a.Until = end + end/4
		}
		a.Faults, a.Branches = before(a.Faults, end), before(a.Branches, end)
	}
	s.best = a
	s.taken++
	if s.report != nil {
		s.report()
	}
}

// lucky returns the run for the k-th attempt to make a candidate fail. If k > 0, the run is reseeded. Reseeding cannot
// affect the order in which nodes start, so for a change at time 0, lucky also permutes the nodes that the faults hit.
func (c change) lucky(k, run int) trial {
	if k == 0 {
		return c.trial
	}
	r := sim.NewRand(c.seed, sim.ForStudy, forLuck, uint64(run))
	if n := c.Scenario.NodeCount(); c.from == 0 && c.Alike() && k%2 == 1 {
		places := r.Perm(n)
		c.Faults = renumbered(c.Faults, c.Scenario.Population(), func(id sim.NodeID) sim.NodeID {
			if int(id) >= n {
				return id
			}
			return sim.NodeID(places[id])
		})
	}
	return c.branched(c.from, r.Uint64()>>32)
}

// attempt executes a candidate run. A candidate that is invalid for the scenario counts as not failing.
func (s *search) attempt(t trial) attempt {
	a := attempt{trial: t}
	p, err := t.plan(s.events)
	if err != nil {
		return a
	}
	p.WatchMishaps(func(p *sim.Packet, copies []sim.Copy) {
		a.messageFaults = append(a.messageFaults, messageFault{p.Name(), p.Now, reflect.TypeOf(p.Message), slices.Clone(copies)})
	})
	o, err := execute(p, s.x)
	a.err = err
	if err != nil {
		return a
	}
	stormy := o.Result.Verdict == sim.LimitReached && o.Result.Events >= s.events
	a.events = o.Result.Events
	if failsAs(o, s.verdict) && !stormy {
		a.outcome = o
	}
	return a
}

func (a *attempt) size() Size {
	return Size{
		Faults: len(outages(happened(a.outcome))), Mishaps: len(a.messageFaults), Operations: a.outcome.Asked(),
		Nodes: a.Scenario.NodeCount(), Settings: len(a.BesidePlan()), Seconds: float64(a.outcome.Result.Now) / 1e9,
	}
}

// thin removes as many items as it can from a list, such as the run's faults, while the run still fails. Like delta
// debugging, it tries to remove the whole list, then halves, then quarters, down to the given number of parts. Later
// parts are tried first, since removing them leaves the start of the run unchanged.
func thin[T any](s *search, parts int, list func() []T, without func(items []T, from, to int) change) {
	items := list()
	for size := len(items); size > 0 && len(items) <= size*parts; size = min(size/2, len(items)) {
		for to := len(items); to > 0; {
			i := s.try((to+size-1)/size, func(i int) change { return without(items, max(0, to-(i+1)*size), to-i*size) })
			if i < 0 {
				break
			}
			items = list()
			to = min(to-(i+1)*size, len(items))
		}
	}
}
