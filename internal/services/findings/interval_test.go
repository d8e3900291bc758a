package findings_test

import (
	"math"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/meter"
	"lightcone/internal/services/findings"
	services "lightcone/internal/services/model"
	"lightcone/internal/stats/queueing"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/models/dist"
)

// One request arrives per millisecond. A run without a confidence interval counts as a miss.
func TestIntervalsCoverTheClosedForms(t *testing.T) {
	if long.Brief() {
		t.Skip("four million requests")
	}
	const wait, loss, tail = "q: waiting", "q: errors, queue full", meter.TailName
	one, four := queueing.MMC{Rate: 1, Time: 0.6}, queueing.MMC{Rate: 1, Time: 2.8, Servers: 4}
	bounded, general := queueing.MMC{Rate: 1, Time: 0.9, Capacity: 6}, queueing.MG1{Rate: 1, Time: dist.Erlang{Mean: 0.6, Stages: 3}}
	for name, c := range map[string]struct {
		queue services.Service
		want  map[string]float64
	}{
		"MM1": {services.Service{Time: exponential(6 * ms / 10)}, map[string]float64{wait: one.Wait(), tail: one.Quantile(0.99)}},
		"MMc": {services.Service{Time: exponential(28 * ms / 10), Workers: 4}, map[string]float64{wait: four.Wait(), tail: four.Quantile(0.99)}},
		"MM1K": {services.Service{Time: exponential(9 * ms / 10), Queue: services.Queue{Limit: new(5)}}, // rejections take no time
			map[string]float64{wait: bounded.Wait(), loss: bounded.Loss(), tail: bounded.Quantile(1 - 0.01/(1-bounded.Loss()))}},
		"MG1": {services.Service{Time: dist.Erlang{Mean: 0.6e6, Stages: 3}}, map[string]float64{wait: general.Wait(), tail: general.Quantile(0.99)}},
	} {
		t.Run(name, func(t *testing.T) {
			c.queue.Name = "q"
			tr := system(exponential(ms), c.queue)
			tr.warmUp, tr.until, tr.quick = 200*ms, 10200*ms, true
			inside, width, n := map[string]float64{}, map[string]float64{}, float64(seedCount())
			first := uint64(tier.Offset() + 1)
			for tr.seed = first; tr.seed < first+seedCount(); tr.seed++ {
				list := findings.Analyze(tr.run()).Measures()
				for name, want := range c.want {
					if m := named(t, list, name); m.Low <= want && want <= m.High {
						inside[name]++
						width[name] += (m.High - m.Low) / want
					}
				}
			}
			for name := range c.want {
				t.Logf("%s: inside in %v of %v, %.0f %% wide", name, inside[name], n, 100*width[name]/inside[name])
				assert.GreaterOrEqual(t, inside[name]/n, 0.93, name)
				assert.Less(t, width[name]/inside[name], 1.0, "%s: an interval that says nothing covers too", name)
			}
		})
	}
}

func TestOnlyAStationaryRunHasIntervals(t *testing.T) {
	require.False(t, math.IsNaN(named(t, findings.Analyze(tiers().run()).Measures(), "db: waiting").Low))
	for _, name := range []string{"slow", "burst", "overload", "idle"} {
		for _, m := range findings.Analyze(gallery()[name].run()).Measures() {
			require.True(t, math.IsNaN(m.Low) && m.Batches == 0, "%s: %s", name, m.Name)
		}
	}
}

// Near saturation, ten thousand requests contain too few independent observations, and every queue metric reports that.
func TestAShortRunNearSaturationHasNoIntervals(t *testing.T) {
	tr := system(exponential(ms), services.Service{Name: "q", Time: exponential(9 * ms / 10)})
	tr.until, tr.quick = 10*second, true
	list := findings.Analyze(tr.run()).Measures()
	for _, name := range []string{meter.MeanName, meter.TailName, "q: waiting", "q: queue length"} {
		m := named(t, list, name)
		require.True(t, m.TooShort && math.IsNaN(m.Low), name)
	}
}

// seedCount returns the number of seeds on which a rate is measured.
func seedCount() uint64 { return tier.Size[uint64](100, 100, 400) }
