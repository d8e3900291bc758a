package slow

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"lightcone/sim"
)

// Probe is an observer that follows one attempt at a run for a [Watch]. A nil Probe does nothing.
type Probe struct {
	clock      func() time.Duration
	shouldStop func(soFar pace) bool // called at each tick
	profile    *profile              // nil unless the run has proved slow

	steps      uint64
	began      time.Duration // at the first step, since creating a large world takes long, and is no sign of slow code
	hasStopped bool

	timer *time.Timer
	isDue atomic.Bool // set by the timer, since reading the clock at each step would slow every run down
	isOff atomic.Bool // the Watch no longer waits, but a supervisor may still repeat the run
}

type probeKey struct{}

// ProbeIn returns the probe of the run that a context belongs to, or nil. The context may be nil.
func ProbeIn(ctx context.Context) *Probe {
	if ctx == nil {
		return nil
	}
	p, _ := ctx.Value(probeKey{}).(*Probe)
	return p
}

func (w *Watch) newProbe(shouldStop func(pace) bool) *Probe {
	return &Probe{clock: w.now, shouldStop: shouldStop}
}

// watch makes a run with the probe in its context.
func (p *Probe) watch(ctx context.Context, run Execute) error {
	p.timer = time.AfterFunc(tick, func() { p.isDue.Store(true) })
	defer p.timer.Stop()
	defer p.isOff.Store(true)
	return run(context.WithValue(ctx, probeKey{}, p))
}

// Attach adds the probe to the configuration of a run. It changes none of the run's events. The caller must check [Probe.Err]
// after the run.
func (p *Probe) Attach(cfg *sim.Config) {
	if p == nil {
		return
	}
	cfg.Observers = append(slices.Clip(cfg.Observers), p)
	if p.profile != nil {
		p.profile.attach(cfg)
	}
}

var errStopped = errors.New("the run is slow")

// Err returns an error if the probe has stopped the run. The run then looks as if a handler had panicked, so its result must
// be dropped.
func (p *Probe) Err() error {
	if p != nil && p.hasStopped {
		return errStopped
	}
	return nil
}

// Wants declines all events, which keeps the engine on its fast paths.
func (*Probe) Wants(sim.Kind) bool { return false }

// Observe implements sim.Observer.
func (*Probe) Observe(*sim.Event) {}

// Stepped counts a step, and stops the run if the Watch says so.
func (p *Probe) Stepped(sim.View) {
	p.steps++
	if p.steps == 1 {
		p.began = p.clock()
	}
	if p.isDue.Load() {
		p.look()
	}
}

func (p *Probe) look() {
	p.isDue.Store(false)
	if p.isOff.Load() {
		return
	}
	soFar := p.pace()
	if soFar.took < tick { // the timer has started before the first step
		p.timer.Reset(tick - max(soFar.took, 0))
		return
	}
	if p.shouldStop(soFar) {
		p.hasStopped = true
		panic(errStopped)
	}
	p.timer.Reset(tick)
}

func (p *Probe) pace() pace { return pace{steps: p.steps, took: p.clock() - p.began} }
