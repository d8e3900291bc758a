package command

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/hunt"
	"lightcone/internal/testkit/long"
)

// lossy fails in the runs that lose too many messages to finish in time.
const lossy = `name: lossy
protocol: pingpong
nodes: 2
duration: 200ms
params: {rounds: 2, retry: 50ms}
network: {latency: "uniform(1ms, 10ms)", loss: 0.2}
`

func withLossy(t *testing.T) {
	t.Helper()
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("lossy.yaml", []byte(lossy), 0o644))
}

// runShards plans a hunt in dir, and runs all its shards.
func runShards(t *testing.T, dir string, shards int, args ...string) {
	t.Helper()
	code, _, errs := lightcone(t, append([]string{"plan", "--hunt", "--out", dir}, args...)...)
	require.Equal(t, exitPass, code, errs)
	for i := range shards {
		code, _, errs = lightcone(t, "run", dir, "--shard", fmt.Sprintf("%d/%d", i, shards))
		require.Equal(t, exitPass, code, errs)
	}
}

// failingHunt runs a command that must find a failure, and returns its summary and the files that it wrote.
func failingHunt(t *testing.T, args ...string) (hunt.Summary, map[string]string) {
	t.Helper()
	require.NoError(t, os.RemoveAll("found"))
	code, out, errs := lightcone(t, append(args, "--json", "--out", "found")...)
	require.Equal(t, exitFailed, code, errs)
	var summary hunt.Summary
	require.NoError(t, json.Unmarshal([]byte(out), &summary))
	files := map[string]string{}
	for _, name := range summary.Files {
		data, err := os.ReadFile(name)
		require.NoError(t, err)
		files[name] = string(data)
	}
	require.Contains(t, files, filepath.Join("found", "repro.json"))
	return summary, files
}

func requireSameAsHunt(t *testing.T, args ...string) {
	t.Helper()
	want, wantFiles := failingHunt(t, append([]string{"hunt", "--keep-going"}, args...)...)
	runShards(t, "shared", 2, args...)
	got, gotFiles := failingHunt(t, "merge", "shared")
	require.Greater(t, want.Failures[len(want.Failures)-1].Seed, want.First+100, "a later block has a failure")
	require.Equal(t, want.Failures, got.Failures)
	require.Equal(t, want.Verdicts, got.Verdicts)
	require.Equal(t, want.Checks, got.Checks)
	require.Equal(t, want.Drawn, got.Drawn)
	require.Equal(t, want.Shrunk, got.Shrunk)

	// A merge repeats only the first failure. It lacks the repros of the others, so two files do not list them, and its summary
	// takes the evidence from fresh seeds. The page and the report have that summary.
	differs := regexp.MustCompile(`^(seed-|group-|manifest.json|summary.json|story.txt|trace.html|report\.)`)
	for _, files := range []map[string]string{wantFiles, gotFiles} {
		maps.DeleteFunc(files, func(name, _ string) bool { return differs.MatchString(filepath.Base(name)) })
	}
	require.Equal(t, wantFiles, gotFiles)
}

func TestShardedHuntFindsWhatHuntFinds(t *testing.T) {
	withLossy(t)
	requireSameAsHunt(t, "lossy.yaml", "--seeds", "7..230")
	_, out, _ := lightcone(t, "merge", "shared")
	require.Regexp(t, `failures in 1 group:\n 1. liveness of all rounds complete\n.*\n +\d+ seeds: `, out)
}

func TestShardedUnguidedSwarmFindsWhatHuntFinds(t *testing.T) {
	long.Only(t, "runs two swarms")
	withLossy(t)
	requireSameAsHunt(t, "lossy.yaml", "--runs", "450", "--swarm", "--unguided", "--set", "network.loss=0.4")
}

func TestShardedGuidedSwarmDoesNotDependOnTheNumberOfShards(t *testing.T) {
	long.Only(t, "runs two swarms")
	withLossy(t)
	runShards(t, "one", 1, "lossy.yaml", "--runs", "2200", "--swarm")
	runShards(t, "four", 4, "lossy.yaml", "--runs", "2200", "--swarm")
	want, wantFiles := failingHunt(t, "merge", "one")
	got, gotFiles := failingHunt(t, "merge", "four")
	require.Equal(t, 2200, got.Runs)
	require.Equal(t, want, got)
	require.Equal(t, wantFiles, gotFiles)
}

func TestMergedHuntWithoutFailuresPasses(t *testing.T) {
	withLossy(t)
	runShards(t, "shared", 3, "lossy.yaml", "--runs", "5", "--set", "network.loss=0")
	code, out, errs := lightcone(t, "merge", "shared")
	require.Equal(t, exitPass, code, errs)
	require.Contains(t, out, "lossy  seeds 1..5  5 pass")
	require.Contains(t, out, "no fault was injected")
	require.NoDirExists(t, "out")
}

func TestShardedHuntRefusesWhatDoesNotBelong(t *testing.T) {
	withLossy(t)
	refused := func(says string, args ...string) {
		t.Helper()
		code, _, errs := lightcone(t, args...)
		require.Equal(t, exitUsage, code)
		require.Contains(t, errs, says)
	}
	runShards(t, "a", 2, "lossy.yaml", "--runs", "2")
	runShards(t, "b", 2, "lossy.yaml", "--runs", "3")
	refused("wanted: hunt of seeds 1..3", "plan", "lossy.yaml", "--hunt", "--runs", "3", "--out", "a")
	refused("choose another directory", "plan", "lossy.yaml", "--out", "a")

	lightcone(t, "run", "small.yaml", "--out", "other")
	refused("other holds other results", "merge", "a", "--out", "other")

	require.NoError(t, os.Rename("b/part-0-of-2", "a/part-0-of-2"))
	refused("there:  hunt of seeds 1..3", "merge", "a")
	refused("lacks parts 0 of 2", "merge", "b")

	plan, err := os.ReadFile("b/plan.json")
	require.NoError(t, err)
	edited := strings.Replace(string(plan), `"last": 3`, `"last": 4`, 1)
	require.NoError(t, os.WriteFile("b/plan.json", []byte(edited), 0o644))
	refused("no longer matches its key", "run", "b", "--shard", "0/2")
}

func TestPlanRefusesFlagsOfAnotherKindOfPlan(t *testing.T) {
	withLossy(t)
	require.NoError(t, os.Mkdir("pkg", 0o755))
	require.NoError(t, os.WriteFile("pkg/a_test.go", nil, 0o644))
	for args, says := range map[string]string{
		"lossy.yaml --runs 5":                           "--runs needs --hunt",
		"lossy.yaml --hunt":                             "needs either --runs or --seeds",
		"lossy.yaml --hunt --runs 0":                    "the seeds are 1..0",
		"lossy.yaml --hunt --seeds many":                `--seeds is "many"`,
		"lossy.yaml --hunt --runs 5 --vary nodes=2,3":   "--vary is for sweeps",
		"lossy.yaml --hunt --runs 5 --race":             "--race is for Go tests",
		"lossy.yaml --hunt --runs 5 --unguided":         "--unguided needs --swarm",
		"pkg --hunt --runs 5":                           "pkg is a Go package, so --hunt needs --run",
		"pkg --hunt --runs 5 --run TestA --swarm":       "--swarm is for scenarios",
		"pkg --hunt --seeds 0..5 --run TestA":           "want a first seed of at least 1",
		"pkg --hunt --runs 5 --run TestA -- -sim.runs=": "-sim.runs cannot be passed to the test",
	} {
		code, _, errs := lightcone(t, append([]string{"plan", "--out", "shared"}, strings.Fields(args)...)...)
		require.Equal(t, exitUsage, code, args)
		require.Contains(t, errs, says)
		require.NoDirExists(t, "shared")
	}
}
