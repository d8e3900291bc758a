package command

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/sim/trace"
)

const (
	tinyServices = "services: {api: {workers: 1, time: 1ms}}\nclients: {to: api, workload: {loop: open, rate: 10/s}}\nduration: 1s\n"
	staleHistory = "client,op,key,value,result,invoke,return\n0,write,x,5,,1,2\n1,read,x,,,3,4\n"
)

func requireContent(t *testing.T, file, want string) {
	t.Helper()
	data, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Equal(t, want, string(data), file)
}

func TestFlagsReplaceOnlyTheirOwnFiles(t *testing.T) {
	long.Only(t, "it draws plots and diagrams")
	inEmptyDir(t)
	inputs := map[string]string{"small.yaml": small, "api.yaml": tinyServices, "stale.csv": staleHistory}
	for name, text := range inputs {
		require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
	}
	passes(t, "sweep small.yaml --vary network.loss=0,1% --seeds 2 -o swept")
	lines := []string{
		"run api.yaml --spans x.jsonl",
		"check stale.csv --convert x.jsonl", "check stale.csv --convert x.edn", "check stale.csv --convert x.csv",
		"plot swept --y rounds -o x.svg", "plot swept --y rounds -o x.png", "plot swept --y rounds -o x.pdf",
		"trace raft --crash leader@1s --duration 2s -o x.txt",
	}
	for _, format := range trace.Formats() {
		lines = append(lines, "trace small.yaml --format "+format+" -o x.out")
	}
	for _, line := range lines {
		args := strings.Fields(line)
		file := args[len(args)-1]
		require.NoError(t, os.WriteFile(file, []byte("mine\n"), 0o644))
		code, _, errs := lightcone(t, args...)
		require.Equal(t, exitUsage, code, line)
		require.Contains(t, errs, "holds something else", line)
		requireContent(t, file, "mine\n")

		require.NoError(t, os.Remove(file))
		for range 2 {
			code, _, errs = lightcone(t, args...)
			require.NotEqual(t, exitUsage, code, "%s: %s", line, errs)
		}
		if input := args[1]; inputs[input] != "" {
			code, _, _ = lightcone(t, append(args[:len(args)-1:len(args)-1], input)...)
			require.Equal(t, exitUsage, code, line)
			requireContent(t, input, inputs[input])
		}
	}
	code, _, errs := lightcone(t, "check", "x.edn", "--convert", "x.edn")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "is the input")
}

func TestNoCommandReplacesEditedResults(t *testing.T) {
	long.Only(t, "it runs every command that saves a folder")
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("stale.csv", []byte(staleHistory), 0o644))
	for _, line := range []string{
		"run small.yaml", "sweep small.yaml --seeds 2 --fresh", "compare raft quorum --duration 2s --seeds 2 --fresh",
		"hunt lease-lock-unfenced --runs 1", "stress kv --seeds 2", "check stale.csv", "availability parallel(2*0.9)",
		"explore lease-lock-unfenced", "tolerates pingpong",
	} {
		out := filepath.Join(t.TempDir(), "out")
		args := append(strings.Fields(line), "-o", out)
		code, _, errs := lightcone(t, args...)
		require.NotEqual(t, exitUsage, code, "%s: %s", line, errs)
		entries, err := os.ReadDir(out)
		require.NoError(t, err, line)
		i := slices.IndexFunc(entries, func(e os.DirEntry) bool { return !e.IsDir() && e.Name() != "manifest.json" })
		edited := filepath.Join(out, entries[i].Name())
		require.NoError(t, os.WriteFile(edited, []byte("mine\n"), 0o644))

		code, _, _ = lightcone(t, args...)
		require.Equal(t, exitUsage, code, line)
		requireContent(t, edited, "mine\n")
	}
}

func TestNamesInTablesOfADiagramStayText(t *testing.T) {
	out := filepath.Join(t.TempDir(), "out")
	code, _, errs := lightcone(t, "availability", `series("=a"=0.9, NA=0.99)`, "-o", out)
	require.Zero(t, code, errs)
	for _, file := range []string{"parts.csv", "cuts.csv"} {
		text := goalFile(t, out, file)
		require.Contains(t, text, "'=a")
		require.Contains(t, text, "'NA")
	}
}

func TestReadOfAValueThatNobodyWroteIsNoPass(t *testing.T) {
	t.Chdir(t.TempDir())
	verdictOn := func(value string, flags ...string) int {
		text := "{:process 0, :type :invoke, :f :txn, :value [[:r :x nil]]}\n{:process 0, :type :ok, :f :txn, :value [[:r :x " + value + "]]}\n" +
			"{:process 0, :type :invoke, :f :txn, :value [[:w :x 1]]}\n{:process 0, :type :ok, :f :txn, :value [[:w :x 1]]}\n" +
			"{:process 0, :type :invoke, :f :txn, :value [[:r :x nil]]}\n{:process 0, :type :ok, :f :txn, :value [[:r :x 1]]}\n"
		require.NoError(t, os.WriteFile("h.edn", []byte(text), 0o644))
		code, _, _ := lightcone(t, append([]string{"check", "h.edn"}, flags...)...)
		return code
	}
	require.Equal(t, exitUndecided, verdictOn("999"))
	require.Equal(t, exitUndecided, verdictOn("999", "--initial", "5"))
	require.Equal(t, exitPass, verdictOn("999", "--initial", "999"))
	require.Equal(t, exitPass, verdictOn("0"))
	require.Equal(t, exitPass, verdictOn("nil"))
}

func TestResultOfACasThatMayBeTheOldValueIsRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	verdictOn := func(rows string) int {
		require.NoError(t, os.WriteFile("h.csv", []byte("client,operation,key,value,expect,result,invoke,return\n"+rows), 0o644))
		code, _, _ := lightcone(t, "check", "h.csv")
		return code
	}
	require.Equal(t, exitUsage, verdictOn("a,put,x,0,,,1,2\na,cas,x,1,0,0,3,4\na,get,x,,,1,5,6\n"))
	require.Equal(t, exitPass, verdictOn("a,put,x,0,,,1,2\na,cas,x,1,0,true,3,4\na,get,x,,,1,5,6\n"))
	require.Equal(t, exitPass, verdictOn("a,put,x,0,,,1,2\na,cas,x,7,0,1,3,4\na,get,x,,,7,5,6\n"))
}
