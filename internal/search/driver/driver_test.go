package driver

import (
	"context"
	"fmt"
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
	"lightcone/internal/text/progress"
)

// recording is a driver whose steps only note that they were taken.
type recording struct {
	*Driver
	steps []string
}

func newDriver(code fake.System, entries ...*known.Entry) *recording {
	d := &recording{Driver: &Driver{Name: "TestStore"}}
	d.Triage = triage.New(code.Search(), &known.List{Entries: entries}, &known.Matches{}, triage.Limits{Passes: 100, Failures: 100})
	step := func(name string) func(context.Context, *Finding) error {
		return func(ctx context.Context, _ *Finding) error {
			d.steps = append(d.steps, name)
			return ctx.Err()
		}
	}
	d.Minimize = step("minimize")
	d.Measure = step("measure")
	d.Report = func(_ context.Context, f *Finding) error {
		d.steps = append(d.steps, "report")
		f.Summary = "summary of " + f.Recurrence.Failure
		return nil
	}
	d.Save = func(f *Finding) { f.Repro = f.Stem() + ".json" }
	return d
}

var allSteps = []string{"minimize", "measure", "report"}

func broken(context.Context, *Finding) error { return fake.ErrBroken }

func examine(ctx context.Context, d *recording) *Finding {
	f := findingOf(search.Run{}, fake.Lost, "")
	d.Examine(ctx, f)
	return f
}

func TestFindingIsReportedWithOrWithoutTime(t *testing.T) {
	for _, ctx := range []context.Context{t.Context(), fake.Interrupted()} {
		d := newDriver(nil)
		f := examine(ctx, d)
		require.Equal(t, allSteps, d.steps)
		require.Equal(t, "summary of lost write", f.Text())
		require.Equal(t, ctx.Err() != nil, f.CutShort)
	}
}

func TestErrorOfAStepEndsTheExamination(t *testing.T) {
	for _, ctx := range []context.Context{t.Context(), fake.Interrupted()} {
		for i := range allSteps {
			d := newDriver(nil)
			hooks := []*func(context.Context, *Finding) error{&d.Minimize, &d.Measure, &d.Report}
			*hooks[i] = broken
			require.Equal(t, fake.ErrBroken.Error(), examine(ctx, d).Text())
			require.Len(t, d.steps, i)
		}
	}
}

func TestEndlessMinimizingLeavesTimeToMeasure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		d := newDriver(nil)
		d.Minimize = endless
		d.Measure = func(ctx context.Context, _ *Finding) error {
			require.NoError(t, ctx.Err())
			return nil
		}
		f := examine(ctx, d)
		require.NoError(t, f.Err)
		require.True(t, f.CutShort)
	})
}

func endless(ctx context.Context, _ *Finding) error {
	<-ctx.Done()
	return fmt.Errorf("stopped: %w", ctx.Err())
}

func TestFilesGetDistinctNames(t *testing.T) {
	var taken []string
	for range 3 {
		taken = append(taken, FreePath((&Finding{Seed: 7}).Stem(), func(path string) bool { return !slices.Contains(taken, path) }))
	}
	require.Equal(t, []string{"seed-7", "seed-7-2", "seed-7-3"}, taken)
}

func TestEachIdentityIsAnnouncedOnce(t *testing.T) {
	var out strings.Builder
	d := newDriver(nil)
	d.Progress = &progress.Line{Out: &out}
	for seed, s := range []search.Symptom{fake.Lost, fake.Lost, fake.Stale} {
		d.Announce(search.Failure{Seed: uint64(seed), Symptom: s})
	}
	require.Equal(t, "TestStore: seed 0 failed: lost write\nTestStore: seed 2 failed: stale read\n", out.String())
}
