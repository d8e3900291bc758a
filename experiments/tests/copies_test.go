package tests

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/studies"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/testkit/long"
)

// slowCopies lists the studies whose copies take seconds each to measure.
var slowCopies = []string{
	"availability-raft", "byzantine-thresholds", "cache-or-replica", "checkpoint-interval", "detectors", "durability",
	"failover", "map-reduce", "quorum-staleness", "replicas-and-zones", "series-parallel",
}

var nameLine = regexp.MustCompile(`(?m)^name: .*$`)

// renamedCopy writes a built-in scenario under another name, without its data files, and returns the path.
func renamedCopy(t *testing.T, name string) string {
	t.Helper()
	study, ok := experiments.Catalog().Study(name)
	require.True(t, ok)
	path := filepath.Join(t.TempDir(), scenario.Declared)
	require.NoError(t, os.WriteFile(path, nameLine.ReplaceAll(study.Scenario(), []byte("name: mine")), 0o644))
	return path
}

// runWithStudy runs a scenario as the run command does, but without a trace or a load test.
func runWithStudy(t *testing.T, arg string, sets ...string) *scenario.Outcome {
	t.Helper()
	s, study, err := experiments.Catalog().Open(arg, sets...)
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{Study: studies.OrExpecting(study, s), Lean: true})
	require.NoError(t, err)
	return o
}

// requireSweptCopyMatches sweeps a copy of a built-in scenario for all metrics of a run of the original.
func requireSweptCopyMatches(t *testing.T, name string, original *scenario.Outcome, sets ...string) {
	t.Helper()
	options := sweep.Options{Seeds: "1", Set: append(sets, "vary=null", "plot=null", "expect=null", "baseline=null")}
	want := map[string]*float64{}
	for _, m := range original.Measures {
		want[m.Name] = result.Known(m.Value)
		options.Measure = append(options.Measure, m.Name)
	}
	s, err := sweep.New(experiments.Catalog(), renamedCopy(t, name), options)
	require.NoError(t, err)
	text, err := s.Task().Run(batch.Job{})
	require.NoError(t, err)
	var record struct {
		Values []struct {
			Name  string
			Value *float64
		}
	}
	require.NoError(t, json.Unmarshal(text, &record))
	got := map[string]*float64{}
	for _, v := range record.Values {
		got[v.Name] = v.Value
	}
	require.Equal(t, want, got)
}

// TestFigures does the same for the studies that have a page, since it has their runs at hand.
func TestCopiesHaveTheMetricsOfTheOriginal(t *testing.T) {
	long.Only(t, "two runs of every scenario for hunts and of every classic")
	hunts := slices.DeleteFunc(experiments.Catalog().Studies(), func(s scenario.Study) bool { return !hunted(s) })
	for _, study := range slices.Concat(hunts, experiments.Catalog().Unlisted()) {
		t.Run(study.Name(), func(t *testing.T) {
			requireSweptCopyMatches(t, study.Name(), runWithStudy(t, study.Name()))
		})
	}
}

func TestChangedCopyRunsAndReplaysWithItsStudy(t *testing.T) {
	const change = "params.election-max=700ms"
	original := runWithStudy(t, "raft-elections", change)
	copied := runWithStudy(t, renamedCopy(t, "raft-elections"), change)
	require.Equal(t, original.Summary(nil).Measures, copied.Summary(nil).Measures)
	requireSweptCopyMatches(t, "raft-elections", original, change)

	repro, err := experiments.Catalog().ReadRepro("repro.json", copied.Repro().JSON())
	require.NoError(t, err)
	require.Equal(t, "raft-elections", repro.Study().Name())
	repro.Set = append(repro.Set, "network.loss=0.1")
	require.Nil(t, repro.Study(), "a hunt's repro must replay even if the study refuses its settings")
}

func TestStudyKeyErrorsGiveTheFix(t *testing.T) {
	_, _, err := experiments.Catalog().Open("cap", "study=clocks-van")
	require.ErrorContains(t, err, "clocks-wan")

	requireRefusal(t, "--set study=null", "raft-elections", "network.loss=0.1")
	runWithStudy(t, "raft-elections", "network.loss=0.1", "study=null")

	options := sweep.Options{Set: []string{"duration=3s", "network.fifo=true"}, Measure: []string{"causal pairs misordered by wall clocks"}}
	s, err := sweep.New(experiments.Catalog(), "clocks-wan", options)
	require.NoError(t, err)
	_, err = s.Task().Run(batch.Job{})
	require.ErrorContains(t, err, "network.fifo is set")
}
