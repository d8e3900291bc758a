package tests

import (
	"math"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/long"
)

// comparisonInput sweeps a scenario of testdata/comparisons. These sweeps once denied what their tables showed.
func comparisonInput(t *testing.T, name string, sets ...string) (w *sweep.Swept, findings string) {
	t.Helper()
	text, err := os.ReadFile("testdata/comparisons/" + name + ".yaml")
	require.NoError(t, err)
	w, _, findings = sweepText(t, string(text), sets...)
	return w, findings
}

func columnOf(t *testing.T, w *sweep.Swept, id string) int {
	t.Helper()
	m, err := w.Table.Measure(id)
	require.NoError(t, err)
	return m
}

func meanAt(t *testing.T, w *sweep.Swept, id string, point int) runs.Estimate {
	t.Helper()
	return w.Table.Estimate(point, columnOf(t, w, id), runs.Mean, runs.Confidence)
}

func assertCovers(t *testing.T, e runs.Estimate, truth float64) {
	t.Helper()
	assert.True(t, e.Low <= truth && truth <= e.High, "%v is outside %v to %v", truth, e.Low, e.High)
}

func TestGridNamesTheEffectOfEachFactor(t *testing.T) {
	_, findings := comparisonInput(t, "grid-is-chance")
	assert.Regexp(t, `throughput rises from .* as clients.count goes from 1 to 16, by a factor of [56]`, findings)
	assert.Regexp(t, `It falls from .* as network.latency goes from 1ms to 20ms`, findings)
	assert.NotContains(t, findings, "chance")
}

// A majority of five tolerates two failures. So does one of six, which has one more node to fail.
func TestTrendNamesTheBestPoint(t *testing.T) {
	long.Only(t, "makes many long runs")
	_, findings := comparisonInput(t, "trend-hides-best-point")
	assert.Regexp(t, `the lowest value is 0\.1\d* %, at nodes=5\.`, findings)
}

func TestRareOutagesAreComparedByTheirSeeds(t *testing.T) {
	w, findings := comparisonInput(t, "zones-are-chance")
	outages := columnOf(t, w, "outages")
	spared := 0
	for i, r := range w.Table.At(0) {
		if r.Values[outages] > w.Table.At(2)[i].Values[outages] {
			spared++
		}
	}
	d := w.Table.Difference(columnOf(t, w, "availability_by_time"), 0, 2)
	assert.Equal(t, spared, d.Higher)
	assert.False(t, d.Known(), "one outage does not show their length")
	assert.Regexp(t, `higher in \d+ of 100 seeds, lower in none, but there are too few events to compare the means`, findings)

	// One zone fails twice a year, and two at once almost never do.
	assertCovers(t, w.Table.Difference(outages, 0, 2).Estimate, -2)
	assert.Regexp(t, `Mean time to failure is lowest .* highest .*\[3\], by a factor of`, findings)
}

// The primary fails about every 120 s, and each takeover is 0.8 s longer.
func TestPairedSeedsShowASmallLoss(t *testing.T) {
	long.Only(t, "makes 120 runs")
	w, findings := comparisonInput(t, "paired-runs-ignored")
	d := w.Table.Difference(columnOf(t, w, "availability_by_time"), 0, 1)
	assertCovers(t, d.Estimate, -0.8/120)
	assert.Negative(t, d.High)
	assert.Regexp(t, `Takeover time is [^:]*: higher in \d+ of 60 seeds, lower in none`, findings)
}

func TestCollapseDoesNotHideTheRiseBeforeIt(t *testing.T) {
	long.Only(t, "overloads a Raft cluster")
	w, findings := comparisonInput(t, "saturation-not-significant")
	assert.Less(t, meanAt(t, w, "throughput", 5).High, 4*700.0, "the clients offer no more")
	assert.Regexp(t, `Throughput rises from .* as clients.workload.rate goes from 50/s to 300/s`, findings)
	assert.Regexp(t, `It collapses to less than a tenth in \d of 5 runs at clients.workload.rate=500/s`, findings)
}

func TestUtilizationHasAPlainInterval(t *testing.T) {
	long.Only(t, "a sweep of twelve nodes under load")
	w, _ := comparisonInput(t, "utilization-interval", "vary.nodes=[12]")
	e := meanAt(t, w, "bottleneck_utilization", 0)
	student := runs.Mean.Of(w.Table.Values(0, columnOf(t, w, "bottleneck_utilization")), runs.Confidence)
	assert.InDelta(t, student.Low, e.Low, 1e-9)
	assert.LessOrEqual(t, e.High, 1.0)
}

func TestNoMistakeBoundsTheRecurrenceTime(t *testing.T) {
	long.Only(t, "simulates twenty hours of heartbeats")
	w, findings := comparisonInput(t, "no-mistakes-looks-worse")
	e := meanAt(t, w, "mistake_recurrence", 0)
	assert.True(t, e.Above)
	assert.InEpsilon(t, 30*2*600/-math.Log(0.025), e.Value, 0.01)
	assert.Contains(t, findings, "assumes that events come at a constant rate")
	assert.Contains(t, findings, "query accuracy falls")
	assert.Equal(t, 30, w.Table.Difference(columnOf(t, w, "query_accuracy"), 0, 3).Lower)
}

func TestUpperLimitOfAnUnseenTailRefutesNothing(t *testing.T) {
	w, findings := comparisonInput(t, "mttf-heavy-tail")
	assert.Equal(t, sweepspec.Undecidable, w.Expectations[0].Finding())
	assert.Contains(t, findings, "assumes a light tail")

	w, _ = comparisonInput(t, "mttf-heavy-tail", "expect[0].value=30")
	assert.Equal(t, sweepspec.Contrary, w.Expectations[0].Finding(), "the lower limit assumes nothing")

	w, findings = comparisonInput(t, "mttf-heavy-tail", "faults[0].up=uniform(10s, 30s)")
	assert.Equal(t, sweepspec.Contrary, w.Expectations[0].Finding(), "the runs have room for far longer lifetimes")
	assert.NotContains(t, findings, "tail")
}

func TestShortRunsGiveTheUptimePerOutage(t *testing.T) {
	w, findings := comparisonInput(t, "mttf-of-170-outages")
	assert.True(t, meanAt(t, w, "mttf", 0).Above)
	_, years, found := strings.Cut(findings, "The uptime per outage is ")
	require.True(t, found, findings)
	assert.Regexp(t, `^[56]\.\d+ years, from \d+ outages`, years, "(f*f + 2*f*r) / (2*r) is 5.92 years")
}

// A latency is the sum of two exponential delays with a mean of 5 ms.
func TestMedianOfIndependentSamplesIsTight(t *testing.T) {
	const median = 8.392
	w, _ := comparisonInput(t, "percentile-interval-too-wide")
	e := meanAt(t, w, "latency_p50", 0)
	assertCovers(t, e, median)
	const samples = 5 * 500
	density := median / 25 * math.Exp(-median/5)
	const student = 2.776
	assert.Less(t, e.High-e.Low, 1.5*2*student*0.5/math.Sqrt(samples)/density)
}
