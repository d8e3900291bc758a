package simtest

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/protocols/pingpong"
	"lightcone/sim"
)

func games(goal func(sim.View) error) sim.Config {
	return sim.Config{
		Nodes:      2,
		New:        func(sim.NodeID) sim.Process { return &pingpong.Process{Rounds: 10, Retry: 100 * time.Millisecond} },
		Properties: []sim.Property{{Name: "goal", Mode: sim.Eventually, Check: goal}},
	}
}

// screenedGames returns the verdicts and digests of the first seeds of a hunt, as its search runs them.
func screenedGames(t *testing.T, check func(sim.View) error, o HuntOptions) (results [][2]uint64) {
	h, err := newHunt(t, games(check), o, harness.Request{})
	require.NoError(t, err)
	for seed := range uint64(30) {
		a, err := h.hunter.execute(h.hunter.trialOf(seed), watch{isScreening: true})
		require.NoError(t, err)
		results = append(results, [2]uint64{uint64(a.res.Verdict), a.res.Digest})
	}
	return results
}

func TestSkippingLivenessChecksChangesNoRun(t *testing.T) {
	var calls int
	finished := func(v sim.View) error {
		calls++
		return pingpong.Properties()[1].Check(v)
	}
	want := screenedGames(t, finished, HuntOptions{Serial: true})
	allCalls := calls
	calls = 0
	require.Equal(t, want, screenedGames(t, finished, HuntOptions{}))
	require.Less(t, calls, allCalls/2)
}

func TestALivenessCheckThatKeepsStateLateSeesEveryStep(t *testing.T) {
	type key struct{}
	neverDown := func(v sim.View) error {
		if v.Now() == 0 { // the first check hides the state
			return errors.New("too early")
		}
		wasDown := v.Shared(key{}, func() any { return new(bool) }).(*bool)
		if *wasDown = *wasDown || !v.Up(0); *wasDown {
			return errors.New("n0 was down")
		}
		return nil
	}
	require.Equal(t, screenedGames(t, neverDown, HuntOptions{Serial: true}), screenedGames(t, neverDown, HuntOptions{}))
}

func TestALivenessCheckThatPanicsOnlyDuringTheFaultsFailsTheHunt(t *testing.T) {
	readsCrashedNode := func(v sim.View) error {
		if v.Incarnation(1) == 12 { // too rare for the runs that skip nothing
			_ = v.Process(1).(*pingpong.Process)
		}
		return nil
	}
	h, err := newHunt(&fakeT{name: "TestHunt"}, games(readsCrashedNode), HuntOptions{Events: smallBudget}, harness.Request{})
	require.NoError(t, err)
	require.ErrorContains(t, h.run(), "interface conversion")
}

func TestALenientHuntTakesNoSkippedPanicForNondeterminism(t *testing.T) {
	panicsLater := func(v sim.View) error {
		switch {
		case v.Seed()%strictEvery == 1: // such a run skips nothing
			return nil
		case v.Now() > 0 && !v.FaultsEnded():
			panic("too early")
		}
		return errors.New("never")
	}
	h, err := newHunt(&fakeT{name: "TestHunt"}, games(panicsLater), HuntOptions{Lenient: true, NoCrashes: true, Events: smallBudget}, harness.Request{})
	require.NoError(t, err)
	err = h.run()
	require.ErrorContains(t, err, "too early")
	require.NotContains(t, err.Error(), "nondeterminism")
}
