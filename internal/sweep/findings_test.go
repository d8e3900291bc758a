package sweep

import (
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/runs"
)

// sampled returns a sweep of one metric with common seeds. The values at each point have a given mean and standard
// deviation.
func sampled(m runs.Measure, seeds int, deviation float64, factors []runs.Factor, means ...float64) *Swept {
	t := &runs.Table{Factors: factors, Measures: []runs.Measure{m}}
	var grid func(levels []int)
	grid = func(levels []int) {
		if len(levels) == len(factors) {
			t.Points = append(t.Points, append([]int{}, levels...))
			return
		}
		for l := range factors[len(levels)].Levels {
			grid(append(levels, l))
		}
	}
	grid(nil)
	for p := range t.Points {
		r := rand.New(rand.NewPCG(uint64(p), 7))
		for seed := range seeds {
			t.Rows = append(t.Rows, runs.Row{Point: p, Seed: uint64(seed + 1), Verdict: "pass", Values: []float64{means[p] + deviation*r.NormFloat64()}})
		}
	}
	return &Swept{Sweep: &Sweep{Scenario: &scenario.Scenario{}}, Table: t}
}

func ofNumbers(name string, values ...float64) runs.Factor {
	f := runs.Factor{Name: name, Numeric: true}
	for _, v := range values {
		f.Levels = append(f.Levels, runs.Level{Label: fmt.Sprint(v), Value: v})
	}
	return f
}

func ofCases(name string, labels ...string) runs.Factor {
	f := runs.Factor{Name: name}
	for _, l := range labels {
		f.Levels = append(f.Levels, runs.Level{Label: l})
	}
	return f
}

var (
	shareServed = runs.Measure{Name: "availability", Unit: "of operations"}
	latency     = runs.Measure{Name: "latency, median", Unit: "ms"}
	won         = runs.Measure{Name: "elections won", Unit: "elections"}
	loss        = "network.loss"
)

func told(t *testing.T, w *Swept, pattern string) {
	t.Helper()
	list := w.findings()
	require.Len(t, list, 1)
	require.Regexp(t, "^"+pattern+"$", list[0])
}

// The findings on a metric follow from its confidence intervals, for any number of points and any factors.
func TestFindings(t *testing.T) {
	const interval = ` \(95 % confidence interval [\d.]+ to [\d.]+\)`
	told(t, sampled(shareServed, 30, 0.01, nil, 0.9), `Availability is (89|90)\.\d %`+interval+`\.`)
	told(t, sampled(shareServed, 30, 0.001, []runs.Factor{ofNumbers(loss, 0, 0.1, 0.2)}, 0.999, 0.98, 0.95),
		`Availability falls from 99\.\d+ % to (94|95)\.\d+ % as network\.loss goes from 0 to 0\.2, a change of 4\.\d+ percentage points`+interval+
			`, which multiplies the share of failures by about [45]\d\.`)
	told(t, sampled(latency, 30, 0.1, []runs.Factor{ofNumbers("nodes", 9, 3)}, 30, 10),
		`Latency \(median\) rises from (9|10)\.\d+ ms to (29|30)\.\d+ ms as nodes goes from 3 to 9, by a factor of (2\.9|3\.0)\d*`+interval+`\.`)
	told(t, sampled(won, 30, 0, []runs.Factor{ofNumbers("nodes", 3, 5)}, 1, 1), `Elections won are 1 at both nodes=3 and nodes=5\.`)
	told(t, sampled(runs.Measure{Name: "recovered", Unit: "of runs"}, 1, 0, []runs.Factor{ofCases("policy", "a", "b", "c")}, 0, 1, 1),
		`The metric "recovered" is lowest \(0 %\) with policy=a, and highest \(100 %\) with policy=b or c: there are too few runs to rule out chance\.`)
	told(t, sampled(runs.Measure{Name: "load amplification", Unit: "attempts per call"}, 1, 0, []runs.Factor{ofCases("policy", "a", "b", "c")}, 1, 2, 4),
		`Load amplification is lowest \(1 attempt per call\) with policy=a, and highest \(4 attempts per call\) .*`)
	told(t, sampled(won, 30, 0.1, []runs.Factor{ofNumbers("nodes", 3, 5, 7)}, 1, 5, 2),
		`Elections won rise from .*; in between, the highest value is [45](\.\d+)?, at nodes=5\.`)
	told(t, sampled(latency, 30, 0.1, []runs.Factor{ofCases("policy", "none", "fixed")}, 20, 15),
		`Latency \(median\) is (19|20)\.\d+ ms with policy=none, and (14|15)\.\d+ ms with policy=fixed: lower by [45]\.\d+ ms`+interval+`\.`)
	told(t, sampled(latency, 30, 0.1, []runs.Factor{ofCases("policy", "none", "fixed", "other")}, 20, 12, 15),
		`Latency \(median\) is lowest \(.*\) with policy=fixed, and highest \(.*\) with policy=none, a difference of [78]\.\d+ ms`+interval+`\.`)
	told(t, sampled(latency, 30, 0.1, []runs.Factor{ofCases("policy", "none", "fixed", "other")}, 20, 12, 12),
		`.*; (fixed|other) \(.*\) is not significantly different from (fixed|other)\.`)
	told(t, sampled(won, 5, 0, []runs.Factor{ofCases("policy", "none", "fixed"), ofNumbers("nodes", 3, 5)}, 1, 2, 1, 2),
		`Elections won rise from 1 to 2 as nodes goes from 3 to 5, a change of 1 in each of the 5 runs, regardless of policy\.`)
	told(t, sampled(won, 5, 0, []runs.Factor{ofCases("policy", "none"), ofNumbers("nodes", 3, 5)}, 1, 2),
		`Elections won rise from 1 to 2 as nodes goes from 3 to 5, a change of 1 in each of the 5 runs\.`)
	told(t, sampled(latency, 1, 0.1, []runs.Factor{ofNumbers("nodes", 3, 5)}, 20, 10), `.* there are too few runs to rule out chance\.`)
}

func TestFindingsOnAGrid(t *testing.T) {
	factors := []runs.Factor{ofCases("policy", "none", "fixed"), ofNumbers("nodes", 3, 5)}
	told(t, sampled(latency, 3, 0.1, factors, 10, 30, 20, 60),
		`Averaged over the other settings, latency \(median\) rises from 1[45]\S* ms to 4[45]\S* ms as nodes goes from 3 to 5, .*\. `+
			`It is (19|20)\S* ms with policy=none, and (39|40)\S* ms with policy=fixed: higher by .*\. `+
			`The highest value is (59|60)\S* ms, with policy=fixed and nodes=5; the lowest is (9|10)\S* ms, with policy=none and nodes=3\.`)

	// The averages of these series are equal.
	told(t, sampled(latency, 5, 0.1, factors, 20, 10, 10, 20),
		`With policy=none, latency \(median\) falls from .* at nodes=3 to .* at 5\. With policy=fixed, it rises from .*`)
	told(t, sampled(latency, 5, 0.1, factors, 10, 10, 10, 20), `With policy=none, latency \(median\) is .*\. With policy=fixed, it rises from .*`)

	// Three seeds that agree at every point rule out chance, however many comparisons there are.
	told(t, sampled(latency, 3, 0, factors, 10, 30, 20, 60), `Averaged over the other settings, latency \(median\) rises from 15 ms to 45 ms .*`)
}

func TestFindingsNameTheShapeOfACurve(t *testing.T) {
	throughput := runs.Measure{Name: "throughput", Unit: "1/s"}
	load := []runs.Factor{ofNumbers("load", 1, 2, 4, 8, 16)}
	told(t, sampled(throughput, 5, 2, load, 100, 200, 400, 405, 402), `Throughput rises .*; it levels off from 4\.`)
	told(t, sampled(throughput, 5, 2, load, 100, 200, 400, 800, 1600), `Throughput rises [^;]*`)
	told(t, sampled(throughput, 5, 2, load, 100, 200, 400, 10, 10),
		`Throughput falls .*; in between, the highest value is .* at load=4\. It collapses to less than a tenth in 5 of 5 runs at load=8, and in 5 of 5 runs at load=16\.`)
	told(t, sampled(throughput, 5, 0.1, load, 1600, 400, 100, 25, 6), `Throughput falls [^;]*\)\.`)
	told(t, sampled(latency, 5, 0.01, load, 10, 10, 10.1, 10.2, 80), `Latency \(median\) rises .*; it hardly changes up to 8\.`)
	told(t, sampled(won, 5, 0, load, 90, 40, 0, 0, 0), `Elections won fall .*; they are 0 from 4 on\.`)
	told(t, sampled(shareServed, 5, 1e-7, load, 0.9, 0.99, 0.999, 0.9999, 0.99999), `Availability rises [^;]*`)

	// A straight line has no plateau, however close its last levels are.
	told(t, sampled(throughput, 5, 1, []runs.Factor{ofNumbers("load", 1, 50, 99, 100)}, 10, 500, 990, 1000), `Throughput rises [^;]*`)
}

func TestOneNoisyMeanDoesNotEndAPlateau(t *testing.T) {
	w := sampled(runs.Measure{Name: "throughput", Unit: "1/s"}, 5, 1, []runs.Factor{ofNumbers("load", 1, 2, 4, 8, 16)}, 100, 1000, 1000, 1000, 1000)
	for i, value := range []float64{840, 900, 940, 980, 1040} {
		w.Table.At(2)[i].Values[0] = value
	}
	told(t, w, `Throughput rises .*; it levels off from 2\.`)
}

func TestFindingsSayWhatTheyLeaveOut(t *testing.T) {
	without := func(w *Swept, point int) *Swept {
		for i := range w.Table.At(point) {
			w.Table.At(point)[i].Values[0] = math.NaN()
		}
		return w
	}
	told(t, without(sampled(won, 5, 0, []runs.Factor{ofNumbers(loss, 0, 0.1, 0.2, 1)}, 2, 2, 2, 2), 3), `Elections won are 2 at all 3 points that have a value\.`)

	factors := []runs.Factor{ofCases("policy", "a", "b", "c"), ofNumbers("nodes", 1, 3, 5)}
	told(t, without(sampled(latency, 5, 0.01, factors, 10, 20, 30, 12, 22, 32, 14, 24, 34), 2), `Averaged over the 2 of 3 series that have every value, latency \(median\) rises from 1[23].*`)
}

func TestRunsWithoutArrivalsAreNoCollapse(t *testing.T) {
	w := swept(t, "protocol: kv\nnodes: 1\nduration: 1s\nclients: {count: 1, timeout: 1s, workload: {loop: open, rate: 1/s}}\nseeds: 20\nmetrics: [throughput]\n", Options{})
	require.Zero(t, slices.Min(w.Table.Values(0, 0)))
	require.NotContains(t, w.findings()[0], "collapse")
}

func TestOnlyTheScreenLimitsTheFindingsOfAGrid(t *testing.T) {
	s := swept(t, `protocol: kv
nodes: 1
duration: 100ms
clients: {count: 1, timeout: 1s, workload: {}}
seeds: 2
vary: {network.latency: [1ms, 2ms], clients.count: [1, 2]}
metrics: [throughput, latency_p50, latency_p99, availability]
`, Options{}).Summary(nil)
	require.Len(t, s.Findings, 4)
	require.Len(t, s.BriefFindings, 3)
}

// A lower bound is reported as such. A difference is reported only if it is known which value is greater.
func TestFindingsOfLowerBounds(t *testing.T) {
	bounded := func(factor runs.Factor, means []float64, points ...int) *Swept {
		w := sampled(latency, 30, 0.1, []runs.Factor{factor}, means...)
		for i, r := range w.Table.Rows {
			w.Table.Rows[i].Above = []bool{slices.Contains(points, r.Point) && r.Seed == 7}
		}
		return w
	}
	for said, points := range map[string][]int{"300 ms": nil, "300 ms or more": {1}, "more than 300 ms": {0, 1, 2, 3, 4, 5}} {
		w := bounded(ofCases("policy", "a", "b", "c", "d", "e", "f"), []float64{300, 300, 300, 300, 300, 300}, points...)
		for i := range w.Table.Rows {
			w.Table.Rows[i].Values[0] = 300
		}
		told(t, w, `Latency \(median\) is `+said+` at all 6 points\.`)
	}
	numbers := ofNumbers(loss, 0, 0.1, 0.2)
	told(t, bounded(numbers, []float64{10, 30, 20}, 2), `Latency \(median\) rises from (9|10)\S* ms to more than \S+ ms as network\.loss goes from 0 to 0\.2\.`)
	told(t, bounded(ofNumbers(loss, 0, 0.2), []float64{10, 20}, 0), `Latency \(median\) is more than (9|10)\S* ms at network\.loss=0 and \S+ ms at .*: `+
		`higher in 29 of 30 seeds, lower in none, unknown in 1, but the difference is unknown, since some operations got no response\.`)
	told(t, bounded(ofNumbers(loss, 0, 0.2), []float64{20, 20}, 0, 1), `Latency \(median\) is more than .* and more than .*: the difference is unknown, since some operations got no response\.`)
	told(t, bounded(ofCases("policy", "none", "fixed", "other"), []float64{10, 30, 20}, 2), `Latency \(median\) is between (9|10)\S* ms with policy=none and (29|30)\S* ms with policy=fixed: .*`)

	policies := ofCases("policy", "none", "fixed", "other")
	highestIsBound := bounded(policies, []float64{10, 30, 20}, 1)
	told(t, highestIsBound, `Latency \(median\) is between \S+ ms with policy=none and more than \S+ ms with policy=fixed\.`)
	allAreBounds := bounded(policies, []float64{10, 30, 20}, 0, 1, 2)
	told(t, allAreBounds, `Latency \(median\) is between more than \S+ ms with policy=none and more than \S+ ms with policy=fixed: `+
		`higher in 29 of 30 seeds, lower in none, unknown in 1, but the difference is unknown, .*`)
}

// Every metric that a scenario names gets a finding.
func TestFindingsOfWhatIsMeasured(t *testing.T) {
	const text = "protocol: kv\nnodes: 1\nduration: 2s\nclients: {count: 1, timeout: 100ms, workload: {}}\nseeds: 2\n"
	require.Len(t, swept(t, text+"measure: [error rate, availability, commands, attempts per operation]\n", Options{}).findings(), 4)
	require.Regexp(t, "Read availability.* Write availability.* Latency .median.", swept(t, text, Options{}).findings())
}

// Findings compare the other levels with the baseline.
func TestFindingsToldAgainstTheBaseline(t *testing.T) {
	w := sampled(latency, 30, 0.1, []runs.Factor{ofCases("policy", "fixed", "none", "other")}, 10, 20, 20)
	w.Sweep.Scenario.Baseline = sweepspec.LevelSet{{Factor: "policy", Level: "none"}}
	told(t, w, `Latency \(median\) is (19|20)\S* ms with policy=none; .* with policy=fixed: lower by .*; .* with policy=other: no significant difference \(-?.*\)\.`)
}

// If there is no true difference, a difference is reported no more often than a 95 % confidence interval misses.
func TestFindingsOfNothing(t *testing.T) {
	wrong, change := 0, regexp.MustCompile("falls|rises|lowest|highest")
	const trials = 300
	for i := range trials {
		w := sampled(latency, 10, 1, []runs.Factor{ofNumbers("nodes", 3, 5, 7, 9)}, 10, 10, 10, 10)
		r := rand.New(rand.NewPCG(uint64(i), 11))
		for j := range w.Table.Rows {
			w.Table.Rows[j].Values[0] = 10 + r.NormFloat64()
		}
		if change.MatchString(w.findings()[0]) {
			wrong++
		}
	}
	require.Less(t, wrong, trials*11/100) // 5 % for the two ends, plus less than 5 % for a peak or dip
	require.Positive(t, wrong, "a test that never errs sees nothing")
}

// Metrics with expectations or plots come first, then the client metrics, then the protocol's counts.
func TestOrderOfMeasures(t *testing.T) {
	w := swept(t, `protocol: raft
nodes: 3
duration: 2s
clients: {count: 1, timeout: 100ms, workload: {think: 10ms}}
seeds: 2
expect: [{measure: terms, value: "1"}]
plot: [{y: elections won, x: nodes}]
vary: {nodes: [3, 5]}
`, Options{})
	s := w.Summary(nil)
	var list []string
	for _, m := range s.Points[0].Measures {
		list = append(list, m.Name)
	}
	require.Equal(t, []string{"terms", "elections won"}, list[:2])
	require.Less(t, indexOf(list, "latency, median"), indexOf(list, "committed entries"))
	require.Len(t, s.Findings, 5, "a store also has two availabilities and its latency")
	page := string(w.document(nil, nil).Markdown())
	for _, name := range list {
		require.Len(t, regexp.MustCompile(`(?m)^## `+regexp.QuoteMeta(runs.MetricLabel(name))+`( \\\(.*| \(.*)?$`).FindAllString(page, -1), 1, name)
	}
}

func indexOf(list []string, name string) int {
	for i, s := range list {
		if s == name {
			return i
		}
	}
	return -1
}

// Numbers have no more digits than their precision justifies, but enough to show a significant difference.
func TestKnownDigits(t *testing.T) {
	q := document.TextOf(shareServed)
	of := func(value, half float64) runs.Estimate {
		return runs.Estimate{Value: value, Low: value - half, High: value + half}
	}
	for _, c := range []struct {
		value, half float64
		want        string
	}{{0.99069, 0.00136, "99.07 %"}, {0.99069, 0.004, "99.1 %"}, {0.47123, 0.05, "47 %"}, {0.47123, 0.4, "50 %"}, {0.43123, 0.4, "40 %"}, {1, 0, "100 %"}, {0.123456789, 0, "12.35 %"}} {
		require.Equal(t, c.want, q.Value(of(c.value, c.half)), c)
	}
	require.Equal(t, "1 message", document.TextOf(runs.Measure{Name: "load", Unit: "messages"}).Value(of(1, 0)))
	require.Equal(t, "4000 s", document.TextOf(runs.Measure{Name: "longest outage", Unit: "s"}).Value(of(4038.5, 2900)))
	require.Equal(t, "99.95 %", q.Value(runs.Estimate{Value: 0.99952, Low: math.NaN(), High: math.NaN()}), "not all")
	a, b := q.Both(of(0.9991, 0.002), of(0.9994, 0.002), runs.Difference{Estimate: of(0.0003, 0.0001), P: 0.001})
	require.NotEqual(t, a, b)
	for name, want := range map[string]bool{"stale reads": true, "elections won": true, "messages per entry": true, "availability": false, "latency, median": false,
		"mean time to failure": false, "outages": true, "time in which clients were served": false, "bus": false} {
		require.Equal(t, want, document.Plural(name), name)
	}
}
