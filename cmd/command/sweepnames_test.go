package command

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/long"
)

func TestASweepMeasuresHeadroomOnRequest(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("api.yaml", []byte(`
services: {api: {workers: 4, time: 10ms}}
clients: {count: 1, timeout: 2s, workload: {loop: open, rate: 100/s}}
duration: 20s
seeds: 1
vary: {services.api.workers: [2, 4]}
`), 0o644))
	code, _, errs := lightcone(t, "sweep", "api.yaml", "--metric", "headroom")
	require.Zero(t, code, errs)
	file, err := os.Open("out/api/runs.csv")
	require.NoError(t, err)
	defer file.Close()
	table, err := runs.ReadCSV("runs.csv", file)
	require.NoError(t, err)
	headroom, err := table.Measure("headroom")
	require.NoError(t, err)
	for point, workers := range []float64{2, 4} { // each worker can serve the whole load
		require.InEpsilon(t, workers, table.Values(point, headroom)[0], 0.15)
	}
}

func TestAFactorIsKnownByBothOfItsNames(t *testing.T) {
	long.Only(t, "draws several plots")
	const base = "protocol: overload\nnodes: 1\nclients: {count: 1, timeout: 1s, workload: {think: 100ms}}\nduration: 1s\nseeds: 2\n"
	for _, names := range [][2]string{{"params.law", "params.distribution"}, {"params.distribution", "params.law"}} {
		inEmptyDir(t)
		source := strings.NewReplacer("OWN", names[0], "OTHER", names[1]).Replace(base +
			"vary: {OWN: [exponential, constant]}\nbaseline: {OTHER: constant}\nplot: [{x: OTHER, y: availability}]\n" +
			"expect: [{metric: availability, at-most: -1, where: {OTHER: exponential}}]\n")
		require.NoError(t, os.WriteFile("a.yaml", []byte(source), 0o644))

		code, out, errs := lightcone(t, "sweep", "a.yaml", "--out", "all")
		require.Equal(t, exitFailed, code, "where selects the point whose expectation cannot hold\n%s%s", out, errs)
		for _, x := range []string{names[1], strings.TrimPrefix(names[1], "params.")} {
			code, _, errs = lightcone(t, "plot", "all", "--x", x, "--y", "availability")
			require.Equal(t, exitPass, code, errs)
		}

		code, out, errs = lightcone(t, "sweep", "a.yaml", "--vary", names[1]+"=constant", "--out", "one")
		require.Equal(t, exitPass, code, out+errs)
		table, err := os.ReadFile("one/runs.csv")
		require.NoError(t, err)
		require.Contains(t, string(table), names[0], "the column keeps the file's spelling")
		require.NotContains(t, string(table), "exponential")
	}

	require.NoError(t, os.WriteFile("both.yaml", []byte(base+"vary: {params.law: [constant], params.distribution: [constant]}"), 0o644))
	code, _, errs := lightcone(t, "sweep", "both.yaml")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "params.distribution, which params.law sets too")
}
