package gotest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/internal/prose"
	"lightcone/internal/search"
	"lightcone/internal/search/pool"
)

// survey runs the seeds of all tests. The next seed goes to the series that has had the least CPU time, so a heavy test
// holds up no other.
type survey struct {
	*session
	open     []*series     // those that may still have seeds
	inFlight []*task       // oldest first
	slice    time.Duration // the real time after which a seed first gives way to other tests; 0 means never
	failing  int
}

// task is one seed of a series.
type task struct {
	*series
	unit unit
	n    uint64

	tried *search.Tried // nil if it did not end
	used  time.Duration // CPU time
}

// surveyShare is the part of the budget, after the builds, that is not kept for shrinking.
const surveyShare = 0.7

// survey runs the seeds.
func (s *session) survey(ctx context.Context) (err error) {
	v := &survey{session: s}
	for _, p := range s.packages {
		s.plan(p)
		v.open = append(v.open, p.series...)
		s.streamSettled(p)
	}
	ctx, cancel := share(ctx, surveyShare)
	defer cancel()
	if deadline, ok := ctx.Deadline(); ok {
		const fewestSlices = 10
		v.slice = max(time.Until(deadline)/time.Duration(max(len(v.open), fewestSlices)), time.Second/2)
	}
	later := ctx // for all seeds but the first
	if s.Hunt > 0 {
		var cancel func()
		later, cancel = context.WithTimeout(ctx, s.Hunt)
		defer cancel()
	}
	finished := make(chan *task)
	for {
		v.fill(ctx, later, finished)
		if len(v.inFlight) == 0 {
			return err
		}
		v.showProgress()
		err = cmp.Or(err, v.finish(<-finished))
		if err != nil || v.FailFast && v.failing > 0 {
			cancel()
		}
	}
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
		t := &task{series: e, n: n}
		t.unit = unit{s: v.session, p: e.p, tests: tests, ordered: e.grouping == inSequence || len(v.Order) > 0, cpu: &t.used}
		ctx := later
		if n == 0 {
			ctx = first
		}
		limit := v.limitOf(e)
		e.running++
		v.inFlight = append(v.inFlight, t)
		go func() {
			v.run(ctx, t, limit)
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
	return a.usage() < b.usage()
}

// limitOf returns the real time after which a seed is cut off, so that other tests get their turn. 0 means no limit.
func (v *survey) limitOf(e *series) time.Duration {
	if v.slice == 0 || len(v.open) <= pool.Size(v.Workers) {
		return 0
	}
	limit := v.slice
	for range e.cuts {
		limit *= 4 // so the lost attempts add up to little
	}
	return max(limit, e.cpu)
}

// run runs a task, with the reruns that check its determinism.
func (v *survey) run(ctx context.Context, t *task, limit time.Duration) {
	if limit > 0 {
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, limit)
		defer cancel()
	}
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
	v.progress.set("running %s, %s; %s so far", v.seriesTitle(t.series), seeds, prose.Count(v.failing, "failing test"))
}

// finish accounts for a task that has returned.
func (v *survey) finish(t *task) error {
	v.inFlight = slices.DeleteFunc(v.inFlight, func(other *task) bool { return other == t })
	t.running--
	t.cpu += t.used
	if t.grouping == alone && t.ended == 0 && t.cuts == 0 {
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
		overLimit := o.in.Ending.DependsOnMachine() && o.ended // it would take as long with every seed
		if overLimit && t.grouping != inSequence {
			p.record(p, topOf(o.test)).unsimulated = o.message
		}
		if overLimit || o.status == failed && o.in.Work > costlyWork {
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
	t.shareable = !t.closed && r.name != startup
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
	const mostNoted = 5
	v.failing++
	news := fmt.Sprintf("fails with seed %d%s", t.tried.Seed, t.company())
	v.streamFailure(r, news)
	if v.Runs != 1 && v.failing <= mostNoted {
		v.progress.note(v.title(r) + " " + news)
	}
}

// company names the tests that shared a task's process, without which its seed may pass. It continues a sentence.
func (t *task) company() string {
	const mostNamed = 6
	switch tests := t.unit.tests; {
	case t.grouping == inParallel:
		return ", in parallel with other tests"
	case t.grouping == alone:
		return ""
	case len(tests) <= mostNamed:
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
