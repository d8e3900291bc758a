package runs

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMetricID(t *testing.T) {
	for name, id := range map[string]string{
		"latency, 99th percentile": "latency_p99", "latency, p99.9": "latency_p999", "latency, median": "latency_p50", "error rate": "error_rate",
		"mean time to repair": "mttr", "order db: utilisation": "order_db.utilization", "a: errors, a call failed": "a.errors_call_failed",
		"Locks held (mean)": "locks_held_mean", "percentile": "percentile", "the": "the", "%": "metric", "größe": "größe",
	} {
		require.Equal(t, id, MetricID(name), name)
		for _, ref := range []string{name, id, MetricLabel(name)} {
			require.True(t, RefersTo(ref, name), ref)
		}
		require.False(t, RefersTo(id+"_2", name))
	}
}

func TestCollidingMetricIDsAreToldApart(t *testing.T) {
	table := &Table{Measures: []Measure{{Name: "lock wait"}, {Name: "lock-wait"}, {Name: "Hits"}, {Name: "hits"}, {Name: "work in vain"}}}
	for i, m := range table.Measures {
		id := table.MetricIDs()[m.Name]
		found, err := table.Measure(id)
		require.NoError(t, err)
		require.Equal(t, i, found, id)
		require.True(t, RefersTo(id, m.Name))
	}
	_, err := table.Measure("lock_wait")
	require.ErrorContains(t, err, "lock wait; lock-wait")
	found, err := table.Measure("wasted work")
	require.NoError(t, err)
	require.Equal(t, 4, found)
}
