package sweep

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/models/reliability"
)

// expectedFindings returns the findings for a sweep's expectations, in report order.
func expectedFindings(w *Swept) (list []sweepspec.Finding) {
	for _, e := range w.Expectations {
		list = append(list, e.Finding())
	}
	return list
}

// A correct formula agrees and a wrong one does not. An expectation that is declared to differ must differ.
func TestExpectations(t *testing.T) {
	o := Options{Vary: []string{"network.loss=0.1,0.3", "policy=many"}}
	records, err := batch.Run(context.Background(), t.TempDir(), sweepOf(t, lossy, o).Task(), batch.Options{})
	require.NoError(t, err)
	for _, c := range []struct {
		name, expect string
		want         []sweepspec.Finding // at loss 0.1 and 0.3
	}{
		{"right", "value: 1/(1-loss)^2", []sweepspec.Finding{sweepspec.Agreed, sweepspec.Agreed}},
		{"by the whole key", "value: 1/(1-network_loss)^2", []sweepspec.Finding{sweepspec.Agreed, sweepspec.Agreed}},
		{"by the scenario", "value: 1/(1-network.loss)^nodes", []sweepspec.Finding{sweepspec.Agreed, sweepspec.Agreed}},
		{"wrong: one way only", "value: 1/(1-loss)", []sweepspec.Finding{sweepspec.Contrary, sweepspec.Contrary}},
		{"wrong at one point", "value: 1.2346", []sweepspec.Finding{sweepspec.Agreed, sweepspec.Contrary}},
		{"by case", `value: "policy == 'many' ? 1/(1-loss)^2 : 0"`, []sweepspec.Finding{sweepspec.Agreed, sweepspec.Agreed}},
		{"differs, and it is said why", "value: 1/(1-loss), because: the reply is lost too", []sweepspec.Finding{sweepspec.Explained, sweepspec.Explained}},
		{"does not differ, though it is said", "value: 1/(1-loss)^2, because: nothing", []sweepspec.Finding{sweepspec.Unshown, sweepspec.Unshown}},
		{"within a tolerance", "value: 1/(1-loss)^2 * 1.08, within: 10%", []sweepspec.Finding{sweepspec.Agreed, sweepspec.Agreed}},
		{"beyond a tolerance", "value: 1/(1-loss)^2 * 1.2, within: 10%", []sweepspec.Finding{sweepspec.Contrary, sweepspec.Contrary}},
		{"a bound kept", "at-most: 1/(1-loss)^3", []sweepspec.Finding{sweepspec.Agreed, sweepspec.Agreed}},
		{"a bound broken", "at-least: 1/(1-loss)^3", []sweepspec.Finding{sweepspec.Contrary, sweepspec.Contrary}},
		{"a bound touched", "at-most: 1/(1-loss)^2 - 0.001", []sweepspec.Finding{sweepspec.Agreed, sweepspec.Agreed}},
		{"only there", "value: 1/(1-loss), where: {network.loss: 0.3}", []sweepspec.Finding{sweepspec.Contrary}},
		{"the least", "value: 1, statistic: min", []sweepspec.Finding{sweepspec.Contrary, sweepspec.Contrary}},
		{"the most, bounded", "at-most: 3, statistic: max", []sweepspec.Finding{sweepspec.Agreed, sweepspec.Agreed}},
		{"a quantile beyond the runs", "value: 1.5, statistic: p99", []sweepspec.Finding{sweepspec.Undecidable, sweepspec.Contrary}}, // with 20 runs
	} {
		t.Run(c.name, func(t *testing.T) {
			w, err := sweepOf(t, lossy+"expect: [{measure: pings per round, "+c.expect+"}]\n", o).Results(records)
			require.NoError(t, err)
			require.Equal(t, c.want, expectedFindings(w))
		})
	}
}

// Two runs without a loss do not prove that losses never happen.
func TestFewEqualRuns(t *testing.T) {
	judged := func(n int, e sweepspec.Expectation) result.Agreement { return judgedAlone(make([]float64, n), e) }
	require.Equal(t, result.Unknown, judged(2, sweepspec.Expectation{Expected: 0.1}))
	require.Equal(t, result.Unknown, judged(4, sweepspec.Expectation{Expected: 0.1, Bound: sweepspec.AtLeast}))
	require.Equal(t, result.Unknown, judged(5, sweepspec.Expectation{Expected: 0.1}), "none in 5 runs fits 1 in 1000 as well as 1 in 10")
	require.Equal(t, result.Unknown, judged(30, sweepspec.Expectation{Expected: 0.1, Bound: sweepspec.AtMost}), "30 runs allow 3.69/30")
	require.Equal(t, result.Agrees, judged(40, sweepspec.Expectation{Expected: 0.1, Bound: sweepspec.AtMost}))
	require.Equal(t, result.Unknown, judged(10, sweepspec.Expectation{Expected: 0.5}), "to 1 in 2 by e^-5, which is no proof")
	require.Equal(t, result.Differs, judged(20, sweepspec.Expectation{Expected: 0.5}))
	require.Equal(t, result.Unknown, judged(2, sweepspec.Expectation{Expected: 0.1, Within: 0.1}))
	require.Equal(t, result.Differs, judged(1, sweepspec.Expectation{Expected: 0.1, Within: 0.1}), "a tolerance is all there is to judge one run by")
	require.Equal(t, result.Agrees, judged(2, sweepspec.Expectation{}))
}

// judgedAlone tests an expectation against the given values, as the only expectation of a sweep.
func judgedAlone(xs []float64, e sweepspec.Expectation) result.Agreement {
	t := &runs.Table{Points: [][]int{{}}, Measures: []runs.Measure{{Name: "x"}}}
	for i, x := range xs {
		t.Rows = append(t.Rows, runs.Row{Seed: uint64(i), Verdict: "pass", Digest: scenario.Hex(uint64(i)), Values: []float64{x}})
	}
	e.Value = t.Estimate(0, 0, runs.Mean, runs.Confidence)
	return sweepspec.AgreementOf(t, 0, runs.Mean, e, sweepspec.FalseAlarm)
}

// If all runs have the same digest, nothing was random, and two runs are as good as a thousand.
func TestRunsWithoutChance(t *testing.T) {
	const certain = "protocol: pingpong\nnodes: 2\nnetwork: {latency: 5ms}\nseeds: 2\n"
	for expect, want := range map[string]sweepspec.Finding{"value: 1": sweepspec.Agreed, "value: 1.01": sweepspec.Contrary, "at-least: 1.01": sweepspec.Contrary} {
		s := sweepOf(t, certain+"expect: [{measure: pings per round, "+expect+"}]\n", Options{})
		w := worked(t, s, 0)
		require.Equal(t, []sweepspec.Finding{want}, expectedFindings(w), expect)
	}
}

// An infinite expected value neither agrees nor differs. It is rejected in a scenario, and is undecidable if it comes
// from a study.
func TestNothingIsExpectedToBeInfinite(t *testing.T) {
	for _, expect := range []string{"value: 1/0", "value: inf", "at-most: 1/(loss-loss)", "at-least: -inf", "value: exp(1000)"} {
		path := t.TempDir() + "/a.yaml"
		require.NoError(t, os.WriteFile(path, []byte(lossy+"expect:\n  - {measure: pings per round, "+expect+"}\n"), 0o644))
		_, err := New(catalog, path, Options{})
		require.ErrorContains(t, err, "infinite", expect)
		require.ErrorContains(t, err, fmt.Sprintf("a.yaml:%d:", strings.Count(lossy, "\n")+2), "the line is told: %s", expect)
	}
	for _, e := range []sweepspec.Expectation{{Expected: math.Inf(1)}, {Expected: math.Inf(1), Bound: sweepspec.AtMost}, {Expected: math.NaN()}, {Expected: math.Inf(-1), Within: 0.1}} {
		require.Equal(t, result.Unknown, judgedAlone([]float64{1, 2, 3, 4, 5}, e))
	}
}

func TestFormulas(t *testing.T) {
	s, err := scenariotest.Protocols.Read("a.yaml", []byte("protocol: pingpong\nnodes: 2\nparams: {retry: 250ms}\nnetwork: {latency: 5ms, loss: 0.25, bandwidth: 10Mbit/s}\nclocks: {drift: 50ppm}\n"))
	require.NoError(t, err)
	names := s.Names()
	names["loss"] = 0.25
	for text, want := range map[string]float64{
		"1/(1-loss)^2": 16. / 9, "params.retry": 0.25, "params.rounds + 0.5": 10.5, // rounds has its default value
		"network.latency": 0.005, "network.bandwidth / 1e6": 10, "clocks.drift": 50, "nodes": 2, "log(exp(3))": 3, "binomial(5, 2)": 10,
		"harmonic(4)": 25. / 12, "factorial(5)": 120, "sum(1..nodes, 1/#)": 1.5, "max(1, 2.5)": 2.5, "sqrt(2)^2": 2, "nodes > 1 ? 7 : 8": 7,
		"pow(2, 0.5)": math.Sqrt2, "3": 3, "-1.5": -1.5, "network.loss == 0.25": 1, "gamma(5)": 24, "protocol == 'pingpong' ? 1 : 0": 1, "7 / 2": 3.5,
	} {
		got, err := formula(t, text).Evaluate(names)
		require.NoError(t, err, text)
		require.InDelta(t, want, got, 1e-12, text)
	}
	for text, want := range map[string]string{
		"los + 1":                 "unknown name los, want one of",
		"params.retyr":            "unknown value params.retyr, want one of retry, rounds; nearest is retry",
		"network.nowhere.deep":    "unknown value network.nowhere",
		"k_of_n(2, 3, 1)":         "kofn",
		"log(-1)":                 "not a number",
		"protocol":                "pingpong is not a number",
		"exp('a')":                "a is not a number",
		"sum(1..1000000000, 1/#)": "memory budget exceeded",
		"now().Unix()":            "unknown name now",
	} {
		_, err := formula(t, text).Evaluate(names)
		require.ErrorContains(t, err, want, text)
	}
}

func formula(t *testing.T, text string) document.Formula {
	var f document.Formula
	require.Nil(t, f.Set(&document.Value{Shape: document.Number, Raw: text}), text)
	return f
}

// recordsOf returns run records with the given values of a metric. NaN means that the run has no value.
func recordsOf(xs []float64) (records [][]byte) {
	for i, x := range xs {
		text := fmt.Sprint(x)
		if math.IsNaN(x) {
			text = "null"
		}
		records = append(records, fmt.Appendf(nil, `{"seed":%d,"values":[{"name":"x","unit":"","value":%s}]}`, i+1, text))
	}
	return records
}

// stopped returns the values that a sequential sweep samples before it stops.
func stopped(s *Sweep, draw func() float64) (xs []float64, looks []int) {
	for n := s.need(0, nil); n > len(xs); n = s.need(0, recordsOf(xs)) {
		looks = append(looks, n)
		for len(xs) < n {
			xs = append(xs, draw())
		}
	}
	return xs, looks
}

func stopping(t testing.TB, seeds string) *Sweep {
	return sweepOf(t, "protocol: pingpong\nnodes: 2\nseeds: {"+seeds+", of: x}\n", Options{})
}

// The stopping rule is checked whenever the number of runs has grown by half, and depends on nothing else.
func TestSequentialLooks(t *testing.T) {
	s := stopping(t, "precision: 1%, at-least: 20, at-most: 200")
	require.Equal(t, Extent{Points: 1, Least: 20, Most: 200}, s.Extent())
	require.True(t, s.Task().Sequential)
	r := rand.New(rand.NewPCG(1, 1))
	xs, looks := stopped(s, r.ExpFloat64)
	require.Equal(t, []int{20, 30, 45, 68, 102, 153, 200}, looks)
	require.Len(t, xs, 200, "at most")
	same, looks := stopped(s, func() float64 { return 3 })
	require.Equal(t, []int{20}, looks)
	require.Len(t, same, 20, "nothing varies")
	_, looks = stopped(stopping(t, "precision: 50%"), r.ExpFloat64)
	require.Equal(t, []int{30}, looks, "precise at the first look: 1.96/sqrt(30) = 36 %")
}

// Runs without the metric count as seeds, but not toward its mean. Of 30 runs, 15 have the value 9 or 11, so the mean's
// precision is 2.14/sqrt(15), or 6 %.
func TestSequentialStopWithRunsThatAreMissing(t *testing.T) {
	i := 0
	xs, looks := stopped(stopping(t, "precision: 7%"), func() float64 {
		i++
		return []float64{math.NaN(), 9, math.NaN(), 11}[i%4]
	})
	require.Equal(t, []int{30}, looks)
	require.Len(t, xs, 30)
	_, looks = stopped(stopping(t, "precision: 7%, at-most: 60"), math.NaN)
	require.Equal(t, []int{30, 45, 60}, looks, "nothing is known")
}

// At a precision of 20 %, the rule stops after 120 runs on average, and the 95 % confidence interval has nearly its
// stated coverage: 0.94 in 3000 sweeps of either distribution, the same as at 10 %. Checking after every run from the
// second on gives 0.90 and 0.93.
func TestSequentialCoverage(t *testing.T) {
	long.Only(t, "600 sweeps")
	for _, c := range []struct {
		name, seeds string
		draw        func(r *rand.Rand) float64
	}{
		{"exponential", "precision: 20%", (*rand.Rand).ExpFloat64},
		{"normal, sd as large as the mean", "precision: 20%", func(r *rand.Rand) float64 { return 1 + r.NormFloat64() }},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := stopping(t, c.seeds)
			r := rand.New(rand.NewPCG(1, 3))
			covered, total := 0, 0
			const sweeps = 300
			for range sweeps {
				xs, _ := stopped(s, func() float64 { return c.draw(r) })
				if reliability.Student(xs, 0.95).Covers(1) {
					covered++
				}
				total += len(xs)
			}
			t.Logf("covered %.3f with %.0f runs on average", float64(covered)/sweeps, float64(total)/sweeps)
			require.Greater(t, float64(covered)/sweeps, 0.90, "0.94 less three standard errors of the share")
		})
	}
}

func TestEqualDurationsRefuteOnlyWhatTheyCan(t *testing.T) {
	judged := func(n int, ms float64, s runs.Statistic, e sweepspec.Expectation) result.Agreement {
		table := &runs.Table{Points: [][]int{{}}, Measures: []runs.Measure{{Name: "wait", Unit: "ms"}}}
		for i := range n {
			row := runs.Row{Seed: uint64(i), Digest: scenario.Hex(uint64(i)), VirtualTime: 4, Values: []float64{ms}}
			if ms == 0 {
				row.Parts, row.Wholes = []float64{0}, []float64{100}
			}
			table.Rows = append(table.Rows, row)
		}
		e.Value = table.Estimate(0, 0, s, runs.Confidence)
		return sweepspec.AgreementOf(table, 0, s, e, sweepspec.FalseAlarm)
	}
	require.Equal(t, result.Differs, judged(10, 200, runs.Mean, sweepspec.Expectation{Expected: 10, Bound: sweepspec.AtMost}))
	require.Equal(t, result.Unknown, judged(100, 0, runs.Mean, sweepspec.Expectation{Expected: 1e-5}), "a wait may be that rare")
	require.Equal(t, result.Differs, judged(100, 0, runs.Mean, sweepspec.Expectation{Expected: 1000}))
	require.Equal(t, result.Agrees, judged(10, 200, runs.SD, sweepspec.Expectation{Expected: 1, Bound: sweepspec.AtMost}))
	require.Equal(t, result.Unknown, judged(10, 200, runs.Quantile(0.9), sweepspec.Expectation{Expected: 500, Bound: sweepspec.AtLeast}))
	require.Equal(t, result.Agrees, judged(10, 200, runs.Quantile(0.9), sweepspec.Expectation{Expected: 100, Bound: sweepspec.AtLeast}))
}

// Three short runs with random delays cannot confirm a formula by themselves.
func TestFormulaThatOnePointConfirmsMayAgreeAtAnother(t *testing.T) {
	const text = `{protocol: kv, nodes: 1, duration: 3s, clients: 1, seeds: 3, vary: {network.latency: [%s"exponential(10ms)"]},
expect: [{metric: latency_mean, value: 20ms, within: 5%%}]}`
	require.Equal(t, []sweepspec.Finding{sweepspec.Undecidable}, expectedFindings(swept(t, fmt.Sprintf(text, ""), Options{})))
	require.Equal(t, []sweepspec.Finding{sweepspec.Agreed, sweepspec.Agreed}, expectedFindings(swept(t, fmt.Sprintf(text, `"uniform(9999us, 10001us)", `), Options{})))
}
