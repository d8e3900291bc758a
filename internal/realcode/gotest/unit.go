package gotest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/guest"
	"lightcone/internal/search"
	"lightcone/sim"
)

// unit is a selection of top-level tests that share a process. It implements search.System.
type unit struct {
	s       *session
	p       *pkg
	tests   []string
	ordered bool           // the tests run in the given order
	asSaved bool           // the job keeps its BusyTime, without probes
	cpu     *time.Duration // if not nil, the CPU time of each process is added
}

func (u unit) job(seed uint64) guest.Job {
	if u.ordered {
		return u.s.orderedJob(u.p, seed, u.tests)
	}
	return u.s.job(u.p, seed, u.tests)
}

// startupCost is the work that takes as long as starting a process.
const startupCost = 20_000

func (unit) Traits(search.Trial) search.Traits { return search.Traits{Startup: startupCost} }

// maxProcesses is the number of processes that one unit gets with one seed.
const maxProcesses = 50

// Run runs the tests with a seed. If one of them ends the process, another process runs them again without it, since the
// later subtests may need the earlier ones. The detail of the result is a list of outcomes.
func (u unit) Run(ctx context.Context, t search.Trial) (*search.Outcome, error) {
	return u.runJob(ctx, u.job(t.Seed))
}

func (u unit) runJob(ctx context.Context, job guest.Job) (*search.Outcome, error) {
	result := &search.Outcome{}
	var all outcomes
	execute := u.s.executePaced
	if u.asSaved {
		execute = u.s.execute
	}
	var leftOut []string
	for process := 1; ; process++ {
		e, err := execute(ctx, u.p, job)
		if err == nil && leftOut != nil {
			e.leftOut = leftOut
			err = u.s.tryOtherSeeds(ctx, u.p, e)
		}
		if u.cpu != nil {
			*u.cpu += e.cpu
		}
		if err != nil {
			return nil, err
		}
		result.Digest = result.Digest*31 + e.Digest
		result.Events += e.Work
		ended := all.merge(e)
		job.Skip = slices.Concat(job.Skip, ended)
		if e.Ending.Kind == host.Unsupported || e.Ending.DependsOnMachine() {
			leftOut = slices.Concat(leftOut, ended)
		}
		// A sequence that exceeds the machine's limits, or that TestMain has ended, would end in the same way again.
		futile := job.Ordered && (e.Ending.DependsOnMachine() || e.endsOutsideTests())
		if futile || len(ended) == 0 || process == maxProcesses || len(all.missing(job.Only)) == 0 {
			all.explainMissing(u.p, job.Only, e, len(ended) > 0)
			break
		}
	}
	for _, o := range all.list {
		if o.status == failed && !o.inherited {
			result.Verdict = sim.Violation
			result.Symptom = cmp.Or(result.Symptom, o.test+": "+o.symptom)
		}
	}
	all.inherit()
	result.Detail = all.list
	return result, nil
}

// outcomes holds the worst outcome of each test, over the processes of one seed.
type outcomes struct {
	list   []*outcome
	byName map[string]*outcome
	isOver map[string]bool // false for a test that was only cut off, since it has more to run
}

func (all *outcomes) add(o *outcome) {
	if all.byName == nil {
		all.byName = map[string]*outcome{}
		all.isOver = map[string]bool{}
	}
	if !o.cutOff {
		all.isOver[o.test] = true
	}
	switch known := all.byName[o.test]; {
	case known == nil:
		all.byName[o.test] = o
		all.list = append(all.list, o)
	case o.status >= failed && (known.status < failed || known.inherited):
		*known = *o
	}
}

// merge adds the outcomes of a process, and returns the tests that ended it early and were not yet to be skipped.
func (all *outcomes) merge(e *execution) (ended []string) {
	found := e.outcomes()
	var unfinished []string // they have more subtests to run
	for _, o := range found {
		if o.ended && e.Ending.Kind != host.Leaked && !slices.Contains(e.job.Skip, o.test) {
			ended = append(ended, o.test)
			unfinished = append(unfinished, o.ancestors...)
		}
	}
	for _, o := range found {
		if o.ended || o.cutOff || !slices.Contains(unfinished, o.test) {
			all.add(o)
		}
	}
	return ended
}

func (all *outcomes) missing(tests []string) []string {
	return slices.DeleteFunc(slices.Clone(tests), func(name string) bool { return all.isOver[name] })
}

// explainMissing gives an outcome to each test that has none after the last process, so that no test goes unmentioned.
func (all *outcomes) explainMissing(p *pkg, tests []string, last *execution, gaveUp bool) {
	for _, name := range all.missing(tests) {
		o := &outcome{test: name, status: unsimulated, message: "it did not run to its end, or did not report a result", in: last}
		switch {
		case gaveUp:
			o.message = fmt.Sprintf("%d of its subtests have ended the process, and the rest did not run", len(last.job.Skip)+1)
		case p.onlySetup && !last.Started:
			o.status = skipped
		case p.onlySetup:
			o.status = passed
		}
		all.add(o)
	}
}

// inherit gives each test that passed the status of a subtest that did not.
func (all *outcomes) inherit() {
	for _, o := range all.list {
		if o.status < failed || o.inherited {
			continue
		}
		for _, name := range o.ancestors {
			if parent := all.byName[name]; parent != nil && parent.status < failed {
				parent.status = o.status
				parent.inherited = true
			}
		}
	}
}
