package simtest

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/search/hunted"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// The tests of this file pass time on the fake clock of package synctest.

func TestAllowancePassesOnlyWhileItIsUsed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAllowance(20*time.Second, false)
		time.Sleep(time.Hour)
		first := a.begin()
		require.Equal(t, 10*time.Second, time.Until(first))
		time.Sleep(time.Second)
		require.Equal(t, first, a.begin(), "runs at the same time share it")
		a.end()
		time.Sleep(2 * time.Second)
		a.end()
		time.Sleep(time.Hour)
		require.Equal(t, 7*time.Second, time.Until(a.begin()))
	})
}

// The short runs of a hunt take about 15 s, and longer on a busy machine.
func TestFiveSlowHuntsFitInTheDefaultTimeout(t *testing.T) {
	const shortRuns = 40 * time.Second
	left := 10 * time.Minute
	for i := range 5 {
		took := newAllowance(left, i > 0).total + shortRuns
		require.Less(t, took, left/10*harness.SearchShare, "hunt %d", i)
		left -= took
	}
}

// slowFrom is a number of events that no short run of rereaders reaches.
const slowFrom = 5000

// slowingHunt returns a hunt with a second property, whose check takes a millisecond late in a run. It is Sampled if p is.
func slowingHunt(t *testing.T, p sim.Property, o HuntOptions, r harness.Request) (*hunt, *fakeT) {
	slowing := invariant(func(v sim.View) bool {
		if v.Events() > slowFrom {
			time.Sleep(time.Millisecond)
		}
		return true
	})
	slowing.Name = "slowing"
	slowing.Sampled = p.Sampled
	o.Serial = true
	f := &fakeT{name: "TestHunt"}
	h, err := newHunt(f, rereaders(p, slowing), o, r)
	require.NoError(t, err)
	start := time.Now()
	h.hunter.checkTimes.clock = func() time.Duration { return time.Since(start) }
	return h, f
}

func alwaysHolds() sim.Property { return invariant(func(sim.View) bool { return true }) }

func TestHuntIsUndecidedIfLongRunsAreCut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, f := slowingHunt(t, alwaysHolds(), HuntOptions{Events: 80_000}, harness.Request{})
		whole, _, err := h.runSeeds(t.Context(), 1)
		require.NoError(t, err)
		require.NoError(t, h.pass(whole, false))
		require.NotContains(t, f.logs[0], "-timeout")

		h, _ = slowingHunt(t, alwaysHolds(), HuntOptions{Events: 80_000}, harness.Request{})
		h.longTime = newAllowance(2*time.Second, false)
		start := time.Now()
		tally, _, err := h.runSeeds(t.Context(), 1)
		require.NoError(t, err)
		require.InDelta(t, 1, time.Since(start).Seconds(), 0.01)
		require.EqualValues(t, calmSeed, h.coverage.cut[0])
		require.InDelta(t, whole.Runs, int(tally.Runs)+len(h.coverage.cut), 2, "it does not go on to other seeds")
		require.Regexp(t, `^undecided: no failure .* left no time for \d+ long runs; add -timeout 0`, h.pass(tally, false))
	})
}

func TestGoalOfLongRunsStaysUndecidedIfTheyAreCut(t *testing.T) {
	long.Only(t, "long runs")
	late := sim.Property{Name: "late", Fresh: func() func(sim.View) error {
		var goal *hunted.Goal
		return func(v sim.View) error {
			if goal == nil {
				goal = hunted.Of(v).Goal("no run was long")
			}
			goal.Reached = v.Events() > slowFrom
			return nil
		}
	}}
	synctest.Test(t, func(t *testing.T) {
		h, _ := slowingHunt(t, late, HuntOptions{}, harness.Request{Runs: calmSeed - 1})
		tally, _, err := h.runSeeds(t.Context(), 1)
		require.NoError(t, err)
		require.ErrorContains(t, h.pass(tally, false), "undecided: no run was long")

		h, _ = slowingHunt(t, late, HuntOptions{}, harness.Request{Runs: calmSeed})
		h.longTime = newAllowance(time.Second, false)
		tally, _, err = h.runSeeds(t.Context(), 1)
		require.NoError(t, err)
		require.Regexp(t, `(?s)^undecided: no run was long.*no time for 1 long run; add -timeout 0`, h.pass(tally, false))
	})
}

func TestLongRunsLeaveTimeForTheShortOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const (
			timeout = 10 * time.Second
			runs    = 100
		)
		var seed uint64
		p := invariant(func(v sim.View) bool { // the short runs take over half of the timeout
			if v.Seed() != seed {
				seed = v.Seed()
				time.Sleep(timeout * 55 / 100 / runs)
			}
			return true
		})
		h, _ := slowingHunt(t, p, HuntOptions{}, harness.Request{Runs: runs})
		h.longTime = newAllowance(timeout, false)
		start := time.Now()
		_, _, err := h.runSeeds(t.Context(), 1)
		require.NoError(t, err)
		require.NotEmpty(t, h.coverage.cut)
		require.Less(t, time.Since(start), timeout/10*harness.SearchShare)
	})
}

func TestFailureOfALongRunOutlastsItsAllowance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const failsAt = slowFrom + 1000 // after a second
		p := invariant(func(v sim.View) bool { return v.Events() < failsAt })
		h, _ := slowingHunt(t, p, HuntOptions{}, harness.Request{Runs: calmSeed})
		h.longTime = newAllowance(3*time.Second, false) // half of that is too little for the rerun in strict mode
		_, _, err := h.runSeeds(t.Context(), 1)
		require.NoError(t, err)
		require.Equal(t, 1, h.driver.Triage.Failed())
	})
}

func TestSlowHuntNamesItsProperty(t *testing.T) {
	const advice = `^property "slowing" gets slower as a run goes on, .* set its field Sampled$`
	t.Run("pass", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			h, f := slowingHunt(t, alwaysHolds(), HuntOptions{}, harness.Request{Runs: calmSeed - 1})
			require.NoError(t, h.searchSeeds(t.Context()))
			h.logSlowdowns()
			require.NotContains(t, strings.Join(f.logs, "\n"), "slower", "short runs are not slow")

			h, f = slowingHunt(t, alwaysHolds(), HuntOptions{}, harness.Request{Runs: calmSeed})
			require.NoError(t, h.searchSeeds(t.Context()))
			h.logSlowdowns()
			require.Len(t, f.logs, 2)
			require.Regexp(t, advice, f.logs[1])
		})
	})
	t.Run("sampled", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			sampled := alwaysHolds()
			sampled.Sampled = true
			h, f := slowingHunt(t, sampled, HuntOptions{}, harness.Request{Runs: calmSeed})
			require.NoError(t, h.searchSeeds(t.Context()))
			h.lackedTime = true // the few checks take less than five seconds
			h.logSlowdowns()
			require.Len(t, f.logs, 2)
			require.Regexp(t, `^property "slowing" gets slower as a run goes on, .*; let it read only what is new$`, f.logs[1])
		})
	})
	t.Run("undecided", func(t *testing.T) {
		defer shortOfTime.Store(shortOfTime.Load())
		synctest.Test(t, func(t *testing.T) {
			h, f := slowingHunt(t, alwaysHolds(), HuntOptions{}, harness.Request{OneSeed: true, Seed: calmSeed})
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			require.ErrorContains(t, h.searchSeeds(ctx), "undecided")
			h.logSlowdowns()
			require.Len(t, f.logs, 1)
			require.Regexp(t, advice, f.logs[0])
		})
	})
}
