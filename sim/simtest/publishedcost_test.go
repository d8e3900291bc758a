//go:build unix

package simtest

import (
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/published"
	"lightcone/internal/testkit/tier"
	"lightcone/sim"
)

// This file measures the figures of docs/evidence/finding-bugs.md. make published runs it.

func needsFullTier(t *testing.T) {
	tier.OnlyFull(t, "hunts for minutes")
}

func cpuTime(t testing.TB) time.Duration {
	var usage syscall.Rusage
	require.NoError(t, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// untilFailure runs the seeds of a hunt until one fails, or until it has used some CPU time. failure is "" in that case.
func untilFailure(t *testing.T, cfg sim.Config, o HuntOptions, limit time.Duration) (failure string, runs int, cost time.Duration) {
	o.Serial = true
	start := cpuTime(t)
	h, err := newHunt(&fakeT{name: "TestHunt"}, cfg, o, harness.Request{})
	require.NoError(t, err)
	for tried := range h.search().Seeds(t.Context(), h.seeds()) {
		require.NoError(t, tried.Err)
		require.Nil(t, tried.Mismatch)
		runs++
		if tried.Outcome.Symptom != "" {
			failure = attemptOf(tried.Outcome).failure()
			break
		}
		if runs%256 == 0 && cpuTime(t)-start > limit {
			break
		}
	}
	return failure, runs, cpuTime(t) - start
}

func TestPublishedCost(t *testing.T) {
	needsFullTier(t)
	for _, b := range published.Bugs() {
		t.Run(b.Name, func(t *testing.T) { logCost(t, b.Broken, assumedBy(b)) })
	}
}

// logCost requires a failure in each of several ranges of seeds, and logs the mean cost of the first.
func logCost(t *testing.T, cfg sim.Config, o HuntOptions) {
	const starts = 10
	var total, worst time.Duration
	allRuns := 0
	for start := range uint64(starts) {
		cfg.Seed = start
		failure, runs, cost := untilFailure(t, cfg, o, 2*time.Minute)
		require.NotEmpty(t, failure, "Config.Seed %d", start)
		allRuns += runs
		total += cost
		worst = max(worst, cost)
	}
	mean := total.Seconds() / starts
	t.Logf("mean %.2f CPU s and %d runs, worst %.2f s", mean, allRuns/starts, worst.Seconds())
}

// The two bugs that the default budget may miss get as many runs as take about a CPU minute.
func TestPublishedRareBugs(t *testing.T) {
	needsFullTier(t)
	for _, b := range published.Bugs() {
		if b.Name != "vr-recovery" && b.Name != "kafka-7128" {
			continue
		}
		t.Run(b.Name, func(t *testing.T) {
			report, _ := huntWith(b.Broken, assumedBy(b), harness.Request{Runs: 150_000})
			t.Log(report)
			requireShort(t, report)
			require.Regexp(t, keySteps[b.Name], report)
			requireConfirmsOnlyTheFix(t, b, assumedBy(b), report)
		})
	}
}

func TestPublishedFixesRaiseNoAlarm(t *testing.T) {
	needsFullTier(t)
	for _, b := range published.Bugs() {
		// The other bugs have the same fixed protocols, with as many nodes or fewer.
		if b.Name != "paxos" && b.Name != "vr-recovery" && b.Name != "kafka-7128" {
			continue
		}
		t.Run(b.Name, func(t *testing.T) {
			failure, runs, _ := untilFailure(t, b.Fixed, assumedBy(b), 5*time.Minute)
			require.Empty(t, failure)
			t.Logf("no failure in %d runs", runs)
		})
	}
}

func TestPublishedFaultBugsCost(t *testing.T) {
	needsFullTier(t)
	for _, b := range faultBugs() {
		t.Run(b.name, func(t *testing.T) {
			logCost(t, b.config(false), b.options())
			report, _ := huntWith(b.config(false), b.options(), harness.Request{})
			t.Log(report)
			requireShort(t, report)
			require.Regexp(t, keySteps[b.name], report)
			fixed, _ := huntWith(b.config(true), b.options(), reproOf(t, report))
			require.Empty(t, fixed)
		})
	}
}

func TestPublishedFaultBugsFixesRaiseNoAlarm(t *testing.T) {
	needsFullTier(t)
	for _, b := range faultBugs() {
		t.Run(b.name, func(t *testing.T) {
			failure, runs, _ := untilFailure(t, b.config(true), b.options(), 2*time.Minute)
			require.Empty(t, failure)
			t.Logf("no failure in %d runs", runs)
		})
	}
}

// BenchmarkHuntStrict compares the runs of a hunt with the same runs without strict mode.
func BenchmarkHuntStrict(b *testing.B) {
	for _, bug := range published.Bugs() {
		b.Run(bug.Name, func(b *testing.B) {
			var elapsed [2]time.Duration
			for b.Loop() {
				for i, lenient := range []bool{true, false} {
					start := time.Now()
					huntWith(bug.Fixed, HuntOptions{Lenient: lenient, Serial: true}, harness.Request{Runs: 1000})
					elapsed[i] += time.Since(start)
				}
			}
			b.ReportMetric(float64(elapsed[1])/float64(elapsed[0]), "strict/lenient")
		})
	}
}
