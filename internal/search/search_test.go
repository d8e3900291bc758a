package search

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/rerun"
	"lightcone/sim"
)

// fake is a system whose outcomes come from a function.
type fake struct {
	traits Traits
	run    func(Trial) *Outcome
}

func (f fake) Traits(Trial) Traits                              { return f.traits }
func (f fake) Run(_ context.Context, t Trial) (*Outcome, error) { return f.run(t), nil }

func failedIf(failed bool, o *Outcome) *Outcome {
	if failed {
		o.Verdict = sim.Violation
		o.Symptom = "broken"
	}
	return o
}

// crashes returns a trial in which node i crashes at time i+1.
func crashes(n int) Trial {
	t := Trial{Seed: 1}
	for i := range n {
		t.Faults = append(t.Faults, sim.At{Time: sim.Time(i + 1), Action: sim.Crash{Node: sim.NodeID(i)}})
	}
	return t
}

func crashed(faults sim.Schedule) (nodes []sim.NodeID) {
	for _, e := range faults {
		nodes = append(nodes, e.Action.(sim.Crash).Node)
	}
	return nodes
}

// failsWith returns a system that fails if all of the nodes crash.
func failsWith(nodes ...sim.NodeID) fake {
	return fake{run: func(t Trial) *Outcome {
		spared := func(n sim.NodeID) bool { return !slices.Contains(crashed(t.Faults), n) }
		return failedIf(!slices.ContainsFunc(nodes, spared), &Outcome{Faults: t.Faults})
	}}
}

func TestMinimizingDoesNotDependOnTheNumberOfWorkers(t *testing.T) {
	var runs []int
	for _, workers := range []int{1, 2, 7} {
		s := Search{System: failsWith(3, 17, 30), Workers: workers}
		m, err := s.Minimize(t.Context(), crashes(40), "broken", Limits{})
		require.NoError(t, err)
		require.Equal(t, []sim.NodeID{3, 17, 30}, crashed(m.Best.Trial.Faults))
		runs = append(runs, m.Runs)
	}
	require.Len(t, slices.Compact(runs), 1)
}

func TestMinimizingRunsNoCandidateTwice(t *testing.T) {
	seen := map[string]int{}
	system := fake{run: func(trial Trial) *Outcome {
		o := failsWith(2, 9, 11).run(trial)
		if o.Symptom == "" {
			seen[fmt.Sprint(trial.Faults)]++
		}
		return o
	}}
	_, err := (&Search{System: system, Workers: 1}).Minimize(t.Context(), crashes(16), "broken", Limits{})
	require.NoError(t, err)
	require.NotEmpty(t, seen)
	for candidate, times := range seen {
		require.Equal(t, 1, times, candidate)
	}
}

func TestMinimizingFindsASingleFaultThatRemovalsAloneWouldMiss(t *testing.T) {
	system := fake{run: func(trial Trial) *Outcome {
		nodes := crashed(trial.Faults)
		return failedIf(len(nodes) == 9 || slices.Equal(nodes, []sim.NodeID{4}), &Outcome{Faults: trial.Faults})
	}}
	m, err := (&Search{System: system}).Minimize(t.Context(), crashes(9), "broken", Limits{})
	require.NoError(t, err)
	require.Equal(t, []sim.NodeID{4}, crashed(m.Best.Trial.Faults))
}

func TestMinimizingKeepsToItsBudget(t *testing.T) {
	m, err := (&Search{System: failsWith(3, 17, 30)}).Minimize(t.Context(), crashes(40), "broken", Limits{Budget: 10})
	require.NoError(t, err)
	require.Equal(t, 10, m.Runs)
	require.True(t, m.Best.Outcome.Shows("broken"))
}

func TestMinimizingKeepsToItsLimitOnEvents(t *testing.T) {
	const eventsPerRun = 100_000
	system := fake{run: func(trial Trial) *Outcome {
		o := failsWith(3, 17, 30).run(trial)
		o.Events = eventsPerRun
		return o
	}}
	m, err := (&Search{System: system}).Minimize(t.Context(), crashes(40), "broken", Limits{Events: 10 * eventsPerRun})
	require.NoError(t, err)
	require.Equal(t, 10, m.Runs)
	require.EqualValues(t, 10*eventsPerRun, m.Events)
	require.False(t, m.IsFinished)
}

func TestInterruptedMinimizingReturnsTheBestSoFar(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	stopAtFirstGain := func(_ int, best *Minimized) {
		if best != nil && len(best.Best.Trial.Faults) < 40 {
			cancel()
		}
	}
	m, err := (&Search{System: failsWith(3)}).Minimize(ctx, crashes(40), "broken", Limits{Progress: stopAtFirstGain})
	require.NoError(t, err)
	require.Len(t, m.Best.Trial.Faults, 20)
}

func TestATrialThatPassesCannotBeMinimized(t *testing.T) {
	_, err := (&Search{System: failsWith(50)}).Minimize(t.Context(), crashes(4), "broken", Limits{})
	require.ErrorIs(t, err, ErrNotReproduced)
}

func TestAFailureThatDoesNotRepeatIsReported(t *testing.T) {
	var calls atomic.Uint64
	s := Search{System: fake{run: func(Trial) *Outcome { return failedIf(true, &Outcome{Digest: calls.Add(1)}) }}}
	results := slices.Collect(s.Seeds(t.Context(), Seeds{First: 1, Last: 5}))
	require.Len(t, results, 5)
	for _, r := range results {
		require.NotNil(t, r.Mismatch)
	}
	_, err := s.Minimize(t.Context(), crashes(2), "broken", Limits{})
	_, differs := errors.AsType[*rerun.Mismatch](err)
	require.True(t, differs, err)
}

func TestSeedsResumeAfterThoseThatHaveRun(t *testing.T) {
	s := Search{System: failsWith(0)}
	var seeds []uint64
	for r := range s.Seeds(t.Context(), Seeds{First: 10, Last: 14, Skip: 3}) {
		seeds = append(seeds, r.Seed)
	}
	require.Equal(t, []uint64{13, 14}, seeds)
	require.Empty(t, slices.Collect(s.Seeds(t.Context(), Seeds{First: 10, Last: 14, Skip: 5})))
}

func TestStatusNamesTheSeedThatIsStuck(t *testing.T) {
	status := &Status{}
	var whileStuck string
	system := fake{run: func(trial Trial) *Outcome {
		if trial.Seed == 4 {
			whileStuck = status.String()
		}
		return failedIf(trial.Seed == 2, &Outcome{})
	}}
	s := Search{System: system, Workers: 1, Status: status}
	for range s.Seeds(t.Context(), Seeds{First: 1, Last: 5}) {
	}
	require.Equal(t, "  finished seeds: 1..3\n  failed seeds:   2\n  running seeds:  4\n", whileStuck)
}

func TestTallyDoesNotDependOnHowSeedsAreSplit(t *testing.T) {
	tally := func(first, last uint64) *Tally {
		var sum Tally
		for seed := first; seed <= last; seed++ {
			o := &Outcome{Digest: seed * seed, Events: seed, Symptom: []string{"", "lost", "stale"}[seed%3]}
			sum.Add(seed, o, map[string]bool{"late": seed == 50, "never": false})
		}
		return &sum
	}
	whole := tally(1, 60)
	for cut := range uint64(61) {
		parts := tally(1, cut)
		parts.Append(tally(cut+1, 60))
		require.Equal(t, whole, parts, "cut after seed %d", cut)
	}
	require.Equal(t, 40, whole.Failed())
	require.Equal(t, []string{"never"}, whole.NotReached())
	require.Len(t, Group(whole.Failures)[0].Seeds(), 20)
}

func TestTheCriticalEventIsTheOneThatDecidesTheFailure(t *testing.T) {
	var times []sim.Time
	for i := range 100 {
		times = append(times, sim.Time(10*i))
	}
	for _, deciding := range []sim.Time{0, 370, 990} {
		// An unlikely choice at one moment dooms the run. A rerun makes it only if it branches later.
		system := fake{Traits{Reseed: true}, func(trial Trial) *Outcome {
			return failedIf(trial.Branches[0].Time > deciding, &Outcome{})
		}}
		curve, err := (&Search{System: system}).Critical(t.Context(), Run{Outcome: &Outcome{}}, "broken", times)
		require.NoError(t, err)
		require.Equal(t, deciding, curve.Odds[curve.Step].Time)
		require.Contains(t, curve.Says("the choice"), "fail 20 times in 20, up from 0 just before")
	}
}

func TestAFailureThatIsCertainHasNoCriticalEvent(t *testing.T) {
	system := fake{Traits{Reseed: true}, func(Trial) *Outcome { return failedIf(true, &Outcome{}) }}
	curve, err := (&Search{System: system}).Critical(t.Context(), Run{Outcome: &Outcome{}}, "broken", []sim.Time{1, 2, 3})
	require.NoError(t, err)
	require.Contains(t, curve.Says(""), "No critical event")
}
