package recovery

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
)

// TestStarterIsNoBetterInWorseConditions adds loss, adds crashes and weakens the timing model.
func TestStarterIsNoBetterInWorseConditions(t *testing.T) {
	long.Only(t, "it compares means over many seeds")
	var all []series
	for _, c := range clusters(t) {
		all = append(all,
			c.worsening("loss", "network.loss=0%", "network.loss=10%", "network.loss=30%"),
			c.worsening("crashes", c.moreCrashes()...),
			c.worsening("timing", "network=sync", "network=partial(gst=5s)", "network=async"),
		)
	}
	level := significance(t, all)
	for _, s := range all {
		t.Run(s.base.protocol+"/"+s.name, func(t *testing.T) { s.checkOrder(t, level) })
	}
}

// worsening returns a series of conditions, which must be given from the mildest to the harshest.
func (c cluster) worsening(name string, conditions ...string) series {
	return series{
		name: name,
		// Without the section availability, a run with no faults would lack availability by time.
		base:         c.with("duration=15s", "availability={}"),
		alternatives: conditions,
		metrics:      []string{result.ByTimeName, meter.ReadsName, meter.WritesName, meter.MedianName},
		seeds:        tier.Size(0, 6, 24),
	}
}

// moreCrashes returns overrides that crash no replica, one replica, and so on up to all replicas.
func (c cluster) moreCrashes() []string {
	sets := []string{""}
	for i := range c.replicas {
		crashed := strings.Join(c.replicas[:i+1], ", ")
		sets = append(sets, "faults=[{crash: ["+crashed+"]}]")
	}
	return sets
}

func (s series) checkOrder(t *testing.T, level float64) {
	var milder []sample
	for i, harsh := range s.samples(t) {
		if harsh.endedEarly {
			// The chain needs reliable links and a perfect failure detector. Loss and unbounded delays violate its invariants.
			isOutsideModel := s.base.protocol == "chain-replication" && s.name != "crashes" && i > 0
			require.True(t, isOutsideModel, "a run ended early with %s: %v", harsh.name, s.base)
			t.Logf("exception (outside the chain's model): %s", harsh.name)
			continue
		}
		for _, mild := range milder {
			for _, name := range s.metrics {
				if improves(name, mild, harsh, level) {
					t.Error(s.difference(name, mild, harsh))
				}
			}
		}
		milder = append(milder, harsh)
	}
}

// improves reports whether a metric is better in the harsher condition.
func improves(name string, mild, harsh sample, level float64) bool {
	if name != meter.MedianName {
		return exceeds(harsh.metrics[name], mild.metrics[name], level)
	}
	// Fewer replicas can respond sooner, as a shorter chain does. So the latency counts only if more writes fail too.
	moreFail := exceeds(mild.metrics[meter.WritesName], harsh.metrics[meter.WritesName], level)
	return moreFail && exceeds(mild.metrics[name], harsh.metrics[name], level)
}
