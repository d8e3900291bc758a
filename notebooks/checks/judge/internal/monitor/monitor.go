// Package monitor runs the stages of the Raft labs. It checks a run by observing its events, never by inspecting a
// process, and remembers each stage's outcome for the table of points.
package monitor

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"

	"lightcone/sim"
	"lightcone/sim/simtest"
)

// Servers is the size of the cluster in every lab.
const Servers, Majority = 5, 3

// Monitor checks one run.
type Monitor interface {
	sim.Observer
	// Finish checks what can be decided only at the end of the run.
	Finish(end sim.Time) error
}

// Findings holds the invariants that a run has violated and the coverage goals that it has reached.
type Findings struct {
	invariant string
	violation error
	reached   []string
}

// Violate reports a violation. Only the first counts, since later ones may be its consequences.
func (f *Findings) Violate(invariant, format string, args ...any) {
	if f.violation == nil {
		f.invariant, f.violation = invariant, fmt.Errorf(format, args...)
	}
}

// check returns the violation if it is of the given invariant.
func (f *Findings) check(invariant string) error {
	if f.invariant == invariant {
		return f.violation
	}
	return nil
}

// Reach reports that a coverage goal was reached.
func (f *Findings) Reach(goal string) {
	if !slices.Contains(f.reached, goal) {
		f.reached = append(f.reached, goal)
	}
}

// Stage is one test of a lab.
type Stage struct {
	Lab, Test  string
	Config     sim.Config
	Runs       int                           // the number of seeds; 0 means the default
	Faults     func(r *sim.Rand) []sim.Fault // the faults of one seed; nil means Config.Faults
	Outage     *Outage                       // nil means none; with one, Faults must be set, and the monitor must be an OutageMonitor
	Monitor    func(*Findings) Monitor       // creates the monitor of one run
	Invariants []string                      // every invariant that the monitor can report
	Goals      []string                      // the coverage goals that some seed must reach
	Hunt       *Hunt                         // follows the seeds if they pass; nil means none
}

type key struct{}

// Of returns the monitor of a run, for an action that chooses its target by what the servers have done.
func Of(v sim.View) Monitor { return v.Shared(key{}, nil).(Monitor) }

var errNotReached = errors.New("not reached")

// Run runs the stage with many seeds, one at a time, then hunts, and records its outcome.
func (s Stage) Run(t testing.TB) {
	t.Helper()
	var (
		found   *Findings
		current Monitor
		seeds   = map[uint64]bool{}
		done    bool
	)
	defer func() { record(s.Lab, s.Test, Outcome{Failed: t.Failed() || !done, Seeds: len(seeds)}) }()

	// One Config may create several worlds, and each world calls Fresh before its first event.
	cfg := s.Config
	cfg.Properties = []sim.Property{{Name: "monitor", Fresh: func() func(sim.View) error {
		found = &Findings{}
		current = s.Monitor(found)
		share := func() any { return current }
		return func(v sim.View) error {
			v.Shared(key{}, share)
			return nil
		}
	}}}
	if s.Outage != nil {
		cfg.Network = singleCopies{inner: cfg.Network, from: s.Outage.From}
	}
	for _, name := range s.Invariants {
		cfg.Properties = append(cfg.Properties, sim.Property{Name: name, Check: func(sim.View) error { return found.check(name) }})
	}
	for _, name := range s.Goals {
		cfg.Properties = append(cfg.Properties, sim.Property{Name: name, Mode: sim.Sometimes, Check: func(sim.View) error {
			if slices.Contains(found.reached, name) {
				return nil
			}
			return errNotReached
		}})
	}
	simtest.Run(t, cfg, simtest.Options{
		Runs:    s.Runs,
		Actions: []sim.Action{loseLeader{}, losePair{}, loseSuccessor{}},
		Vary: func(seed uint64, cfg *sim.Config) {
			seeds[seed] = true
			// Reruns omit the observers of the original Config, so the monitor is added here.
			cfg.Observers = []sim.Observer{sim.ObserverFunc(func(e *sim.Event) { current.Observe(e) })}
			if s.Faults != nil {
				r := sim.NewRand(seed, sim.ForStudy)
				cfg.Faults = s.Faults(&r)
				if s.Outage != nil {
					cfg.Faults = append(cfg.Faults, s.Outage.schedule(seed, &r))
				}
			}
		},
		Check: func(_ sim.View, r *sim.Result) error {
			if found.violation != nil {
				return Violated(found.invariant, "%v", found.violation)
			}
			return current.Finish(r.Now)
		},
	})
	if s.Hunt != nil && !t.Failed() {
		s.Hunt.run(t, s.Invariants)
	}
	done = true
}

// Violated returns the error for a property that is violated at the end of a run.
func Violated(property, format string, args ...any) error {
	return fmt.Errorf("%q violated: %s", property, fmt.Sprintf(format, args...))
}

// Outcome is the result of a stage. If the stage ran several times, it is the worst result.
type Outcome struct {
	Failed bool
	Seeds  int
}

// outcomes is package state because a test function can pass nothing to TestMain.
var outcomes = struct {
	sync.Mutex
	of map[[2]string]Outcome
}{of: map[[2]string]Outcome{}}

func record(lab, test string, o Outcome) {
	outcomes.Lock()
	defer outcomes.Unlock()
	if old, ok := outcomes.of[[2]string{lab, test}]; ok {
		o = Outcome{Failed: o.Failed || old.Failed, Seeds: min(o.Seeds, old.Seeds)}
	}
	outcomes.of[[2]string{lab, test}] = o
}

// OutcomeOf returns the outcome of a stage, and whether the stage ran in this process.
func OutcomeOf(lab, test string) (o Outcome, ran bool) {
	outcomes.Lock()
	defer outcomes.Unlock()
	o, ran = outcomes.of[[2]string{lab, test}]
	return o, ran
}
