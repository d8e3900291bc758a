package gotest

import (
	"context"
	"errors"
	"time"

	"lightcone/internal/host/guest"
	"lightcone/internal/host/kernel"
	"lightcone/internal/host/minimize"
	"lightcone/internal/host/schedule"
	"lightcone/internal/search/pool"
)

// shrinker reduces the schedule of one failure.
type shrinker struct {
	minimize.Shrinker
	s       *session
	p       *pkg
	target  target
	failure *outcome // the original
	job     guest.Job

	recorded     schedule.Decisions
	varied       bool // job has other random choices than the failure's
	lastIsNeeded bool // Best is still long, and passes without its last decision
}

// errNotRecorded means that a failure has no script that repeats it.
var errNotRecorded = errors.New("its schedule could not be recorded")

// newShrinker records the decisions of a failure, and checks that they repeat it.
func (s *session) newShrinker(ctx context.Context, p *pkg, t target, failure *outcome) (*shrinker, error) {
	if failure.in.Ending.DependsOnMachine() { // see run
		return nil, errNotRecorded
	}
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

// reduce makes the schedule as short and as telling as it can. limit is the real time for the first attempt.
func (k *shrinker) reduce(ctx context.Context, limit time.Duration) {
	step := func(run func(context.Context), part float64, limit time.Duration) {
		own, cancelShare := share(ctx, part)
		defer cancelShare()
		own, cancel := k.s.withTimeLimit(own, limit)
		defer cancel()
		run(own)
	}
	const longSchedule = 100
	part := 1.0
	if len(k.Best) > longSchedule { // the first attempt may well use all that it gets
		part = 0.5
		k.Budget -= k.s.Shrink / 3
	}
	step(k.Shrink, part, limit)
	k.Budget = k.s.Shrink
	if len(k.Best) > maxHolds {
		// Most of these decisions only set the scene, and another run may get there with a few.
		step(k.vary, 0.4, limit/2)
		step(k.shrinkParts, 0.7, limit/2)
	}
	step(k.refine, 1, limit)
}

// shrinkParts starts again from a part of the schedule, if one fails on its own.
func (k *shrinker) shrinkParts(ctx context.Context) {
	if len(k.Best) > maxHolds {
		k.Trim(ctx)
		k.TryParts(ctx, k.recorded)
	}
	if len(k.Best) > 0 {
		k.Shrink(ctx)
	}
}

// vary looks for other random choices with which the test fails without switches, or with only the delays. A failure that
// needs only bad luck, such as a lost message, is as likely then as in any seed.
func (k *shrinker) vary(ctx context.Context) {
	const maxVariations = 200
	scripts := []schedule.Decisions{{}}
	if delays := k.Best.Delays(); len(delays) > 0 && len(delays) <= len(k.Best)/2 {
		scripts = append(scripts, delays)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	job := k.job
	try := func(n int) *outcome { return k.tryJob(ctx, variation(job, n), scripts[n%len(scripts)]) }
	for o := range pool.InOrder(k.Workers, pool.UpTo(min(maxVariations, (k.Budget-k.Runs)/3)), try) {
		if ctx.Err() != nil {
			return
		}
		k.Runs++
		if o != nil {
			k.job = o.in.job
			k.Best = *o.in.job.Script
			k.varied = true
			cancel() // before the pool waits for the runs in flight
			return
		}
	}
}

// variation returns the nth job that differs from another only in its random choices.
func variation(job guest.Job, n int) guest.Job {
	const first = 100 // needs tries the lowest streams
	stream := job.Streams.Program + first + uint64(n)
	job.Streams = kernel.Streams{Program: stream, Select: stream, Maps: stream}
	job.Calendar.Start += 1 + int64(n) // tests often seed a generator from the clock
	return job
}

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
	if err != nil || e.Ending.DependsOnMachine() { // the watchdog reports no decisions and no trace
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
