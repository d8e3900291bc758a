package command

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/long"
)

// summaryOfSweep runs a sweep or a comparison in the folder "out", and returns its summary.
func summaryOfSweep(t *testing.T, args ...string) *sweep.Summary {
	t.Helper()
	_, out, errs := lightcone(t, append(args, "--json", "--fresh", "--out", "out")...)
	var s sweep.Summary
	require.NoError(t, json.Unmarshal([]byte(out), &s), errs)
	return &s
}

// rowsOfRun returns the labels in the table of a run's report.
func rowsOfRun(t *testing.T, args ...string) (labels []string) {
	t.Helper()
	_, out, errs := lightcone(t, append([]string{"run", "--out", "run"}, args...)...)
	table := regexp.MustCompile(`\n  metric .*\n((?:  .*\n)+)`).FindStringSubmatch(out)
	require.NotNil(t, table, out+errs)
	for line := range strings.Lines(table[1]) {
		label, _, _ := strings.Cut(strings.TrimSpace(line), "  ")
		labels = append(labels, label)
	}
	return labels
}

func labelsOf(names []string) (labels []string) {
	for _, name := range names {
		labels = append(labels, runs.MetricLabel(name))
	}
	return labels
}

// requireSameStart checks that two lists agree as far as both go, which is at least to the median latency.
func requireSameStart(t *testing.T, want, got []string) {
	t.Helper()
	n := min(len(want), len(got))
	require.Equal(t, want[:n], got[:n])
	require.Regexp(t, "latency, median", got[:n])
}

func TestThreeCommandsLeadWithTheSameMetrics(t *testing.T) {
	var stores []string
	for _, p := range experiments.Catalog().Protocols() {
		if p.Serves && p.Name != "services" { // services are no store, and only a single run tests their headroom
			stores = append(stores, p.Name)
		}
	}
	conditions := map[string][]string{
		"no fault":  nil,
		"crash":     {"--crash", "1"},
		"loss":      {"--loss", "45%"},
		"processor": {"--set", "processor.receive=50us"},
	}
	if long.Size(true, false) {
		stores = []string{"quorum"}
		conditions = map[string][]string{"loss": conditions["loss"]}
	}
	for _, store := range stores {
		for name, flags := range conditions {
			t.Run(store+"/"+name, func(t *testing.T) {
				inEmptyDir(t)
				args := slices.Concat([]string{store, "--duration", "15s"}, flags)
				want := rowsOfRun(t, args...)
				// The values decide whether reads and writes are separated, so all commands must see the same seed.
				onePoint := slices.Concat([]string{"sweep", "--seeds", "1"}, args)
				requireSameStart(t, want, labelsOf(summaryOfSweep(t, onePoint...).Leading))
				twoCases := append(onePoint, "--set", "vary={case: {cases: {a: {warm-up: 0s}, b: {warm-up: 1ms}}}}")
				compared := summaryOfSweep(t, twoCases...)
				require.NotNil(t, compared.Comparison)
				// Only a comparison has room for these two, which come before the protocol's own metrics.
				general := labelsOf(compared.Leading)
				end := slices.IndexFunc(general, func(label string) bool { return label == "longest outage" || label == "messages per operation" })
				requireSameStart(t, want, general[:end])
			})
		}
	}
}

func TestComparisonNamesOnlyItsRows(t *testing.T) {
	all := [][]string{{"quorum", "abd", "--loss", "45%"}, {"primary-backup", "quorum", "raft", "--crash", "leader"}}
	for _, args := range long.Size(all[:1], all) {
		inEmptyDir(t)
		s := summaryOfSweep(t, slices.Concat([]string{"compare", "--seeds", "3", "--duration", "15s"}, args)...)
		var rows []string
		for _, row := range s.Comparison.Table {
			rows = append(rows, strings.Replace(row[0], "longest wait of a client", "latency, maximum", 1))
		}
		require.Subset(t, rows, labelsOf(s.Leading))
		require.Contains(t, rows, "latency, median", "timeouts are not hidden")
		plots := 0
		for _, m := range s.Points[0].Measures {
			label := runs.MetricLabel(m.Name)
			_, err := os.Stat(filepath.Join("out", sweepspec.PlainName(m.Name+" protocol")+".svg"))
			if err == nil {
				plots++
			}
			if slices.Contains(rows, label) {
				continue
			}
			require.Error(t, err, "a plot of %s", label)
			for _, note := range s.Notes {
				require.NotRegexp(t, "(?i)^"+regexp.QuoteMeta(document.Subject(label))+" (is|are|has|have) ", note)
			}
		}
		require.Positive(t, plots)
	}
}

func TestReadsAndWritesHaveTheirOwnLatencies(t *testing.T) {
	inEmptyDir(t)
	s := summaryOfSweep(t, "sweep", "quorum", "--network", "100ms", "--vary", "params.read=1,2", "--seeds", "2", "--duration", "15s")
	require.Subset(t, s.Leading, []string{"read latency, median", "write latency, median", "read availability"})
	require.NotContains(t, s.Leading, "latency, median")
	median := func(point int, name string) float64 {
		metrics := s.Points[point].Measures
		i := slices.IndexFunc(metrics, func(m runs.SummaryMeasure) bool { return m.Name == name })
		return *metrics[i].Mean.Value
	}
	// The client's round trip is followed by one to another replica, unless the coordinator's own copy suffices.
	const roundTrip = 200
	require.InEpsilon(t, roundTrip, median(0, "read latency, median"), 0.02)
	require.InEpsilon(t, 2*roundTrip, median(1, "read latency, median"), 0.02)
	require.InEpsilon(t, 2*roundTrip, median(0, "write latency, median"), 0.02)
}

func TestServiceWithACacheSeparatesReadsFromWrites(t *testing.T) {
	inEmptyDir(t)
	const shop = `services:
  cache: {time: 1ms, workers: 100, cache: {size: 100}, calls: [db]}
  db: {time: 20ms, workers: 100, store: true}
clients: {count: 1, timeout: 1s, workload: {loop: open, rate: 50/s, keys: {count: 1}, mix: {get: 9, put: 1}}}
network: {latency: 0s}
duration: 10s
`
	require.NoError(t, os.WriteFile("shop.yaml", []byte(shop), 0o644))
	s := summaryOfSweep(t, "sweep", "shop.yaml", "--seeds", "2")
	require.NotContains(t, s.Leading, "latency, median")
	for name, want := range map[string]float64{"read latency, median": 1, "write latency, median": 21, "write availability": 1} {
		i := slices.IndexFunc(s.Points[0].Measures, func(m runs.SummaryMeasure) bool { return m.Name == name })
		require.InEpsilon(t, want, *s.Points[0].Measures[i].Mean.Value, 0.05, name)
	}
}

func TestRunWithADiagramShowsMTTFAndMTTR(t *testing.T) {
	inEmptyDir(t)
	const pair = `protocol: idle
nodes: 2
duration: 100s
faults: [{crash: 0, at: 10s, for: 5s}]
availability: {works: "series(n0, n1)"}
`
	require.NoError(t, os.WriteFile("pair.yaml", []byte(pair), 0o644))
	require.Subset(t, rowsOfRun(t, "pair.yaml"), []string{"mean time to failure", "mean time to repair"})
}
