package gotest

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"lightcone/internal/prose"
	"lightcone/internal/search"
	"lightcone/internal/search/pool"
)

// survey runs every test with every seed.
type survey struct {
	*session
	ctx    context.Context
	cancel context.CancelCauseFunc
	busy   sync.WaitGroup // the tasks that were handed to the workers

	mu      sync.Mutex // guards the packages' results, and the fields below
	failing int
	err     error
}

// task is one unit with one seed.
type task struct {
	unit
	seed uint64
}

// errEnough ends a survey that has done what was asked.
var errEnough = errors.New("enough")

// survey runs the seeds, and reports whether it did all that was asked.
func (s *session) survey(parent context.Context) (complete bool, err error) {
	v := &survey{session: s}
	v.ctx, v.cancel = context.WithCancelCause(parent)
	defer v.cancel(nil)
	tasks, stop := pool.Start(s.Workers, v.run)
	began := time.Now()
	for n := uint64(0); (s.Runs == 0 || n < s.Runs) && v.ctx.Err() == nil; n++ {
		seed := s.FirstSeed + n
		if !v.start(tasks, seed, n, v.alone()) {
			break
		}
		if n == 0 {
			v.busy.Wait() // the first seed shows which tests are parallel
		}
		v.start(tasks, seed, n, v.together())
		if n == 0 && s.Hunt > 0 {
			v.busy.Wait()
			end := time.AfterFunc(s.Hunt-time.Since(began), func() { v.cancel(errEnough) })
			defer end.Stop()
		}
		if seed == math.MaxUint64 {
			break
		}
	}
	stop()
	return parent.Err() == nil, v.err
}

// start hands units to the workers, and reports whether there were any.
func (v *survey) start(tasks chan<- task, seed, n uint64, units []unit) bool {
	for i, u := range units {
		v.showProgress(n, i, len(units))
		v.busy.Add(1)
		tasks <- task{u, seed}
	}
	return len(units) > 0
}

func (v *survey) showProgress(n uint64, test, tests int) {
	v.mu.Lock()
	defer v.mu.Unlock()
	seeds := fmt.Sprint("seed ", n+1)
	if v.Runs > 0 {
		seeds += fmt.Sprint(" of ", v.Runs)
	}
	v.progress.set("%s, test %d of %d; %s so far", seeds, test+1, tests, prose.Count(v.failing, "failing test"))
}

// alone returns a unit for each top-level test that is still worth running.
func (v *survey) alone() []unit {
	v.mu.Lock()
	defer v.mu.Unlock()
	var units []unit
	for _, p := range v.packages {
		for _, name := range p.tests {
			if r := p.records[name]; r == nil || r.unsimulated == "" && !r.costly {
				units = append(units, unit{v.session, p, []string{name}})
			}
		}
	}
	return units
}

// together returns a unit for the parallel top-level tests of each package that has several.
func (v *survey) together() []unit {
	v.mu.Lock()
	defer v.mu.Unlock()
	var units []unit
	for _, p := range v.packages {
		if p.parallel == nil {
			p.parallel = slices.DeleteFunc(slices.Clone(p.tests), func(name string) bool {
				r := p.records[name]
				return r == nil || !r.parallel || r.unsimulated != ""
			})
		}
		if len(p.parallel) > 1 {
			units = append(units, unit{v.session, p, p.parallel})
		}
	}
	return units
}

// run runs a task on a worker, with the reruns that check its determinism.
func (v *survey) run(t task) {
	defer v.busy.Done()
	// The search repeats the first seed of a range. For a whole suite that would double the time to the first result, so
	// the range starts one seed earlier, unless this is a replay.
	first := v.FirstSeed
	if isReplay := v.Runs == 1 && v.Run != ""; !isReplay && first > 0 {
		first--
	}
	seeds := search.Seeds{First: first, Last: t.seed, Skip: t.seed - first}
	for tried := range (&search.Search{System: t.unit, Workers: 1}).Seeds(v.ctx, seeds) {
		v.count(t, tried)
	}
}

// costlyWork is the work of a failing run, usually a livelock, after which the test gets no more seeds. It takes about a
// minute of CPU time.
const costlyWork = 100_000_000

func (v *survey) count(t task, tried search.Tried) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if tried.Err != nil {
		v.err = tried.Err
		v.cancel(tried.Err)
		return
	}
	together := len(t.tests) > 1
	for _, o := range tried.Outcome.Detail.([]*outcome) {
		r := t.p.record(t.p, o.test)
		v.excuse(o)
		if r.add(o, together, v.Verbose || v.JSON) {
			v.found(r, t.seed)
		}
		if o.status == failed && o.in.Work > costlyWork {
			t.p.record(t.p, r.top()).costly = true
		}
		if o.in.Ending.DependsOnMachine() && o.ended { // it would take as long with every seed
			top := t.p.record(t.p, r.top())
			top.unsimulated = o.message
		}
	}
	if tried.Mismatch != nil {
		v.noteMismatch(t, tried)
	}
}

func (v *survey) found(r *record, seed uint64) {
	v.failing++
	if v.Runs != 1 {
		v.progress.note(fmt.Sprintf("%s fails with seed %d", v.title(r), seed))
	}
	if v.FailFast {
		v.cancel(errEnough)
	}
}

func (v *survey) noteMismatch(t task, tried search.Tried) {
	blamed := func(name string) bool { return t.p.record(t.p, name).mismatch != "" }
	if slices.ContainsFunc(t.tests, blamed) {
		return
	}
	for _, name := range t.tests {
		r := t.p.record(t.p, name)
		r.mismatch = fmt.Sprintf("one run %s\nanother %s", tried.Mismatch.One, tried.Mismatch.Other)
		r.mismatchSeed = t.seed
		r.mismatchTests = t.tests
	}
}
