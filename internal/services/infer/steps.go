package infer

import (
	"cmp"
	"math"
	"slices"
	"strconv"
)

const (
	// asyncShare is the share of requests that must end before a call does for the call to count as fire-and-forget.
	// The others merely happened to outlast it.
	asyncShare  = 0.2
	maxAttempts = 10   // the most attempts that are assumed when no call ran out of them
	maxTargets  = 1000 // the most calls that a scenario allows in a list
	// minTolerated is the number of survived failures that show a fallback. One odd trace must not make a dependency optional.
	minTolerated = 2
)

// notAwaited marks a call that is taken for fire-and-forget although most requests outlasted it.
const notAwaited = "nothing waits for the call"

// settle turns a target's statistics into the settings of its call.
func (t *target) settle() {
	counts := t.counts
	if len(counts) == 0 {
		counts = t.cut
	}
	t.Times, t.Call.counts = fitCount(counts)
	for _, c := range t.Call.counts {
		t.mean += c.share * c.value
	}
	t.Async = float64(t.allLate) >= asyncShare*float64(len(t.present))
	if t.Times != "" && !t.Async && len(t.peaks) > t.together {
		t.Parallel = min(median(t.peaks), maxTimes)
	}
	if n, err := strconv.Atoi(t.Times); err == nil && !t.Async && t.Parallel == 0 && 2*len(t.awaited) > len(t.present) {
		t.Need = min(median(t.awaited), n)
	}
	if t.Async && 2*t.allLate < len(t.present) {
		t.assumed = append(t.assumed, notAwaited)
	}
	tolerates := t.Need == 0 && t.tolerated >= minTolerated
	t.Fallback = !t.Async && tolerates && t.tolerated > t.fatal
	// Only a failure shows what a caller does about one. A quorum hides a few failures without a fallback.
	t.fallbackSeen = t.fatal > 0 || tolerates
	t.retriesSeen = t.failures > 0
	if t.Attempts == 0 {
		return
	}
	t.Backoff = median(t.backoffs)
	// If no call ran out of attempts, there are enough of them to make that unlikely in so many calls.
	p := float64(t.failures) / float64(t.attempts)
	for t.exhausted == 0 && t.Attempts < maxAttempts && float64(t.calls)*math.Pow(p, float64(t.Attempts)) > 0.01 {
		t.Attempts++
	}
}

// order sorts the targets by their usual place in a request, and drops the rarest if there are too many.
func (f *fitter) order() {
	slices.SortStableFunc(f.targets, func(a, b *target) int { return len(b.present) - len(a.present) })
	for _, t := range f.targets[min(len(f.targets), maxTargets):] {
		t.Async, t.step = true, -1 // its time stays in the caller's own time
	}
	f.targets = f.targets[:min(len(f.targets), maxTargets)]
	slices.SortStableFunc(f.targets, func(a, b *target) int {
		return cmp.Compare(a.position/float64(len(a.present)), b.position/float64(len(b.present)))
	})
	for i, t := range f.targets {
		t.rank = i
	}
}

// waited removes the uses that the model does not wait for.
func waited(uses []use) []use {
	return slices.DeleteFunc(uses, func(u use) bool { return u.target.Async })
}

// findMates counts, for each target, the earliest other target in each group of overlapping calls that it is part of.
func (f *fitter) findMates(r *request) {
	counted := map[*target]bool{}
	for uses := waited(f.uses(r)); len(uses) > 0; {
		n, until, first := 1, uses[0].firm(), uses[0].target
		for ; n < len(uses) && uses[n].start < until; n++ {
			if until = max(until, uses[n].firm()); uses[n].target.rank < first.rank {
				first = uses[n].target
			}
		}
		for _, u := range uses[:n] {
			if t := u.target; t != first && !counted[t] {
				if counted[t] = true; t.mates == nil {
					t.mates = map[*target]int{}
				}
				t.mates[first]++
			}
		}
		uses = uses[n:]
	}
}

// group puts each target in the step of the target that it usually overlaps, or else in a new step.
func (f *fitter) group() (steps [][]*target) {
	for _, t := range f.targets {
		var mate *target
		overlaps := 0
		for m, n := range t.mates {
			if overlaps += n; mate == nil || n > t.mates[mate] || n == t.mates[mate] && m.rank < mate.rank {
				mate = m
			}
		}
		if mate != nil && 2*overlaps > min(len(t.present), len(mate.present)) {
			t.step = mate.step
		} else {
			t.step, steps = len(steps), append(steps, nil)
		}
		steps[t.step] = append(steps[t.step], t)
	}
	return steps
}

// findProbabilities sets the probability of each call among the requests that got as far as its step. A request that
// failed says nothing about the steps after its last call.
func (f *fitter) findProbabilities(steps [][]*target) {
	stopped := make([]int, len(steps)+1) // by the first step that was not reached
	for _, i := range f.sample {
		if r := &f.requests[i]; r.failed {
			next := 0
			for _, u := range f.uses(r) {
				next = max(next, u.target.step+1)
			}
			stopped[next]++
		}
	}
	reached := len(f.sample)
	for i, step := range steps {
		reached -= stopped[i]
		for _, t := range step {
			t.Probability = float64(len(t.present)) / float64(reached)
		}
	}
}

// alternatives turns the groups into steps, and joins optional calls that no request made together.
func (f *fitter) alternatives(groups [][]*target) (steps []Step) {
	joined, made := map[*target]bool{}, make([]int, len(f.sample))
	for i, g := range groups {
		if joined[g[0]] {
			continue
		}
		step := Step{}
		if others := exclusive(groups[i:], joined, made, i+1); len(others) > 1 {
			g, step.OneOf = others, true
		}
		total := 0.0
		for _, t := range g {
			joined[t], total = true, total+t.Probability
			step.Calls = append(step.Calls, t.Call)
		}
		for _, t := range g {
			if step.OneOf {
				t.Probability = roundDown(t.Probability / max(total, 1))
			}
		}
		steps = append(steps, step)
	}
	return steps
}

// exclusive returns the first group's call and the later single calls that exclude it and each other, if that is
// unlikely to be chance. It marks the requests that made one of them in made.
func exclusive(groups [][]*target, joined map[*target]bool, made []int, mark int) (list []*target) {
	total, most, probability := 0, 0, 0.0
	for i, g := range groups {
		t := g[0]
		if len(g) > 1 || joined[t] || t.Probability == 1 || slices.ContainsFunc(t.present, func(r int32) bool { return made[r] == mark }) {
			if i == 0 {
				return nil
			}
			continue
		}
		for _, r := range t.present {
			made[r] = mark
		}
		list, total, most, probability = append(list, t), total+len(t.present), max(most, len(t.present)), probability+t.Probability
	}
	// Independent calls would have met this often. Never meeting has a probability of about e^-expected.
	if expected := float64(most) * float64(total-most) / float64(len(made)); expected < 3 && probability < 0.999 {
		return nil
	}
	return list
}
