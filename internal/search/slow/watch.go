package slow

import (
	"context"
	"errors"
	"sync"
	"syscall"
	"time"

	"lightcone/internal/text/progress"
)

const (
	// DefaultLimit is the usual value of Watch.Limit.
	DefaultLimit = 30 * time.Second
	// Once a hunt has abandoned a run, it can no longer pass. Further slow runs then get only a fraction of the limit, since
	// there may be hundreds.
	laterLimitDivisor = 6

	// tick is the time between two looks at a run. Most runs end before the first.
	tick = time.Second
	// A slow run is announced after this time.
	announceAfter = 5 * time.Second

	// A step of a slow run takes slowdown times as long as usual, and at least slowStep. Strict mode and a busy machine explain
	// less than that.
	slowdown = 10
	slowStep = 10 * time.Microsecond
)

// ErrAbandoned is the result of a run that was too slow to finish.
var ErrAbandoned = errors.New("the run was abandoned")

// Watch watches the runs of one hunt. It is safe for concurrent use. A nil Watch has no reports.
type Watch struct {
	Name     string                       // of the hunt
	Limit    time.Duration                // the time after which a slow run is abandoned; 0 means never
	Progress *progress.Line               // announces slow runs; may be nil
	Advice   func(property string) string // how to speed up a property, or ""; may be nil
	Clock    func() time.Duration         // nil means the system's clock

	mu           sync.Mutex
	usual        pace // of the runs that have finished
	reports      map[uint64]Report
	hasAbandoned bool
}

// pace is the real time that some steps have taken.
type pace struct {
	steps uint64
	took  time.Duration
}

func (p pace) perStep() time.Duration { return p.took / time.Duration(max(p.steps, 1)) }

// Execute makes a run, and passes its configuration to the [Probe] in the context.
type Execute func(context.Context) error

// Run makes the run of a seed, and returns its error or [ErrAbandoned]. It calls run a second time if the run is slow.
//
// other makes the run of another seed, which shows the usual pace if no run has finished yet. Without that, a slow first
// seed could not be told from a hunt whose runs are all slow. other is nil if there is no other seed.
func (w *Watch) Run(ctx context.Context, seed uint64, run, other Execute) error {
	plain := w.newProbe(w.isSlow)
	err := plain.watch(ctx, run)
	if !plain.hasStopped {
		w.learn(plain, err)
		return err
	}
	if other != nil && w.Limit > 0 && !w.knowsUsualPace() {
		w.sample(ctx, other)
	}
	return w.runTimed(ctx, seed, run)
}

// sample learns the usual pace from a run whose result nobody needs. If that run exceeds the limit too, the pace stays unknown.
func (w *Watch) sample(ctx context.Context, run Execute) {
	p := w.newProbe(func(soFar pace) bool { return soFar.took >= w.Limit })
	err := p.watch(ctx, run)
	w.learn(p, err)
}

// runTimed makes a run with a profile, and keeps its report.
func (w *Watch) runTimed(ctx context.Context, seed uint64, run Execute) error {
	times := newProfile(w.now)
	isAnnounced := false
	p := w.newProbe(func(soFar pace) bool {
		if w.shouldAbandon(soFar) {
			return true
		}
		if !isAnnounced && soFar.took >= announceAfter {
			isAnnounced = true
			w.announce(times.report(seed, w.Advice))
		}
		return false
	})
	p.profile = times
	err := p.watch(ctx, run)
	report := times.report(seed, w.Advice)
	report.IsAbandoned = p.hasStopped
	w.keep(report)
	if report.IsAbandoned {
		w.announce(report)
		return ErrAbandoned
	}
	w.learn(p, err)
	return err
}

func (w *Watch) isSlow(p pace) bool {
	return p.perStep() >= max(slowStep, slowdown*w.usualPace().perStep())
}

func (w *Watch) shouldAbandon(p pace) bool {
	if !w.knowsUsualPace() { // all runs may be that slow, or this is the only one, as in a replay
		return false
	}
	limit := w.currentLimit()
	return limit > 0 && p.took >= limit && w.isSlow(p)
}

func (w *Watch) currentLimit() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.hasAbandoned {
		return w.Limit / laterLimitDivisor
	}
	return w.Limit
}

func (w *Watch) knowsUsualPace() bool { return w.usualPace().steps > 0 }

func (w *Watch) usualPace() pace {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.usual
}

// learn adds a run to the usual pace, if it has finished.
func (w *Watch) learn(p *Probe, err error) {
	if err != nil || p.hasStopped || p.steps == 0 {
		return
	}
	run := p.pace()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.usual.steps += run.steps
	w.usual.took += run.took
}

func (w *Watch) keep(r Report) {
	if r.Took < tick && !r.IsAbandoned { // the machine had only paused in the first attempt
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.reports == nil {
		w.reports = map[uint64]Report{}
	}
	w.reports[r.Seed] = r
	w.hasAbandoned = w.hasAbandoned || r.IsAbandoned
}

func (w *Watch) announce(r Report) {
	if w.Progress != nil {
		w.Progress.Print(w.Progress.Out, w.Name+": "+r.String()+"\n")
	}
}

// Report returns the report on a seed whose run was slow, and has ended in any way.
func (w *Watch) Report(seed uint64) (Report, bool) {
	if w == nil {
		return Report{}, false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	r, ok := w.reports[seed]
	return r, ok
}

// Slowest returns the report on the slow run that has taken the most time without being abandoned.
func (w *Watch) Slowest() (slowest Report, ok bool) {
	if w == nil {
		return Report{}, false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, r := range w.reports {
		if !r.IsAbandoned && r.Took > slowest.Took {
			slowest = r
			ok = true
		}
	}
	return slowest, ok
}

// now reads the clock. Under simtest.Main, package time would show a property the simulated time.
func (w *Watch) now() time.Duration {
	if w.Clock != nil {
		return w.Clock()
	}
	var now syscall.Timeval
	_ = syscall.Gettimeofday(&now) // without a clock, no run seems slow
	return time.Duration(now.Sec)*time.Second + time.Duration(now.Usec)*time.Microsecond
}
