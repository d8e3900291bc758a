package gotest

import (
	"testing"

	"github.com/stretchr/testify/require"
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
