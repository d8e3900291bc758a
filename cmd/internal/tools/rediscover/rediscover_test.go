//go:build linux

package main

import (
	"math"
	"os/exec"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestWatchStopsAtTheSymptom(t *testing.T) {
	const hunt = `echo 'T: seed 3 failed: other'; echo 'T: seed 8 failed: lost write'; while :; do :; done`
	o, err := watch(exec.Command("sh", "-c", hunt), regexp.MustCompile("lost"), time.Hour)
	require.NoError(t, err)
	require.Equal(t, outcome{cpu: o.cpu, seed: 8, failure: "lost write", others: 1}, o)
}

func TestWatchGivesUpAtTheLimit(t *testing.T) {
	const limit = 20 * time.Millisecond
	o, err := watch(exec.Command("sh", "-c", "while :; do :; done"), regexp.MustCompile("."), limit)
	require.NoError(t, err)
	require.False(t, o.found())
	require.GreaterOrEqual(t, o.cpu, limit)
}

// Otherwise a test that no longer exists would count as a version without the bug.
func TestWatchRefusesAHuntThatEnds(t *testing.T) {
	_, err := watch(exec.Command("echo", "no tests to run"), regexp.MustCompile("."), time.Hour)
	require.ErrorContains(t, err, "no tests to run")
}

func TestSummaryHasGeometricMeansAndMarksMisses(t *testing.T) {
	b := &bug{name: "b"}
	hunted := func(without string, seconds time.Duration, failure string) result {
		return result{attempt: attempt{bug: b, without: without}, bad: outcome{cpu: seconds * time.Second, failure: failure}}
	}
	results := []result{hunted(nothing, 1, "x"), hunted(nothing, 4, "x"), hunted("rates", 4, "x"), hunted("rates", 9, "")}
	require.Regexp(t, `\nb +2 +>6\n.*\nhunts that gave up +0 of 2 +1 of 2\nratio +1.00 +3.00\n`, summary(results, []*bug{b}, []string{nothing, "rates"}))

	// With one degree of freedom, Student's t is the Cauchy distribution. The ratios are 4 and 9/4.
	margin := math.Tan(0.475*math.Pi) * math.Log(4/2.25) / 2
	_, low, high := ratioOf(results[2:], results[:2])
	require.InEpsilon(t, 3/math.Exp(margin), low, 1e-6)
	require.InEpsilon(t, 3*math.Exp(margin), high, 1e-6)
}

func TestLogsTellEtcdsBugsApart(t *testing.T) {
	line := func(at, message string) string { return at + `s {"ts":"t","msg":"` + message + "\"}\n" }
	start := line("0.0", "Running: ")
	restart := line("9.0", "Running: ")
	for name, c := range map[string]struct {
		logs                   []string
		single, skips, repeats bool
	}{
		"no restart":               {logs: []string{start, start}},
		"one member":               {logs: []string{start + restart}, single: true},
		"crash in defragmentation": {logs: []string{start, start + line("5.0", "defragmenting") + restart}, repeats: true},
		"crash long after it":      {logs: []string{start, start + line("5.0", "defragmenting") + line("7.0", "x") + restart}, skips: true},
		"rename undone":            {logs: []string{start + restart + line("9.0", "found orphaned defragmentation file")}, repeats: true},
		"crash after a snapshot":   {logs: []string{start, start + line("5.0", "restored mvcc store") + restart}},
	} {
		e := evidence{failure: `invariant "every write has a new revision" violated`, logs: c.logs}
		require.Equal(t, c.single, losesSingleMembersWrite(e), name)
		require.Equal(t, c.skips, skipsAnEntry(e), name)
		require.Equal(t, c.repeats, repeatsAnEntry(e), name)
	}
	appliedTwice := evidence{failure: `invariant "a write takes effect once" violated`, logs: []string{start + restart}}
	require.False(t, losesSingleMembersWrite(appliedTwice))
}
