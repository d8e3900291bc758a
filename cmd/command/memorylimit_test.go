package command

import (
	"os"
	"path/filepath"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments"
	"lightcone/internal/deployment"
	"lightcone/internal/sweep"
	"lightcone/internal/testkit/long"
)

// runWithin runs a command line that may use the given memory, and returns its exit code and its errors.
func runWithin(t *testing.T, free int64, line string, args ...string) (int, string) {
	t.Helper()
	t.Setenv("GOMEMLIMIT", strconv.FormatInt(free, 10))
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(free))
	code, _, errs := lightcone(t, append(strings.Fields(line), args...)...)
	return code, errs
}

func TestTenYearsAreRefused(t *testing.T) {
	for _, line := range []string{"run raft", "trace raft", "sweep raft", "sweep raft --yes", "compare raft quorum", "hunt raft", "plan raft"} {
		t.Run(line, func(t *testing.T) {
			if line != "run raft" {
				long.Only(t, "runs half a million events")
			}
			code, errs := runWithin(t, 8e9, line, "--duration", "10y", "-o", filepath.Join(t.TempDir(), "out.html"))
			require.Equal(t, exitUsage, code, errs)
			require.Contains(t, errs, "is available (half of GOMEMLIMIT); to fit, use --set duration=")
		})
	}
}

func TestShardOfTenYearsIsRefused(t *testing.T) {
	long.Only(t, "runs half a million events")
	dir := t.TempDir()
	code, errs := runWithin(t, 8e9, "plan raft --vary duration=1s,10y --seeds 1 -o", dir) // plan times only the first run
	require.Zero(t, code, errs)
	code, errs = runWithin(t, 8e9, "run --shard 1/2", dir)
	require.Equal(t, exitUsage, code, errs)
	require.Contains(t, errs, "would need about")
}

func TestHourOfRaftIsNotRefused(t *testing.T) {
	long.Only(t, "runs for an hour of virtual time")
	code, errs := runWithin(t, 2e9, "run raft --duration 1h --data-only -o", t.TempDir())
	require.Zero(t, code, errs)
}

func TestNodesThatCannotFitAreRefusedBeforeTheyExist(t *testing.T) {
	for _, line := range []string{
		"run detector --nodes 20000", "hunt detector --nodes 20000", "sweep detector --yes --vary nodes=3,20000", "run vector --nodes 20000",
	} {
		code, errs := runWithin(t, 1e9, line, "-o", filepath.Join(t.TempDir(), "out"))
		require.Equal(t, exitUsage, code, errs)
		require.Regexp(t, `20000 nodes of \S+ need about`, errs, line)
	}
}

func TestNodesThatFitAreNotRefused(t *testing.T) {
	const fault = "faults=[{kind: partition, nodes: [2000, 2001], at: 1ms, for: 1ms}]"
	code, errs := runWithin(t, 1e9, "run idle --nodes 30000 --duration 5ms --data-only", "--set", fault, "-o", t.TempDir())
	require.NotEqual(t, exitUsage, code, errs)
}

func TestHistoryThatCannotFitIsRefused(t *testing.T) {
	name := filepath.Join(t.TempDir(), "big.csv")
	require.NoError(t, os.WriteFile(name, nil, 0o644))
	require.NoError(t, os.Truncate(name, 900e6))
	code, errs := runWithin(t, 1e9, "check", name)
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "got more than 250 MB, whose check takes 4 times as much memory, but only 1 GB is free")
}

func TestDeepFormulaIsRefused(t *testing.T) {
	for _, formula := range []string{strings.Repeat("(", 400_000), strings.Repeat("-", 900_000) + "x"} {
		name := filepath.Join(t.TempDir(), "deep.yaml")
		text := "protocol: pingpong\nnodes: 2\nduration: 1s\nexpect: [{metric: messages, value: '" + formula + "'}]\n"
		require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
		code, errs := runWithin(t, 1e9, "run", name)
		require.Equal(t, exitUsage, code)
		require.Contains(t, errs, "longer than 10000 bytes")
		require.Less(t, len(errs), 1000)
	}
}

func TestManyServersAreRefused(t *testing.T) {
	code, errs := runWithin(t, 8e9, "run etcdraft --nodes 100000")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "want at most 10000, the limit of etcdraft")
}

// followAdvice runs each suggested command, and returns the subcommands.
func followAdvice(t *testing.T, text string) (subcommands []string) {
	t.Helper()
	t.Chdir(t.TempDir())
	for line := range strings.Lines(text) {
		rest, isCommand := strings.CutPrefix(line, "  lightcone ")
		if !isCommand {
			continue
		}
		args := strings.Fields(strings.NewReplacer("'", "", `"`, "").Replace(rest))
		subcommands = append(subcommands, args[0])
		t.Run(args[0], func(t *testing.T) {
			if args[0] != "run" {
				long.Only(t, "makes many runs")
			}
			code, out, errs := lightcone(t, args...)
			require.Zero(t, code, out+errs)
		})
	}
	return subcommands
}

// adviceForYear returns the advice for a year with rare faults, of a run or, if the options have seeds, of a sweep.
func adviceForYear(t *testing.T, name string, o sweep.Options) string {
	t.Helper()
	const eventsPerSecond = 100
	env := &cli.Env{Catalog: experiments.Catalog(), Invocation: "lightcone"}
	q := &cli.Question{Env: env, Arg: yearly(t, name), Options: o, Seed: 1, CanStress: deployment.Accepts}
	s, err := sweep.New(env.Catalog, q.Arg, o)
	require.NoError(t, err)
	if o.Seeds != "" {
		q.Sweep = s
	}
	plan, err := s.Scenario.Plan(1)
	require.NoError(t, err)
	return q.ForRareFaults(plan, eventsPerSecond)
}

func TestAdviceForAYearWorks(t *testing.T) {
	ofRun := adviceForYear(t, "year-idle", sweep.Options{})
	ofSweep := adviceForYear(t, "year-idle", sweep.Options{Seeds: "10"})
	require.Equal(t, []string{"stress", "run"}, followAdvice(t, ofRun))
	require.Equal(t, []string{"stress", "sweep"}, followAdvice(t, ofSweep))
}

func TestYearWithClientsIsRefusedWithAdvice(t *testing.T) {
	long.Only(t, "simulates until it can estimate the memory of a year")
	code, text := runWithin(t, 8e9, "run -o", t.TempDir(), yearly(t, "year-with-clients"))
	require.Equal(t, exitUsage, code, text)
	require.Contains(t, text, "--set clients=null")
	require.Contains(t, text, " stress ")
	text = adviceForYear(t, "year-with-clients", sweep.Options{})
	require.Equal(t, []string{"stress", "run"}, followAdvice(t, text))
}
