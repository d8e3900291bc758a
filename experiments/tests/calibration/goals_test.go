package calibration

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/testkit/tier"
	"lightcone/models/dist"
)

// TestGoalsAreRarelyMisjudged sweeps a node whose true outages follow from renewal theory, with the default seeds.
func TestGoalsAreRarelyMisjudged(t *testing.T) {
	tier.OnlyFull(t, "it makes 100 sweeps of each scenario")
	const sweeps = 100
	for _, c := range []struct {
		name    string
		times   family
		seconds float64
		isRare  bool
	}{
		{"exponential", exponential, 10 * lifetime, false},
		{"lognormal", lognormal, 10 * lifetime, false},
		{"weibull-0.7", weibull(0.7), 10 * lifetime, false},
		{"exponential-15-events", exponential, lifetime / 2, true},
		{"exponential-3-events", exponential, lifetime / 10, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			up, err := dist.Parse(c.times(lifetime, ""), dist.Numbers)
			require.NoError(t, err)
			down, err := dist.Parse(c.times(repair, ""), dist.Numbers)
			require.NoError(t, err)
			outages, downtime := node{up, down}.expected(c.seconds)
			// goalsAt returns goals for which the truth is a factor times as bad as they allow.
			goalsAt := func(factor float64) []string {
				return []string{
					fmt.Sprintf("availability>%.9f", 1-downtime/c.seconds/factor),
					fmt.Sprintf("outages<%.9f", outages/factor),
					fmt.Sprintf("mttr<%.6fs", repair/factor),
					fmt.Sprintf("mttf>%.6fs", lifetime*factor),
				}
			}
			missed := goalsAt(1.2)
			goals := append(missed, goalsAt(0.5)...)
			text := fmt.Sprintf("protocol: idle\nnodes: 1\nduration: %.0fs\navailability: {works: n0, probes: 0.0001/s}\n"+
				"faults: [{kind: crash, up: %q, down: %q}]\nmetrics: [outages]\n", c.seconds, c.times(lifetime, "s"), c.times(repair, "s"))
			for i, met := range countMet(t, text, goals, sweeps) {
				t.Logf("%s: met in %d of %d sweeps", goals[i], met, sweeps)
				if i < len(missed) {
					assert.LessOrEqual(t, met, sweeps*5/100, goals[i])
				} else if !c.isRare {
					assert.GreaterOrEqual(t, met, sweeps*90/100, goals[i])
				}
			}
		})
	}
}

// countMet repeats a sweep of one point with fresh seeds, and returns how often it met each goal.
func countMet(t *testing.T, scenario string, goals []string, sweeps int) []int {
	path := filepath.Join(t.TempDir(), "goals.yaml")
	require.NoError(t, os.WriteFile(path, []byte(scenario), 0o644))
	s, err := sweep.New(experiments.Catalog(), path, sweep.Options{Goals: goals})
	require.NoError(t, err)
	task := s.Task()
	met := make([]int, len(goals))
	for i := range sweeps {
		records := make(batch.Records, 1)
		for seed := range sweepspec.DefaultSeeds {
			record, err := task.Run(batch.Job{Replication: tier.Offset() + i*sweepspec.DefaultSeeds + seed})
			require.NoError(t, err)
			records[0] = append(records[0], record)
		}
		w, err := s.Results(records)
		require.NoError(t, err)
		for g, f := range w.Summary(nil).Goal.Points[0].Findings {
			if f.Judgment == goal.Met {
				met[g]++
			}
		}
	}
	return met
}
