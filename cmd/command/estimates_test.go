package command

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/long"
)

// estimated sweeps a scenario of testdata/estimates, or a built-in one.
func estimated(t *testing.T, name string, o sweep.Options) *sweep.Swept {
	t.Helper()
	if filepath.Ext(name) != "" {
		name = filepath.Join("testdata", "estimates", name)
	}
	s, err := sweep.New(experiments.Catalog().StartersFirst(), name, o)
	require.NoError(t, err)
	records, err := batch.Run(t.Context(), t.TempDir(), s.Task(), batch.Options{})
	require.NoError(t, err)
	w, err := s.Results(records)
	require.NoError(t, err)
	return w
}

func agreements(w *sweep.Swept) (list []result.Agreement) {
	for _, e := range w.Expectations {
		list = append(list, e.Agrees)
	}
	return list
}

func cellOf(t *testing.T, w *sweep.Swept, metric string) runs.Cell {
	m, err := w.Table.Measure(metric)
	require.NoError(t, err)
	return w.Table.Cell(0, m)
}

func TestFalseExpectationsDoNotAgree(t *testing.T) {
	const unknown, differs = result.Unknown, result.Differs
	require.Equal(t, []result.Agreement{unknown, unknown}, agreements(estimated(t, "constant.yaml", sweep.Options{})))
	require.Equal(t, []result.Agreement{unknown, unknown, unknown}, agreements(estimated(t, "quantile.yaml", sweep.Options{})))
	require.Equal(t, []result.Agreement{differs, differs, differs}, agreements(estimated(t, "quantile.yaml", sweep.Options{Seeds: "100"})))
	require.Equal(t, []result.Agreement{differs}, agreements(estimated(t, "zero.yaml", sweep.Options{})))
}

func TestEqualValuesGiveNoFalseCertainty(t *testing.T) {
	require.False(t, cellOf(t, estimated(t, "one-run.yaml", sweep.Options{Seeds: "1"}), "outages").Mean.Known())
	require.Equal(t, runs.ReasonFewSamples, cellOf(t, estimated(t, "tail.yaml", sweep.Options{}), "latency_p999").Mean.Reason)

	// Two drifts differ by a third of their range on average.
	skew := cellOf(t, estimated(t, "precision.yaml", sweep.Options{}), "max_clock_skew").Mean
	require.LessOrEqual(t, (skew.High-skew.Low)/2, 0.05*skew.Value)
	require.InEpsilon(t, 200e-6/3*10e3, skew.Value, 0.1)

	withLatency := func(latency string) *runs.Table {
		return estimated(t, "kv", sweep.Options{Seeds: "4", Set: []string{"duration=3s", "network.latency=" + latency}}).Table
	}
	doubled, err := runs.Compare(withLatency("10ms"), withLatency("20ms"))
	require.NoError(t, err)
	require.True(t, doubled.Differs())
}

func TestRunsWithoutAnOutageCount(t *testing.T) {
	w := estimated(t, "share.yaml", sweep.Options{})
	require.Equal(t, w.Expectations[0].Value, w.Expectations[1].Value)
	require.InDelta(t, 1-math.Exp(-0.25), w.Expectations[0].Value.Value, 0.1)
	nines := cellOf(t, w, "nines")
	require.Equal(t, math.Inf(1), nines.Median.Value)
	require.Equal(t, math.Inf(1), nines.Max)
	require.Equal(t, []result.Agreement{result.Agrees, result.Agrees}, agreements(estimated(t, "nines.yaml", sweep.Options{})))
}

func TestLevelsAreComparedByValue(t *testing.T) {
	for _, levels := range []string{"0.10,0.30", "10%,30%"} {
		w := estimated(t, "where.yaml", sweep.Options{Vary: []string{"network.loss=" + levels}})
		require.Equal(t, []result.Agreement{result.Differs}, agreements(w), levels)
		require.Len(t, w.Differences(), 1, levels)
	}
	var labels []string
	for _, l := range estimated(t, "whole.yaml", sweep.Options{Seeds: "1"}).Table.Factors[0].Levels {
		labels = append(labels, l.Label)
	}
	require.Equal(t, []string{"1ms", "3ms", "10ms", "32ms", "100ms"}, labels)

	varied := func(levels string) *runs.Table {
		return estimated(t, "kv", sweep.Options{Seeds: "2", Set: []string{"duration=2s"}, Vary: []string{"network.latency=" + levels}}).Table
	}
	c, err := runs.Compare(varied("10ms,20ms"), varied("10ms,20ms,exponential(20ms)"))
	require.NoError(t, err)
	require.Equal(t, 4, c.SameSeeds)
}

func TestOnlySeedsOfBothPointsArePairs(t *testing.T) {
	w := estimated(t, "pairs.yaml", sweep.Options{})
	d := w.Differences()[0]
	require.Equal(t, len(w.Table.At(0)), d.N-d.Left)
	require.Equal(t, len(w.Table.At(1))-len(w.Table.At(0)), d.Left)
	require.Positive(t, d.Left)
}

func TestRepairAtTheEndOfARunIsFollowed(t *testing.T) {
	inEmptyDir(t)
	for _, length := range []string{"499ms", "500ms", "501ms"} {
		require.Regexp(t, `\n  availability +100 `, exits(t, exitPass, "run kv --duration 5s -v --crash 0@4500ms+"+length))
	}
}

func TestGoalsUseWhatTheRunsMeasured(t *testing.T) {
	long.Only(t, "writes the reports of several sweeps")
	inEmptyDir(t)
	exits(t, exitPass, "sweep kv --duration 2s --seeds 5 --goal availability_completed>50%")
	const bully = "sweep --protocol bully --duration 20s --set warm-up=10s --seeds 5 --fresh --goal "
	exits(t, exitPass, bully+"all_messages<40/s") // there are 542 in 20 s
	exits(t, exitFailed, bully+"all_messages<20/s")
}

func TestUnusedDefinitionBlocksAGoal(t *testing.T) {
	inEmptyDir(t)
	require.Contains(t, exits(t, exitUndecided, "availability sys=series(web,db);web=0.9;db=0.99999 --vary web=0.9,0.99 --goal availability>89%"), "not used: sys")
	exits(t, exitPass, "availability web=0.9;db=0.99999;sys=series(web,db) --vary web=0.9,0.99 --goal availability>89%")
}

func TestSystemWithoutRepairHasNoYearlyDowntime(t *testing.T) {
	inEmptyDir(t)
	const line = "availability kofn(2,3*module(mttf=999.5h)) --mission 1h"
	exits(t, exitUndecided, line+" --goal downtime_per_year<1h")
	// Two of three fail by t with a probability of about 3 (t/MTTF)², whose integral over an hour is 3.6 ms.
	require.Regexp(t, `downtime in the mission +weakest component\n +3 +\S+ % +\S+ % +3.6 ms\n`, exits(t, exitPass, line+" --vary count=3,4"))
}

func TestDiagramFromAPipe(t *testing.T) {
	r, w, err := os.Pipe()
	require.NoError(t, err)
	defer r.Close()
	name := fmt.Sprintf("/dev/fd/%d", r.Fd())
	if _, err := os.Stat(name); err != nil {
		t.Skip("pipes have no names here")
	}
	_, err = w.WriteString("series(0.9, 0.9)")
	require.NoError(t, errors.Join(err, w.Close()))
	require.Contains(t, exits(t, exitPass, "availability "+name), "Available 81 % ")
}

func TestFaultTreeThatNeverFailsHasNoCutSets(t *testing.T) {
	inEmptyDir(t)
	putFile(t, "never.xml", `<opsa-mef><define-fault-tree name="plant">
  <define-gate name="top"><and><basic-event name="pump"/><not><basic-event name="pump"/></not></and></define-gate>
  <define-basic-event name="pump"><float value="0.1"/></define-basic-event>
  </define-fault-tree></opsa-mef>`)
	require.Contains(t, exits(t, exitPass, "availability never.xml -v"), "\n0 minimal cut sets")
}
