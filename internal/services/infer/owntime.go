package infer

import (
	"slices"
	"time"
)

// served returns a request's duration at its service, without the network.
func (f *fitter) served(r *request) time.Duration {
	if f.operations[r.operation].role != traced {
		return max(r.duration-f.rtt, 0)
	}
	return r.duration
}

// ownTime returns the part of a request that its calls do not take in the model. Whatever the model simplifies about
// the calls, such as a slow link or a slightly late start, thus stays in the request's latency.
func (f *fitter) ownTime(r *request) time.Duration {
	own := f.served(r)
	if f.operations[r.operation].role != traced {
		return own
	}
	f.eachStep(r, func(step int, took, modeled time.Duration) {
		own -= modeled
		if limit := f.staggered[step]; limit > 0 {
			own -= min(took-modeled, limit)
		}
	})
	return max(own, 0)
}

// findStagger finds the steps that took more than 5 % longer than they do in the model, where parallel calls start
// together. The difference becomes the merge time of the step's most frequent call. A merge time is constant, so a
// difference far above the usual one stays in its request's own time, where it does not slow all other requests.
func (f *fitter) findStagger(steps [][]*target) {
	total := make([]float64, len(steps))
	extras := make([][]time.Duration, len(steps))
	for _, i := range f.sample {
		f.eachStep(&f.requests[i], func(step int, took, modeled time.Duration) {
			total[step] += float64(modeled)
			extras[step] = append(extras[step], took-modeled)
		})
	}
	f.staggered = make([]time.Duration, len(steps))
	for i, step := range steps {
		if len(extras[i]) == 0 {
			continue
		}
		slices.Sort(extras[i])
		limit := 3 * percentile(extras[i], 75)
		extra := 0.0
		for _, d := range extras[i] {
			extra += float64(min(d, limit))
		}
		if limit > time.Microsecond && extra > 0.05*(total[i]+extra) {
			t := slices.MaxFunc(step, func(a, b *target) int { return a.calls - b.calls })
			t.Merge = time.Duration(extra / float64(t.calls))
			f.staggered[i] = limit
		}
	}
}

// eachStep visits the steps that a request waited for, with the time that each took in the trace, and the time that
// its calls take in the model.
func (f *fitter) eachStep(r *request, visit func(step int, took, modeled time.Duration)) {
	uses := waited(f.uses(r))
	slices.SortStableFunc(uses, func(a, b use) int { return a.target.step - b.target.step })
	for len(uses) > 0 {
		step, n := uses[0].target.step, 0
		var seen []interval
		for ; n < len(uses) && uses[n].target.step == step; n++ {
			seen = append(seen, uses[n].interval)
			uses[n].end = uses[n].start + uses[n].modeled
		}
		var modeled time.Duration
		eachTarget(uses[:n], func(t *target) { modeled = max(modeled, makespan(t.intervals, t.Parallel)) })
		visit(step, union(seen), modeled)
		uses = uses[n:]
	}
}
