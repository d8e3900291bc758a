package calibration

import (
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/tier"
	"lightcone/models/dist"
)

// The mean times of every family, in seconds.
const (
	lifetime = 1000.0
	repair   = 50.0
)

// family returns the text of a distribution with the given mean. Each time is followed by the unit.
type family func(mean float64, unit string) string

func exponential(mean float64, unit string) string {
	return fmt.Sprintf("exponential(mean=%f%s)", mean, unit)
}

func constant(mean float64, unit string) string { return fmt.Sprintf("%f%s", mean, unit) }

func weibull(shape float64) family {
	return func(mean float64, unit string) string {
		return fmt.Sprintf("weibull(scale=%f%s, shape=%v)", mean/math.Gamma(1+1/shape), unit, shape)
	}
}

func lognormal(mean float64, unit string) string {
	return fmt.Sprintf("lognormal(median=%f%s, sigma=1)", mean/math.Sqrt(math.E), unit)
}

// cell is one combination of distributions, repair and number of events.
type cell struct {
	name     string
	up, down family // down is nil if there is no repair
	node     node
	seeds    int
	seconds  float64 // of each run
	decisive bool    // there are 300 events in runs of ten lifetimes, so there must be an interval
}

func cells(t *testing.T) []cell {
	parse := func(f family, mean float64) dist.Dist {
		d, err := dist.Parse(f(mean, ""), dist.Numbers)
		require.NoError(t, err)
		return d
	}
	var list []cell
	for _, f := range []struct {
		name  string
		times family
	}{
		{"exponential", exponential},
		{"weibull-0.7", weibull(0.7)},
		{"weibull-2", weibull(2)},
		{"lognormal", lognormal},
		{"constant", constant},
	} {
		stopped := cell{name: f.name + "/no-repair", up: f.times, node: node{up: parse(f.times, lifetime)}}
		repaired := cell{name: f.name + "/repair", up: f.times, down: f.times, node: node{parse(f.times, lifetime), parse(f.times, repair)}}
		short := func(c cell, events float64, seeds int) {
			c.name += fmt.Sprintf("/%.0f-events-in-%d-short-runs", events, seeds)
			c.seeds = seeds
			c.seconds = c.node.durationFor(events / float64(seeds))
			if f.name == "constant" { // all runs fail or none does
				c.seconds = lifetime * (events/float64(seeds) + 0.025)
			}
			list = append(list, c)
		}
		long := func(c cell, events, seeds int) {
			c.name += fmt.Sprintf("/%d-events-in-%d-long-runs", events, seeds)
			c.seeds = seeds
			c.seconds = 10 * lifetime
			c.decisive = events == 300
			list = append(list, c)
		}
		for _, c := range []cell{stopped, repaired} {
			short(c, 0.03, 30)
			short(c, 3, 30)
			short(c, 30, 60)
			short(c, 300, 400)
		}
		short(repaired, 3, 3)
		short(repaired, 30, 10)
		long(repaired, 30, 3)
		long(repaired, 300, 30)
		long(stopped, 3, 3)
		long(stopped, 30, 30)
		long(stopped, 300, 300)
	}
	return list
}

// truths returns the true mean of each metric, by id.
func (c cell) truths() map[string]float64 {
	failures, downtime := c.node.expected(c.seconds)
	truths := map[string]float64{
		"mttf":                 lifetime,
		"mttr":                 repair,
		"availability_by_time": 1 - downtime/c.seconds,
		"nines":                -math.Log10(downtime / c.seconds),
		"outages":              failures,
	}
	if c.down == nil {
		truths["mttr"] = math.Inf(1)
	}
	return truths
}

// maxCompared is the number of seeds above which a cell has only its first point, to save time.
const maxCompared = 100

// scenario returns a sweep of three points. The second watches another node of the same kind, so none of its true
// values differ. The third has exponential times from the same random numbers, so its MTTF and MTTR do not differ.
func (c cell) scenario(truths map[string]float64) string {
	fault := func(up, down family) string {
		if c.down == nil {
			return fmt.Sprintf("[{kind: stop, up: %q}]", up(lifetime, "s"))
		}
		return fmt.Sprintf("[{kind: crash, up: %q, down: %q}]", up(lifetime, "s"), down(repair, "s"))
	}
	others := ", second: {availability.works: n1}, exponential: {faults: " + fault(exponential, exponential) + "}"
	if c.seeds > maxCompared {
		others = ""
	}
	text := fmt.Sprintf(`protocol: idle
nodes: 2
duration: %.3fs
faults: %s
availability: {works: n0, probes: 0.0001/s}
vary: {node: {cases: {first: {}%s}}}
baseline: {node: first}
metrics: [%s]
expect:
`, c.seconds, fault(c.up, c.down), others, strings.Join(slices.Sorted(maps.Keys(truths)), ", "))
	expect := func(metric, key string, value float64, more string) {
		if value > 0 && !math.IsInf(value, 0) {
			text += fmt.Sprintf("- {metric: %s, where: {node: first}, %s: %.12f%s}\n", metric, key, value, more)
		}
	}
	const exact = ", within: 0.5%" // marks the true claims, and allows for the grid
	for _, metric := range []string{"mttf", "mttr", "outages"} {
		expect(metric, "value", truths[metric], exact)
		expect(metric, "value", truths[metric]*3, "")
		expect(metric, "value", truths[metric]/3, "")
		expect(metric, "at-least", truths[metric]*1.5, "")
		expect(metric, "at-most", truths[metric]/1.5, "")
	}
	if up := truths["availability_by_time"]; up < 1 {
		better := func(factor float64) float64 { return factor * up / (factor*up + 1 - up) }
		expect("availability_by_time", "value", up, exact)
		expect("availability_by_time", "value", better(3), "")
		expect("availability_by_time", "at-least", better(1.5), "")
		expect("availability_by_time", "at-least", 1, "")
	}
	expect("outages", "statistic: share, value", c.node.up.CDF(c.seconds), exact)
	return text
}

// tally counts, for each claim, the sweeps that made it and those in which it was wrong.
type tally struct{ made, wrong map[string]int }

func (y tally) add(claim string, made, wrong bool) {
	y.made[claim] += count(made)
	y.wrong[claim] += count(made && wrong)
}

func count(is bool) int {
	if is {
		return 1
	}
	return 0
}

// addEstimate checks an interval or a lower bound. A value with neither claims nothing.
func (y tally) addEstimate(claim string, e runs.SummaryEstimate, truth float64) {
	slack := 0.002 * min(truth, math.Abs(1-truth)) // the error of the grid
	if math.IsInf(truth, 0) {
		slack = 0
	}
	slack += 1e-9
	tooHigh := e.Low != nil && *e.Low > truth+slack
	tooLow := e.High != nil && *e.High < truth-slack
	y.add(claim+": interval", e.Low != nil || e.High != nil, tooHigh || tooLow)
	y.add(claim+": bound", e.Above, e.Above && *e.Value > truth+slack)
	y.add(claim, true, tooHigh || tooLow || e.Above && *e.Value > truth+slack)
}

func (y tally) addSweep(c cell, truths map[string]float64, s *sweep.Summary) {
	for _, m := range s.Points[0].Measures {
		y.addEstimate(m.ID, m.Mean, truths[m.ID])
		if m.ID == "availability_by_time" && c.down == nil {
			y.addEstimate("median", m.Median, min(1, c.node.up.Quantile(0.5)/c.seconds))
			y.addEstimate("p90", m.P90, min(1, c.node.up.Quantile(0.9)/c.seconds))
		}
	}
	for _, e := range s.Expectations {
		switch {
		case e.Statistic == "share":
			y.addEstimate("share", e.Measured, *e.Expected)
		case e.Within > 0:
			y.add(refutedTruth, true, e.Finding == "differs")
		default:
			y.add(fmt.Sprintf("agreement of %s with %s%.4g", e.ID, e.Bound, *e.Expected), true, e.Finding == "agrees")
		}
	}
	equal := func(id, point string) bool {
		return point == "node=second" || id == "mttf" || id == "mttr" && c.down != nil
	}
	for _, d := range s.Differences {
		if equal(d.ID, d.Point) {
			y.addEstimate(fmt.Sprintf("difference in %s at %s", d.ID, d.Point), runs.SummaryEstimate{Low: d.Difference.Low, High: d.Difference.High}, 0)
		}
	}
	for _, sentence := range s.Findings {
		for _, m := range s.Points[0].Measures {
			for _, point := range []string{"node=second", "node=exponential"} {
				if strings.HasPrefix(strings.ToLower(sentence), m.Name) && equal(m.ID, point) {
					trend := strings.Contains(sentence, point+": higher") || strings.Contains(sentence, point+": lower")
					if point == "node=exponential" && strings.Contains(sentence, " seeds") { // only the means are equal
						trend = strings.Contains(sentence, point+": higher by") || strings.Contains(sentence, point+": lower by")
					}
					y.add(fmt.Sprintf("trend in %s at %s", m.ID, point), true, trend)
				}
			}
		}
	}
}

// refutedTruth is the claim that a true expectation differs, which may be made in one sweep of 1,000.
const refutedTruth = "refutation of a true value"

func (c cell) calibrate(t *testing.T, sweeps int) tally {
	truths := c.truths()
	path := filepath.Join(t.TempDir(), "cell.yaml")
	require.NoError(t, os.WriteFile(path, []byte(c.scenario(truths)), 0o600))
	s, err := sweep.New(experiments.Catalog(), path, sweep.Options{})
	require.NoError(t, err)
	task := s.Task()
	y := tally{made: map[string]int{}, wrong: map[string]int{}}
	for i := range sweeps {
		records := make(batch.Records, task.Points)
		for point := range records {
			for seed := range c.seeds {
				record, err := task.Run(batch.Job{Point: point, Replication: tier.Offset() + i*c.seeds + seed})
				require.NoError(t, err)
				records[point] = append(records[point], record)
			}
		}
		w, err := s.Results(records)
		require.NoError(t, err)
		y.addSweep(c, truths, w.Summary(nil))
	}
	return y
}

// TestClaimsHoldAtTheirLevel repeats sweeps with fresh seeds, and counts how often each interval, bound, agreement and
// trend is wrong.
func TestClaimsHoldAtTheirLevel(t *testing.T) {
	sample := []string{
		"exponential/repair/0-events-in-30-short-runs",
		"weibull-2/no-repair/3-events-in-30-short-runs",
		"weibull-2/repair/30-events-in-10-short-runs",
		"lognormal/repair/300-events-in-30-long-runs",
	}
	sweeps := tier.Size(15, 15, 200)
	allowed := tier.Size(3, 3, 20) // few sweeps need more room for chance
	allowedRefutations := 2
	if hasNewSeeds() {
		allowed = maxByChance(sweeps, 1-runs.Confidence)
		const falseDisagreement = 0.001 // the rate that the manual states for expect
		allowedRefutations = maxByChance(sweeps, falseDisagreement)
	}
	for _, c := range cells(t) {
		if !tier.IsFull() && !slices.Contains(sample, c.name) {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			y := c.calibrate(t, sweeps)
			worst := refutedTruth
			for _, claim := range slices.Sorted(maps.Keys(y.made)) {
				if y.wrong[claim] > y.wrong[worst] {
					worst = claim
				}
				if y.wrong[claim] > allowed {
					t.Errorf("%s: wrong in %d of %d sweeps", claim, y.wrong[claim], sweeps)
				}
			}
			assert.LessOrEqual(t, y.wrong[refutedTruth], allowedRefutations, refutedTruth)
			for metric, truth := range c.truths() {
				if c.decisive && !math.IsInf(truth, 0) {
					assert.Equal(t, sweeps, y.made[metric+": interval"], "sweeps with an interval for %s", metric)
				}
			}
			t.Logf("MTTF has an interval in %d sweeps and a bound in %d; most often wrong: %s, in %d",
				y.made["mttf: interval"], y.made["mttf: bound"], worst, y.wrong[worst])
		})
	}
}
