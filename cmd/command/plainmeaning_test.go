package command

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

const (
	cristian  = " --nodes 2 --duration 2m --set clocks.sync.method=cristian"
	execution = "params.execution={events: [a b, c d, e], messages: [a -> c]}"
)

func errorOf(t *testing.T, args ...string) string {
	t.Helper()
	code, out, errs := lightcone(t, args...)
	require.Equal(t, exitUsage, code, out+errs)
	return errs
}

func TestZeroGivesTheSameRunWithoutItsUnit(t *testing.T) {
	t.Chdir(t.TempDir())
	file := "protocol: idle\nnodes: 2\nduration: 10m\nclocks:\n  drift: [0, -5%]\n  sync: {method: cristian, every: 1m}\n"
	require.NoError(t, os.WriteFile("drift-zero.yaml", []byte(file), 0o644))
	require.Contains(t, outputOf(t, "run drift-zero.yaml"), "pass")

	long.Only(t, "writes the reports of many runs")
	for flags, unit := range map[string]string{
		"--crash 1@ZERO+20ms":                "s",
		"--set warm-up=ZERO":                 "s",
		"--network ZERO":                     "s",
		"--latency ZERO..5ms":                "s",
		"--set disk=ZERO":                    "s",
		"--set clocks.offset=[ZERO,1s,ZERO]": "s",
		"--drift ZERO,-5%,ZERO":              "ppm",
		"--drift ZERO,50ppm,ZERO":            "ppm",
		"--drift ZERO":                       "ppm",
	} {
		line := "run hlc " + flags
		require.Equal(t, digestOfLine(t, strings.ReplaceAll(line, "ZERO", "0"+unit)), digestOfLine(t, strings.ReplaceAll(line, "ZERO", "0")), flags)
	}
}

func TestEachNodeGetsItsOwnOffset(t *testing.T) {
	t.Chdir(t.TempDir())
	require.Contains(t, outputOf(t, "run hlc --set clocks.offset=[500ms,0s,0s]"), "clock offsets of [500ms, 0s, 0s]")
	require.Regexp(t, `max clock skew +700 +ms`, outputOf(t, "run idle --drift 0 --set clocks.offset=[500ms,0,-200ms]"))
}

func TestVarySuppliesARequiredKey(t *testing.T) {
	t.Chdir(t.TempDir())
	const vary = " --vary clocks.sync.every=25s,50s --seeds 2"
	require.Contains(t, outputOf(t, "sweep idle"+cristian+vary), "4 runs")

	file := "protocol: idle\nnodes: 2\nduration: 2m\nclocks: {sync: {method: ntp}}\nseeds: 2\nvary: {clocks.sync.every: [25s, 50s]}\n"
	require.NoError(t, os.WriteFile("a.yaml", []byte(file), 0o644))
	require.Contains(t, outputOf(t, "show a.yaml --nodes 3"), "sync: {method: ntp}")
	require.Regexp(t, "synchronized every 25s.*first level", outputOf(t, "run a.yaml"))

	long.Only(t, "runs each command that takes factors")
	const method = " --set clocks.sync.method=cristian"
	require.Contains(t, outputOf(t, "sweep a.yaml"), "4 runs")
	require.Contains(t, outputOf(t, "plan idle"+cristian+vary+" --out planned"), "4 runs")
	outputOf(t, "run planned --shard 0/1")
	require.Contains(t, outputOf(t, "compare raft primary-backup --duration 2s"+method+vary), "50s")
	require.Contains(t, outputOf(t, "stress raft"+method+vary), "clocks.sync.every=50s")
}

func TestPlainRequestsKeepTheirLimits(t *testing.T) {
	t.Chdir(t.TempDir())
	for line, want := range map[string]string{
		"run idle --set warm-up=1":                                   "a number without a unit",
		"run idle --duration 0":                                      "want more than 0s",
		"run idle --set network.bandwidth=0":                         "a rate from 1bit/s",
		"run idle --set clocks.offset=[1s,0]":                        "one for each of the 3 nodes",
		"run idle --set disk.latency=[1s,0]":                         "one for each of the 3 nodes",
		"run idle --set disk.latency=[1s,0,-1s]":                     "at least 0s",
		"run idle --set network.latency=[1s,0,1s]":                   "got a list",
		"run idle --nodes 2 --drift 50ppm,-50":                       "try: .*50ppm,-50ppm",
		"run idle --set clocks.offset=[0,0,500]":                     `try: .*\[0,0,500ms\]`,
		"sweep idle" + cristian + " --vary network.loss=0,0.1":       "want the key every",
		"sweep idle" + cristian + " --vary clocks.sync.every=25,50s": "got 25, a number without a unit",
		"sweep idle" + cristian + " --vary clocks.sync.every=25s,50": "got 50, a number without a unit",
		"run raft --partition all":                                   "only some of them",
	} {
		require.Regexp(t, want, errorOf(t, strings.Fields(line)...), line)
	}
	require.Contains(t, errorOf(t, "run", "idle", "--set", "faults[]={kind: wall-step, node: 0, at: 1s, by: [1s, 2s, 3s]}"), "one fault for each")

	cases := "poll={cases: {often: {clocks.sync.every: 25s}, never: {network.loss: 0}}}"
	require.Regexp(t, "want the key every.*never", errorOf(t, append(strings.Fields("sweep idle"+cristian), "--vary", cases)...))
}

func TestExecutionReplacesTheDelaysOfTheStarter(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("a.yaml", []byte("protocol: lamport\nnodes: 3\n"), 0o644))
	digest := regexp.MustCompile(`digest \w+`)
	want := digest.FindString(printed(t, "run", "a.yaml", "-v", "--set", execution))
	require.NotEmpty(t, want)
	require.Contains(t, printed(t, "run", "lamport", "-v", "--set", execution), want)

	require.Contains(t, errorOf(t, "run", "lamport", "--latency", "5ms", "--set", execution), "--latency 5ms: ")
}

func TestUnknownParameterGetsAFewNamesWithTheirMeanings(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, want := range map[string]string{
		"heartbeet": `(?s)such as heartbeat \(how often.*try: .*params.heartbeat=20ms`,
		"election":  `election-min \(shortest.*election-max \(longest`,
		"zzz":       `such as election-min \(shortest`,
	} {
		errs := errorOf(t, "run", "raft", "--set", "params."+name+"=20ms")
		require.Regexp(t, want, errs)
		require.Contains(t, errs, "lightcone list raft")
		require.NotContains(t, errs, "snapshot")
	}
}

func TestAllAndWitnessesAreTargets(t *testing.T) {
	t.Chdir(t.TempDir())
	const sites = " --sites a=1,b=1,c=witness --rtt 2ms --duration 3s"
	require.Contains(t, outputOf(t, "run raft --crash all@1s+1s"+sites), "crash of n0, n1, n2 at 1s")

	long.Only(t, "runs a stress test")
	require.Contains(t, outputOf(t, "run raft --crash all@20s+5s"), "crash of n0, n1, n2 at 20s for 5s")
	require.Contains(t, outputOf(t, "run raft --crash witnesses@1s+1s"+sites), "crash of n2 at 1s")
	require.Contains(t, outputOf(t, "run raft --partition witnesses@1s+1s"+sites), "partition of {c} from the rest")

	code, out, errs := lightcone(t, strings.Fields("stress raft --crash all --seeds 2 --goal survives=given")...)
	require.Equal(t, exitFailed, code, out+errs)
	require.Contains(t, out, "no server is running")
}
