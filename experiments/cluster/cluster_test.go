package cluster

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

const scenario = `name: swept
protocol: pingpong
nodes: 3
duration: 2s
params: {rounds: 20, retry: 50ms}
network: {latency: "uniform(1ms, 10ms)"}
seeds: 7
vary:
  network.loss: [0, 0.1, 0.2]
`

// bin is the directory that holds the command, which is built once for all tests.
var bin string

func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) == "kubectl" {
		os.Exit(kubectlMain(os.Args[1:]))
	}
	code, err := withCommand(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(code)
}

func withCommand(m *testing.M) (code int, err error) {
	if flag.Parse(); !long.On() {
		return m.Run(), nil
	}
	if bin, err = os.MkdirTemp("", "cluster"); err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(bin)) }()
	if out, err := exec.Command("go", "build", "-o", filepath.Join(bin, "lightcone"), "lightcone/cmd/lightcone").CombinedOutput(); err != nil {
		return 0, errors.Join(err, errors.New(string(out)))
	}
	return m.Run(), nil
}

// shell runs a program in a directory, with the command on its path, and returns what it prints.
func shell(t *testing.T, dir, name string, args ...string) string {
	t.Helper()
	out, err := program(dir, name, args...).CombinedOutput()
	require.NoError(t, err, "%s %v: %s", name, args, out)
	return string(out)
}

// sources accesses every source file of the command. Go's test cache tracks the files that a test accesses, but not
// those that the compiler reads. Without this call, cached results would outlive changes to the command.
var sources = sync.OnceFunc(func() {
	for _, tree := range []string{"cmd", "experiments", "internal", "models", "protocols", "sim"} {
		if err := filepath.WalkDir(filepath.Join("..", "..", tree), func(_ string, _ fs.DirEntry, err error) error { return err }); err != nil {
			panic(err)
		}
	}
})

func program(dir, name string, args ...string) *exec.Cmd {
	sources()
	if name == "lightcone" {
		name = filepath.Join(bin, name)
	}
	cmd := exec.Command(name, args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"))
	return cmd
}

// swept returns a directory with the scenario, the results of its sweep in one process (whole), and a plan (plan).
func swept(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "swept.yaml"), []byte(scenario), 0o644))
	shell(t, dir, "lightcone", "sweep", "swept.yaml", "--out", "whole")
	shell(t, dir, "lightcone", "plan", "swept.yaml", "--out", "plan")
	return dir
}

// same requires two directories to have the same files.
func same(t *testing.T, want, got string) {
	t.Helper()
	files, err := os.ReadDir(want)
	require.NoError(t, err)
	require.NotEmpty(t, files)
	others, err := os.ReadDir(got)
	require.NoError(t, err)
	require.Len(t, others, len(files))
	for _, f := range files {
		a, err := os.ReadFile(filepath.Join(want, f.Name()))
		require.NoError(t, err)
		b, err := os.ReadFile(filepath.Join(got, f.Name()))
		require.NoError(t, err)
		require.Equal(t, string(a), string(b), f.Name())
	}
}

func script(t *testing.T, name string) string {
	t.Helper()
	path, err := filepath.Abs(name)
	require.NoError(t, err)
	return path
}

func TestParallel(t *testing.T) {
	long.Only(t, "builds the command")
	if _, err := exec.LookPath("parallel"); err != nil {
		t.Skip("no GNU parallel: apt-get install parallel")
	}
	dir := swept(t)
	const plan = "my plan; $HOME" // parallel passes its command to a shell
	require.NoError(t, os.Rename(filepath.Join(dir, "plan"), filepath.Join(dir, plan)))
	shell(t, dir, script(t, "parallel.sh"), plan, "3", "results", "--jobs", "2")
	same(t, filepath.Join(dir, "whole"), filepath.Join(dir, "results"))
}

// Scripts with invalid arguments print an error and start nothing.
func TestScriptsRefuse(t *testing.T) {
	long.Only(t, "builds the command")
	dir := t.TempDir()
	for _, name := range []string{"parallel.sh", "slurm.sh"} {
		for _, c := range []struct {
			args []string
			says string
		}{
			{[]string{dir}, "1 arguments, want a directory with a plan, a number of parts and a directory for results"},
			{[]string{dir, "0", "out"}, "number of parts is 0, want 1 or more"},
			{[]string{dir, "some", "out"}, "number of parts is some, want 1 or more"},
		} {
			out, err := program(dir, script(t, name), c.args...).CombinedOutput()
			require.Error(t, err)
			require.Equal(t, name+": "+c.says+"\n", string(out))
		}
	}
}
