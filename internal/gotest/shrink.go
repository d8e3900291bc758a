package gotest

import (
	"context"
	"errors"
	"time"

	"lightcone/internal/host/guest"
	"lightcone/internal/host/minimize"
	"lightcone/internal/host/schedule"
)

// shrinker reduces the schedule of one failure.
type shrinker struct {
	minimize.Shrinker
	s       *session
	p       *pkg
	target  target
	failure *outcome // the original
	job     guest.Job

	recorded schedule.Decisions
}

// errNotRecorded means that a failure has no script that repeats it.
var errNotRecorded = errors.New("its schedule could not be recorded")

// newShrinker records the decisions of a failure, and checks that they repeat it.
func (s *session) newShrinker(ctx context.Context, p *pkg, t target, failure *outcome) (*shrinker, error) {
	k := &shrinker{s: s, p: p, target: t, failure: failure, job: failure.in.job}
	if failure.symptom == hangSymptom {
		// Timers that go on for the whole timeout would make every run slow.
		k.job.Timeout = min(k.job.Timeout, 4*failure.in.Now.Sub(0)+shortestHang)
	}
	job := k.job
	job.Record = true
	e, err := s.execute(ctx, p, job)
	if err != nil {
		return nil, err
	}
	k.recorded = append(schedule.Decisions{}, e.Decisions...)
	if job.Script != nil { // as in the run of a repro
		k.recorded = append(schedule.Decisions{}, *job.Script...)
	}
	k.Shrinker = minimize.Shrinker{Fails: k.repeats, Workers: s.Workers, Budget: s.Shrink, Best: k.recorded}
	if e.died || k.try(ctx, k.recorded) == nil {
		return nil, errNotRecorded
	}
	return k, nil
}

// shortestHang is for how long a test must be blocked while its schedule is shrunk.
const shortestHang = 20 * time.Second

// try runs a script, and returns the failure if it recurs. Any other failure of the test is noted.
func (k *shrinker) try(ctx context.Context, script schedule.Decisions) *outcome {
	all := k.run(ctx, k.job, script)
	isCutShort := k.job.Timeout != k.failure.in.job.Timeout
	for _, o := range all {
		if o.test == k.target.test && !(isCutShort && o.hangs()) {
			k.p.records[o.test].notice(o)
		}
	}
	return k.target.among(all)
}

// tryJob is like try, for a job that no seed may have. Its other failures therefore prove nothing.
func (k *shrinker) tryJob(ctx context.Context, job guest.Job, script schedule.Decisions) *outcome {
	return k.target.among(k.run(ctx, job, script))
}

func (k *shrinker) run(ctx context.Context, job guest.Job, script schedule.Decisions) []*outcome {
	script = append(schedule.Decisions{}, script...)
	job.Script = &script
	e, err := k.s.execute(ctx, k.p, job)
	if err != nil {
		return nil
	}
	return e.outcomes()
}

// repeats implements minimize.Shrinker.Fails.
func (k *shrinker) repeats(ctx context.Context, script schedule.Decisions) (digest uint64, fails bool) {
	o := k.try(ctx, script)
	if o == nil {
		return 0, false
	}
	return o.in.Digest, true
}
