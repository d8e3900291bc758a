package studies

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEvaluateRefuses(t *testing.T) {
	require.ErrorContains(t, (&DiagramWays{Name: "bad", Text: "series(0.99"}).Evaluate(1, 10), "bad: ")
	require.ErrorContains(t, (&DiagramWays{Name: "dead", Text: "series(dead=0, 0.99)"}).Evaluate(1, 10), `component "dead" is always down`)
}

func TestRungs(t *testing.T) {
	var labels []string
	for _, r := range rungs(5) {
		labels = append(labels, r.Label)
	}
	require.Equal(t, []string{"1: 36.5 days a year", "2: 3.65 days a year", "3: 8.76 h a year", "4: 52.6 min a year", "5: 5.26 min a year"}, labels)
}
