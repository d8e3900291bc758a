package cluster

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	scenarios "lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
)

func TestKubernetesNamesTheCurrentVersion(t *testing.T) {
	data, err := os.ReadFile("kubernetes.yaml")
	require.NoError(t, err)
	require.Equal(t, 3, strings.Count(string(data), "image: lightcone:"+scenarios.Version+"\n"))
	require.Equal(t, 3, strings.Count(string(data), "image:"))
}

// onKubernetes runs kubernetes.sh against the fake kubectl, and returns its output and exit code.
func onKubernetes(t *testing.T, dir, plan string) (string, int) {
	t.Helper()
	self, err := os.Executable()
	require.NoError(t, err)
	fake := t.TempDir()
	require.NoError(t, os.Symlink(self, filepath.Join(fake, "kubectl")))
	require.NoError(t, os.WriteFile(filepath.Join(fake, "sleep"), []byte("#!/bin/sh\n"), 0o755))
	cmd := program(dir, script(t, "kubernetes.sh"), plan, "my results")
	cmd.Env = append(cmd.Env, "PATH="+fake+":"+bin+":"+os.Getenv("PATH"))
	out, _ := cmd.CombinedOutput() // the exit code has the result
	return string(out), cmd.ProcessState.ExitCode()
}

func TestKubernetes(t *testing.T) {
	long.Only(t, "builds the command")
	dir := swept(t)
	for range 2 { // the second time resumes a finished plan
		out, code := onKubernetes(t, dir, "plan")
		require.Zero(t, code, out)
		same(t, filepath.Join(dir, "whole"), filepath.Join(dir, "my results"))
	}
}

// A ConfigMap holds 1 MiB.
func TestKubernetesCarriesALargePlan(t *testing.T) {
	long.Only(t, "builds the command")
	dir := t.TempDir()
	load := []byte("time,rps\n")
	for i := range 150_000 {
		load = fmt.Appendf(load, "%g,%d\n", float64(i)/1000, 10+i%7)
	}
	const large = "protocol: kv\nnodes: 1\nduration: 5s\nnetwork: lan\nclients: {count: 1, timeout: 1s, trace: load.csv, workload: {}}\nseeds: 2\n"
	require.NoError(t, os.WriteFile(filepath.Join(dir, "load.csv"), load, 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "scenario.yaml"), []byte(large), 0o644))
	shell(t, dir, "lightcone", "plan", "scenario.yaml", "--out", "my plan")
	plan, err := os.Stat(filepath.Join(dir, "my plan", "plan.json"))
	require.NoError(t, err)
	require.Greater(t, plan.Size(), int64(1<<20))

	out, code := onKubernetes(t, dir, "my plan")
	require.Zero(t, code, out)
	require.FileExists(t, filepath.Join(dir, "my results", "summary.csv"))
}

// The shards of a second plan on the same volume are refused. The Job fails with its first pod, and the script ends.
func TestKubernetesStopsOnARefusedShard(t *testing.T) {
	long.Only(t, "builds the command")
	dir := t.TempDir()
	shell(t, dir, "lightcone", "plan", "raft", "--duration", "3s", "--seeds", "4", "--out", "first")
	shell(t, dir, "lightcone", "plan", "raft", "--duration", "4s", "--seeds", "4", "--out", "next")
	out, code := onKubernetes(t, dir, "first")
	require.Zero(t, code, out)

	out, code = onKubernetes(t, dir, "next")
	require.Equal(t, 2, code, out)
	require.Contains(t, out, "the Job lightcone-parts failed")
	failures, err := os.ReadFile(filepath.Join(dir, "cluster/jobs/lightcone-parts/failures"))
	require.NoError(t, err)
	require.Equal(t, "1", string(failures))
	require.NoDirExists(t, filepath.Join(dir, "cluster/jobs/lightcone-merge"))
}

// A failed run fails the merge Job, whose results are copied all the same.
func TestKubernetesCopiesTheResultsOfFailedRuns(t *testing.T) {
	long.Only(t, "builds the command")
	dir := t.TempDir()
	const wrong = scenario + "expect: [{metric: rounds, at-most: 0}]\n"
	require.NoError(t, os.WriteFile(filepath.Join(dir, "swept.yaml"), []byte(wrong), 0o644))
	shell(t, dir, "lightcone", "plan", "swept.yaml", "--out", "plan")
	out, code := onKubernetes(t, dir, "plan")
	require.Equal(t, 1, code, out)
	require.FileExists(t, filepath.Join(dir, "my results", "summary.csv"))
}

func TestKubernetesEndsIfTheClusterRefuses(t *testing.T) {
	long.Only(t, "builds the command")
	dir := swept(t)
	for _, refusal := range []string{"forbidden", "maximum cpu usage per Container is 1"} {
		t.Setenv(refusalVariable, refusal)
		out, code := onKubernetes(t, dir, "plan")
		require.Equal(t, 2, code, out)
		require.Contains(t, out, refusal)
	}
}

func TestKubernetesOutlastsAPassingRefusal(t *testing.T) {
	long.Only(t, "builds the command")
	dir := swept(t)
	t.Setenv(refusalVariable, quotaConflict)
	out, code := onKubernetes(t, dir, "plan")
	require.Zero(t, code, out)
	same(t, filepath.Join(dir, "whole"), filepath.Join(dir, "my results"))
}
