package command

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/testkit/long"
)

const onlyFailovers = "covers only failovers"

// yearly returns the absolute path of a scenario with real failure rates.
func yearly(t *testing.T, name string) string {
	t.Helper()
	path, err := filepath.Abs(filepath.Join("testdata", "yearly", name+".yaml"))
	require.NoError(t, err)
	return path
}

// summaryWith sweeps a scenario without drawing or saving anything.
func summaryWith(t *testing.T, arg string, o sweep.Options) *sweep.Summary {
	t.Helper()
	s, err := sweep.New(experiments.Catalog(), arg, o)
	require.NoError(t, err)
	records, err := batch.Run(t.Context(), t.TempDir(), s.Task(), batch.Options{})
	require.NoError(t, err)
	w, err := s.Results(records)
	require.NoError(t, err)
	return w.Summary(nil)
}

func TestSweepSaysThatItLostNoQuorum(t *testing.T) {
	out := filepath.Join(t.TempDir(), "out")
	code, stdout, stderr := lightcone(t, "sweep", yearly(t, "window-too-sure"), "--seeds", "3", "-o", out)
	require.Zero(t, code, stderr)
	require.Empty(t, stderr)
	text := strings.Join(strings.Fields(stdout), " ")
	require.Contains(t, text, onlyFailovers+": the runs never lost a quorum")
	require.Contains(t, text, "once in 164 years, for an unavailability of 8.6e-07")

	report, err := os.ReadFile(filepath.Join(out, "report.html"))
	require.NoError(t, err)
	require.Contains(t, string(report), onlyFailovers)
	data, err := os.ReadFile(filepath.Join(out, "summary.json"))
	require.NoError(t, err)
	var sum sweep.Summary
	require.NoError(t, json.Unmarshal(data, &sum))
	require.InEpsilon(t, 8.60e-7, *sum.OnlyFailovers[0].Diagram, 0.001)
}

// Failovers give an unavailability of 1.8e-7, and the truth is 1.03e-6.
func TestOnlyFailoversConfirmNoBound(t *testing.T) {
	sum := summaryWith(t, yearly(t, "window-too-sure"), sweep.Options{
		Goals: []string{"unavailability<5e-7"},
		Set: []string{"seeds={precision: 90%, of: unavailability, at-least: 10, at-most: 20}", `expect=[
			{metric: unavailability, at-most: 5e-7}, {metric: unavailability, value: 1.03e-6}, {metric: unavailability, value: 1.8e-7},
			{metric: nines, at-least: 6.3}, {metric: unavailability, at-most: 1e-9}, {metric: terms, at-most: 1000}]`},
	})
	findings := map[string]string{}
	for _, e := range sum.Expectations {
		findings[e.Source] = e.Finding
	}
	const undecided = "cannot be told"
	require.Equal(t, map[string]string{"5e-7": undecided, "1.03e-6": undecided, "1.8e-7": undecided, "6.3": undecided, "1e-9": "differs", "1000": "agrees"}, findings)
	require.Equal(t, goal.Undecided, sum.Goal.Judgment)
	require.Contains(t, sum.Goal.Line, onlyFailovers)
	require.Contains(t, strings.Join(sum.Findings, " "), "that was asked for is undecided")
}

func TestQuorumLossIsNotedOnlyWhereItIsMissing(t *testing.T) {
	for name, c := range map[string]struct {
		sets       []string
		isNoted    bool
		hasDiagram bool
	}{
		"rare":                  {[]string{"faults=[{kind: crash, mtbf: 90d, mttr: 1h}]"}, true, true},
		"seen often":            {[]string{"faults=[{kind: crash, mtbf: 30d, mttr: 15d}]"}, false, false},
		"only one server fails": {[]string{"faults=[{kind: crash, node: 0, mtbf: 30d, mttr: 4h}]"}, false, false},
		"within a budget":       {[]string{"budget={f: 1}"}, false, false},
		"negligible":            {[]string{"faults=[{kind: crash, mtbf: 30d, mttr: 20s}]"}, false, false},
		"primary-backup":        {[]string{"protocol=primary-backup", "faults=[{kind: crash, mtbf: 90d, mttr: 1h}]"}, true, false},
		"primary-backup, often": {[]string{"protocol=primary-backup", "faults=[{kind: crash, mtbf: 20d, mttr: 10d}]"}, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			sum := summaryWith(t, yearly(t, "year-idle"), sweep.Options{Seeds: "3", Set: append(c.sets, "availability.window=3s")})
			require.Equal(t, c.isNoted, strings.Contains(strings.Join(sum.Findings, " "), "only failovers"), sum.Findings)
			require.Equal(t, c.isNoted, len(sum.OnlyFailovers) == 1)
			if c.isNoted {
				require.Equal(t, c.hasDiagram, sum.OnlyFailovers[0].Diagram != nil)
			}
		})
	}
}

func TestRunSaysThatItLostNoQuorum(t *testing.T) {
	long.Only(t, "simulates five years")
	code, stdout, stderr := lightcone(t, "run", yearly(t, "window-too-sure"), "--data-only", "-o", filepath.Join(t.TempDir(), "out"),
		"--duration", "5y", "--set", "expect=[{metric: unavailability, value: 1.8e-7}]")
	require.Zero(t, code, stderr)
	require.Contains(t, stdout, `"topic": "only-failovers"`)
	require.Contains(t, stdout, "8.6e-07")
	require.NotContains(t, stdout, `"agrees": true`)
}
