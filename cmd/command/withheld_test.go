package command

import (
	"encoding/csv"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
)

func decodeAnswer(t *testing.T, line string, into any) {
	t.Helper()
	_, out, errs := lightcone(t, strings.Fields(line+" --json")...)
	require.NoError(t, json.Unmarshal([]byte(out), into), errs)
}

// metricsWithValue returns the metrics of which some run of a sweep has a value, among those whose rows begin with a prefix.
func metricsWithValue(t *testing.T, folder, prefix string) (names []string) {
	file, err := os.Open(filepath.Join(folder, "runs.csv"))
	require.NoError(t, err)
	defer file.Close()
	rows, err := csv.NewReader(file).ReadAll()
	require.NoError(t, err)
	for _, row := range rows[1:] {
		for i, cell := range row {
			name, unit, _ := strings.Cut(rows[0][i], " (")
			isValue := !strings.Contains(unit, "(") // other columns have a metric's parts, or mark its bounds
			if isValue && cell != "" && (prefix == "" || slices.Contains(row, prefix)) {
				names = append(names, name)
			}
		}
	}
	return names
}

func TestRunSweepAndCompareWithholdTheSameFigures(t *testing.T) {
	const byTime, longest, median, lost = "availability by time", "longest outage", "latency, median", "writes lost"
	for i, c := range []struct {
		store, flags     string
		withheld, stated []string
		lostCell         string
	}{
		{"cockroachdb", "--nodes 5 --crash 0,1@3s --duration 6s", []string{byTime, longest, median}, nil, "-"},
		{"cockroachdb", "--nodes 5 --crash 0 --duration 40s", nil, []string{byTime, longest, median}, "none seen"},
		{"cockroachdb", "--crash leader --duration 40s", nil, []string{byTime, longest, median}, "none seen"},
		{"kafka", "--crash all@20s+5s --duration 60s", []string{lost}, []string{byTime, longest, median}, "-"},
		{"cassandra", "--crash all@20s+5s --duration 60s", []string{lost}, []string{byTime, longest, median}, "-"},
		{"kafka", "--crash leader@20s+30s --duration 90s", nil, []string{byTime, longest, median, lost}, "none seen"},
		{"redis-sentinel", "--crash 3@20s+50s --crash 4@60s --duration 150s", []string{byTime, median}, []string{longest, lost}, ">"},
	} {
		t.Run(c.store+" "+c.flags, func(t *testing.T) {
			if i > 0 {
				long.Only(t, "each case takes three commands")
			}
			inEmptyDir(t)
			var run result.Summary
			decodeAnswer(t, "run "+c.store+" "+c.flags+" --data-only", &run)
			var swept, compared struct{ Comparison struct{ Table [][]string } }
			decodeAnswer(t, "sweep "+c.store+" "+c.flags+" --seeds 1 -o swept", &swept)
			decodeAnswer(t, "compare "+c.store+" patroni "+c.flags+" --seeds 1 -o compared", &compared)

			inSweep := metricsWithValue(t, "swept", "")
			inComparison := metricsWithValue(t, "compared", c.store)
			var inRun []string
			for _, m := range run.Measures {
				if m.Value != nil {
					inRun = append(inRun, m.Name)
				}
				assert.Equal(t, m.Value != nil, slices.Contains(inSweep, m.Name), "sweep: %s", m.Name)
				assert.Equal(t, m.Value != nil, slices.Contains(inComparison, m.Name), "compare: %s", m.Name)
			}
			assert.Subset(t, inRun, c.stated)
			for _, name := range c.withheld {
				assert.NotContains(t, inRun, name)
			}
			table := compared.Comparison.Table
			row := table[slices.IndexFunc(table, func(row []string) bool { return row[0] == "lost writes" })]
			assert.True(t, strings.HasPrefix(row[1], c.lostCell), row)
		})
	}
}

// A mean of the other runs would leave out just those with the worst faults.
func TestPointWithOneRunThatIsNotModeledHasNoMean(t *testing.T) {
	long.Only(t, "it takes many runs until only some have two failures")
	inEmptyDir(t)
	const line = "sweep cockroachdb --nodes 5 --failures server=10s/3m --duration 1m --seeds 10 -o swept"
	_, out := inOwnWords(t, line)
	require.Regexp(t, `In [1-9] of 10 runs: not modeled`, out)
	require.NotContains(t, metricsWithValue(t, "swept", ""), "availability by time")
}

func TestStressWithholdsTheDamageThatARunWithholds(t *testing.T) {
	long.Only(t, "it stresses two stores")
	for store, isWithheld := range map[string]bool{"kafka": true, "etcd": false} {
		inEmptyDir(t)
		var stressed struct {
			Points []struct {
				Further []struct {
					Name       string
					LostWrites *float64 `json:"lost_writes"`
					StaleReads *float64 `json:"stale_reads"`
				} `json:"further_cases"`
			}
		}
		decodeAnswer(t, "stress "+store+" --crash all@30s+10s --seeds 2", &stressed)
		given := stressed.Points[0].Further[0]
		require.Equal(t, "given", given.Name)
		assert.Equal(t, isWithheld, given.LostWrites == nil, store)
		assert.Equal(t, isWithheld, given.StaleReads == nil, store)
	}
}

func TestUsersStoreMeetsAGoalOfNoDamageOnlyIfItRulesThatOut(t *testing.T) {
	inEmptyDir(t)
	for _, c := range []struct {
		name               string
		promises, rulesOut []string
		want               goal.Judgment
	}{
		{"silent", nil, nil, goal.Undecided},
		{"durable", nil, []string{declare.WritesLost}, goal.Undecided},
		{"fresh", nil, []string{declare.StaleReads}, goal.Met},
		{"strong", []string{"linearizable"}, nil, goal.Met},
	} {
		store := kv.Protocol()
		build := store.Build
		store.Name = c.name
		store.Build = func(params any, nodes int) (declare.Instance, error) {
			in, err := build(params, nodes)
			in.Promises = c.promises
			in.RulesOut = c.rulesOut
			return in, err
		}
		out := withStores(t, "sweep "+c.name+" --duration 2s --seeds 5 --goal stale_reads<=0", store)
		assert.Contains(t, out, "stale_reads<=0 is "+string(c.want), c.name)
	}
}
