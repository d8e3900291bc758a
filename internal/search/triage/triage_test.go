package triage

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	"lightcone/internal/search/known"
	fake "lightcone/internal/search/searchtest"
)

// The seeds do not start at 1, so that a seed cannot be mistaken for a count. 601 to 630 have the same remainders as 1 to 30.
const (
	firstSeed = 601
	seeds     = 30
)

// These bugs fail 10 and 6 of the seeds, two of which have both.
var twoBugs = fake.System{
	{Symptom: fake.Lost, Needs: search.Crashes, Every: 3},
	{Symptom: fake.Stale, Needs: search.Pauses, Every: 5},
}

func lostAfterCrash() *known.Entry {
	return &known.Entry{Failure: fake.Lost.Text, Needs: search.Crashes}
}

func newTriage(code fake.System, entries ...*known.Entry) *Triage {
	return New(code.Search(), &known.List{Entries: entries}, &known.Matches{}, Limits{Passes: seeds, Failures: seeds})
}

// addSeeds returns the failures that are not known.
func addSeeds(ctx context.Context, t *testing.T, to *Triage) (all []search.Failure) {
	for i := range uint64(seeds) {
		fresh, err := to.Add(ctx, RunOf(to.search.System.(fake.System).Seed(firstSeed+i)))
		require.NoError(t, err)
		all = append(all, fresh...)
	}
	return all
}

func TestRunsAreSortedIntoPassesAndBugs(t *testing.T) {
	tr := newTriage(twoBugs)
	tr.known = nil
	require.Zero(t, tr.Runs())
	fresh := addSeeds(t.Context(), t, tr)
	require.Len(t, fresh, 10+6)
	require.Equal(t, fresh, tr.Failures())
	require.Equal(t, seeds, tr.Runs())
	require.Equal(t, 14, tr.Failed())
	require.Equal(t, seeds-14, tr.passing.Runs)
	require.Equal(t, 2, tr.Identities())
	require.Len(t, tr.BugsWithoutRuns(), 2)

	bugs, err := tr.Bugs(t.Context())
	require.NoError(t, err)
	require.Len(t, bugs, 2)
	require.Equal(t, search.Crashes, bugs[0].Needs)
	require.Equal(t, search.Pauses, bugs[1].Needs)
	r := tr.Recurrence(bugs[0], bugs, seeds)
	require.Equal(t, []search.Rate{{Step: search.WholeHunt, Runs: seeds, Failed: 10}}, r.Rates)
	require.Equal(t, []string{fake.Stale.Text}, r.Others)
}

func TestSeedsThatWereLeftOutCountAsRuns(t *testing.T) {
	tr := newTriage(nil)
	for _, seed := range []uint64{0, 9, 4} {
		tr.Record(&Run{Seed: seed})
	}
	require.Equal(t, 10, tr.Runs())
}

func TestKnownFailureHidesNoOtherEvenAfterAnInterrupt(t *testing.T) {
	for i, excused := range []int{10, 6} {
		entry := &known.Entry{Failure: twoBugs[i].Symptom.Text, Needs: twoBugs[i].Needs}
		tr := newTriage(twoBugs, entry)
		fresh := addSeeds(fake.Interrupted(), t, tr)
		require.Len(t, fresh, 16-excused)
		for _, f := range fresh {
			require.Equal(t, twoBugs[1-i].Symptom, f.Symptom)
		}
		require.Equal(t, 1, tr.Identities())
		require.Equal(t, seeds-14, tr.passing.Runs, "a known failure is no pass")
		require.Contains(t, tr.KnownText(), fmt.Sprintf("known, in %d runs", excused))
		require.True(t, tr.MayBeKnown(RunOf(twoBugs.Seed(15))))
		require.False(t, tr.MayBeKnown(RunOf(twoBugs.Seed(twoBugs[1-i].Every))))
	}
}

func TestFailureThatOutgrowsItsRateIsNew(t *testing.T) {
	file := filepath.Join(t.TempDir(), "known.txt")
	require.NoError(t, os.WriteFile(file, []byte("failure: lost write\ntest: TestA\nreason: rare\nrate: 100 of 1000\n"), 0o644))
	list, err := known.Read(file)
	require.NoError(t, err)
	asBefore := fake.System{{Symptom: fake.Lost, Every: 5}} // twice the rate is within the margin
	shared := &known.Matches{}
	for range 4 { // each hunt has its own rate
		tr := New(asBefore.Search(), list, shared, Limits{})
		require.Empty(t, addSeeds(t.Context(), t, tr))
	}
	require.Equal(t, 4*6, shared.Runs(list.Entries[0]))

	tr := newTriage(fake.System{{Symptom: fake.Lost}}, list.Entries...)
	// At a rate of a tenth, four or five failures in a row reach the p-value of 0.01 %.
	require.InDelta(t, seeds-3.5, len(addSeeds(t.Context(), t, tr)), 0.5)
	_, err = tr.WriteKnown(file, "TestA", tr.BugsWithoutRuns(), 50)
	require.NoError(t, err)
	raised, err := known.Read(file)
	require.NoError(t, err)
	require.Equal(t, search.Count{Failed: seeds, Runs: 50}, raised.Entries[0].Rate)

	fresh, err := tr.Unknown(t.Context(), asBefore.Seed(5), []search.Symptom{fake.Lost}, always)
	require.NoError(t, err)
	require.Len(t, fresh, 1, "the entry no longer excuses a kept case either")
}

func TestLimitsDropFactsButNoFailure(t *testing.T) {
	tr := newTriage(twoBugs)
	tr.limits = Limits{Passes: 3, Failures: 2}
	require.Len(t, addSeeds(t.Context(), t, tr), 16)
	require.Equal(t, 14, tr.Failed())
	require.Equal(t, 3, tr.passing.Runs)
	require.Equal(t, []uint64{603, 605, 606, 610}, seedsWithFacts(tr))
	require.Len(t, tr.BugsWithoutRuns(), 2)
}

func seedsWithFacts(tr *Triage) []uint64 {
	return search.SeedsOf(slices.DeleteFunc(slices.Clone(tr.Failures()), func(f search.Failure) bool { return f.Facts == nil }))
}

func always(search.Run, search.Symptom, *known.Entry) bool { return true }
func never(search.Run, search.Symptom, *known.Entry) bool  { return false }

func TestRunOutsideTheHuntIsMatchedButIsNoSample(t *testing.T) {
	entry := lostAfterCrash()
	entry.Rate = search.Count{Failed: 1, Runs: 1_000_000}
	tr := newTriage(twoBugs, entry)
	unknown := func(applies Applies, failures ...search.Symptom) []search.Symptom {
		fresh, err := tr.Unknown(t.Context(), twoBugs.Seed(15), failures, applies)
		require.NoError(t, err)
		return fresh
	}
	require.Equal(t, []search.Symptom{fake.Lost, fake.Stale}, unknown(never, fake.Lost, fake.Stale))
	require.Equal(t, []search.Symptom{fake.Stale}, unknown(always, fake.Lost, fake.Stale))
	require.Empty(t, unknown(always, fake.Lost))
	require.Equal(t, 2, tr.matches.Runs(entry))
	require.Zero(t, tr.Failed())
	entry.Needs = search.Pauses
	require.Len(t, unknown(always, fake.Lost), 1)
}

func TestErrorOfMatchingIsReturned(t *testing.T) {
	tr := newTriage(fake.System{{Breaks: true}}, lostAfterCrash())
	run := twoBugs.Seed(3)
	_, err := tr.Add(t.Context(), RunOf(run))
	require.ErrorIs(t, err, fake.ErrBroken)
	_, err = tr.Unknown(t.Context(), run, run.Outcome.Symptoms(), always)
	require.ErrorIs(t, err, fake.ErrBroken)
}

func recurrenceOf(t *testing.T, code fake.System, entries ...*known.Entry) *search.Recurrence {
	tr := newTriage(code, entries...)
	addSeeds(t.Context(), t, tr)
	bugs, err := tr.Bugs(t.Context())
	require.NoError(t, err)
	require.Len(t, bugs, 1)
	return tr.Recurrence(bugs[0], bugs, seeds)
}

func TestRecurrenceTellsABugFromAKnownOneByItsFault(t *testing.T) {
	code := fake.System{twoBugs[0], {Symptom: fake.Lost, Needs: search.Pauses, Only: firstSeed}}
	r := recurrenceOf(t, code, &known.Entry{Failure: "never seen"}, lostAfterCrash())
	require.Equal(t, search.Pauses, r.Needs)
	require.Equal(t, []search.OtherRate{{Step: search.WholeHunt, Failure: fake.Lost.Text, Failed: 10}}, r.OtherRates)
}

func TestRecurrenceExcludesOnlyAClueThatTheBugLacks(t *testing.T) {
	const torn = "effect: torn"
	code := fake.System{{Symptom: fake.Lost, Effect: "slow"}, {Symptom: fake.Lost, Every: 2, Effect: "torn"}}
	require.Equal(t, []string{torn}, recurrenceOf(t, code, &known.Entry{Failure: fake.Lost.Text, With: "effect: slow\n" + torn}).Without)
	require.Empty(t, recurrenceOf(t, code, &known.Entry{Failure: fake.Lost.Text, With: torn + "\neffect: slow"}).Without)

	code = fake.System{{Symptom: fake.Lost, Only: firstSeed}, {Symptom: fake.Stale, Every: 2, Effect: "torn"}}
	require.Empty(t, recurrenceOf(t, code, &known.Entry{Failure: fake.Stale.Text, With: torn}).Without, "the symptoms differ anyway")
}

func TestBugsAreComparedWithThePassingRuns(t *testing.T) {
	tr := newTriage(fake.System{{Symptom: fake.Lost, Every: 2, Effect: "torn"}})
	addSeeds(t.Context(), t, tr)
	bugs, err := tr.Bugs(t.Context())
	require.NoError(t, err)
	for _, b := range []*search.Bug{bugs[0], tr.BugsWithoutRuns()[0]} {
		require.Contains(t, search.EvidenceText(b.Evidence), "torn (15 of 15 failing runs, 0 of 15 passing)")
	}
}
