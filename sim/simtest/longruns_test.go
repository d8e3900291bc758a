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
	watchWithFakeClock(h)
	h.slow.Limit = 0
	return h, f
}

func alwaysHolds() sim.Property { return invariant(func(sim.View) bool { return true }) }

func TestHuntPassesOnlyIfItsLongRunsFitInTheTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		searchFor := func(limit time.Duration) error {
			h, _ := slowingHunt(t, alwaysHolds(), HuntOptions{}, harness.Request{Runs: calmSeed})
			ctx, cancel := context.WithTimeout(t.Context(), limit)
			defer cancel()
			return h.searchSeeds(ctx)
		}
		start := time.Now()
		require.NoError(t, searchFor(24*time.Hour))
		needed := time.Since(start) // only the long run takes time
		require.NoError(t, searchFor(needed*11/10))
		require.ErrorContains(t, searchFor(needed*9/10), "undecided")
	})
}

func TestGoalOfLongRunsIsUndecidedWithoutThem(t *testing.T) {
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
		require.ErrorContains(t, h.searchSeeds(t.Context()), "undecided: no run was long")
	})
}

func TestFailureOfALongRunOutlastsTheTimeOfTheHunt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const failsAt = slowFrom + 1000 // after a second
		p := invariant(func(v sim.View) bool { return v.Events() < failsAt })
		// The time and its grace of a second are too little for the rerun in strict mode.
		h, _ := slowingHunt(t, p, HuntOptions{}, harness.Request{Runs: calmSeed, Hunt: 500 * time.Millisecond})
		_, _, err := h.runSeeds(t.Context(), 1)
		require.NoError(t, err)
		require.Equal(t, 1, h.driver.Triage.Failed())
	})
}

func TestSlowHuntNamesItsProperty(t *testing.T) {
	const advice = `^seed 40 is slow, .*: property "slowing" took 100 % of the time, in \d+ calls; .* set its field Sampled$`
	t.Run("pass", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			h, f := slowingHunt(t, alwaysHolds(), HuntOptions{}, harness.Request{Runs: calmSeed - 1})
			require.NoError(t, h.searchSeeds(t.Context()))
			h.logSlowdowns()
			require.NotContains(t, strings.Join(f.logs, "\n"), "is slow", "short runs are not slow")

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
			h.logSlowdowns()
			require.Len(t, f.logs, 2)
			require.Regexp(t, `: property "slowing" took .*; let it read only what is new$`, f.logs[1])
		})
	})
	t.Run("undecided", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			h, f := slowingHunt(t, alwaysHolds(), HuntOptions{}, harness.Request{OneSeed: true, Seed: calmSeed})
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
			defer cancel()
			err := h.searchSeeds(ctx)
			require.ErrorContains(t, err, "undecided")
			require.ErrorContains(t, err, `seed 40 had been running for 3s: property "slowing" took 100 % of the time`)
			h.logSlowdowns()
			require.Empty(t, f.logs, "the verdict has said it")
		})
	})
}
