package tests

import (
	"bytes"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/runs"
)

const (
	twoOfThree = `
protocol: idle
nodes: 3
duration: 300h
faults: [{kind: stop, up: exponential(mean=1000h)}]
availability: {works: "kofn(2, n0, n1, n2)"}
metrics: [mttf]
seeds: 300
`
	longRepairs = `
protocol: idle
nodes: 1
duration: 1h
faults: [{kind: crash, up: exponential(mean=10m), down: "lognormal(median=20s, sigma=2)"}]
availability: {works: n0, probes: 1/h}
metrics: [mttr]
seeds: 3000
`
	pair = `
protocol: idle
nodes: 2
duration: 100h
faults: [{kind: crash, up: exponential(mean=100h), down: exponential(mean=1h)}]
availability: {works: "parallel(n0, n1)"}
`
	hour = 3600.0

	// A pair is down for (1/101)^2 of the time, and an outage ends with the first of two repairs.
	pairUnavailability = 1.0 / 101 / 101
	pairMTTF           = hour / 2 * (1 - pairUnavailability) / pairUnavailability
)

// sweepText sweeps a scenario. It returns the results, the mean of the first metric at the first point, and the findings.
func sweepText(t *testing.T, text string, sets ...string) (*sweep.Swept, runs.Estimate, string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "rare.yaml")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	s, err := sweep.New(experiments.Catalog(), path, sweep.Options{Set: sets})
	require.NoError(t, err)
	w := swept(t, s)
	return w, w.Table.Estimate(0, 0, runs.Mean, runs.Confidence), strings.Join(w.Summary(nil).Findings, " ")
}

func TestShortRunsGiveABoundAndTheDurationThatSettlesIt(t *testing.T) {
	for name, c := range map[string]struct {
		text  string
		truth float64
	}{
		"rising hazard": {twoOfThree, (1000.0/3 + 1000.0/2) * hour},
		"long tail":     {longRepairs, 20 * math.Exp(2*2/2)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, mean, findings := sweepText(t, c.text)
			require.True(t, mean.Above)
			assert.Less(t, mean.Value, c.truth)
			assert.Contains(t, findings, " is more than ")
			advice := regexp.MustCompile(`duration: (\w+) should settle it`).FindStringSubmatch(findings)
			require.NotNil(t, advice, findings)

			_, mean, _ = sweepText(t, c.text, "duration="+advice[1], "seeds=300")
			assert.False(t, mean.Above)
			assert.Less(t, mean.Low, c.truth)
			assert.Greater(t, mean.High, c.truth)
		})
	}
}

func TestLengthsComeBackFromTheFiles(t *testing.T) {
	w, want, _ := sweepText(t, twoOfThree, "seeds=40")
	var csv, histograms bytes.Buffer
	require.NoError(t, w.Table.WriteCSV(&csv))
	require.NoError(t, w.Table.WriteHistograms(&histograms))
	table, err := runs.ReadCSV("runs.csv", &csv)
	require.NoError(t, err)
	require.NoError(t, table.ReadHistograms("histograms.jsonl", histograms.Bytes()))
	assert.Equal(t, want.JSON(), table.Estimate(0, 0, runs.Mean, runs.Confidence).JSON())
	assert.True(t, table.Random(0))

	for _, broken := range []string{`{"mean time to failure":null}`, `{"no such metric":{}}`, `{"mean time to failure":{"ended":"/w=="}}`} {
		assert.Error(t, table.ReadHistograms("histograms.jsonl", []byte(`{"row":0,"seed":1,"lengths":`+broken+`}`)), broken)
	}
}

func TestNoOutageConfirmsNoAvailability(t *testing.T) {
	const claims = `
metrics: [availability_by_time]
expect:
- {metric: availability_by_time, at-least: 0.999999}
- {metric: availability_by_time, value: 1}
- {metric: unavailability, at-most: 0.000001}
- {metric: outages, at-most: 0}
- {metric: outages, at-most: 0.01}
- {metric: longest_outage, at-most: 1}
- {metric: mttf, at-least: 100000000}
`
	// In the shorter runs no node fails, so they all have the same digest.
	for _, duration := range []string{"100h", "1s"} {
		w, mean, findings := sweepText(t, pair+claims, "duration="+duration)
		require.Equal(t, 1.0, mean.Value)
		assert.False(t, mean.Known())
		for _, e := range w.Expectations {
			assert.Equal(t, sweepspec.Undecidable, e.Finding(), "%s %s%v", e.Measure, e.Bound, e.Expected)
		}
		assert.Contains(t, findings, "No outage occurred")
		if duration == "100h" { // 30 * 100 h / -ln(0.025) = 813 h, and 1 / 814 = 0.12 %
			assert.Contains(t, findings, "less than one outage per 813 h")
			assert.Contains(t, findings, "up to 0.12 % of the time")
		}
	}
	w, _, _ := sweepText(t, pair+"expect: [{metric: availability_by_time, at-least: 0.8}, {metric: outages, at-most: 0.5}]")
	assert.Equal(t, 2, w.Summary(nil).AsExpected, "30 runs do show this much")
}

func TestOutagesAreNotDeniedAfterAWarmUp(t *testing.T) {
	for _, metric := range []string{"mttf", "mttr"} {
		for _, warmUp := range []string{"10h", "250h"} {
			_, _, findings := sweepText(t, twoOfThree, "metrics=["+metric+"]", "warm-up="+warmUp, "faults[0].up=exponential(mean=100h)", "seeds=30")
			assert.NotContains(t, findings, "No outage", "%s after %s", metric, warmUp)
		}
	}
	_, mean, _ := sweepText(t, twoOfThree, "warm-up=10h")
	assert.Greater(t, mean.Value, 200*hour, "most runs stay up for all of their 290 h")
}

func TestFaultsThatDidNotStrikeConfirmNothing(t *testing.T) {
	const store = "protocol: kv\nnodes: 1\nduration: 1s\nnetwork: {latency: 1ms}\nclients: {count: 1, timeout: 2s, workload: {think: 100ms}}\n"
	for _, text := range []string{
		"faults: [{kind: omit-send, node: 0, at: 0s, p: 0.00001}]\nexpect: [{metric: availability, at-least: 0.999999}]",
		"faults: [{kind: pause, up: exponential(mean=10h), down: 1s}]\nexpect: [{metric: latency_mean, at-most: 2.1}]",
	} {
		w, _, _ := sweepText(t, store+text)
		assert.Equal(t, sweepspec.Undecidable, w.Expectations[0].Finding(), text)
	}
}

func TestNoOutageIsNoTrend(t *testing.T) {
	const sameAvailability = "vary: {repairs: {cases: {rare: {}, frequent: {'faults[0].up': exponential(mean=10m), 'faults[0].down': exponential(mean=6s)}}}}"
	for _, vary := range []string{"vary: {duration: [100h, 30000h]}", sameAvailability} {
		w, mean, findings := sweepText(t, pair+"metrics: [availability_by_time]\n"+vary)
		require.Equal(t, 1.0, mean.Value)
		require.Less(t, w.Table.Estimate(1, 0, runs.Mean, runs.Confidence).High, 1.0)
		assert.Contains(t, findings, "too few events to compare", vary)
	}
	_, _, findings := sweepText(t, pair+"metrics: [availability_by_time]\nvary: {'faults[0].up': [1000h, 1m]}")
	assert.Contains(t, findings, "rises from", "every run is down for long at one point, and none is at the other")
}

func TestConstantRepairsThatEndWithTheRun(t *testing.T) {
	_, mean, _ := sweepText(t, longRepairs, "duration=100s", "seeds=5", "faults=[{kind: crash, up: 20s, down: 5s}]")
	assert.False(t, mean.Above)
	assert.Equal(t, 5.0, mean.Value)
}

func TestComparingTwoBoundsIsUndecided(t *testing.T) {
	before, _, _ := sweepText(t, twoOfThree, "seeds=50")
	after, _, _ := sweepText(t, twoOfThree, "seeds=50", "faults[0].up=exponential(mean=400h)")
	c, err := runs.Compare(before.Table, after.Table)
	require.NoError(t, err)
	assert.True(t, c.Undecided())

	// Results without lengths have only the uptime per outage, which must not pass for the other side's bound.
	for i := range before.Table.Rows {
		before.Table.Rows[i].Lengths = nil
	}
	c, err = runs.Compare(before.Table, after.Table)
	require.NoError(t, err)
	assert.Equal(t, after.Table.Estimate(0, 0, runs.Mean, runs.Confidence).Value, c.Differences[0].Second.Value)
	assert.False(t, c.Differs())
}

func TestPrecisionWaitsForEvents(t *testing.T) {
	w, mean, findings := sweepText(t, pair+"metrics: [availability_by_time]\nseeds: {precision: 1%, of: availability_by_time}")
	assert.GreaterOrEqual(t, mean.Events, 20)
	assert.Greater(t, len(w.Table.Rows), 500, "one run in 50 has an outage")
	assert.NotContains(t, findings, "at-most")

	_, mean, findings = sweepText(t, pair+"metrics: [unavailability]\nseeds: {precision: 30%, of: unavailability}", "duration=5000h")
	assert.LessOrEqual(t, (mean.High-mean.Low)/2, 0.3*mean.Value)
	assert.Less(t, mean.Low, pairUnavailability)
	assert.Greater(t, mean.High, pairUnavailability)
	assert.NotContains(t, findings, "at-most")
}

func TestMissedPrecisionIsReported(t *testing.T) {
	_, mean, findings := sweepText(t, pair+"metrics: [mttf]\nseeds: {precision: 10%, of: mttf, at-most: 2000}")
	assert.Less(t, mean.Low, pairMTTF, "short runs show the mean if the hazard is constant")
	assert.Greater(t, mean.High, pairMTTF)
	assert.Regexp(t, `stopped at seeds.at-most \(2000 seeds\) without the precision of 10%.*half-width .* is [2-5][0-9.]+% of the mean`, findings)

	_, _, findings = sweepText(t, pair+"metrics: [outages]\nseeds: {precision: 10%, of: outages, at-most: 50}", "duration=1s")
	assert.Regexp(t, `at-most \(50 seeds\).*no run had an event`, findings)
}

func TestSkewedMeansAreComparedByTheirRatio(t *testing.T) {
	w, _, findings := sweepText(t, `
protocol: detector
params: {pairs: star, interval: 100ms, timeout: 250ms}
nodes: 2
duration: 60s
network: {latency: 5ms}
vary: {network.loss: [0.01, 0.2]}
metrics: [mistake_recurrence]
`)
	recurrence := func(loss float64) float64 { return 0.1 / ((1 - loss) * loss * loss) } // two heartbeats must be lost
	d := w.Table.Difference(0, 0, 1)
	require.True(t, d.Skewed)
	assert.Less(t, d.Ratio.Low, recurrence(0.2)/recurrence(0.01))
	assert.Greater(t, d.Ratio.High, recurrence(0.2)/recurrence(0.01))
	assert.Less(t, d.Low, recurrence(0.2)-recurrence(0.01))
	assert.Negative(t, d.High)
	assert.Regexp(t, `falls from (59\d|600) s to 3\.\d+ s .* by a factor of \d+ \(95 % confidence interval`, findings)
}
