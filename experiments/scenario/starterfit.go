package scenario

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/scenario/internal/short"
	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
	"lightcone/internal/setup/precedence"
)

// This file fits the scenario that a protocol's name stands for to the network and the size that the overrides give it.

// stageKeys are the keys that set the network or the size.
var stageKeys = []string{"nodes", "network", "sites", "rtt", "regions"}

// setsAny reports whether an override sets or varies one of some top-level keys, or a key inside them.
func setsAny(sets []string, keys ...string) bool {
	return slices.ContainsFunc(sets, func(set string) bool {
		path := strings.TrimPrefix(precedence.Path(set), "vary.")
		return slices.ContainsFunc(keys, func(key string) bool { return key == path || precedence.Contains(key, path) })
	})
}

// withoutHarm returns the overrides without those by which the user may mean to make the protocol fail.
func withoutHarm(sets []string) []string {
	return slices.DeleteFunc(slices.Clone(sets), func(set string) bool { return setsAny([]string{set}, "faults", "failures", "params.bug") })
}

// readExample resolves the built-in example that has the name of a protocol. It stages one execution, so overrides that would
// spoil that get the protocol's starter instead.
func (c *Catalog) readExample(example *Input, sets []string) (*Scenario, error) {
	s, err := c.resolve(example, sets)
	refusesFault := err != nil && slices.ContainsFunc(sets, func(set string) bool { return strings.HasPrefix(set, "faults[]=") })
	if refusesFault || c.spoils(example, sets) {
		s, _, err = c.StartersFirst().Open(example.study.Name(), sets...)
	}
	if err != nil {
		return nil, err
	}
	s.example = example
	switch name := example.study.Name(); {
	case s.starter != nil:
		s.meaningOfName = StarterInPlaceOfExample
	case example.Root.Get("faults") != nil:
		s.meaningOfName = "the staged example, with faults (--protocol " + name + " has none)"
	default:
		s.meaningOfName = "the staged example (--protocol " + name + " is the starter)"
	}
	return s, nil
}

// StarterInPlaceOfExample is what [Scenario.MeaningOfName] says of a starter.
const StarterInPlaceOfExample = "the starter, in place of the staged example"

// MeaningOfName says which scenario a name has stood for, if it is that of both a protocol and a staged example. Otherwise it
// returns "".
func (s *Scenario) MeaningOfName() string { return s.meaningOfName }

// spoils reports whether overrides add a fault without a time to an example, or give it a network or a size that it cannot take.
func (c *Catalog) spoils(example *Input, sets []string) bool {
	overrides, _ := parseOverrides(sets) // reading reports any problems
	if slices.ContainsFunc(overrides, func(o short.Override) bool { return short.HasUntimedFault(o.Value) }) {
		return true
	}
	if !setsAny(sets, stageKeys...) {
		return false
	}
	s, err := c.resolve(example, withoutHarm(sets))
	if err != nil {
		return true
	}
	// With timers that are too short, a commit protocol aborts and still passes.
	hasDefaultTimers := len(s.Declaration().Starter.Timers) > 0 && !setsAny(sets, "params", "timers")
	points := s.somePoints()
	return points == nil || slices.ContainsFunc(points, func(at *Scenario) bool {
		const seeds = 10
		isSlow := at.MessageDelay() > short.UsualDelay
		mayStallClients := at.Clients != nil && at.Network.Timing != nil && at.Network.Timing.Starved != nil
		return hasDefaultTimers && isSlow || mayStallClients || !at.finishes(seeds)
	})
}

// fittingEdits returns the changes that the text of a starter needs for the overrides.
func (c *Catalog) fittingEdits(starter *Input, sets []string) (edits []string) {
	if duration := c.longerDuration(starter, sets); duration > 0 {
		return []string{"duration=" + amount.Short(duration)}
	}
	if !setsAny(sets, stageKeys...) && !setsAny(sets, "faults") {
		return nil
	}
	if p, ok := c.handlersOf(starter.Root); !ok || p.Serves { // clients never finish
		return nil
	}
	plain, err := c.resolve(starter, nil)
	if err != nil {
		return nil
	}
	calm, err := plain.With(append(withoutHarm(sets), "faults=null")...)
	if err != nil {
		return nil
	}
	duration := time.Duration(plain.Duration)
	if late := lastFault(sets); late > duration && duration > 0 && !setsAny(sets, "duration") {
		duration = 2 * late
	}
	last := MaxNodes
	for _, at := range calm.somePoints() {
		last = min(last, at.NodeCount()-1)
		if duration > 0 && setsAny(sets, stageKeys...) && !setsAny(sets, "duration") {
			duration = at.enoughTime(duration)
		}
	}
	if duration > time.Duration(plain.Duration) {
		edits = append(edits, "duration="+amount.Short(duration))
	}
	for i, f := range plain.Faults {
		if f.Node != nil && int(*f.Node) > last {
			edits = append(edits, fmt.Sprintf("faults[%d].node=%d", i, last))
		}
	}
	return edits
}

// lastFault returns the latest time at which an override adds a fault, or 0.
func lastFault(sets []string) (last time.Duration) {
	overrides, _ := parseOverrides(sets)
	for _, o := range overrides {
		var at document.Duration
		if v := o.Value.Get("at"); o.Path == "faults[]" && v != nil && at.Set(v) == nil {
			last = max(last, time.Duration(at))
		}
	}
	return last
}

// enoughTime doubles a duration until it spans a few messages, and the protocol finishes in half of it, which leaves room for
// slower seeds. If more time does not help, the run keeps its duration and shows why.
func (s *Scenario) enoughTime(duration time.Duration) time.Duration {
	const messages, seeds, maxGrowth = 3, 3, 64
	for duration < messages*s.MessageDelay() {
		duration *= 2
	}
	for longer := duration; longer <= maxGrowth*duration; longer *= 2 {
		half, err := s.With("duration=" + amount.Short(longer/2))
		if err == nil && half.finishes(seeds) {
			return longer
		}
	}
	return duration
}
