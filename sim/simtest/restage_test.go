package simtest

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	"lightcone/internal/search/driver"
	"lightcone/internal/search/harness"
	"lightcone/internal/search/harness/supervise"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/internal/testkit/watchdog"
	"lightcone/sim"
)

// MinimizedFailure hunts until the first failure, and returns it after minimizing.
func MinimizedFailure(t *testing.T, cfg sim.Config, o HuntOptions) *search.Minimized {
	fake := &fakeT{name: "TestHunt"}
	supervisor := supervise.Start(fake)
	defer supervisor.Finish()
	h, err := newSupervisedHunt(supervisor, fake, cfg, o, harness.Request{})
	require.NoError(t, err)
	_, _, err = h.runSeeds(t.Context(), 1)
	require.NoError(t, err)
	require.Equal(t, 1, h.driver.Triage.Failed())
	h.minimizeFirst(t.Context())
	require.NoError(t, h.first.Err)
	return findingOf(h.first).Minimized
}

func watchdogs() sim.Config {
	return sim.Config{Nodes: 3, New: watchdog.New, Properties: []sim.Property{watchdog.Property()}}
}

// randomAssumptions returns options that leave the watchdogs a way to fail, but seldom the easiest.
func randomAssumptions(seed uint64) HuntOptions {
	r := sim.NewRand(seed)
	o := HuntOptions{
		ReliableLinks: r.Bool(0.6),
		FIFOLinks:     r.Bool(0.5),
		NoPauses:      r.Bool(0.7),
		BoundedClocks: r.Bool(0.7),
		NoReboots:     r.Bool(0.5),
		MaxDown:       r.IntN(2),
	}
	switch r.IntN(3) {
	case 0:
		o.MaxDelay = 2 * time.Millisecond
	case 1:
		o.NoCrashes = true
	}
	if r.Bool(0.5) {
		o.NeverCrash = []sim.NodeID{sim.NodeID(r.IntN(3))}
	}
	return o
}

func TestMinimizedRunsKeepTheAssumptions(t *testing.T) {
	for i := range tier.Size(1, 20, 200) {
		o := randomAssumptions(uint64(i + tier.Offset()))
		m := MinimizedFailure(t, watchdogs(), o)
		outages := watchdog.Outages(m.Best.Outcome.Faults, m.Best.Outcome.End)
		for _, outage := range outages {
			isLegal := true
			switch fault := outage.Fault.(type) {
			case sim.Crash, sim.CrashDuring:
				id, _ := sim.Subject(fault)
				isLegal = !o.NoCrashes && !slices.Contains(o.NeverCrash, id)
			case sim.Cut, sim.Block:
				isLegal = !o.ReliableLinks
			case sim.Hold:
				isLegal = o.MaxDelay == 0 && (fault.Type == "" || !o.FIFOLinks)
			case sim.Pause:
				isLegal = !o.NoPauses && o.MaxDelay == 0
			case sim.StepClock:
				isLegal = !o.BoundedClocks
			case sim.ResetClock:
				isLegal = !o.NoReboots
			}
			require.True(t, isLegal, "%v with %s", outage.Fault, o.source())
		}
		if o.MaxDown > 0 {
			require.LessOrEqual(t, watchdog.MostDown(outages), o.MaxDown, o.source())
		}
	}
}

func TestMinimizedRunDoesNotDependOnTheWorkers(t *testing.T) {
	for i := range long.Size(1, 5) {
		o := randomAssumptions(uint64(i))
		parallel := MinimizedFailure(t, watchdogs(), o)
		o.Serial = true
		serial := MinimizedFailure(t, watchdogs(), o)
		require.Equal(t, serial.Best.Outcome.Digest, parallel.Best.Outcome.Digest)
		require.Equal(t, serial.Runs, parallel.Runs)
	}
}

func TestFirstFailureIsMinimizedBeforeAnyFurtherSeed(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	h, err := newHunt(&fakeT{name: "TestHunt"}, watchdogs(), HuntOptions{Events: smallBudget}, harness.Request{})
	require.NoError(t, err)
	var failuresAtMinimizing []int
	minimize := h.driver.Minimize
	h.driver.Minimize = func(ctx context.Context, f *driver.Finding) error {
		failuresAtMinimizing = append(failuresAtMinimizing, h.driver.Triage.Failed())
		return minimize(ctx, f)
	}
	report := h.run()
	require.Equal(t, 1, failuresAtMinimizing[0])
	require.Greater(t, h.driver.Triage.Failed(), 1, "the rate is still measured")
	require.ErrorContains(t, report, fmt.Sprintf("seed %d (", h.driver.Triage.Failures()[0].Seed))
}
