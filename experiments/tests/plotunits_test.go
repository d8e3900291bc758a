package tests

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
)

// executeInline runs seed 1 of a scenario that is given as text.
func executeInline(t *testing.T, text string) *scenario.Outcome {
	t.Helper()
	o, err := planInline(t, text).Execute(scenario.Execution{Record: true})
	require.NoError(t, err)
	return o
}

func planInline(t *testing.T, text string) *scenario.Plan {
	t.Helper()
	s, err := experiments.Catalog().Read("s.yaml", []byte(text))
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	return p
}

// plotOf returns one of the files of a run.
func plotOf(t *testing.T, text, name string) string {
	t.Helper()
	files, err := executeInline(t, text).ResultFiles()
	require.NoError(t, err)
	for _, f := range files {
		if f.Name == name {
			return string(f.Data)
		}
	}
	require.Fail(t, "no file "+name)
	return ""
}

func TestPlotsUseEverydayUnits(t *testing.T) {
	for _, c := range []struct {
		name, file, scenario string
		want                 []string
	}{
		{"a month of drift", "clock-skew.svg", `
protocol: idle
nodes: 2
duration: 30d
clocks: {skew-limit: 1s}
faults: [{kind: drift, node: 1, ppm: 20, at: 0s}]`,
			[]string{"true time (days)", "clock skew (s)", "clock error (s)", "to 51.8 at 30", "skew limit at 1.", "1s apart at 13.89 h"}},
		{"hours of outages", "lanes.svg", `
protocol: idle
nodes: 1
duration: 8h
faults: [{kind: crash, node: 0, at: 2h, for: 1h}]
availability: {works: n0}`,
			[]string{"time (h)"}},
		{"an hour of load", "load.svg", `
protocol: pingpong
nodes: 2
duration: 1h
network: {latency: 10s}
processor: {receive: 1s}`,
			[]string{"time (min)"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			svg := plotOf(t, c.scenario, c.file)
			for _, want := range c.want {
				require.Contains(t, svg, want)
			}
		})
	}
}

// The time to draw a plot grows with its strokes, which the size of the SVG shows without a clock.
func TestDayOfNTPIsDrawnAsABand(t *testing.T) {
	long.Only(t, "simulates a day")
	svg := plotOf(t, `
protocol: idle
nodes: 5
duration: 24h
clocks: {drift: "uniform(-50ppm, 50ppm)", offset: "uniform(-1s, 1s)", sync: {method: ntp, every: 64s}}`, "clock-skew.svg")
	require.Less(t, len(svg), 100_000)
}
