package simtest

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/search/known"
	"lightcone/sim"
)

func TestKnownFailuresDoNotFailTheTest(t *testing.T) {
	file := filepath.Join(t.TempDir(), "known.txt")
	require.Contains(t, swarmFailures(stormy(2), Options{}, harness.Request{WriteKnown: file}), "added 1 known failure")
	list, err := known.Read(file)
	require.NoError(t, err)
	require.EqualValues(t, "a crash", list.Entries[0].Needs)

	f := &fakeT{name: "TestDice"}
	runSwarm(f, stormy(2), Options{}, harness.Request{Known: list})
	runSwarm(f, stormy(100), Options{}, harness.Request{Known: list})
	require.Empty(t, f.errors)
	require.Contains(t, f.logs[0], "known, in ")
	require.Contains(t, f.logs[1], "matched nothing")

	require.Contains(t, swarmFailures(stormy(0), Options{}, harness.Request{Known: list}), "needs no fault", "another bug with that symptom")
}

func TestEachGroupHasItsMessageAndSeed(t *testing.T) {
	o := Options{Check: func(sim.View, *sim.Result) error { return errors.New("the sum is wrong") }}
	report := swarmFailures(stormy(2), o, harness.Request{})
	require.Regexp(t, `^20 failures in 2 groups`, report)
	require.Regexp(t, `the sum is wrong\n.*needs no fault; repro: --sim.seed=\d`, report)
	require.Regexp(t, `it did\n.*needs a crash; repro: --sim.seed=\d`, report)
}

func TestKeptCaseFindsABugThatItsExactRunMisses(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	failsOn := func(bad func(n int) bool) sim.Config {
		return diceConfig(-1, eyes(sim.Always, "lucky", func(n int) bool { return !bad(n) }))
	}
	first := throws(1)[0]
	one := Options{Runs: 1}
	require.Contains(t, swarmFailures(failsOn(func(n int) bool { return n == first }), one, harness.Request{Keep: true}), "kept: testdata")
	require.Regexp(t, `^kept case .*still failing`, swarmFailures(failsOn(func(n int) bool { return n != first }), one, harness.Request{}))
	require.Empty(t, swarmFailures(failsOn(func(int) bool { return false }), one, harness.Request{}))
}
