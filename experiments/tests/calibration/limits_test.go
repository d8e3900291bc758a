package calibration

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"gonum.org/v1/gonum/stat/distuv"

	"lightcone/experiments"
	"lightcone/internal/analysis/limit"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/testkit/tier"
)

// limitQuestion is a search whose true answer is known.
type limitQuestion struct {
	scenario string
	vary     string
	goals    []string
	searches int
	// meets takes a value in the unit of the range's low end.
	meets func(x float64) bool
}

// jobTime returns the mean time of 10 s of work with a checkpoint of 10 ms after so many milliseconds. With an MTBF of 1 s and
// repairs of 1 ms, a piece of t seconds takes 1.001 (exp(t + 0.01) - 1) on average (Young 1974, Daly 2006).
func jobTime(every float64) float64 {
	pieces := math.Floor(10_000/every + 1e-9)
	total := pieces * math.Expm1(every/1000+0.01)
	if rest := 10 - pieces*every/1000; rest > 1e-9 {
		total += math.Expm1(rest + 0.01)
	}
	return 1.001 * total
}

var limitQuestions = map[string]limitQuestion{
	"load": {
		"{protocol: overload, nodes: 1, duration: 1m, warm-up: 2s, network: {latency: 1ms}, metrics: [latency_p95], " +
			"clients: {count: 5, tokens: false, timeout: 10s, retry: {policy: none}}}",
		"clients.rate=10/s..100/s", []string{"latency_p95<100ms"}, 20,
		func(rate float64) bool { return rate < 100-math.Log(20)/0.098 }, // M/M/1, and 2 ms on the network
	},
	"timeout": {
		"{protocol: detector, nodes: 2, duration: 500s, network: {latency: 'exponential(mean=10ms)', fifo: false}, " +
			"params: {algorithm: ping, pairs: star, interval: 1s}, metrics: [mistakes]}",
		"params.timeout=10ms..900ms", []string{"mistakes<0.001/s"}, 20,
		func(t float64) bool { return math.Exp(-t/10)*(1+t/10) < 0.001 }, // a round trip has an Erlang distribution
	},
	"drift": {
		"{protocol: idle, nodes: 2, duration: 12h, clocks: {drift: [1ppm, 0ppm]}}",
		"clocks.drift[0]=0.1ppm..100ppm", []string{"max_clock_error<41.7ms"}, 2,
		func(ppm float64) bool { return ppm*43.2 < 41.7 },
	},
	"majority": {
		"{protocol: abd, duration: 200h, faults: [{kind: crash, up: 'exponential(mean=49h)', down: 'exponential(mean=1h)'}], " +
			"availability: {probes: 0.00001/s, warm-up: 5h}, metrics: [availability_by_time]}",
		"nodes=1..9", []string{"availability_by_time>=99.99%"}, 20,
		func(n float64) bool {
			n = math.Round(n)
			return distuv.Binomial{N: n, P: 0.98}.CDF(math.Floor(n/2)) <= 1e-4
		},
	},
	"raft": {
		"{protocol: raft, nodes: 3, duration: 6s, network: {latency: 'exponential(mean=15ms)'}, params: {heartbeat: 50ms}, " +
			"faults: [{kind: stop, node: leader, at: 3s}], metrics: [longest_outage, elections_started]}",
		"params.election-timeout=55ms..1s", []string{"failover<500ms", "elections_started<4"}, 20,
		// These limits have no formula. They are interpolated from plain sweeps of four values, with 3,000 other seeds each.
		func(t float64) bool { return 86.7 < t && t < 330.5 },
	},
	"checkpoint": {
		"{protocol: checkpoint, nodes: 1, duration: 40s, params: {work: 10s, cost: 10ms, restart: 0s}, " +
			"faults: [{kind: crash, up: 'exponential(mean=1s)', down: 1ms}], metrics: [completion]}",
		"params.every=20ms..2s", []string{"completion<12.5s"}, 20,
		func(every float64) bool { return jobTime(every) < 12.5 },
	},
	"loss": {
		"{protocol: pingpong, nodes: 2, duration: 100s, params: {rounds: 100}, metrics: [pings_per_round]}",
		"network.loss=0..0.5", []string{"pings_per_round<1.5"}, 20,
		func(loss float64) bool { return math.Pow(1-loss, -2) < 1.5 },
	},
}

// TestSearchesBracketTheTrueLimits repeats each search with fresh seeds.
func TestSearchesBracketTheTrueLimits(t *testing.T) {
	tier.OnlyFull(t, "it makes 20 searches for each question")
	for name, q := range limitQuestions {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), name+".yaml")
			require.NoError(t, os.WriteFile(path, []byte(q.scenario), 0o644))
			var widths, runs []float64
			right := 0
			for i := range q.searches {
				first := 1 + 1_000_000*(1+i) + 100*tier.Offset()
				options := sweep.Options{Vary: []string{q.vary}, Goals: q.goals, Seeds: fmt.Sprintf("%d..%d", first, first+limit.DefaultSeeds-1)}
				s, err := sweep.New(experiments.Catalog(), path, options)
				require.NoError(t, err)
				records, err := batch.Run(t.Context(), t.TempDir(), s.Task(), batch.Options{})
				require.NoError(t, err)
				w, err := s.Results(records)
				require.NoError(t, err)
				found := w.Summary(nil).Search.Series[0]
				if q.isAnsweredBy(found.Windows, *s.Scenario.Vary[0].Search) {
					right++
				} else {
					t.Logf("wrong or incomplete from seed %d: %s", first, found.Answer)
				}
				for _, b := range bracketsOf(found.Windows) {
					widths = append(widths, (b[1]-b[0])/b[1])
				}
				runs = append(runs, float64(len(w.Table.Rows)))
			}
			t.Logf("%d of %d right and complete; median width %.1f %%; median runs %.0f", right, q.searches, 100*middle(widths), middle(runs))
			assert.GreaterOrEqual(t, 100*right, 95*q.searches)
			if name != "majority" { // its brackets are neighboring counts
				assert.LessOrEqual(t, middle(widths), 0.15)
			}
		})
	}
}

func middle(values []float64) float64 {
	if len(values) == 0 {
		return math.NaN()
	}
	slices.Sort(values)
	return (values[(len(values)-1)/2] + values[len(values)/2]) / 2
}

func bracketsOf(windows []limit.Window) (brackets [][2]float64) {
	for _, w := range windows {
		if w.MissedBelow != nil {
			brackets = append(brackets, [2]float64{*w.MissedBelow, w.From})
		}
		if w.MissedAbove != nil {
			brackets = append(brackets, [2]float64{w.To, *w.MissedAbove})
		}
	}
	return brackets
}

// isAnsweredBy reports whether all that some windows call met or missed is so, and each true limit lies in one of their brackets.
func (q limitQuestion) isAnsweredBy(windows []limit.Window, span limit.Range) bool {
	brackets := bracketsOf(windows)
	if slices.ContainsFunc(brackets, func(b [2]float64) bool { return q.meets(b[0]) == q.meets(b[1]) }) {
		return false
	}
	const steps = 100_000
	before := span.Low
	for i := range steps + 1 {
		x := span.Low + (span.High-span.Low)*float64(i)/steps
		isInWindow := slices.ContainsFunc(windows, func(w limit.Window) bool { return w.From <= x && x <= w.To })
		isInBracket := slices.ContainsFunc(brackets, func(b [2]float64) bool { return b[0] <= x && before <= b[1] })
		isLimit := q.meets(before) != q.meets(x)
		if isInWindow && !q.meets(x) || isLimit && !isInBracket {
			return false
		}
		before = x
	}
	return true
}
