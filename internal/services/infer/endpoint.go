package infer

import (
	"slices"
	"time"
)

// fit sets an endpoint's time, errors and steps from its requests.
func (f *fitter) fit(e *Endpoint) {
	// A request that only its caller saw shows neither its own time nor its calls. One that was abandoned must stay,
	// since only its time makes the scenario repeat a timeout.
	f.sample = slices.DeleteFunc(slices.Clone(e.requests), func(i int32) bool {
		return f.operationOf(i).role == external && !f.requests[i].abandoned
	})
	if len(f.sample) == 0 {
		f.sample = e.requests
	}
	f.targets, f.byCallee, f.local = nil, map[*Endpoint]*target{}, e.Service
	if slices.ContainsFunc(f.sample, func(i int32) bool { return f.requests[i].instance != f.requests[f.sample[0]].instance }) {
		f.local = nil
	}
	if e.Service.role == queue {
		f.fitDeliveries(e)
	} else {
		f.fitCalls(e)
	}
	for _, i := range f.sample {
		f.requests[i].own = f.ownTime(&f.requests[i])
	}
	// The scenario adds the wait for a worker by itself, so only the requests that did not wait show the work.
	timed := slices.DeleteFunc(slices.Clone(f.sample), func(i int32) bool { return f.requests[i].queued })
	if len(timed) == 0 {
		timed = f.sample
	}
	var times, durations []time.Duration
	for _, i := range timed {
		times = append(times, f.requests[i].own)
		durations = append(durations, f.served(&f.requests[i]))
	}
	e.Time, e.samples, e.mean = fitTime(times), len(times), time.Duration(mean(durations))
	// The scenario samples errors independently of times, so abandoned requests are not part of the share.
	answered := 0
	for _, i := range e.requests {
		if r := &f.requests[i]; !r.abandoned {
			answered++
			if f.failedItself(r) {
				e.Errors++
			}
		}
	}
	e.Errors /= float64(max(answered, 1))
}

func (f *fitter) fitCalls(e *Endpoint) {
	if !slices.ContainsFunc(f.sample, func(i int32) bool { return f.requests[i].to > f.requests[i].from }) {
		return
	}
	f.undoRounding()
	f.findRetries()
	for i := range f.sample {
		f.observe(i)
	}
	for _, t := range f.targets {
		t.settle()
	}
	f.order()
	for _, i := range f.sample {
		f.findMates(&f.requests[i])
	}
	groups := f.group()
	f.findProbabilities(groups)
	f.findStagger(groups)
	e.Steps = f.alternatives(groups)
}

// fitDeliveries finds the consumers of a queue, and how it repeats failed deliveries.
func (f *fitter) fitDeliveries(e *Endpoint) {
	var delays []time.Duration
	for index, i := range f.sample {
		last, deliveries := map[*target]call{}, map[*target]int{}
		for _, k := range f.callsOf(&f.requests[i]) {
			t := f.targetOf(k)
			switch prev, again := last[t]; {
			case !again:
				t.present = append(t.present, int32(index))
			case prev.failed:
				delays = append(delays, time.Duration(k.start-prev.start))
			default:
				continue
			}
			last[t] = k
			if deliveries[t]++; k.failed || deliveries[t] > 1 {
				e.Service.deliveries = max(e.Service.deliveries, deliveries[t])
			}
			// A delivery that is still being processed must not be repeated.
			if d := 2 * time.Duration(k.end-k.start); d > defaultVisibility {
				e.Service.visibility = max(e.Service.visibility, d)
			}
		}
	}
	if len(delays) > 0 {
		e.Service.visibility = min(max(median(delays), time.Millisecond), 24*time.Hour)
	}
	var groups [][]*target
	for _, t := range f.targets[:min(len(f.targets), maxTargets)] {
		t.Probability, t.mean = float64(len(t.present))/float64(len(f.sample)), 1
		groups = append(groups, []*target{t})
	}
	e.Steps = f.alternatives(groups)
}

// defaultVisibility is the time after which a scenario's queue repeats a delivery.
const defaultVisibility = 30 * time.Second

// failedItself reports whether a request failed although no call that it needed failed.
func (f *fitter) failedItself(r *request) bool {
	if !r.failed || f.operations[r.operation].role != traced {
		return r.failed
	}
	return !slices.ContainsFunc(waited(f.uses(r)), func(u use) bool { return u.failed && !u.target.Fallback })
}
