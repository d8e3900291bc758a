package runs

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLabelsAreAcceptedAsInput(t *testing.T) {
	for name, label := range map[string]string{
		"another round":              "runs with multiple rounds",
		"db: waiting":                "db: queueing time",
		"db: work in vain":           "db: wasted work",
		"waiting":                    "waiting", // only a service's metric has the label
		"time until everybody knows": "time until all nodes are informed",
		"takeover, naive, fenced":    "takeover time, naive, fenced",
	} {
		require.Equal(t, label, MetricLabel(name))
		require.True(t, RefersTo(label, name) && RefersTo(name, name), name)
		i, err := (&Table{Measures: []Measure{{Name: "other"}, {Name: name}}}).Measure(label)
		require.NoError(t, err)
		require.Equal(t, 1, i)
	}
	require.Equal(t, "another_round", MetricID("another round"), "a label does not change the id")
}

func TestCheckNamed(t *testing.T) {
	const name, label = "everybody knows", "all nodes are informed"
	require.Equal(t, name, CheckNamed(label, []string{"other", name}))
	require.Equal(t, name, CheckNamed(name, []string{name}))
	require.Equal(t, label, CheckNamed(label, []string{name, label}), "a name wins over a label")
	require.Equal(t, label, CheckNamed(label, []string{"other"}))
}

// No two checks share a label, no label is another check's name, and a label needs no quotes in a YAML list.
func TestCheckLabelsAreUnambiguous(t *testing.T) {
	seen := map[string]bool{}
	for _, label := range checkLabels {
		require.False(t, seen[label] || strings.Contains(label, ","), label)
		require.Equal(t, label, CheckLabel(label))
		seen[label] = true
	}
}

func TestFormerLabelsAreAcceptedAsInput(t *testing.T) {
	for name, former := range map[string]string{
		"mistake recurrence":                  "mistake recurrence time",
		"fastest operation, beside its bound": "fastest operation's margin over its bound",
	} {
		require.NotEqual(t, former, MetricLabel(name))
		require.True(t, RefersTo(former, name), former)
	}
}
