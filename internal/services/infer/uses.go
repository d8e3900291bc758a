package infer

import (
	"math"
	"slices"
	"time"
)

// use is a call as its caller sees it: one attempt, or a failed attempt with its retries.
type use struct {
	interval               // the wait for the callee and one round trip, within the caller's span
	modeled  time.Duration // how long the call takes in the model
	target   *target
	attempts int
	backoff  time.Duration // before the last attempt
	ended    time.Duration // the end of the last attempt's client span
	failed   bool          // the last attempt failed
	late     bool          // the caller did not wait for the response
}

// target collects what the requests of one endpoint did with one callee.
type target struct {
	*Call
	retries bool // a call that follows a failed call is taken to be a retry
	rank    int  // the place in the usual order of the calls
	step    int

	present  []int32         // the requests that made the call, by their index in the endpoint's sample
	position float64         // the sum, over those requests, of the call's relative place in the request
	counts   []int           // calls per request, in the requests that did not end with this call's failure
	cut      []int           // the same in those that did
	peaks    []int           // the most calls in flight, in the requests that did not make all at once
	together int             // requests that made several calls, all at once
	allLate  int             // requests that waited for none of the calls
	awaited  []int           // responses that were waited for, in the requests that waited for only some
	mates    map[*target]int // how often an earlier target's call overlapped this target's

	calls, tolerated, fatal, exhausted int
	failures, attempts                 int
	backoffs                           []time.Duration

	// Scratch space for the current request.
	last      int // one more than the index of its latest use
	intervals []interval
}

// fitter fits one endpoint.
type fitter struct {
	*log
	endpoints []*Endpoint // by operation
	rtt       time.Duration
	local     *Service // the endpoint's service if it has one instance, whose calls to itself bypass the model's network
	sample    []int32  // the endpoint's requests that are used
	targets   []*target
	byCallee  map[*Endpoint]*target
	staggered []time.Duration // by step: the most of a request's time that its merge time stands for; 0 without one
	buffer    []use
}

func (f *fitter) callee(k call) *Endpoint { return f.endpoints[f.requests[k.callee].operation] }

func (f *fitter) targetOf(k call) *target {
	callee := f.callee(k)
	t := f.byCallee[callee]
	if t == nil {
		t = &target{Call: &Call{To: callee}, retries: true}
		f.byCallee[callee], f.targets = t, append(f.targets, t)
	}
	return t
}

// uses returns a request's calls in order of their start, with retries merged. The result is valid until the next call.
func (f *fitter) uses(r *request) []use {
	list := f.buffer[:0]
	for _, k := range f.callsOf(r) {
		u := f.use(r, k)
		t := u.target
		if t.last > 0 && t.retries {
			if prev := &list[t.last-1]; prev.failed && prev.firm() <= u.start {
				u.modeled += u.start - prev.start
				u.start, u.attempts, u.backoff = prev.start, prev.attempts+1, max(u.start-prev.ended, 0)
				*prev = u
				continue
			}
		}
		list = append(list, u)
		t.last = len(list)
	}
	for _, u := range list {
		u.target.last = 0
	}
	f.buffer = list
	return list
}

func (f *fitter) use(r *request, k call) use {
	callee := &f.requests[k.callee]
	start, end := time.Duration(k.start-r.start), time.Duration(k.end-r.start)
	length := end - start
	u := use{target: f.targetOf(k), attempts: 1, ended: end, failed: k.failed}
	u.late = k.follows || !k.awaited && end-r.duration > max(length/10, 50*time.Microsecond)
	rtt := f.rtt
	if u.target.To.Service == f.local {
		rtt = 0
	}
	if callee.gap > rtt { // the model has one network latency, so the rest of the gap becomes the caller's time
		end -= callee.gap - rtt
	}
	if f.operations[callee.operation].role == queue && length < f.rtt/2 { // the producer did not wait for the broker
		u.late = true
	}
	u.interval = interval{min(max(start, 0), r.duration), min(max(end, 0), r.duration), k.clientless}
	if u.modeled = f.served(callee) + rtt; u.late || u.failed { // the caller may have stopped waiting
		u.modeled = min(u.modeled, u.end-u.start)
	}
	return u
}

// eachTarget calls visit once for each target of a request's uses, in order of the first use, after storing the
// intervals of its uses in the target.
func eachTarget(uses []use, visit func(*target)) {
	for _, u := range uses {
		u.target.intervals = append(u.target.intervals, u.interval)
	}
	for _, u := range uses {
		if t := u.target; len(t.intervals) > 0 {
			visit(t)
			t.intervals = t.intervals[:0]
		}
	}
}

// findRetries decides for each target whether a call after a failed call is a retry. It is the next call of a loop
// instead if the number of calls per request varies less than it would with retries merged, or if a failure does not
// make another call more likely.
func (f *fitter) findRetries() {
	type counts struct {
		attempts, calls []int
		sequels
	}
	seen := map[*target]*counts{}
	for _, i := range f.sample {
		r := &f.requests[i]
		uses, attempts := f.uses(r), map[*target]int{}
		for _, u := range uses {
			attempts[u.target] += u.attempts
		}
		eachTarget(uses, func(t *target) {
			if seen[t] == nil {
				seen[t] = &counts{}
			}
			if c := seen[t]; !r.failed {
				c.attempts, c.calls = append(c.attempts, attempts[t]), append(c.calls, len(t.intervals))
			}
		})
		if r.failed { // the request may have stopped because of the failure
			continue
		}
		followed := map[*target]bool{}
		for _, u := range slices.Backward(uses) {
			seen[u.target].add(u, followed[u.target])
			followed[u.target] = true
		}
	}
	for t, c := range seen {
		t.retries = variance(c.calls) <= variance(c.attempts) && !c.ignoreFailures()
	}
}

// sequels counts how often another call to the same target came after a first attempt, by whether that attempt failed.
type sequels struct{ successes, afterSuccess, failures, afterFailure float64 }

func (s *sequels) add(u use, followed bool) {
	switch {
	case u.attempts > 1:
		s.failures++
		s.afterFailure++
	case u.failed:
		s.failures++
	case followed:
		s.successes++
		s.afterSuccess++
	default:
		s.successes++
	}
}

// ignoreFailures reports whether some failures were not repeated, and the others about as often as successes: within
// three standard deviations.
func (s *sequels) ignoreFailures() bool {
	p := s.afterSuccess / max(s.successes, 1)
	return s.afterFailure < s.failures && s.afterFailure <= s.failures*p+3*math.Sqrt(s.failures*p*(1-p))
}

// observe adds the request at an index of the sample to the statistics of its targets.
func (f *fitter) observe(index int) {
	r := &f.requests[f.sample[index]]
	uses := f.uses(r)
	late, failed, distinct := map[*target]int{}, map[*target]bool{}, map[*target]bool{}
	var lastFailure use
	for _, u := range uses {
		if u.failed && !u.late {
			lastFailure = u
		}
	}
	for _, u := range uses {
		// A request survived a failed call if it succeeded, or if it went on and failed at another service.
		wentOn := lastFailure.failed && lastFailure.start >= u.ended && lastFailure.target.To.Service != u.target.To.Service
		u.target.count(u)
		switch {
		case !u.failed:
		case !r.failed && !r.refused || wentOn:
			u.target.tolerated++
		case r.failed: // a response such as 409 only passes on the callee's objection, and says nothing about its outage
			u.target.fatal++
		}
		distinct[u.target] = true
		if u.late && !r.failed { // a request that fails abandons its other calls
			late[u.target]++
		}
		failed[u.target] = failed[u.target] || u.failed && r.failed
	}
	place := 0.5
	eachTarget(uses, func(t *target) {
		n := len(t.intervals)
		t.present, t.position = append(t.present, int32(index)), t.position+place/float64(len(distinct))
		if place++; failed[t] {
			t.cut = append(t.cut, n)
		} else {
			t.counts = append(t.counts, n)
		}
		if late[t] == n {
			t.allLate++
		} else if late[t] > 0 {
			t.awaited = append(t.awaited, n-late[t])
		}
		if n == 1 {
			return
		}
		if most := peak(t.intervals); most == n {
			t.together++
		} else {
			t.peaks = append(t.peaks, most)
		}
	})
}

// count adds a call to the statistics.
func (t *target) count(u use) {
	t.calls++
	t.attempts += u.attempts
	t.failures += u.attempts - 1
	if u.attempts > 1 {
		t.backoffs, t.Attempts = append(t.backoffs, u.backoff), max(t.Attempts, u.attempts)
	}
	if !u.failed {
		return
	}
	if t.failures++; u.attempts > 1 {
		t.exhausted++
	}
}
