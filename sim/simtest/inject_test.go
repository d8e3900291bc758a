package simtest

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/models/fault"
	"lightcone/sim"
)

func TestRunRefusesAnInvalidGenerator(t *testing.T) {
	cfg := ledgers(func() {})
	cfg.Faults = fault.Inject(fault.RandomCrashes(60, 5))
	fake := &fakeT{name: "TestRun"}
	runSwarm(fake, cfg, Options{}, harness.Request{})
	require.Contains(t, strings.Join(fake.errors, "\n"), "60 * sim.Second")
}

func TestHuntReachesTheFixedFaultsAmongRandomOnes(t *testing.T) {
	const late = 1000 * time.Second
	cfg := ledgers(func() {})
	cfg.Faults = fault.Inject(fault.PauseAt(late, time.Second, 1), fault.RandomCrashes(1000*time.Hour, time.Second))
	cfg.Properties = []sim.Property{{Name: "not paused late", Check: func(v sim.View) error {
		if v.Now() == sim.Time(late) && v.Paused(1) {
			return errors.New("n1 is paused")
		}
		return nil
	}}}
	h, err := newHunt(&fakeT{name: "TestHunt"}, cfg, HuntOptions{Events: smallBudget, NoCrashes: true}, harness.Request{Runs: 1})
	require.NoError(t, err)
	require.ErrorContains(t, h.run(), "n1 is paused")
}
