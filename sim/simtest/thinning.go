package simtest

import (
	"fmt"
	"slices"
	"syscall"
	"time"

	"lightcone/sim"
)

// A property that reads a whole log makes the cost of a run quadratic. In a long run, the search therefore times each check,
// and calls one that has become slow only after a sample of the steps, and at the end. Any other check sees every step.
//
// Timing decides only which checks are skipped. It changes no event, and a failure counts only in a run that has skipped no
// check before it. Machines can differ only in whether they notice a violation of a slow check, late in a long run.

// thinning skips checks in one run.
type thinning struct {
	// Until these numbers of events, no check is skipped: of any property, and of one with a memory. The latter may rely on
	// seeing every step, so its sampled checks may show nothing.
	dense, denseStateful uint64
	// confused lists the properties that have failed after skipped steps. If such a property holds up to dense after all, it
	// needs every step, and is not checked any further.
	confused []int

	clock      func() time.Duration
	isSettling bool // the results of liveness properties count, and decide the length of the run
	isOver     bool
	checks     []*thinnedCheck
}

const (
	// thinnedRun is the number of events from which a run's checks may be skipped.
	thinnedRun = 4096
	// mostDenseStateful bounds thinning.denseStateful, whose cost is quadratic.
	mostDenseStateful = 100_000
)

// newThinning returns the thinning for a run that is planned to have some number of events.
func (h *hunter) newThinning(events uint64) *thinning {
	return &thinning{clock: h.clock, dense: thinnedRun, denseStateful: min(events/4, mostDenseStateful)}
}

// forRerun returns the thinning that repeats a failed run with every check up to its failure.
func (t *thinning) forRerun(failed *sim.Result) *thinning {
	next := &thinning{clock: t.clock, dense: failed.Events + 1, denseStateful: t.denseStateful, confused: t.confused}
	for _, c := range t.checks {
		if c.skipped && c.failed {
			next.confused = append(next.confused, c.index)
		}
	}
	return next
}

// apply returns the properties that the run must use.
func (t *thinning) apply(properties []sim.Property, seed uint64) []sim.Property {
	properties = slices.Clone(properties)
	for i := range properties {
		p := &properties[i]
		mayBeJoint := p.OnChange && p.Fresh != nil // sim.Jointly is faster, and needs the original function
		if p.Ends || mayBeJoint {
			continue
		}
		c := &thinnedCheck{run: t, index: i, property: *p, dense: t.dense, rand: sim.NewRand(seed)}
		if p.Fresh != nil {
			c.property.Check = p.Fresh()
			c.dense = max(t.dense, t.denseStateful)
		}
		p.Fresh = nil
		p.Check = c.check
		t.checks = append(t.checks, c)
	}
	return properties
}

// caveats returns a line for each property that has missed a step.
func (t *thinning) caveats() (lines []string) {
	for _, c := range t.checks {
		switch name := c.property.Name; {
		case !c.skipped:
		case slices.Contains(t.confused, c.index):
			lines = append(lines, fmt.Sprintf("%q gets slower as a run goes on, and needs every step, so it checked only the start", name))
		default:
			lines = append(lines, fmt.Sprintf("%q gets slower as a run goes on, so it was not checked after every step", name))
		}
	}
	return lines
}

func (t *thinning) isSlow() bool {
	return slices.ContainsFunc(t.checks, func(c *thinnedCheck) bool { return c.cost.excess > 0 })
}

// thinnedCheck is the check of one property under a thinning.
type thinnedCheck struct {
	run      *thinning
	index    int // in Config.Properties
	property sim.Property
	dense    uint64
	rand     sim.Rand // a fixed stride could keep step with the protocol
	cost     checkCost

	last    error // the latest result
	skipped bool
	failed  bool // the latest call has panicked, or has found an invariant violated
}

func (c *thinnedCheck) check(v sim.View) error {
	if v.Events() > c.dense && c.skips() {
		c.skipped = true
		return c.last
	}
	c.failed = true
	c.last = c.cost.measure(c.property.Check, v, c.run.clock)
	c.failed = c.last != nil && c.property.Mode == sim.Always
	return c.last
}

func (c *thinnedCheck) skips() bool {
	switch {
	case c.property.Mode == sim.Eventually && c.run.isSettling:
		return false
	case slices.Contains(c.run.confused, c.index):
		return true
	}
	return !c.run.isOver && c.cost.excess > 0 && c.rand.Bool(c.cost.excess)
}

// checkCost estimates the real time that a check takes, from batches of calls.
type checkCost struct {
	calls  int
	batch  time.Duration    // so far
	recent [3]time.Duration // the means of the latest batches; the least of them is safe from pauses of the process
	least  time.Duration    // the least mean since the run was new; 0 before the first
	excess float64          // the share of the calls that the run cannot afford
}

const (
	callsPerBatch = 32
	batchEvery    = 256 // calls
	// firstBatch leaves out the start of a run, in which a check has nothing to read yet.
	firstBatch = 512

	// A check is slow if it takes longer than several steps do, and if it has also slowed down. One that is slow from the
	// start costs a long run no more than the same events in short runs.
	slowCheck = 4 * time.Microsecond
	slowdown  = 4
)

// measure calls a check, and times some of the calls.
func (c *checkCost) measure(check func(sim.View) error, v sim.View, clock func() time.Duration) error {
	call := c.calls
	c.calls++
	if call < firstBatch || c.excess == 0 && call%batchEvery >= callsPerBatch {
		return check(v)
	}
	start := clock()
	err := check(v)
	c.batch += clock() - start
	if c.calls%callsPerBatch == 0 {
		c.addBatch(max(c.batch/callsPerBatch, 1))
		c.batch = 0
	}
	return err
}

func (c *checkCost) addBatch(mean time.Duration) {
	copy(c.recent[1:], c.recent[:])
	c.recent[0] = mean
	if c.least == 0 || mean < c.least {
		c.least = mean
	}
	c.excess = 0
	limit := max(slowCheck, slowdown*c.least)
	if now := slices.Min(c.recent[:]); now > limit {
		c.excess = 1 - float64(limit/2)/float64(now)
	}
}

// realTime reads the system's clock. Under Main, package time shows a property the simulated time.
func realTime() time.Duration {
	var now syscall.Timeval
	_ = syscall.Gettimeofday(&now) // without a clock, no check seems slow
	return time.Duration(now.Sec)*time.Second + time.Duration(now.Usec)*time.Microsecond
}
