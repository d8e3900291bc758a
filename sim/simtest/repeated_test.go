package simtest

import (
	"cmp"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	"lightcone/internal/search/harness"
	"lightcone/internal/text/progress"
	"lightcone/sim"
)

// ledger is a list of entries that does not tolerate duplicates. In every true state, count is the length of the list.
type ledger struct {
	entries []int
	count   int

	onCorruption func() `explore:"-"`
}

func (l *ledger) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.After(time.Millisecond, "send")
	}
}

func (l *ledger) Timeout(env *sim.Env, tag any) {
	l.add(0)
	env.Send(1, l.count)
	if l.count < 5 {
		env.After(time.Millisecond, tag)
	}
}

func (l *ledger) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) { l.add(m.(int)) }

func (l *ledger) add(entry int) {
	if l.count != len(l.entries) {
		l.onCorruption()
	}
	l.entries = append(l.entries, entry)
	l.count++
}

func ledgers(onCorruption func()) sim.Config {
	return sim.Config{
		Nodes: 2,
		New:   func(sim.NodeID) sim.Process { return &ledger{onCorruption: onCorruption} },
		Properties: []sim.Property{{Name: "once", Check: func(v sim.View) error {
			l, isUp := v.Process(1).(*ledger)
			if !isUp {
				return nil
			}
			distinct := slices.Compact(slices.Sorted(slices.Values(l.entries)))
			if len(distinct) < len(l.entries) {
				return errors.New("an entry is there twice")
			}
			return nil
		}}},
	}
}

func TestToleratesRunsHandlersOnlyInTrueStates(t *testing.T) {
	var corruptions atomic.Int64
	table := tableOf(t, ledgers(func() { corruptions.Add(1) }), false)
	require.True(t, slices.ContainsFunc(table.Rows, func(r ToleranceRow) bool { return r.Safety.Verdict == cellFails }))
	require.Zero(t, corruptions.Load())
}

// printedBeforeRepeating returns what a hunt of ledgers has printed when a handler first runs in a state that never occurred.
func printedBeforeRepeating(t *testing.T, r harness.Request) (printed string, repro harness.Request) {
	var out strings.Builder
	cfg := ledgers(func() { printed = cmp.Or(printed, out.String()) })
	h, err := newHunt(&fakeT{name: "TestHunt"}, cfg, HuntOptions{Events: smallBudget}, r)
	require.NoError(t, err)
	h.driver.Progress = &progress.Line{Out: &out}
	err = h.run()
	require.Error(t, err)
	if r.Repro != "" {
		return printed, r
	}
	return printed, reproOf(t, err.Error())
}

func TestHuntWarnsBeforeItRepeatsHandlers(t *testing.T) {
	const warning = `now repeating handlers of seed \d+ in states that never occurred`
	printed, repro := printedBeforeRepeating(t, harness.Request{})
	seed, err := strconv.ParseUint(capture(t, printed, `^TestHunt: seed (\d+) failed: .* in states that never occurred\n$`), 10, 64)
	require.NoError(t, err)
	printed, _ = printedBeforeRepeating(t, harness.Request{OneSeed: true, Seed: seed})
	require.Regexp(t, `(?m)^TestHunt: `+warning+`; saved: --sim.repro=`, printed)

	repro.Verbose = true
	printed, _ = printedBeforeRepeating(t, repro)
	require.Regexp(t, `(?m)^TestHunt: .*there twice; `+warning, printed)
	require.Contains(t, printed, "every step:\n  0s       n0 starts")
}

func TestNoRerunsRunsHandlersOnlyInTrueStates(t *testing.T) {
	for _, noReruns := range []bool{false, true} {
		var corruptions atomic.Int64
		cfg := ledgers(func() { corruptions.Add(1) })
		options := HuntOptions{Events: smallBudget, NoReruns: noReruns}
		h, err := newHunt(&fakeT{name: "TestHunt"}, cfg, options, harness.Request{})
		require.NoError(t, err)
		require.ErrorContains(t, h.run(), "an entry is there twice")
		require.Equal(t, noReruns, corruptions.Load() == 0)
	}
}

// The repro is saved once before its summary repeats handlers, and once afterward.
func TestReplayOfASeedKeepsTheRatesOfItsRepro(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	ratesAfter := func(r harness.Request) *search.Recurrence {
		h, err := newHunt(&fakeT{name: "TestHunt"}, ledgers(func() {}), HuntOptions{Events: smallBudget}, r)
		require.NoError(t, err)
		h.driver.Progress = &progress.Line{Out: io.Discard}
		err = h.run()
		require.Error(t, err)
		repro, err := h.readCase(reproOf(t, err.Error()).Repro)
		require.NoError(t, err)
		return repro.Recurrence
	}
	measured := ratesAfter(harness.Request{})
	require.Greater(t, len(measured.Seeds), 1)
	printed, _ := printedBeforeRepeating(t, harness.Request{})
	seed, err := strconv.ParseUint(capture(t, printed, `seed (\d+) failed`), 10, 64)
	require.NoError(t, err)
	replay := harness.Request{OneSeed: true, Seed: seed}
	require.Equal(t, measured, ratesAfter(replay))

	t.Setenv("TMPDIR", t.TempDir())
	require.NotEmpty(t, ratesAfter(replay).Rates, "without an earlier repro, the replay measures the rates itself")
}
