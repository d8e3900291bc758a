package command

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

const duplicating = `protocol: kv
params: {bug: no-dedup}
nodes: 1
duration: 1s
seeds: 2
network: {latency: "uniform(1ms, 5ms)", duplicate: 0.3}
clients: {count: 3, timeout: 60ms, tokens: true, workload: {mix: {get: 1, append: 1}}}
`

func TestPrintedCommandsKeepAPathWhole(t *testing.T) {
	long.Only(t, "writes the reports of many runs")
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"run", "--out=My Results"}, "lightcone replay \"My Results/repro.json\"\n"},
		{[]string{"run", "--out=-x"}, "lightcone replay ./-x/repro.json\n"},
		{[]string{"hunt", "--out=$HOME", "--reruns=0", "--why=false"}, "lightcone replay '$HOME/"},
		{[]string{"sweep", "--out=it's"}, `lightcone replay "it's/`},
		{[]string{"plan", "--out=a;b"}, "lightcone merge \"a;b\"\n"},
	} {
		inEmptyDir(t)
		require.NoError(t, os.WriteFile("s.yaml", []byte(duplicating), 0o644))
		_, out, errs := lightcone(t, append(c.args, "s.yaml")...)
		require.Contains(t, out, c.want, errs)
	}
}
