package gotest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/internal/search"
	"lightcone/internal/search/pool"
	"lightcone/internal/text/prose"
)

// survey runs the seeds of all tests. First seeds go first. After that, the next seed goes to the series that has had the
// least CPU time, so a heavy test holds up no other.
type survey struct {
	*session
	try      func(context.Context, *task) // runs a task, and sets its results
	open     []*series                    // those that may still have seeds
	inFlight []*task                      // oldest first
	failing  []string                     // the titles of the tests that have failed, in that order

	// These are zero without a budget.
	deadline time.Time
	slice    time.Duration // the real time after which a seed first gives way to other tests
	advance  time.Duration // the real time that further seeds may still take ahead of a first seed that was cut off
}

// task is one seed of a series.
type task struct {
	*series
	unit  unit
	n     uint64
	began time.Time

	tried *search.Tried // nil if it did not end
	used  time.Duration // CPU time
}

// surveyShare is the part of the budget, after the builds, that is not kept for shrinking if a test fails.
const surveyShare = 0.7

// earlySeeds is the most seeds that a test gets while another waits to repeat its first. That seed may never end, and would
// otherwise leave every other test with one.
const earlySeeds = 5

// survey runs the seeds.
func (s *session) survey(ctx context.Context) error {
	v := &survey{session: s}
	v.try = v.runTask
	return v.run(ctx)
}

func (v *survey) run(ctx context.Context) (err error) {
	for _, p := range v.packages {
		v.plan(p)
		v.open = append(v.open, p.series...)
		v.streamSettled(p)
	}
	v.divideBudget(ctx)
	ownShare, cancelShare := share(ctx, surveyShare)
	defer cancelShare()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	later := ctx // for all seeds but the first
	if v.Hunt > 0 {
		var cancel func()
		later, cancel = context.WithTimeout(ctx, v.Hunt)
		defer cancel()
	}
	finished := make(chan *task)
	shareEnds := ownShare.Done()
	for {
		v.fill(ctx, later, finished)
		if len(v.inFlight) == 0 {
			return err
		}
		v.showProgress()
		select {
		case t := <-finished:
			err = cmp.Or(err, v.finish(t))
		case <-shareEnds:
			shareEnds = nil
		}
		if err != nil || v.FailFast && len(v.failing) > 0 || ownShare.Err() != nil && v.needsTimeAfterward() {
			cancel()
		}
	}
}

// divideBudget sets the limits that follow from the context's deadline, if it has one.
func (v *survey) divideBudget(ctx context.Context) {
	deadline, ok := ctx.Deadline()
	if !ok {
		return
	}
	const fewestSlices = 10
	left := time.Until(deadline)
	v.deadline = deadline
	v.slice = max(left/time.Duration(max(len(v.open), fewestSlices)), time.Second/2)
	v.advance = left / fewestSlices
}

// needsTimeAfterward reports whether there is a failure to shrink, or to try outside the simulation.
func (v *survey) needsTimeAfterward() bool {
	needsTime := func(r *record) bool { return r.hasOutgrownEntry() || v.Plain && len(r.excused.failures) > 0 }
	return len(v.failing) > 0 || slices.ContainsFunc(v.packages, func(p *pkg) bool { return slices.ContainsFunc(p.order, needsTime) })
}

// fill starts tasks until all workers are busy, or no series is ready.
func (v *survey) fill(first, later context.Context, finished chan<- *task) {
	for len(v.inFlight) < pool.Size(v.Workers) && first.Err() == nil {
		e := v.pick(later.Err() != nil)
		if e == nil {
			return
		}
		n, tests := e.take(v.FirstSeed)
		if tests == nil {
			v.streamSettled(e.p)
			continue
		}
		t := &task{series: e, n: n, began: time.Now()}
		t.unit = unit{s: v.session, p: e.p, tests: tests, ordered: e.grouping == inSequence || len(v.Order) > 0, cpu: &t.used}
		ctx := later
		if n == 0 {
			ctx = first
		}
		ctx, cancel := v.withLimit(ctx, e)
		e.running++
		v.inFlight = append(v.inFlight, t)
		go func() {
			v.try(ctx, t)
			cancel()
			finished <- t
		}()
	}
}

// pick returns the series whose turn it is, or nil.
func (v *survey) pick(onlyFirstSeeds bool) (best *series) {
	v.open = slices.DeleteFunc(v.open, (*series).isDone)
	// The failures of sequences are harder to explain, so those wait even if a worker is idle.
	sequencesWait := v.takesTurns() && v.Runs > 0 && !onlyFirstSeeds &&
		slices.ContainsFunc(v.open, func(e *series) bool { return e.grouping != inSequence })
	for _, e := range v.open {
		if sequencesWait && e.grouping == inSequence {
			continue
		}
		lacksFirst := e.next == 0 || len(e.cutOff) > 0 && e.cutOff[0] == 0
		if e.isReady() && (lacksFirst || !onlyFirstSeeds) && (best == nil || v.precedes(e, best)) {
			best = e
		}
	}
	return best
}

// takesTurns reports whether seeds start in the order of their numbers, so that CPU times do not decide the first failure.
func (v *survey) takesTurns() bool { return v.FailFast && v.slice == 0 }

// precedes reports whether one series gets its next seed before another.
func (v *survey) precedes(a, b *series) bool {
	if v.takesTurns() {
		return a.next < b.next
	}
	return cmp.Or(cmp.Compare(v.urgencyOf(a), v.urgencyOf(b)), cmp.Compare(a.usage(), b.usage())) < 0
}

// urgency ranks the next seed of a series. The lowest goes first.
type urgency uint8

const (
	firstAttempt urgency = iota // at a test's first seed
	earlySeed                   // one of a few that are cheap
	laterAttempt                // at a test's first seed
	furtherSeed
)

func (v *survey) urgencyOf(e *series) urgency {
	switch {
	case e.lacksResult() && e.cuts == 0:
		return firstAttempt
	case e.lacksResult():
		return laterAttempt
	case e.next < earlySeeds && e.cuts == 0 && e.longest < v.advance:
		return earlySeed
	}
	return furtherSeed
}

// withLimit returns the context for the next seed of a series. It cuts the seed off when other tests must get their turn.
func (v *survey) withLimit(ctx context.Context, e *series) (context.Context, func()) {
	workers := pool.Size(v.Workers)
	if v.slice == 0 || len(v.open) <= workers {
		return context.WithCancel(ctx)
	}
	limit := v.slice
	for range e.cuts {
		limit *= 4 // so the lost attempts add up to little
	}
	limit = max(limit, e.cpu, 2*e.longest)
	if v.urgencyOf(e) == laterAttempt { // only the other tests without a result have a claim to the time
		rivals := len(filter(v.open, (*series).lacksResult))
		limit = max(limit, time.Until(v.deadline)/time.Duration(rivals)*time.Duration(workers))
	}
	return context.WithTimeout(ctx, limit)
}

// runTask runs a task, with the reruns that check its determinism.
func (v *survey) runTask(ctx context.Context, t *task) {
	// The search repeats the first seed of a range. For a whole suite that would double the time to the first result, so
	// the range starts one seed earlier, unless this is a replay.
	first := v.FirstSeed
	if !v.isReplay() && first > 0 {
		first--
	}
	seed := v.FirstSeed + t.n
	for tried := range (&search.Search{System: t.unit, Workers: 1}).Seeds(ctx, search.Seeds{First: first, Last: seed, Skip: seed - first}) {
		t.tried = &tried
	}
}

// showProgress names the task that has run longest, since that is the one to blame for a stall.
func (v *survey) showProgress() {
	t := v.inFlight[0]
	seeds := fmt.Sprint("seed ", t.n+1)
	if v.Runs > 0 {
		seeds += fmt.Sprint(" of ", t.wanted)
	}
	failing := "no test has failed"
	if len(v.failing) > 0 {
		failing = "failing: " + prose.Few(v.failing, 2)
	}
	v.progress.Set("running %s, %s; %s", v.seriesTitle(t.series), seeds, failing)
}

// finish accounts for a task that has returned.
func (v *survey) finish(t *task) error {
	v.inFlight = slices.DeleteFunc(v.inFlight, func(other *task) bool { return other == t })
	t.running--
	t.cpu += t.used
	took := time.Since(t.began)
	if !t.lacksResult() {
		v.advance -= took / time.Duration(pool.Size(v.Workers))
	}
	if t.lacksResult() && t.cuts == 0 {
		t.p.untried--
	}
	switch {
	case t.tried == nil:
		t.cutOff = append(t.cutOff, t.n)
		t.cuts++
	case t.tried.Err != nil:
		return t.tried.Err
	default:
		t.ended++
		t.longest = max(t.longest, took)
		v.count(t)
	}
	if t.isDone() {
		v.streamSettled(t.p)
	}
	return nil
}

// costlyWork is the work of a failing run, usually a livelock, after which the test gets no more seeds. It takes about a
// minute of CPU time.
const costlyWork = 100_000_000

func (v *survey) count(t *task) {
	p := t.p
	for _, o := range t.tried.Outcome.Detail.([]*outcome) {
		var news bool
		if t.grouping == inSequence {
			news = v.addOrdered(p, o, t.n == 0)
		} else {
			news = p.record(p, o.test).add(v.session, o, t.grouping)
		}
		if news {
			v.found(p.records[o.test], t)
		}
		t.busyLoop = cmp.Or(t.busyLoop, o.in.busyLoop())
		overLimit := o.in.Ending.DependsOnMachine() && o.ended // it would take as long with every seed
		if overLimit && t.grouping != inSequence {
			p.record(p, topOf(o.test)).unsimulated = o.message
		}
		if overLimit || o.cutOff && o.in.Ending.DependsOnMachine() || o.status == failed && o.in.Work > costlyWork {
			t.closed = true
		}
	}
	if t.tried.Mismatch != nil {
		v.noteMismatch(t)
	}
	if t.grouping == alone && !t.unit.ordered {
		t.learn(p.record(p, t.tests[0]))
	}
}

// learn decides from a seed of one test how the survey goes on with that test.
func (t *task) learn(r *record) {
	t.closed = t.closed || r.unsimulated != ""
	if t.n > 0 {
		return
	}
	t.shareable = !t.closed && !t.p.onlySetup
	t.parallel = r.parallel
	processes := processesOf(t.tried.Outcome)
	r.runsOnce = processes[0].log.hasGinkgoSuite()
	r.knownAtFirst = slices.ContainsFunc(t.p.families[r.name], func(member *record) bool { return member.alone.known > 0 })
	mayDiffer := func(e *execution) bool { return e.Varied || e.died }
	// A failing test goes on, so that its report has the usual counts.
	if !t.closed && t.wanted > 1 && r.class() >= skips && !slices.ContainsFunc(processes, mayDiffer) {
		t.closed = true
		t.constant = true
	}
}

func (v *survey) found(r *record, t *task) {
	const maxNoted = 5
	v.failing = append(v.failing, v.title(r))
	news := fmt.Sprintf("fails with seed %d%s", t.tried.Seed, t.company())
	v.streamFailure(r, news)
	if v.Runs != 1 && len(v.failing) <= maxNoted {
		v.note(v.title(r) + " " + news)
	}
}

// company names the tests that shared a task's process, without which its seed may pass. It continues a sentence.
func (t *task) company() string {
	const maxNamed = 6
	switch tests := t.unit.tests; {
	case t.grouping == inParallel:
		return ", in parallel with other tests"
	case t.grouping == alone:
		return ""
	case len(tests) <= maxNamed:
		return " and --order " + strings.Join(tests, ",")
	default:
		return fmt.Sprintf(", in one process that runs %d tests %s", len(tests), orderOf(t.n))
	}
}

func (v *survey) noteMismatch(t *task) {
	blamed := func(name string) bool { return t.p.record(t.p, name).mismatch != "" }
	if slices.ContainsFunc(t.unit.tests, blamed) {
		return
	}
	for _, name := range t.unit.tests {
		r := t.p.record(t.p, name)
		r.mismatch = fmt.Sprintf("one run %s\nanother %s", t.tried.Mismatch.One, t.tried.Mismatch.Other)
		r.mismatchJob = t.unit.job(t.tried.Seed)
	}
}
