package services_test

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/services"
	"lightcone/sim"
)

// askedByThirds returns the number of operations that began in each third of a run.
func askedByThirds(o *scenario.Outcome) (counts [3]float64) {
	for _, p := range services.RecordOf(o).Periods {
		for i := range counts {
			from, to := o.Result.Now*sim.Time(i)/3, o.Result.Now*sim.Time(i+1)/3
			counts[i] += float64(p.Users.Asked) * float64(max(0, min(to, p.To)-max(from, p.From))) / float64(max(1, p.To-p.From))
		}
	}
	return counts
}

func TestClientsFollowALoadCurve(t *testing.T) {
	for name, c := range map[string]struct {
		rates [3]float64
		sets  []string
	}{
		"as it is":     {[3]float64{100, 150, 300}, nil},
		"many clients": {[3]float64{100, 150, 300}, []string{"clients.count=7", "clients.speedup=4", "duration=45s"}},
		"scaled":       {[3]float64{10, 15, 30}, []string{"clients.load-factor=0.1", "clients.workload.arrivals=constant"}},
		"surges":       {[3]float64{15, 30, 30}, []string{"clients.load-factor=0.1", "clients.surges=[{at: 30s, for: 90s, factor: 2}]"}},
		"a restart":    {[3]float64{10, 7.5, 30}, []string{"clients.load-factor=0.1", "faults=[{kind: crash, node: clients, at: 70s, for: 30s}]"}},
	} {
		o, _ := fromFile(t, "load-curve-csv", scenario.Execution{Quick: true}, c.sets...)
		for i, n := range askedByThirds(o) {
			mean := c.rates[i] * time.Duration(o.Result.Now).Seconds() / 3
			require.InDelta(t, mean, n, 4*math.Sqrt(mean), "%s: third %d", name, i)
		}
	}
}

func TestALoadCurveIsNeitherAFaultNorASteadyState(t *testing.T) {
	intervals := func(o *scenario.Outcome) (n int) {
		for _, m := range o.Measures {
			require.NotContains(t, []string{"faults", "recovered"}, m.Name)
			if m.Low < m.High {
				n++
			}
		}
		return n
	}
	o, _ := fromFile(t, "load-curve-csv", scenario.Execution{Lean: true}, "clients.load-factor=0.2")
	require.Empty(t, services.RecordOf(o).Marks)
	require.Zero(t, intervals(o))
	o, _ = fromFile(t, "load-curve-csv", scenario.Execution{Lean: true}, "clients.load-factor=0.2", "warm-up=120s", "duration=300s")
	require.NotZero(t, intervals(o), "the rate is steady after the warm-up")
}

// Four workers with a mean time of 20 ms serve 200 requests per second.
func TestHeadroomAtThePeakOfACurve(t *testing.T) {
	trace := func(rows string) string {
		return fmt.Sprintf("clients.trace=%q", strings.ReplaceAll("time,rps "+rows+" ", " ", "\n"))
	}
	for _, c := range []struct {
		peak float64
		sets []string
	}{
		{300, nil},
		{150, []string{"duration=120s"}},
		{120, []string{"clients.load-factor=0.2", "clients.surges=[{at: 10s, for: 10s, factor: 6}]"}},
		{80, []string{trace("0,50 10,1000 10.001,50 60,80 120,0")}}, // one more request is not a peak
	} {
		o, _ := fromFile(t, "load-curve-csv", scenario.Execution{}, c.sets...)
		require.InEpsilon(t, c.peak, valueOf(o, "peak load"), 1e-6, c.sets)
		require.InEpsilon(t, 200/c.peak, valueOf(o, "headroom"), 0.05, c.sets)
	}
}

func TestKeysThatDoNotFitALoadCurve(t *testing.T) {
	for set, want := range map[string]string{
		"clients.workload.rate=5/s":        "clients.load-factor scales it",
		"clients.workload.loop=closed":     "want open",
		"clients.workload.arrivals=bursts": "want poisson or constant",
		"duration=null":                    "the length of the run",
		"clients.column=qps":               `load-curve.csv:1:1: $.clients.trace: got no column "qps", want clients.column with one of "rps"`,
		"clients.zero=2026-01-05":          "remove zero",
		"clients.speedup=0":                "clients.speedup",
	} {
		_, _, err := catalog.Open("testdata/claims/load-curve-csv.yaml", set)
		require.ErrorContains(t, err, want, set)
	}
}

// The service is overloaded from 120 s, when the load rises above 200 requests per second.
func TestFindingsBlameTheLoadWhenItRises(t *testing.T) {
	_, text := fromFile(t, "load-curve-csv", scenario.Execution{})
	require.Regexp(t, `events: by 12\d s the load rises to 300 requests/s; by 12\d s (api runs out of workers|requests pile up at api)`, text)
	o, _ := fromFile(t, "load-curve-csv", scenario.Execution{Lean: true}, "faults=[{kind: errors, service: api, at: 20s, for: 5s}]")
	require.Equal(t, 1.0, valueOf(o, "recovered"), "the overload comes long after the fault")
	_, text = fromFile(t, "load-curve-csv", scenario.Execution{}, "faults=[{kind: errors, service: api, at: 110s, for: 15s}]")
	require.Contains(t, text, "The cause may be the load, which rose from 123 requests/s before the first fault to 300 at the end.")
}
