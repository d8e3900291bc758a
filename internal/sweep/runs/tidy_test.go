package runs

import (
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTidyCSVHasMetricIDsAndPasses(t *testing.T) {
	const digest = "0123456789abcdef"
	table := &Table{
		Factors:  []Factor{{Name: "params.retry", Unit: "s", Numeric: true, Levels: []Level{{"50ms", 0.05}}}},
		Points:   [][]int{{0}},
		Measures: []Measure{{"mean time to failure", "s"}, {"latency, 99th percentile", "ms"}, {"events", "messages"}},
		Rows: []Row{
			{Seed: 1, Verdict: "unseen", Digest: digest, Values: []float64{9000, 4, 1}, Above: []bool{true, false, false}},
			{Seed: 2, Verdict: "violation", Failed: "agreement", Digest: digest, Values: []float64{60, math.NaN(), 2}},
		},
	}
	var text strings.Builder
	require.NoError(t, table.WriteTidyCSV(&text))
	require.Equal(t, []string{
		"params.retry,params.retry_s,seed,verdict,failed,digest,run_events,virtual_time_s,mttf,latency_p99,events,mttf_is_lower_bound",
		"50ms,0.05,1,pass,," + digest + ",0,0,9000,4,1,true",
		"50ms,0.05,2,violation,agreement," + digest + ",0,0,60,,2,false",
	}, strings.Fields(text.String()))
	require.Equal(t, "unseen", table.Rows[0].Verdict, "runs.csv keeps its verdicts")
}
