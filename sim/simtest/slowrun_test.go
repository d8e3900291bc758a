package simtest

import (
	"context"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/internal/text/progress"
	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/property"
)

// The tests of this file pass time on the fake clock of package synctest.

// screen collects what a hunt prints before its report.
type screen struct {
	mu   sync.Mutex
	text strings.Builder
}

func (s *screen) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(p)
}

func (s *screen) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.String()
}

// watchedHunt returns a serial hunt of the counters with one invariant, and the screen of its line of progress.
func watchedHunt(t *testing.T, holds func(sim.View) bool, r harness.Request) (*hunt, *screen) {
	h, err := newHunt(&fakeT{name: "TestHunt"}, counters(invariant(holds)), HuntOptions{Serial: true, Events: smallBudget}, r)
	require.NoError(t, err)
	out := &screen{}
	h.driver.Progress = &progress.Line{Out: out}
	return h, out
}

// verdictAtTimeout returns the verdict of a hunt whose search has 30 seconds, and what it has printed. Each step takes some time.
func verdictAtTimeout(t *testing.T, stepTime func(sim.View) time.Duration, r harness.Request) (verdict, printed string) {
	h, out := watchedHunt(t, func(v sim.View) bool {
		time.Sleep(stepTime(v))
		return true
	}, r)
	defer h.driver.Progress.Start()()
	h.driver.Step("running seeds")
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	tally, _, err := h.runSeeds(ctx, 1)
	require.NoError(t, err)
	require.Positive(t, tally.Runs)
	err = h.pass(tally, true)
	require.Error(t, err)
	return err.Error(), out.String()
}

// stuckAt returns a step time that keeps growing in one seed, as it does if one message grows without end.
func stuckAt(seed uint64) func(sim.View) time.Duration {
	return func(v sim.View) time.Duration {
		if v.Seed() != seed {
			return 0
		}
		return time.Duration(v.Events()) * 10 * time.Millisecond
	}
}

func TestStuckRunIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		verdict, printed := verdictAtTimeout(t, stuckAt(3), harness.Request{})
		require.Contains(t, printed, "running seeds: 2 runs; seed 3 has been running for 10s")
		require.Regexp(t, `^undecided: .*\n +seed 3 had been running for 30.*\n +replay: go test .* --sim.seed=3`, verdict)
		require.NotContains(t, verdict, "-timeout 0")
	})
}

func TestAdvancingHuntAdvisesALongerTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		verdict, _ := verdictAtTimeout(t, func(v sim.View) time.Duration {
			if v.Events() == 5 {
				return time.Second
			}
			return 0
		}, harness.Request{})
		require.Contains(t, verdict, "add -timeout 0")
	})
}

func TestStuckRunLeavesATimedHuntUndecided(t *testing.T) {
	long.Only(t, "a timed hunt passes at the timeout only after its first long runs")
	synctest.Test(t, func(t *testing.T) {
		verdict, _ := verdictAtTimeout(t, stuckAt(50), harness.Request{Hunt: time.Hour})
		require.Contains(t, verdict, "seed 50 had been running")
	})
}

// watchWithFakeClock lets a hunt watch for slow runs, with the clock of package synctest.
func watchWithFakeClock(h *hunt) {
	h.watchSlowRuns()
	start := time.Now()
	h.slow.Clock = func() time.Duration { return time.Since(start) }
}

// sleeper is a counter whose Timeout may take some time.
type sleeper struct {
	counter
	stepTime time.Duration
}

func (s *sleeper) Timeout(env *sim.Env, tag any) {
	time.Sleep(s.stepTime)
	s.counter.Timeout(env, tag)
}

// sleeperHunt makes a hunt of eight seeds, and returns its log, what it has printed meanwhile, and its verdict.
func sleeperHunt(t *testing.T, o HuntOptions, slowSeed uint64) (log, printed string, verdict error) {
	cfg := counters(invariant(func(v sim.View) bool {
		for id := range sim.NodeID(v.Nodes()) {
			if s, isUp := v.Process(id).(*sleeper); isUp && v.Seed() == slowSeed {
				s.stepTime = 3 * time.Second // a process cannot read the seed
			}
		}
		return true
	}))
	cfg.New = func(sim.NodeID) sim.Process {
		return &sleeper{counter: counter{tick: 10 * time.Millisecond, last: lastNumber}}
	}
	f := &fakeT{name: "TestHunt"}
	h, err := newHunt(f, cfg, o, harness.Request{Runs: 8})
	require.NoError(t, err)
	watchWithFakeClock(h)
	out := &screen{}
	h.slow.Progress = &progress.Line{Out: out}
	verdict = h.searchSeeds(t.Context())
	h.logSlowdowns()
	return strings.Join(f.logs, "\n"), out.String(), verdict
}

func TestSlowRunIsAbandonedAndLeavesTheHuntUndecided(t *testing.T) {
	for _, isSerial := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			log, printed, verdict := sleeperHunt(t, HuntOptions{Serial: isSerial}, 3)
			require.ErrorContains(t, verdict, "undecided: seed 3 was too slow to finish, and was not checked\n    no failure in 7 runs")
			require.Regexp(t, `^TestHunt: seed 3 is slow, .*: Timeout of .* took 100 % of the time`, printed)
			require.Regexp(t, `^seed 3 was abandoned after 30s: Timeout of .* took 100 % of the time, in \d+ calls\n`, log)
			require.Contains(t, log, "--sim.seed=3")
		})
	}
}

func TestBugAfterASlowSeedIsFound(t *testing.T) {
	for _, slowSeed := range []uint64{1, 3} {
		synctest.Test(t, func(t *testing.T) {
			h, _ := watchedHunt(t, func(v sim.View) bool {
				if v.Seed() == slowSeed {
					time.Sleep(time.Second)
				}
				return v.Seed() != 5
			}, harness.Request{Runs: 8})
			watchWithFakeClock(h)
			_, _, err := h.runSeeds(t.Context(), 1)
			require.NoError(t, err)
			require.Equal(t, []uint64{slowSeed}, h.abandoned)
			require.Equal(t, uint64(5), h.driver.Triage.Failures()[0].Seed)
		})
	}
}

func TestViolationIsPrintedBeforeASlowReport(t *testing.T) {
	var reports []string
	for _, isSlow := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			h, out := watchedHunt(t, func(v sim.View) bool { return v.Incarnation(0) == 0 }, harness.Request{Runs: 10})
			var afterFiveSeconds string
			minimize := h.driver.Minimize
			h.driver.Minimize = step(func(ctx context.Context, f *finding) error {
				if isSlow {
					time.Sleep(5 * time.Second)
					afterFiveSeconds = out.String()
				}
				return minimize(ctx, f.Finding)
			})
			err := h.run()
			require.Error(t, err)
			reports = append(reports, err.Error())

			if isSlow {
				first := h.driver.Triage.Failures()[0]
				require.NotEmpty(t, first.Message)
				require.Contains(t, afterFiveSeconds, first.Message+"\n    replay: "+harness.ReplayLine(h.t, first.Seed))
				return
			}
			time.Sleep(time.Minute)
			require.NotContains(t, out.String(), "replay", "a quick report stands alone")
		})
	}
	require.Equal(t, reports[0], reports[1], "the clock must not change the report")
}

func TestAdviceOnARareFailureIsNeverCut(t *testing.T) {
	require.Equal(t, []string{"a", "b", "rare"}, firstAdvice([]string{"a", "b", "rare", "c"}, "rare"))
	require.Equal(t, []string{"a", "rare"}, firstAdvice([]string{"a", "rare", "c"}, "rare"))
	require.Equal(t, []string{"a", "b"}, firstAdvice([]string{"a", "b", "c"}, ""))
}

func TestOnlyTheUsersOwnPropertyIsToBeRewritten(t *testing.T) {
	require.Contains(t, cureOf(alwaysHolds()), "read only what is new")
	require.Contains(t, cureOf(property.Converges((*raft.Process).Applied)), "the function that you have passed")

	factory, err := raft.Factory(raft.Config{Servers: 3})
	require.NoError(t, err)
	supplied := kv.WithClients(sim.Config{Nodes: 3, New: factory}, kv.Clients{Progress: true}).Properties
	require.NotEmpty(t, supplied)
	for _, p := range supplied {
		require.Empty(t, cureOf(p), p.Name)
	}
}
