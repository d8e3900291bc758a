package driver

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	"lightcone/internal/search/known"
	fake "lightcone/internal/search/searchtest"
	"lightcone/internal/search/triage"
)

// In 30 seeds, these bugs fail 10 and 6 runs.
var twoBugs = fake.System{
	{Symptom: fake.Lost, Needs: search.Crashes, Every: 3},
	{Symptom: fake.Stale, Needs: search.Pauses, Every: 5},
}

// searched returns a driver that has the runs of 30 seeds.
func searched(t *testing.T, code fake.System, entries ...*known.Entry) (*recording, Search) {
	d := newDriver(code, entries...)
	s := Search{Runs: 30, Group: d.Triage.Bugs, Test: "TestStore"}
	for i := range s.Runs {
		_, err := d.Triage.Add(t.Context(), triage.RunOf(code.Seed(i+1)))
		require.NoError(t, err)
	}
	s.Repro = func(b *search.Bug) string { return "seed of " + b.Identity }
	s.Choose = func(bugs []*search.Bug) (all []*Finding) {
		for _, b := range bugs {
			all = append(all, &Finding{Bug: b, Seed: b.Failures[0].Seed})
		}
		return all
	}
	return d, s
}

func (d *recording) explain(ctx context.Context, t *testing.T, s Search) *Explained {
	t.Helper()
	e, err := d.Explain(ctx, s)
	require.NoError(t, err)
	return e
}

func TestEveryChosenBugIsExplained(t *testing.T) {
	d, s := searched(t, twoBugs)
	var stepsAtCheckpoints []int
	s.Checkpoint = func(*Explained) { stepsAtCheckpoints = append(stepsAtCheckpoints, len(d.steps)) }
	e := d.explain(t.Context(), t, s)
	require.Equal(t, slices.Concat(allSteps, allSteps), d.steps)
	require.Equal(t, []int{0, 3, 6}, slices.Compact(stepsAtCheckpoints))
	require.False(t, e.CutShort)
	require.Empty(t, e.Known)
	require.Equal(t, []search.Rate{{Step: search.WholeHunt, Runs: 30, Failed: 10}}, e.Findings[0].Recurrence.Rates)
	require.Equal(t, []string{fake.Stale.Text}, e.Findings[0].Recurrence.Others)
	e.Findings[0].Repro = "own.json"
	require.Regexp(t, `(?s)own.json.*seed of stale read.*summary of lost write\nsummary of stale read\n.*14 of 30`, e.String())
	e.Findings[1].Err = fake.ErrBroken
	require.Contains(t, e.String(), fake.ErrBroken.Error())
}

func TestReproRecordsTheKnownFailuresOfTheOldCode(t *testing.T) {
	d, s := searched(t, twoBugs, &known.Entry{Failure: fake.Stale.Text})
	e := d.explain(t.Context(), t, s)
	require.Equal(t, []string{fake.Stale.Text}, e.Findings[0].Recurrence.Others)
	require.Contains(t, e.String(), "; needs "+string(search.Crashes))
}

func TestSightingIsSavedAndReportedOnce(t *testing.T) {
	d, s := searched(t, twoBugs)
	d.Minimize = func(context.Context, *Finding) error {
		d.Triage.Notice(fake.System{{Symptom: fake.Stuck}}.Seed(99))
		return nil
	}
	require.Equal(t, 1, strings.Count(d.explain(t.Context(), t, s).String(), "seed 99: no progress; repro: also-1.json"))
}

func TestKnownFailuresAreWrittenOnlyFromCompleteGroups(t *testing.T) {
	d, s := searched(t, twoBugs)
	s.WriteKnown = filepath.Join(t.TempDir(), "known.txt")
	e := d.explain(fake.Interrupted(), t, s)
	require.True(t, e.CutShort)
	require.NoFileExists(t, s.WriteKnown)
	require.Contains(t, e.String(), NotGrouped(s.WriteKnown))
	require.Contains(t, e.String(), "summary of stale read")

	require.Contains(t, d.explain(t.Context(), t, s).String(), "added 2 known failures")
	list, err := known.Read(s.WriteKnown)
	require.NoError(t, err)
	require.Equal(t, "TestStore", list.Entries[0].Test)
	require.Equal(t, search.Crashes, list.Entries[0].Needs)
	require.Equal(t, search.Count{Failed: 10, Runs: 30}, list.Entries[0].Rate)

	s.WriteKnown = t.TempDir()
	require.Regexp(t, `(?s)summary of lost write.*were not written`, d.explain(t.Context(), t, s).String())
}

func TestErrorOfGroupingIsReturned(t *testing.T) {
	d, s := searched(t, twoBugs)
	s.Group = func(context.Context) ([]*search.Bug, error) { return nil, fake.ErrBroken }
	_, err := d.Explain(t.Context(), s)
	require.ErrorIs(t, err, fake.ErrBroken)
}

func TestGroupingGetsAllTheTimeOnlyForKnownFailures(t *testing.T) {
	for _, file := range []string{"", filepath.Join(t.TempDir(), "known.txt")} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			start := time.Now() // on the clock of synctest
			d, s := searched(t, twoBugs)
			s.WriteKnown = file
			s.Group = func(ctx context.Context) ([]*search.Bug, error) {
				<-ctx.Done()
				return d.Triage.BugsWithoutRuns(), nil
			}
			require.True(t, d.explain(ctx, t, s).CutShort)
			require.Equal(t, file != "", time.Since(start) == time.Minute)
		})
	}
}

func TestFirstFindingGetsMostOfTheTimeButNotAll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		d, s := searched(t, twoBugs)
		var shares []time.Duration
		d.Measure = func(ctx context.Context, f *Finding) error {
			deadline, _ := ctx.Deadline()
			shares = append(shares, time.Until(deadline))
			return endless(ctx, f)
		}
		require.True(t, d.explain(ctx, t, s).CutShort)
		require.Greater(t, shares[0], shares[1])
		require.Positive(t, shares[1])
		require.Equal(t, time.Minute, shares[0]+shares[1])
	})
}
