package gotest

import (
	"context"
	"fmt"
	"math"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/host/guest"
	"lightcone/internal/search"
	"lightcone/internal/text/progress"
)

// surveyOf plans three tests, and lets the first seeds of some of them end.
func surveyOf(o Options, ended int) (*survey, *pkg) {
	p := &pkg{tests: []string{"TestA", "TestB", "TestC"}}
	s := &session{Options: o, packages: []*pkg{p}}
	s.plan(p)
	p.untried = 0
	for _, e := range p.series[:ended] {
		e.ended = 1
		e.shareable = true
		e.closed = true
		e.constant = true
	}
	return &survey{session: s, open: append([]*series{}, p.series...)}, p
}

func TestSequencesWaitForRunningSeedsUnderFailFast(t *testing.T) {
	v, _ := surveyOf(Options{Runs: 5, FailFast: true}, 3)
	parallel := v.pick(false)
	require.Equal(t, inParallel, parallel.grouping)
	parallel.running = 1
	require.Nil(t, v.pick(false))
	parallel.running = 0
	parallel.closed = true
	require.Equal(t, inSequence, v.pick(false).grouping)
}

func TestSummaryNamesATestThatMissedSharedRuns(t *testing.T) {
	v, p := surveyOf(Options{Runs: 5}, 2)
	_, tests := p.series[len(p.series)-1].take(1)
	require.Equal(t, []string{"TestA", "TestB"}, tests)
	slow := p.series[2]
	slow.ended = 5
	slow.shareable = true
	require.Contains(t, v.costs(v.packages), "with other tests: TestC\n")
}

func TestParallelTestWaitsForItsOnlyPossiblePartner(t *testing.T) {
	_, p := surveyOf(Options{Runs: 5}, 2)
	together := p.series[len(p.tests)]
	p.series[0].parallel = true
	require.False(t, together.isReady())
	p.series[1].parallel = true
	require.True(t, together.isReady())
}

func TestSequenceWithoutTestsEndsAnEndlessSeries(t *testing.T) {
	_, p := surveyOf(Options{}, 0)
	sequence := p.series[len(p.series)-1]
	for range firstRepeat + 1 {
		sequence.take(1)
	}
	require.True(t, sequence.isDone())
}

// suite is a package whose tests only take time. Its surveys run on a fake clock.
type suite struct {
	costs     []time.Duration // of each test
	failsFrom time.Duration   // if not 0, the first test fails from this time on
}

// surveyed is what a survey has done with a suite.
type surveyed struct {
	seeds     []uint64 // for each test
	sequences []uint64 // the seeds that had one
	lead      uint64   // the most seeds that a test had while another had none
	took      time.Duration
}

func (u suite) survey(t *testing.T, o Options) (did surveyed) {
	synctest.Test(t, func(t *testing.T) {
		p := &pkg{}
		for i := range u.costs {
			p.tests = append(p.tests, fmt.Sprint("Test", i))
		}
		o.FirstSeed = 1
		o.Workers = 1
		ctx := t.Context()
		if o.Budget > 0 {
			var cancel func()
			ctx, cancel = context.WithTimeout(ctx, o.Budget)
			defer cancel()
		}
		began := time.Now()
		did.seeds = make([]uint64, len(u.costs))
		v := &survey{session: &session{Options: o, packages: []*pkg{p}, progress: &progress.Line{Out: t.Output()}}}
		v.try = func(ctx context.Context, k *task) {
			defer func() { k.used = time.Since(k.began) }()
			in := &execution{Result: guest.Result{Varied: true}, job: guest.Job{Seed: k.n + 1}, log: parseLog("")}
			var all []*outcome
			for _, name := range k.unit.tests {
				select {
				case <-ctx.Done():
					return
				case <-time.After(u.costs[slices.Index(p.tests, name)]):
				}
				all = append(all, &outcome{test: name, status: passed, in: in})
			}
			if u.failsFrom > 0 && time.Since(began) >= u.failsFrom && all[0].test == p.tests[0] {
				all[0].status = failed
			}
			k.tried = &search.Tried{Run: search.Run{Outcome: &search.Outcome{Detail: all}}}
			if k.grouping == inSequence {
				did.sequences = append(did.sequences, k.n+1)
				return
			}
			if slices.Contains(did.seeds, 0) {
				did.lead = slices.Max(did.seeds)
			}
			did.seeds[slices.Index(p.tests, k.tests[0])]++
		}
		require.NoError(t, v.run(ctx))
		did.took = time.Since(began)
	})
	return did
}

// lightTests returns the costs of n tests that take 10 ms.
func lightTests(n int) []time.Duration {
	return slices.Repeat([]time.Duration{10 * time.Millisecond}, n)
}

func TestWhichSeedsHaveSequences(t *testing.T) {
	u := suite{costs: lightTests(3)}
	require.Equal(t, []uint64{1, 2, 3, 6, 11, 16}, u.survey(t, Options{Runs: 20}).sequences)
	require.Empty(t, u.survey(t, Options{Runs: 20, NoOrders: true}).sequences)
	require.Empty(t, u.survey(t, Options{Runs: 1}).sequences)
}

func TestSequencesKeepTheirShareInAHunt(t *testing.T) {
	for name, c := range map[string]struct {
		costs []time.Duration
		share float64
	}{
		"one test, which can only be repeated": {lightTests(1), 1.0 / 20},
		"many tests":                           {lightTests(40), 1.0/5 + 1.0/20},
		"a heavy test":                         {append(lightTests(10), 100*time.Millisecond), 1.0/5 + 1.0/20},
	} {
		did := suite{costs: c.costs}.survey(t, Options{Hunt: time.Minute})
		require.InDelta(t, c.share*float64(slices.Min(did.seeds)), len(did.sequences), 3, name)
	}
}

func TestEveryTestEndsOneSeedBeforeAnyGetsMany(t *testing.T) {
	const s = time.Second
	for name, costs := range map[string][]time.Duration{
		"a heavy test first":     append([]time.Duration{75 * s}, lightTests(20)...),
		"a heavy test last":      append(lightTests(20), 75*s),
		"three heavy tests":      append(lightTests(20), 25*s, 25*s, 25*s),
		"among costly tests":     append(slices.Repeat([]time.Duration{s}, 20), 60*s),
		"a budget that suffices": append(lightTests(20), 6*s),
	} {
		did := suite{costs: costs}.survey(t, Options{Runs: 1000, Budget: 100 * s})
		require.NotContains(t, did.seeds, uint64(0), name)
		require.LessOrEqual(t, did.lead, uint64(5), name)
	}
}

func TestEndlessTestLeavesOthersSomeSeeds(t *testing.T) {
	did := suite{costs: []time.Duration{math.MaxInt64, time.Second / 10, 20 * time.Second}}.survey(t, Options{Runs: 20, Budget: 100 * time.Second})
	require.Equal(t, uint64(5), did.seeds[1])
	require.Positive(t, did.seeds[2])
}

func TestTimeIsKeptOnlyForAFailure(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct{ failsFrom, want time.Duration }{
		"no failure":       {0, 100 * s},
		"an early failure": {s, 70 * s},
		"a late failure":   {80 * s, 80 * s},
	} {
		did := suite{costs: lightTests(3), failsFrom: c.failsFrom}.survey(t, Options{Runs: 1e6, Budget: 100 * s})
		require.InDelta(t, c.want.Seconds(), did.took.Seconds(), 0.2, name)
	}
}
