package simtest

import (
	"fmt"
	"path"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"lightcone/sim"
)

// A property that reads a whole log makes the cost of a run quadratic. This file times the checks, so that a slow hunt can name
// that property. The times decide nothing but this advice.

// checkTimes holds the real time that each property takes in the long runs of a hunt. It is safe for concurrent use.
type checkTimes struct {
	clock      func() time.Duration
	properties []propertyTime // in the order of Config.Properties
}

// propertyTime compares the checks of a property in the first denseSteps calls of a run with the later ones.
type propertyTime struct {
	name        string
	cure        string // see cureOf
	early, late timeSample
}

// timeSample sums up the calls that were timed.
type timeSample struct {
	calls       atomic.Int64
	nanoseconds atomic.Int64
}

// timeEvery is how often a call is timed. It is prime, so that it does not keep step with the protocol.
const timeEvery = 61

func newCheckTimes(properties []sim.Property) *checkTimes {
	c := &checkTimes{clock: realTime, properties: make([]propertyTime, len(properties))}
	for i, p := range properties {
		c.properties[i].name = p.Name
		c.properties[i].cure = cureOf(p)
	}
	return c
}

// cureOf returns what the user can do about a slow property, or "" if all of its code is lightcone's. It goes by the file of the
// check, since the name of a generic or inlined function may have the caller's package.
func cureOf(p sim.Property) string {
	var check any = p.Check
	if p.Fresh != nil {
		check = p.Fresh
	}
	file := fileOf(check)
	module := path.Dir(path.Dir(path.Dir(fileOf(realTime)))) // this file is in sim/simtest
	isIn := func(folder string) bool {
		return strings.HasPrefix(file, module+"/"+folder+"/") && !strings.HasSuffix(file, "_test.go")
	}
	switch {
	case isIn("sim/property"):
		return "let the function that you have passed to it return its data without copying it"
	case isIn("sim/check"), isIn("protocols") && !isIn("protocols/declare"): // that package only wraps the user's checks
		return ""
	case p.Sampled:
		return "let it read only what is new"
	}
	return "let it read only what is new, or set its field Sampled"
}

// fileOf returns the source file of a function, or "" for nil.
func fileOf(function any) string {
	f := runtime.FuncForPC(reflect.ValueOf(function).Pointer())
	if f == nil {
		return ""
	}
	file, _ := f.FileLine(f.Entry())
	return file
}

// timed returns the properties with checks that add to the times.
func (c *checkTimes) timed(properties []sim.Property) []sim.Property {
	properties = slices.Clone(properties)
	for i, p := range properties {
		if mayBeJoint(p) {
			continue
		}
		properties[i] = wrapCheck(p, func(check checkFunc) checkFunc { return c.timedCheck(check, &c.properties[i]) })
	}
	return properties
}

func (c *checkTimes) timedCheck(check checkFunc, times *propertyTime) checkFunc {
	calls := 0
	return func(v sim.View) error {
		calls++
		if calls%timeEvery != 0 {
			return check(v)
		}
		sample := &times.early
		if calls > denseSteps {
			sample = &times.late
		}
		start := c.clock()
		err := check(v)
		sample.add(c.clock() - start)
		return err
	}
}

func (s *timeSample) add(d time.Duration) {
	s.calls.Add(1)
	s.nanoseconds.Add(int64(d))
}

// mean returns 0 if no call was timed.
func (s *timeSample) mean() time.Duration {
	return time.Duration(s.nanoseconds.Load() / max(s.calls.Load(), 1))
}

// total estimates the time of all calls, timed or not.
func (s *timeSample) total() time.Duration { return time.Duration(s.nanoseconds.Load() * timeEvery) }

// slowsDown reports whether a late check takes longer than several steps do, and much longer than an early one. A check that is
// slow from the start costs a long run no more than the same events in short runs.
func (p *propertyTime) slowsDown() bool {
	const (
		slowCheck = 4 * time.Microsecond
		slowdown  = 3
	)
	return p.late.mean() > max(slowCheck, slowdown*p.early.mean())
}

// advice returns a line for each property that slows down, and whose late checks have taken at least some time.
func (c *checkTimes) advice(least time.Duration) []string {
	var lines []string
	for i := range c.properties {
		p := &c.properties[i]
		if p.cure != "" && p.slowsDown() && p.late.total() >= least {
			took := p.late.total().Round(100 * time.Millisecond)
			lines = append(lines, fmt.Sprintf("property %q gets slower as a run goes on, and took about %v; %s", p.name, took, p.cure))
		}
	}
	return lines
}

// logSlowdowns names what has made a hunt slow. The lines are no part of a report, which must be the same
// on every machine.
func (h *hunt) logSlowdowns() {
	h.t.Helper()
	least := 5 * time.Second
	if h.lackedTime { // the timeout may have been shorter than that
		least = 100 * time.Millisecond
	}
	for _, line := range h.hunter.checkTimes.advice(least) {
		h.t.Logf("%s", line)
	}
	if line := h.strictAdvice(notableItems); line != "" {
		h.t.Logf("%s", line)
	}
}

// realTime reads the system's clock. Under Main, package time shows a property the simulated time.
func realTime() time.Duration {
	var now syscall.Timeval
	_ = syscall.Gettimeofday(&now) // without a clock, no check seems slow
	return time.Duration(now.Sec)*time.Second + time.Duration(now.Usec)*time.Microsecond
}
