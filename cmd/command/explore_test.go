package command

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/command/testdata/own/commit"
	"lightcone/cmd/command/testdata/own/paxos"
	"lightcone/cmd/command/testdata/own/store"
	"lightcone/cmd/internal/commands/scaffold/_new/lock"
	"lightcone/experiments"
	"lightcone/internal/hunt/explore"
)

const (
	exploreGenerals = "explore ../../experiments/examples/generals.yaml "
	exploreNaive    = "explore ../../internal/hunt/explore/naive.yaml --one primary "
)

// None of these protocols has a Clone method or any other code for explore.
func TestExploreProtocolsOfOnesOwn(t *testing.T) {
	catalog, err := experiments.With(lock.Protocol(), commit.Protocol(), paxos.Protocol(), store.Protocol())
	require.NoError(t, err)
	for property, args := range map[string]string{
		"one holder":     "../internal/commands/scaffold/_new/scenario.yaml --set params.bug=late --set nodes=3 --crashes 0 --losses 0",
		"all or nothing": "testdata/own/commit --set params.bug=forgetful --set nodes=3 --losses 0",
		"one value":      "testdata/own/paxos --set params.bug=stubborn --set nodes=3 --crashes 0",
		"linearizable": "testdata/own/store --set params.bug=hasty --set clients.count=1 --set clients.workload.keys.count=1 " +
			"--set disk.latency=20ms --losses 0 --duplicates 0",
	} {
		dir := filepath.Join(t.TempDir(), "found")
		var out bytes.Buffer
		line := append(strings.Fields("explore "+args), "--set", "network.latency=8ms", "--out", dir)
		require.Equal(t, exitFailed, Run(catalog, line, &out, &out), "%s", &out)
		require.Contains(t, out.String(), "\n"+property+": ")
		require.FileExists(t, filepath.Join(dir, "trace.svg"))
		require.Equal(t, exitFailed, Run(catalog, []string{"replay", filepath.Join(dir, "repro.json")}, &out, &out), "%s", &out)
		require.Contains(t, out.String(), "the digest matches the recorded one")
	}
}

func TestExploreSaysWhatBoundedIt(t *testing.T) {
	for bound, value := range map[string]string{"depth": "2", "states": "1e2", "memory": "1", "time": "1ns"} {
		code, out, _ := lightcone(t, strings.Fields(exploreGenerals+"--byzantine 1 --set nodes=4 --json --"+bound+" "+value)...)
		require.Equal(t, exitUndecided, code)
		var s explore.Summary
		require.NoError(t, json.Unmarshal([]byte(out), &s))
		require.EqualValues(t, bound, s.Bound)
		require.False(t, s.Exhaustive)
	}
}

func TestExploreRefuses(t *testing.T) {
	for args, want := range map[string]string{"--losses -1": "--losses is -1", "--states 0": "--states is 0", "--time 0s": "--time is 0s",
		"--one king": "commander", "--set nodes=65": "at most 64"} {
		code, _, errs := lightcone(t, strings.Fields(exploreGenerals+args)...)
		require.Equal(t, exitUsage, code)
		require.Contains(t, errs, want)
	}
}

func TestExploreWritesTheSameOnAnyCores(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	dir := filepath.Join(t.TempDir(), "found")
	manifest := func(cores int) []byte {
		runtime.GOMAXPROCS(cores)
		code, _, _ := lightcone(t, append(strings.Fields(exploreNaive+"--losses 2 --crashes 1 --out"), dir)...)
		require.Equal(t, exitFailed, code)
		data, err := os.ReadFile(filepath.Join(dir, "manifest.json"))
		require.NoError(t, err)
		return data
	}
	require.Equal(t, manifest(1), manifest(5))
}

func TestExploredReprosThatWereChanged(t *testing.T) {
	file := filepath.Join(t.TempDir(), "found", "repro.json")
	lightcone(t, append(strings.Fields(exploreNaive+"--losses 2 --out"), filepath.Dir(file))...)
	data, err := os.ReadFile(file)
	require.NoError(t, err)
	for change, want := range map[[2]string]int{
		{`"at": 50000000`, `"at": 49000000`}: exitNondeterminism,
		{`"at": 2000000`, `"at": 3000000`}:   exitNondeterminism,
		{`"losses": 2`, `"losses": 1`}:       exitNondeterminism,
		{`"node": 1`, `"node": 99`}:          exitNondeterminism,
		{`"losses": 2`, `"losses": -2`}:      exitUsage,
		{`"steps":`, `"stairs":`}:            exitUsage,
	} {
		require.NoError(t, os.WriteFile(file, bytes.Replace(data, []byte(change[0]), []byte(change[1]), 1), 0o644))
		code, out, errs := lightcone(t, "replay", file)
		require.Equal(t, want, code, "%v: %s%s", change, out, errs)
	}
}

func TestUntimedExploreFindsAndReplays(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("paxos.yaml", []byte("protocol: paxos\nnodes: 3\nduration: 1s\n"), 0o644))
	code, out, errs := lightcone(t, "explore", "paxos.yaml", "--untimed", "--crashes", "1", "--set", "params.bug=ledger-forgotten", "--out", "found")
	require.Equal(t, exitFailed, code, errs)
	require.Contains(t, out, " crashes")
	code, out, errs = lightcone(t, "replay", "found/repro.json", "--strict")
	require.Equal(t, exitFailed, code, errs)
	require.Contains(t, out, "the digest matches the recorded one")

	code, out, errs = lightcone(t, "explore", "paxos.yaml", "--untimed", "--timeouts", "1", "--json")
	require.Equal(t, exitUndecided, code, errs) // the liveness property is not checked
	var s explore.Summary
	require.NoError(t, json.Unmarshal([]byte(out), &s))
	require.False(t, s.Exhaustive)
	require.Equal(t, 1, s.Search.Orders[0].Completed)
	require.Equal(t, []string{"all learn the value"}, s.Search.NotChecked)

	code, out, _ = lightcone(t, "explore", "paxos.yaml", "--untimed", "--memory", "1")
	require.Equal(t, exitUndecided, code)
	require.Regexp(t, `undecided  no violation in all runs .*; then --memory stopped the search`, out)

	code, _, errs = lightcone(t, "explore", "paxos.yaml", "--untimed", "--symmetric", "0,1,2")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "not interchangeable: paxos.Process.")
	code, _, errs = lightcone(t, "explore", "paxos.yaml", "--timeouts", "2", "--symmetric", "0,1")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "--timeouts needs --untimed")
	require.Contains(t, errs, "--symmetric needs --untimed")
}

func TestUntimedExploreChecksClientHistories(t *testing.T) {
	catalog, err := experiments.With(store.Protocol())
	require.NoError(t, err)
	line := strings.Fields("explore testdata/own/store --untimed --set params.bug=hasty --set clients.count=1 " +
		"--set clients.workload.keys.count=1 --set disk.latency=20ms --duplicates 0 --states 300000")
	var out bytes.Buffer
	require.Equal(t, exitFailed, Run(catalog, append(line, "--out", filepath.Join(t.TempDir(), "found")), &out, &out), "%s", &out)
	require.Contains(t, out.String(), "\nlinearizable: ")
}
