package supervise

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"lightcone/internal/search/harness"
	"lightcone/internal/text/prose"
)

// culprit returns the suspect with the lowest seed that fails the test by itself, or nil. No run may be in flight.
func (s *Supervisor) culprit() *task {
	sort.SliceStable(s.suspects, func(i, k int) bool { return s.suspects[i].Seed < s.suspects[k].Seed })
	if len(s.suspects) == 1 && s.unwound {
		return s.suspects[0]
	}
	if s.mark.swap(false) {
		defer s.mark.swap(true)
	}
	s.halted.Store(false)
	defer s.halted.Store(true) // for an abandoned run that goes on after all
	for _, k := range s.suspects {
		if k.ending == interrupted {
			k = s.execute(k.Run, 1, s.mark.isSet())
		}
		if k.ending != returned {
			return k
		}
	}
	return nil
}

// report describes the run that has halted the search. culprit is nil if that run is unknown.
func (s *Supervisor) report(culprit *task) string {
	if culprit == nil {
		var seeds []string
		for _, k := range s.suspects {
			seeds = append(seeds, fmt.Sprint(k.Seed))
		}
		return fmt.Sprintf("the search has stopped, since the test failed while it ran the seeds %s; no rerun of those fails\n    replay: %s",
			prose.And(slices.Compact(seeds)), harness.RepeatLine(s.t))
	}
	what, advice := culprit.explanation()
	lines := []string{fmt.Sprintf("seed %d fails: %s", culprit.Seed, what)}
	for _, frame := range ownFrames(culprit.stack) {
		lines = append(lines, "in "+frame)
	}
	replay := harness.ReplayLine(s.t, culprit.Seed)
	switch culprit.Origin() {
	case Pilot:
		lines = append(lines, "this was one of the pilot runs, which come before any seed, and may have faults")
	case Derived:
		lines = append(lines, "this run had other faults or settings than the seed alone gives, so only the whole test repeats it")
		replay = harness.RepeatLine(s.t)
	}
	if advice != "" {
		lines = append(lines, advice)
	}
	return strings.Join(append(lines, "replay: "+replay), "\n    ")
}

// explanation says what a task has done, and what the user can do about it.
func (k *task) explanation() (what, advice string) {
	switch {
	case k.ending == panicked:
		return fmt.Sprint("panic: ", k.panicValue), ""
	case k.ending == stalled && !k.Unprobed && isInWorld(k.stack):
		what = fmt.Sprintf("a handler or a property has not returned for %v", k.pace.idle)
		return what, "look for an endless loop or a blocking call; if the code is only slow, raise --sim.stall and -timeout"
	case k.ending == stalled:
		return "the run has not ended, and go test -timeout is near", "look for an endless loop or a blocking call, or raise -timeout"
	case k.ending == exited:
		what = "the run called t.Fatal or t.FailNow"
	default:
		what = "the run called t.Error or t.Fail"
	}
	if k.Unprobed {
		return what, ""
	}
	return what, "for a minimized run and a diagram, return an error from a property, or panic in a handler"
}
