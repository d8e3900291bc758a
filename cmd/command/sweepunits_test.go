package command

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

// The only node is down from 1 h on, for 2.5 h.
const longOutage = `protocol: idle
nodes: 1
duration: 10h
faults: [{kind: crash, node: 0, at: 1h, for: 150m}]
availability: {works: n0}
metrics: [mttr]
seeds: 5
`

func TestTimeHasOneUnitEverywhereButInFiles(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("long.yaml", []byte(longOutage), 0o644))
	read := func(name string) string {
		data, err := os.ReadFile(name)
		require.NoError(t, err)
		return string(data)
	}

	code, out, errs := lightcone(t, "sweep", "--verbose", "long.yaml", "--out", "a")
	require.Equal(t, exitPass, code, errs)
	require.Contains(t, out, "Mean time to repair is 2.5 h")
	require.Regexp(t, `mean time to repair, h\n.*\n +5 +2\.5\b`, out)
	require.Contains(t, read("a/report.md"), "mean time to repair (h)")
	require.Contains(t, read("a/mean-time-to-repair.svg"), "mean time to repair (h)")
	require.Contains(t, read("a/mean-time-to-repair.pdf"), "%PDF-")
	require.Contains(t, read("a/tidy.csv"), ",9000\n")

	_, out, _ = lightcone(t, "compare", "a", "a")
	require.Regexp(t, `mean time to repair +2\.5 h +2\.5 h `, out)

	_, out, _ = lightcone(t, "run", "long.yaml", "--out", "one")
	require.Regexp(t, `mean time to repair +2\.5 +h\b`, out)

	code, out, errs = lightcone(t, "plot", "a", "--y", "mttr", "--pooled", "--out", "outages.pdf")
	require.Equal(t, exitPass, code, errs)
	require.Contains(t, out, "outage length (h)")
	require.Contains(t, read("outages.pdf"), "%PDF-")
}
