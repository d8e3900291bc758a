package simtest

import (
	"errors"
	"fmt"
	"time"

	"lightcone/internal/search"
	"lightcone/internal/search/harness"
	"lightcone/internal/search/triage"
)

// This file names the run that has held up a hunt. It matters only once -timeout or an interrupt has ended the hunt.

// slowRun describes the run that a timeout or an interrupt has ended.
type slowRun struct {
	lines   string // for the verdict, each with its leading newline; "" if no run was slow
	isStuck bool   // more time is unlikely to help
}

const growthAdvice = "look for a message or a state that grows without end"

// unknownPace is the advice on a slow run if no other has finished. The system may just be large.
const unknownPace = "if your runs are that slow, add -timeout 0; otherwise " + growthAdvice

func (h *hunt) slowRun() slowRun {
	const (
		newLine = "\n    "
		// A stuck run has taken so many times as long as any that has finished.
		stuckFactor = 4
	)
	run, ok := h.heldUpBy()
	if !ok {
		return slowRun{}
	}
	isPlannedLong := h.hunter.isLong(h.trialOf(run.Seed))
	slow := slowRun{isStuck: !isPlannedLong && run.Took > stuckFactor*run.LongestOther}
	slow.lines = newLine + fmt.Sprintf("seed %d had been running for %v", run.Seed, run.Took.Round(100*time.Millisecond))
	report, isTimed := h.slow.Report(run.Seed)
	switch {
	case isTimed:
		slow.lines += ": " + report.Cause
	case slow.isStuck && h.coverage.runs == 0:
		slow.lines += "; " + unknownPace
	case slow.isStuck:
		slow.lines += "; " + growthAdvice
	}
	slow.lines += newLine + "replay: " + harness.ReplayLine(h.t, run.Seed)

	// The seeds are judged in order, so the slow one may have held back a failure.
	for _, later := range h.status.Waiting() {
		if later.Outcome.Symptom != "" && !h.driver.Triage.MayBeKnown(triage.RunOf(later.Run)) {
			slow.lines += newLine + fmt.Sprintf("meanwhile, seed %d failed: %s", later.Seed, search.FailuresOf(later.Seed, later.Run)[0].Describe())
			slow.lines += newLine + "replay: " + harness.ReplayLine(h.t, later.Seed)
			break
		}
	}
	return slow
}

// heldUpBy returns the seed that a timeout or an interrupt has ended, if it had taken long enough to be named.
func (h *hunt) heldUpBy() (search.SlowSeed, bool) {
	run, ok := h.status.Interrupted()
	return run, ok && run.Took >= min(search.SlowRun, run.SearchTook/4)
}

// slowPilots returns the verdict of a hunt whose time has ended in the pilot runs, which have taken some time.
func slowPilots(took time.Duration) error {
	const noSeed = "undecided: no seed has run, since " + stoppedEarly
	if took < search.SlowRun {
		return errors.New(noSeed + moreTime)
	}
	return fmt.Errorf("%s\n    the first runs, which learn the protocol's timers, had been running for %v; %s", noSeed, took.Round(100*time.Millisecond), unknownPace)
}
