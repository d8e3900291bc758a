package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// BugHunt hunts for the planted bugs of protocols. It runs each bug in its scenario with its settings, one seed after
// another, until a check catches it. It also runs the protocol without a bug in the same scenarios and settings, where
// no check may fail.
type BugHunt struct {
	Catalog  *scenario.Catalog // the protocols, and the studies in which to hunt
	Protocol string            // the protocol to hunt in; "" means all
	Scenario string            // the scenario for bugs of its protocol that do not name their own; if "", such bugs are not hunted
	Tries    int               // the number of seeds to try for each bug
	Runs     int               // the number of seeds to run without a bug, for each set of settings
	Workers  int               // the number of concurrent runs; 0 means one per core
	Told     func(*BugFate)    // called with each result as soon as it is known; may be nil

	// Swarm ignores the settings declared with each bug. Instead, it hunts for all bugs of a protocol in one scenario
	// with randomly sampled settings, and minimizes the failures.
	Swarm bool
	Bugs  []string             // the bugs to hunt for; empty means all
	Clock func() time.Duration // times a Swarm, for example by CPU time; may be nil
}

// BugFate is the result of hunting for one bug, or of running the protocol without a bug.
type BugFate struct {
	Protocol string
	Bug      declare.Bug    // has an empty Name for the protocol without a bug
	Scripted bool           // the bug names no scenario, and was not hunted
	Tried    int            // the number of seeds that were run
	Caught   bool           // a check failed
	Seed     uint64         // the failing seed
	Fell     result.Verdict // the first check that failed

	// These are set only for a Swarm.
	Shrunk             *Shrunk       // nil if no check failed
	Unjudged           int           // the number of runs that were undecided or reached a limit
	Finding, Shrinking time.Duration // measured by BugHunt.Clock
}

// AsExpected reports whether the expected check caught the bug or, for the protocol without a bug, whether no check
// failed.
func (f *BugFate) AsExpected() bool {
	switch {
	case f.Scripted:
		return true
	case f.Bug.Name == "":
		return !f.Caught
	}
	return f.Caught && (f.Fell.Name == f.Bug.Property || slices.Contains(f.Expected(), f.Fell.Name)) // a name may contain a comma
}

// Expected returns the checks that should catch the bug. Any one of them is enough.
func (f *BugFate) Expected() []string {
	if f.Bug.Property == "" {
		return nil
	}
	return strings.Split(f.Bug.Property, ", ")
}

// Run hunts for each bug in catalog order. It returns an error if the protocol has no bugs or a scenario cannot be run.
func (h *BugHunt) Run() ([]*BugFate, error) {
	hunted, err := h.hunted()
	if err != nil {
		return nil, err
	}
	var fates []*BugFate
	for _, e := range hunted {
		some, err := h.entry(e)
		if err != nil {
			return nil, err
		}
		fates = append(fates, some...)
	}
	return fates, nil
}

// hunted returns the selected protocols, each with only the selected bugs and with their scenarios filled in.
func (h *BugHunt) hunted() ([]declare.Protocol, error) {
	own := "" // the protocol of h.Scenario
	if h.Scenario != "" {
		s, _, err := h.Catalog.Open(h.Scenario)
		if err != nil {
			return nil, err
		}
		own = s.Protocol
	}
	var hunted []declare.Protocol
	var names, bugs []string
	for _, e := range h.Catalog.Protocols() {
		if len(e.Bugs) == 0 {
			continue
		}
		names = append(names, e.Name)
		if h.Protocol != "" && e.Name != h.Protocol {
			continue
		}
		if e.Name == own {
			e.Bugs = slices.Clone(e.Bugs)
			for i := range e.Bugs {
				e.Bugs[i].Scenario = cmp.Or(e.Bugs[i].Scenario, h.Scenario)
			}
		}
		if h.Swarm {
			e.Bugs = unhinted(e)
		}
		for _, b := range e.Bugs {
			bugs = append(bugs, b.Name)
		}
		e.Bugs = slices.DeleteFunc(slices.Clone(e.Bugs), func(b declare.Bug) bool { return len(h.Bugs) > 0 && !slices.Contains(h.Bugs, b.Name) })
		hunted = append(hunted, e)
	}
	if len(hunted) == 0 {
		return nil, fmt.Errorf("experiments: the protocol is %q, want one that has planted bugs, %s", document.Shorten(h.Protocol, 80), document.OneOf(h.Protocol, names))
	}
	for _, name := range h.Bugs {
		if !slices.Contains(bugs, name) {
			return nil, fmt.Errorf("experiments: bug is %q, want %s", document.Shorten(name, 80), document.OneOf(name, bugs))
		}
	}
	return hunted, nil
}

// unhinted returns copies of a protocol's bugs without the settings that are known to trigger them. A bug that needs such
// settings gets the first scenario that any of the bugs names.
func unhinted(e declare.Protocol) []declare.Bug {
	bugs, ground := slices.Clone(e.Bugs), ""
	for _, b := range bugs {
		ground = cmp.Or(ground, b.Scenario)
	}
	for i := range bugs {
		// A scenario that exposes a bug as it is may have a layout that no swarm samples, such as several witnesses.
		if bugs[i].Scenario == "" || len(bugs[i].Set) > 0 {
			bugs[i].Scenario = ground
		}
		bugs[i].Set = []string{"protocol=" + e.Name}
	}
	return bugs
}

func (h *BugHunt) entry(e declare.Protocol) ([]*BugFate, error) {
	var fates []*BugFate
	var settings []declare.Bug // one bug for each distinct scenario and settings
	for _, b := range e.Bugs {
		f := &BugFate{Protocol: e.Name, Bug: b, Scripted: b.Scenario == ""}
		if err := h.Hunt(f, h.Tries, append(slices.Clone(b.Set), "params.bug="+b.Name)); err != nil {
			return nil, err
		}
		fates = append(fates, f)
		if !f.Scripted && !slices.ContainsFunc(settings, func(other declare.Bug) bool {
			return other.Scenario == b.Scenario && slices.Equal(other.Set, b.Set)
		}) {
			settings = append(settings, b)
		}
	}
	for _, b := range settings {
		f := &BugFate{Protocol: e.Name, Bug: declare.Bug{Scenario: b.Scenario, Set: b.Set}}
		if err := h.Hunt(f, h.Runs, b.Set); err != nil {
			return nil, err
		}
		fates = append(fates, f)
	}
	return fates, nil
}

// Hunt runs a bug's scenario with up to the given number of seeds, until a check fails, and records the result in f.
func (h *BugHunt) Hunt(f *BugFate, seeds int, sets []string) error {
	if !f.Scripted && seeds > 0 {
		if err := h.catch(f, seeds, sets); err != nil {
			return fmt.Errorf("experiments: bug %q of %s: %w", f.Bug.Name, f.Protocol, err)
		}
	}
	if h.Told != nil {
		h.Told(f)
	}
	return nil
}

func (h *BugHunt) catch(f *BugFate, seeds int, sets []string) error {
	s, _, err := h.Catalog.Open(f.Bug.Scenario, sets...)
	if err != nil {
		return err
	}
	hunt := &Hunt{Scenario: s, First: 1, Last: uint64(seeds), Workers: h.Workers, Swarm: h.Swarm}
	if f.Bug.Name != "" {
		hunt.From = sim.Liveness // an undecided check does not count as catching the bug
	}
	start := h.now()
	found, err := hunt.Run()
	if err != nil {
		return err
	}
	f.Tried = found.Total()
	if len(found.Failures) > 0 {
		f.Caught, f.Seed, f.Fell = true, found.Failures[0].Seed, found.Failures[0].First
	}
	if !h.Swarm {
		return nil
	}
	f.Finding, f.Unjudged = h.now()-start, found.Runs[sim.Undecided]+found.Runs[sim.LimitReached]
	if f.Caught {
		f.Shrunk, err = Shrinker{Workers: h.Workers, Execution: scenario.Execution{Record: true}}.Shrink(found)
		f.Shrinking = h.now() - start - f.Finding
	}
	if flaky, ok := found.Nondeterministic(); ok {
		f.Fell = flaky.First
		return nil
	}
	return err
}

func (h *BugHunt) now() time.Duration {
	if h.Clock == nil {
		return 0
	}
	return h.Clock()
}
