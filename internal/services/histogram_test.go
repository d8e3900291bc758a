package services_test

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
)

// The mean is 12 ms, but linear interpolation would give 0.6*5 + 0.4*55 = 25 ms.
var scraped = fstest.MapFS{"metrics.txt": {Data: []byte(`d_seconds_bucket{code="200",le="0.01"} 60
d_seconds_bucket{code="200",le="0.1"} 100
d_seconds_sum{code="200"} 1.2
d_seconds_count{code="200"} 100
d_seconds_bucket{code="500",le="0.01"} 9
d_seconds_count{code="500"} 8
`)}}

const measured = `services:
  api: {workers: 2, time: {prometheus: metrics.txt, metric: d_seconds, labels: {code: 200}}}
network: {latency: 0s}
clients: {count: 8}
duration: 60s
`

func TestAHistogramGivesTheSaturationRate(t *testing.T) {
	s, err := catalog.ReadIn(scraped, "x.yaml", []byte(measured))
	require.NoError(t, err)
	o := run(t, s, scenario.Execution{Lean: true})
	require.InEpsilon(t, 2/0.012, valueOf(o, "throughput"), 0.05)

	repro, err := catalog.ReadRepro("repro.json", o.Repro().JSON())
	require.NoError(t, err)
	saved, err := catalog.ReadSaved(repro.Scenario, repro.Source, repro.Files, nil)
	require.NoError(t, err)
	written := read(t, measured, `services.api.time="histogram(10ms: 60, 100ms: 100, mean=12ms)"`)
	for _, same := range []*scenario.Scenario{saved, written} {
		require.Equal(t, o.Result.Digest, run(t, same, scenario.Execution{Lean: true}).Result.Digest)
	}

	s, err = s.With("services.api.time.linear=true")
	require.NoError(t, err)
	require.InEpsilon(t, 2/0.025, valueOf(run(t, s, scenario.Execution{Lean: true}), "throughput"), 0.06)
}

func TestErrorsInAHistogramNameTheirPlace(t *testing.T) {
	for set, want := range map[string]string{
		"labels.code=500":      "metrics.txt:6:1: $.services.api.time: got the count 8, want at least 9",
		"prometheus=other.txt": "no such file next to the scenario",
		"prometheus=../m.txt":  "not a plain file name",
		"metrik=x":             "nearest is metric",
		"unit=bytes":           "a unit of time",
	} {
		_, err := catalog.ReadIn(scraped, "x.yaml", []byte(measured), "services.api.time."+set)
		require.ErrorContains(t, err, want, set)
	}
}
