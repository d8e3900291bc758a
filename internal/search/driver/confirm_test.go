package driver

import (
	"context"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	"lightcone/internal/search/known"
	fake "lightcone/internal/search/searchtest"
	"lightcone/sim"
)

// Each step of a case has seeds of its own, so that a bug can be planted in a single step.
const (
	exactSeed  = 1
	listedSeed = 2
	freshSeed  = 10_000
	huntSeed   = 20_000
)

func seedTrial(seed uint64) (search.Trial, error) { return search.Trial{Seed: seed}, nil }

// lostWrite returns a case for changed code. The old code lost a write in half of its runs, and the saved run has only a crash.
func lostWrite(code fake.System) Case {
	s := code.Search()
	faults := sim.Schedule{fake.Crash}
	exact := code.Try(search.Trial{Seed: exactSeed, Edited: true, Faults: faults, MessageFaults: []sim.MessageName{}})
	rates := []search.Rate{{Step: search.SameSettings, Runs: 60, Failed: 30}, {Step: search.WholeHunt, Runs: 60, Failed: 30}}
	return Case{
		Name:       "case",
		Search:     s,
		Exact:      exact,
		Faults:     faults,
		Failures:   exact.Outcome.Symptoms(),
		Recurrence: &search.Recurrence{Failure: fake.Lost.Text, Seeds: []uint64{listedSeed}, Rates: rates},
		SeedTrial:  seedTrial,
		Fresh:      []search.Step{{Kind: search.SameSettings, Runs: s.From(freshSeed, seedTrial)}},
		Hunt:       s.From(huntSeed, seedTrial),
	}
}

func (d *recording) confirm(t *testing.T, c Case) *Confirmation {
	t.Helper()
	result, err := d.Confirm(t.Context(), c)
	require.NoError(t, err)
	return result
}

func TestFixIsConfirmedInWideningSteps(t *testing.T) {
	d := newDriver(nil)
	result := d.confirm(t, lostWrite(nil))
	require.Equal(t, sim.Pass, result.Verdict())
	require.Nil(t, result.Lead)
	require.Empty(t, d.steps)
	var kinds []search.StepKind
	for _, step := range result.Steps {
		kinds = append(kinds, step.Now.Step)
	}
	require.Equal(t, []search.StepKind{search.ExactRun, search.FailingSeeds, search.SameSettings, search.WholeHunt}, kinds)
}

func TestEveryStepFindsAFailureThatRemains(t *testing.T) {
	for _, seed := range []uint64{exactSeed, listedSeed, freshSeed, huntSeed} {
		code := fake.System{{Symptom: fake.Lost, Only: seed}}
		c := lostWrite(code)
		c.Doubt = func(*search.Rechecked) string { return "a doubt must not soften a failure" }
		steps := allSteps
		if seed == exactSeed { // that run is minimal already
			steps = []string{"report"}
		}

		d := newDriver(code)
		result := d.confirm(t, c)
		require.Equal(t, search.StillFailing, result.Answer)
		require.Equal(t, seed, result.Lead.Seed)
		require.Equal(t, "case-again.json", result.Lead.Repro)
		require.Regexp(t, `(?s)^still failing.*summary of lost write$`, result.String())
		require.Equal(t, steps, d.steps)

		d = newDriver(code)
		require.ErrorContains(t, d.CheckKept(t.Context(), c), "summary of lost write")
		require.Equal(t, steps, d.steps)
	}
}

func TestExactRunIsExaminedOnRequest(t *testing.T) {
	code := fake.System{{Symptom: fake.Lost}}
	c := lostWrite(code)
	c.ExaminesExact = true
	d := newDriver(code)
	d.confirm(t, c)
	require.Equal(t, allSteps, d.steps)
}

func TestWeakEvidenceConfirmsNoFix(t *testing.T) {
	for name, weaken := range map[string]func(*Case){
		"few runs":       func(c *Case) { c.Effort.Runs = 2 },
		"no rates":       func(c *Case) { c.Recurrence.Rates = nil },
		"unchecked runs": func(c *Case) { c.Inspect = func(o *search.Outcome) { o.Untested = true } },
		"a doubt":        func(c *Case) { c.Doubt = func(*search.Rechecked) string { return "a longer timeout" } },
	} {
		t.Run(name, func(t *testing.T) {
			c := lostWrite(nil)
			c.Doubt = func(*search.Rechecked) string { return "" }
			require.Equal(t, sim.Pass, newDriver(nil).confirm(t, c).Verdict())
			weaken(&c)
			result := newDriver(nil).confirm(t, c)
			require.Equal(t, sim.Undecided, result.Verdict())
			require.NotEmpty(t, result.Reason)
		})
	}
	result, err := newDriver(nil).Confirm(fake.Interrupted(), lostWrite(nil))
	require.NoError(t, err)
	require.Equal(t, sim.Undecided, result.Verdict())
}

func TestHooksSeeEveryRun(t *testing.T) {
	var inspected, announced int
	c := lostWrite(nil)
	c.Fresh = append(c.Fresh, search.Step{Kind: search.SameFaults, Runs: c.Hunt})
	c.Effort.Runs = 3
	c.Effort.Progress = func(search.Progress) { announced++ }
	c.Inspect = func(*search.Outcome) { inspected++ }
	newDriver(nil).confirm(t, c)
	require.Equal(t, 1+3*3, inspected, "the listed seed, and three steps")
	require.Greater(t, announced, inspected, "the exact run too")
}

func TestOnlySomeOtherFailuresCountAgainstAFix(t *testing.T) {
	for name, test := range map[string]struct {
		symptom                         search.Symptom
		seed                            uint64
		countsLiveness, isOld, isListed bool
		want                            sim.Verdict
	}{
		"new safety":                    {symptom: fake.Stale, seed: huntSeed, want: sim.Violation},
		"old safety":                    {symptom: fake.Stale, seed: huntSeed, isOld: true},
		"known safety":                  {symptom: fake.Stale, seed: exactSeed, isListed: true},
		"new liveness":                  {symptom: fake.Stuck, seed: huntSeed},
		"new liveness that counts":      {symptom: fake.Stuck, seed: huntSeed, countsLiveness: true, want: sim.Violation},
		"old liveness that would count": {symptom: fake.Stuck, seed: huntSeed, countsLiveness: true, isOld: true},
		"new liveness in the exact run": {symptom: fake.Stuck, seed: exactSeed, want: sim.Violation},
		"old liveness in the exact run": {symptom: fake.Stuck, seed: exactSeed, isOld: true},
	} {
		t.Run(name, func(t *testing.T) {
			code := fake.System{{Symptom: test.symptom, Only: test.seed}}
			c := lostWrite(code)
			c.CountsLiveness = test.countsLiveness
			if test.isOld {
				c.Recurrence.Others = []string{test.symptom.Text}
			}
			d := newDriver(code)
			if test.isListed {
				d = newDriver(code, &known.Entry{Failure: test.symptom.Text})
			}
			result := d.confirm(t, c)
			require.Equal(t, test.want, result.Verdict())
			require.Equal(t, test.want != sim.Pass, result.Lead != nil)
			if !test.isListed {
				require.Equal(t, test.symptom, result.Different[0].Symptom)
				require.Equal(t, "case-other-1.json", result.Others[0].Repro)
			}
		})
	}
}

func TestLeadIsTheSavedFailureOrElseTheFirstRegression(t *testing.T) {
	code := fake.System{{Symptom: fake.Stuck, Only: exactSeed}, {Symptom: fake.Stale, Only: listedSeed}}
	require.Equal(t, fake.Stuck, newDriver(code).confirm(t, lostWrite(code)).Lead.Symptom)
	code = append(code, fake.Bug{Symptom: fake.Lost, Only: huntSeed})
	require.Equal(t, fake.Lost, newDriver(code).confirm(t, lostWrite(code)).Lead.Symptom)
}

func TestKnownEntryExcusesOnlyAnotherBug(t *testing.T) {
	for name, test := range map[string]struct {
		needs   search.Class // of the entry, and of a lost write that the hunt finds
		edit    func(*Case)
		excused bool
	}{
		"any fault":             {},
		"no fault":              {needs: search.NoFault},
		"the saved fault":       {needs: search.Crashes},
		"another fault":         {needs: search.Pauses, excused: true},
		"no saved lost message": {needs: search.NetworkFaults, excused: true},
		"the recorded need":     {needs: search.Pauses, edit: func(c *Case) { c.Recurrence.Needs = search.Pauses }},
		"a fault not reached":   {needs: search.Pauses, edit: func(c *Case) { c.Faults = append(c.Faults, fake.Pause) }},
		"a fault not listed":    {needs: search.Crashes, edit: func(c *Case) { c.Faults = nil }},
		"all message faults":    {needs: search.NetworkFaults, edit: func(c *Case) { c.Exact.Trial.MessageFaults = nil }},
		"a message not sent":    {needs: search.NetworkFaults, edit: func(c *Case) { c.Exact.Trial.MessageFaults = []sim.MessageName{{}} }},
	} {
		t.Run(name, func(t *testing.T) {
			code := fake.System{{Symptom: fake.Lost, Only: huntSeed}}
			if test.needs != search.NoFault {
				code[0].Needs = test.needs
			}
			c := lostWrite(code)
			if test.edit != nil {
				test.edit(&c)
			}
			want := search.StillFailing
			if test.excused {
				want = search.NotFoundAgain
			}
			require.Equal(t, want, newDriver(code, &known.Entry{Failure: fake.Lost.Text, Needs: test.needs}).confirm(t, c).Answer)
		})
	}
}

func TestFailuresOfOneRunAreExcusedSeparately(t *testing.T) {
	code := fake.System{{Symptom: fake.Stale}, {Symptom: fake.Lost}}
	d := newDriver(code, &known.Entry{Failure: fake.Stale.Text})
	result := d.confirm(t, lostWrite(code))
	require.Equal(t, search.StillFailing, result.Answer)
	require.Empty(t, result.Others)
	require.EqualError(t, d.CheckKept(t.Context(), lostWrite(code)), "summary of lost write")
}

func TestHalfFixGetsNewRates(t *testing.T) {
	code := fake.System{{Symptom: fake.Lost, Only: huntSeed}}
	d := newDriver(code)
	rates := d.confirm(t, lostWrite(code)).Lead.Recurrence.Rates
	require.Len(t, rates, 1, "Measure replaces all rates but that of the hunt")
	require.Equal(t, 1, rates[0].Failed)
	d.Measure = nil
	require.Len(t, d.confirm(t, lostWrite(code)).Lead.Recurrence.Rates, 2)
}

func TestOnlyAMinimizedRecurrenceIsComparedWithTheRepro(t *testing.T) {
	needsMore := func(bug fake.Bug, minimize func(context.Context, *Finding) error) string {
		c := lostWrite(fake.System{bug})
		c.NeedsMore = func(context.Context, *Finding) string { return "more" }
		d := newDriver(nil)
		d.Minimize = minimize
		return d.confirm(t, c).NeedsMore
	}
	rarer := fake.Bug{Symptom: fake.Lost, Only: huntSeed}
	require.Equal(t, "more", needsMore(rarer, nil))
	require.Empty(t, needsMore(fake.Bug{Symptom: fake.Lost}, nil))
	require.Empty(t, needsMore(fake.Bug{Symptom: fake.Stale}, nil))
	require.Empty(t, needsMore(rarer, broken))
	require.Empty(t, needsMore(rarer, func(_ context.Context, f *Finding) error {
		f.CutShort = true
		return nil
	}))
}

func TestCheckpointsHaveTheVerdictOfTheirMoment(t *testing.T) {
	for _, symptom := range []search.Symptom{fake.Lost, fake.Stuck} {
		var checkpoints []func() *Confirmation
		c := lostWrite(fake.System{{Symptom: symptom, Only: exactSeed}})
		c.Checkpoint = func(soFar func() *Confirmation) { checkpoints = append(checkpoints, soFar) }
		newDriver(nil).confirm(t, c)
		require.Equal(t, sim.Undecided, checkpoints[0]().Verdict())
		require.Equal(t, sim.Violation, checkpoints[len(checkpoints)-1]().Verdict())
	}
}

func TestKeptCase(t *testing.T) {
	for name, test := range map[string]struct {
		bug      fake.Bug
		edit     func(*Case)
		isListed bool
		fails    bool
	}{
		"known":                      {bug: fake.Bug{Symptom: fake.Lost}, isListed: true},
		"another failure of the run": {bug: fake.Bug{Symptom: fake.Stuck, Only: exactSeed}, fails: true},
		"one that does not count":    {bug: fake.Bug{Symptom: fake.Stuck}, edit: func(c *Case) { c.Failures = nil }},
		"another failure elsewhere":  {bug: fake.Bug{Symptom: fake.Stale, Only: freshSeed}},
		"in the 20th run":            {bug: fake.Bug{Symptom: fake.Lost, Only: freshSeed + 19}, fails: true},
		"in the 21st run":            {bug: fake.Bug{Symptom: fake.Lost, Only: freshSeed + 20}},
		"with more effort":           {bug: fake.Bug{Symptom: fake.Lost, Only: freshSeed + 20}, edit: func(c *Case) { c.Effort.Runs = 21 }, fails: true},
		"too few runs to confirm":    {bug: fake.Bug{Symptom: fake.Lost, Only: freshSeed + 1}, edit: func(c *Case) { c.Effort.Runs = 1 }},
		"only the exact run passes":  {bug: fake.Bug{Symptom: fake.Lost, Every: 2}, edit: func(c *Case) { c.Fresh = nil }},
		"only the exact run fails":   {bug: fake.Bug{Symptom: fake.Lost}, edit: func(c *Case) { c.Fresh = nil }, fails: true},
		"seeds cannot be repeated":   {bug: fake.Bug{Symptom: fake.Lost, Only: listedSeed}, edit: func(c *Case) { c.SeedTrial = nil }},
		"no hunt":                    {bug: fake.Bug{Symptom: fake.Lost, Only: huntSeed}, edit: func(c *Case) { c.Hunt = nil }},
	} {
		t.Run(name, func(t *testing.T) {
			code := fake.System{test.bug}
			c := lostWrite(code)
			if test.edit != nil {
				test.edit(&c)
			}
			d := newDriver(code)
			if test.isListed {
				d = newDriver(code, &known.Entry{Failure: test.bug.Symptom.Text})
			}
			err := d.CheckKept(t.Context(), c)
			require.Equal(t, test.fails, err != nil, "%v", err)
		})
	}
}

func TestOnlyTheKeptRunNeedsNoNewFile(t *testing.T) {
	d := newDriver(nil)
	d.Report = func(_ context.Context, f *Finding) error { return fmt.Errorf("saved: %v", f.IsSaved) }
	require.EqualError(t, d.CheckKept(t.Context(), lostWrite(fake.System{{Symptom: fake.Lost}})), "saved: true")

	oneStep := lostWrite(fake.System{{Symptom: fake.Lost, Only: freshSeed}})
	oneStep.SeedTrial = nil
	require.ErrorContains(t, d.CheckKept(t.Context(), oneStep), "saved: false")
}

func TestRunThatCannotBeMadeIsAnError(t *testing.T) {
	// The first bug breaks a step. The second needs a rerun to match the entry, and the driver's reruns all break.
	for _, bug := range []fake.Bug{{Breaks: true, Only: freshSeed}, {Symptom: fake.Lost, Only: exactSeed}} {
		d := newDriver(fake.System{{Breaks: true}}, &known.Entry{Failure: fake.Lost.Text, Needs: search.Crashes})
		c := lostWrite(fake.System{bug})
		_, err := d.Confirm(t.Context(), c)
		require.ErrorIs(t, err, fake.ErrBroken)
		require.ErrorIs(t, d.CheckKept(t.Context(), c), fake.ErrBroken)
	}
}
