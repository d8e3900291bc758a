package gotest

import (
	"context"
	"slices"
	"strings"

	"lightcone/internal/host"
	"lightcone/internal/host/guest"
	"lightcone/internal/search/pool"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// This file runs a package's tests in one process, and finds out which of them affect each other.

// firstRepeat is the number of the first seed that runs the tests twice.
const firstRepeat = 2

// withoutKnown is the number of the seed that leaves out the tests with known failures. After a test has failed, TestMain
// often skips its own checks, and its exit status says nothing about them.
const withoutKnown = 3

// sequence returns the tests that share a process with the nth seed, counting from 0. Most seeds have none.
func (p *pkg) sequence(n, seed uint64, tests []string) []string {
	// Each sequence runs the whole package again, and the first two already have every pair of tests in both orders.
	const shuffleEvery, repeatEvery = 5, 20
	tests = slices.Clone(tests)
	repeats := n%repeatEvery == firstRepeat
	isKnown := func(name string) bool { return p.records[name].knownAtFirst }
	switch {
	case n == 0, n == firstRepeat: // as under go test, and under go test -count=2
	case n == 1: // each test has then run both before and after each other one
		slices.Reverse(tests)
	case n == withoutKnown && slices.ContainsFunc(tests, isKnown):
		tests = slices.DeleteFunc(tests, isKnown)
	case n%shuffleEvery == 0, repeats:
		r := sim.NewRand(seed, sim.ForStudy, forOrder)
		for i := range tests {
			j := r.IntN(i + 1)
			tests[i], tests[j] = tests[j], tests[i]
		}
	default:
		return nil
	}
	// Package testing runs examples and fuzz targets last, in the order of the source.
	tests = slices.Concat(filter(tests, isPlainTest), filter(p.tests, func(name string) bool {
		return !isPlainTest(name) && slices.Contains(tests, name)
	}))
	if repeats {
		repeatable := filter(tests, func(name string) bool { return isPlainTest(name) && !p.records[name].runsOnce })
		tests = append(repeatable, tests...)
	}
	if len(tests) < 2 {
		return nil
	}
	return tests
}

// orderOf describes the order that sequence gives the nth seed.
func orderOf(n uint64) string {
	switch n {
	case 0, withoutKnown:
		return "in the order of the source"
	case 1:
		return "in reverse"
	case firstRepeat:
		return "as -count=2 does"
	}
	return "in a random order"
}

func isPlainTest(name string) bool { return strings.HasPrefix(name, "Test") }

func filter[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(item T) bool { return !keep(item) })
}

// orderedJob returns the job that runs tests in a given order. It has no delays and an ordinary calendar, so that its
// failures are mostly due to the order.
func (s *session) orderedJob(p *pkg, seed uint64, tests []string) guest.Job {
	job := s.job(p, seed, tests)
	job.Ordered = true
	job.Strategy = job.Strategy.Limited(0)
	job.Strategy.ShortReads = false
	job.Calendar = ordinary.sample(seed).calendar()
	job.Leaks = false
	return job
}

// addOrdered counts an outcome of a sequence, and reports whether it is the test's first failure.
func (s *session) addOrdered(p *pkg, o *outcome, inSourceOrder bool) (news bool) {
	r := p.records[o.test]
	switch {
	case o.inherited:
	case o.status == failed, o.excused != nil, o.ended && o.in.Ending.Kind == host.Unsupported:
		return p.record(p, o.test).add(s, o, inSequence)
	case o.status == passed && r != nil:
		r.orderedPasses++
		if inSourceOrder && len(r.alone.failedSeeds) > 0 {
			r.passedInOrder = new(o.in.job)
		}
	}
	return false
}

// outsideExit is a failure that ends the process while no test runs.
type outsideExit struct {
	symptom string
	status  int
}

func (o *outcome) outsideExit() (exit outsideExit, ok bool) {
	return outsideExit{o.symptom, o.in.Code}, o.status == failed && o.ended && o.in.endsOutsideTests()
}

// forgetForeignExits drops the failures of a sequence that TestMain has ended, as after a check for leaks, if some test
// causes that on its own. The last test of the sequence has only taken the blame.
func (r *record) forgetForeignExits() {
	t := &r.ordered
	var foreign []string // identities
	for _, o := range outcomesOf(t.failures) {
		exit, ok := o.outsideExit()
		hasIt := func(other *record) bool { return slices.Contains(other.exits, exit) }
		if ok && slices.ContainsFunc(r.p.order, hasIt) {
			foreign = append(foreign, o.identity)
		}
	}
	if foreign == nil {
		return
	}
	t.failures = slices.DeleteFunc(t.failures, func(f *failure) bool { return slices.Contains(foreign, f.identity) })
	t.failedSeeds = filter(t.failedSeeds, func(seed uint64) bool {
		return slices.ContainsFunc(t.failures, func(f *failure) bool { return f.Seed == seed && f.isNew() })
	})
}

// orderSearch shrinks a sequence of tests in which one test has some result.
type orderSearch struct {
	s    *session
	r    *record
	seed uint64
	find func(*outcome) *outcome // returns the result if an outcome of the test has it, or else nil

	tests []string // the shortest sequence so far
	shown *outcome // in that sequence; nil until it has shrunk
}

// try returns the test's outcome in a sequence, if it has the result.
func (q *orderSearch) try(ctx context.Context, seed uint64, tests []string) *outcome {
	if !slices.Contains(tests, q.r.top()) {
		return nil
	}
	run, err := unit{s: q.s, p: q.r.p}.runJob(ctx, q.s.orderedJob(q.r.p, seed, tests))
	if err != nil {
		return nil
	}
	for _, o := range run.Detail.([]*outcome) {
		if o.test == q.r.name {
			return q.find(o)
		}
	}
	return nil
}

// take keeps a sequence if it is shorter, and has the result.
func (q *orderSearch) take(ctx context.Context, tests []string) {
	if len(tests) >= len(q.tests) {
		return
	}
	if o := q.try(ctx, q.seed, tests); o != nil {
		q.tests = tests
		q.shown = o
	}
}

// shortenWithOtherSeeds removes tests that only the seed has needed. A failure may need both an order and a schedule, and a
// sequence without some test has another schedule.
func (q *orderSearch) shortenWithOtherSeeds(ctx context.Context) {
	const seeds = 40
	const longest = 8 // each test costs that many runs
	ctx, cancelShare := share(ctx, 0.5)
	defer cancelShare()
	ctx, cancel := q.s.withTimeLimit(ctx, shrinkingTime)
	defer cancel()
	// Whether the last other test matters is for isChance to say.
	for i := len(q.tests) - 1; i >= 0 && 2 < len(q.tests) && len(q.tests) <= longest && ctx.Err() == nil; i-- {
		tests := slices.Delete(slices.Clone(q.tests), i, i+1)
		try := func(n int) *outcome { return q.try(ctx, q.s.FirstSeed+uint64(n), tests) }
		for o := range pool.InOrder(q.s.Workers, pool.UpTo(seeds), try) {
			if o != nil {
				q.seed = o.in.job.Seed
				q.tests = tests
				q.shown = o
				break
			}
		}
	}
}

// shrink removes ever smaller parts of the sequence.
func (q *orderSearch) shrink(ctx context.Context) {
	ctx, cancelShare := share(ctx, 0.5)
	defer cancelShare()
	ctx, cancel := q.s.withTimeLimit(ctx, 2*shrinkingTime)
	defer cancel()
	own := q.r.top()
	q.take(ctx, []string{own})
	for _, other := range q.r.p.polluters { // one test often spoils many
		if other != own {
			q.take(ctx, []string{other, own})
		}
	}
	for size := len(q.tests); size > 0 && ctx.Err() == nil; size /= 2 {
		for end := len(q.tests); end > 0; end -= size {
			start := max(end-size, 0)
			var kept []string
			if size > 1 {
				kept = filter(q.tests[start:end], func(name string) bool { return name == own })
			}
			q.take(ctx, slices.Concat(q.tests[:start], kept, q.tests[end:]))
		}
	}
	if len(q.tests) == 2 && !slices.Contains(q.r.p.polluters, q.tests[0]) {
		q.r.p.polluters = append(q.r.p.polluters, q.tests[0])
	}
}

// isChance reports whether the other tests seem not to matter. Removing them also changes the schedule and the random
// numbers, so a flaky test can appear to need them.
func (q *orderSearch) isChance(ctx context.Context) bool {
	const seeds, minGain = 12, 5
	if len(q.tests) == 1 {
		return true
	}
	gainOf := func(n int) (gain int) {
		seed := q.seed + 1 + uint64(n)
		if q.try(ctx, seed, q.tests) != nil {
			gain++
		}
		if q.try(ctx, seed, []string{q.r.top()}) != nil {
			gain -= 2 // otherwise a test that fails half of the time would often get that far ahead
		}
		return gain
	}
	total := 0
	for gain := range pool.InOrder(q.s.Workers, pool.UpTo(seeds), gainOf) {
		total += gain
	}
	return total < minGain && ctx.Err() == nil
}

// company says how the sequence differs from running the test alone.
func (q *orderSearch) company() string {
	own := q.r.top()
	var others []string
	for _, name := range q.tests {
		if name != own && !slices.Contains(others, name) {
			others = append(others, name)
		}
	}
	switch {
	case len(others) == 0:
		return "when it runs twice, as under -count=2"
	case len(q.tests) > len(others)+1:
		return "under -count=2, with " + prose.First(others, 3)
	case q.tests[len(q.tests)-1] == own:
		return "after " + prose.First(others, 3)
	}
	return "in one process with " + prose.First(others, 3)
}

// diagnoseOrder ranks a failure in a sequence.
func (s *session) diagnoseOrder(ctx context.Context, r *record, g *group) *diagnosis {
	failure := g.candidates[0]
	q := &orderSearch{s: s, r: r, seed: failure.in.job.Seed, find: g.in, tests: failure.in.job.Only, shown: failure}
	isChance := false
	if s.Shrink > 0 {
		q.shrink(ctx)
		q.shortenWithOtherSeeds(ctx)
		isChance = q.isChance(ctx)
	}
	if s.Shrink == 0 || ctx.Err() != nil { // only the survey can tell
		isChance = r.alone.kept[g.identity] != nil
	}
	if isChance {
		d := s.rank(ctx, r.p, g, q.shown)
		if len(q.tests) > 1 {
			d.needs = joinFindings("seen "+q.company(), d.needs)
		}
		return d
	}
	needs := "fails " + q.company()
	d := &diagnosis{group: g, class: dependsOnOrder, needs: needs, cause: needs, failure: q.shown}
	if slices.Equal(q.tests, []string{r.top(), r.top()}) { // each such test is its own polluter
		d.cause = r.top()
	}
	return d
}

// neededTests says in which company a test passes, although it always fails alone. It returns "" if there is none.
func (s *session) neededTests(ctx context.Context, r *record) string {
	job := r.passedInOrder
	if job == nil {
		return ""
	}
	q := &orderSearch{s: s, r: r, seed: job.Seed, tests: job.Only}
	q.find = func(o *outcome) *outcome {
		if o.status != passed {
			return nil
		}
		return o
	}
	q.shrink(ctx)
	if q.isChance(ctx) {
		return ""
	}
	return q.company()
}
