package triage

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	"lightcone/internal/search/known"
	fake "lightcone/internal/search/searchtest"
)

// rerun adds the tally of some code to a triage, whose own system makes the reruns.
func rerun(ctx context.Context, to *Triage, code fake.System, slow ...string) error {
	var tally search.Tally
	for i := range uint64(seeds) {
		tally.Add(firstSeed+i, code.Seed(firstSeed+i).Outcome, nil)
	}
	return to.Rerun(ctx, &tally, firstSeed, func(seed uint64) search.Trial { return search.Trial{Seed: seed} }, slow)
}

func TestRerunAgreesWithAddingEachSeed(t *testing.T) {
	code := append(fake.System{{Symptom: fake.Stuck, Only: firstSeed}, {Symptom: fake.Unchecked, Only: firstSeed + 1}}, twoBugs...)
	for _, limits := range []Limits{{}, {Passes: 3, Failures: 2}, {Passes: seeds, Failures: seeds}} {
		for _, entries := range [][]*known.Entry{nil, {lostAfterCrash()}} {
			want := newTriage(code, entries...)
			want.limits = limits
			addSeeds(t.Context(), t, want)
			got := newTriage(code, entries...)
			got.limits = limits
			require.NoError(t, rerun(t.Context(), got, code))
			require.Equal(t, want.Failures(), got.Failures())
			require.Equal(t, want.passing, got.passing)
			require.Equal(t, want.KnownText(), got.KnownText())
		}
	}
}

func TestInterruptedRerunStillTellsKnownFromNew(t *testing.T) {
	tr := newTriage(twoBugs, lostAfterCrash())
	require.NoError(t, rerun(fake.Interrupted(), tr, twoBugs))
	require.Len(t, tr.Failures(), 6)
	require.Equal(t, []uint64{615, 630}, seedsWithFacts(tr), "only the seeds that may be known are rerun")
}

func TestTallyStandsIfARerunDiffers(t *testing.T) {
	for _, now := range []fake.System{nil, {{Symptom: fake.Stuck}}, {{Breaks: true}}} {
		tr := newTriage(now)
		require.NoError(t, rerun(t.Context(), tr, twoBugs))
		require.Len(t, tr.Failures(), 16)
		require.Equal(t, 2, tr.Identities())
	}
}

func TestSlowAndNondeterministicSeedsAreNotRerun(t *testing.T) {
	code := fake.System{twoBugs[0], {Symptom: fake.Differs, Only: firstSeed}}
	tr := newTriage(code)
	require.NoError(t, rerun(t.Context(), tr, code, fake.Lost.Text))
	require.Len(t, tr.Failures(), 10)
	require.Empty(t, seedsWithFacts(tr))
	require.Equal(t, seeds-11, tr.passing.Runs)
}

// uneditable is a system that cannot run a seed without its faults.
type uneditable struct{ fake.System }

func (s uneditable) Run(ctx context.Context, t search.Trial) (*search.Outcome, error) {
	if t.Edited {
		return nil, fake.ErrBroken
	}
	return s.System.Run(ctx, t)
}

func TestRerunReturnsTheErrorOfMatching(t *testing.T) {
	tr := newTriage(twoBugs, lostAfterCrash())
	tr.search.System = uneditable{twoBugs}
	require.ErrorIs(t, rerun(t.Context(), tr, twoBugs), fake.ErrBroken)
}
