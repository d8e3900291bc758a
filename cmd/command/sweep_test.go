package command

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"image"
	"image/png"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments"
	"lightcone/internal/draw/chart"
	"lightcone/internal/draw/figure"
	"lightcone/internal/files/resultdir"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	tables "lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/long"
)

const swept = `name: swept
about: how many pings a round takes, against loss
protocol: pingpong
nodes: 3
duration: 2s
params: {rounds: 20, retry: 50ms}
network: {latency: "uniform(1ms, 10ms)"}
seeds: 20
vary:
  network.loss: [0, 0.1, 0.2]
  params.retry: [40ms, 60ms]
measure: [pings per round]
expect:
  - {measure: pings per round, value: 1/(1-loss)^2, because: "rounds that the end cuts short took many pings", where: {network.loss: 0.2}}
`

func inSweptDir(t *testing.T) {
	t.Helper()
	t.Chdir(t.TempDir())
	text := strings.Replace(swept, swept[strings.Index(swept, "expect:"):], "", 1)
	require.NoError(t, os.WriteFile("swept.yaml", []byte(text), 0o644))
}

// contents returns the files in a directory, by name.
func contents(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	list, err := os.ReadDir(dir)
	require.NoError(t, err)
	for _, f := range list {
		data, err := os.ReadFile(filepath.Join(dir, f.Name()))
		require.NoError(t, err)
		files[f.Name()] = string(data)
	}
	return files
}

func TestSweep(t *testing.T) {
	inSweptDir(t)
	code, out, errs := lightcone(t, "sweep", "swept.yaml")
	require.Equal(t, exitPass, code, errs)
	require.Empty(t, errs, "silent off a terminal")
	require.NoDirExists(t, "out/swept.partial")
	require.Regexp(t, `^swept  6 points x 20 seeds = 120 runs\n3 nodes; delays of 1ms..10ms; 2s\n.*\n\n  columns: network.loss +pings per round, messages.*\n  params.retry +0 +0.1 +0.2\n`, out)
	require.Contains(t, out, "\nPings per round ")
	require.Contains(t, out, "\n120 runs: 120 pass\ndigest ")
	require.Contains(t, out, "\nopen: out/swept/report.html ")
	verbose := printed(t, "sweep", "swept.yaml", "--verbose")
	require.Contains(t, verbose, "\n  network.loss  params.retry  runs  mean")
	require.Contains(t, verbose, "\nfiles in out/swept: study.yaml runs.csv summary.csv ")

	// The means match the rows in runs.csv.
	f, err := os.Open("out/swept/runs.csv")
	require.NoError(t, err)
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	require.NoError(t, err)
	require.Len(t, rows, 121)
	sum, column := 0.0, 0
	for i, name := range rows[0] {
		if name == "pings per round (messages)" {
			column = i
		}
	}
	for _, row := range rows[101:] { // network.loss=0.2, params.retry=60ms
		require.Equal(t, "0.2", row[0])
		v, err := strconv.ParseFloat(row[column], 64)
		require.NoError(t, err)
		sum += v
	}
	require.Regexp(t, `\n  0\.2 +60ms +20 +`+strconv.FormatFloat(sum/20, 'f', 2, 64)+" ", verbose)
	require.Regexp(t, `\n  60ms .* `+strconv.FormatFloat(sum/20, 'f', 2, 64)+` \([^(]*\)\n`, out)

	// Repeating the sweep prints the saved results without running it.
	code, again, errs := lightcone(t, "sweep", "swept.yaml")
	require.Equal(t, exitPass, code, errs)
	head, rest, _ := strings.Cut(out, "\n")
	require.Equal(t, head+", saved earlier (--fresh runs them again)\n"+rest, again)

	// A different sweep replaces the results only on request.
	before := contents(t, "out/swept")
	code, out, errs = lightcone(t, "sweep", "swept.yaml", "--seeds", "3", "--out", "out/swept")
	require.Equal(t, exitUsage, code)
	require.Empty(t, out)
	require.Contains(t, errs, "out/swept holds the runs of a different sweep and was left unchanged; what differs:\n")
	require.Contains(t, errs, "\n  there:  seeds 1..20\n  wanted: seeds 1..3\nlightcone: replace it with --fresh, or choose another directory with --out\n")
	require.Equal(t, before, contents(t, "out/swept"))
	code, out, errs = lightcone(t, "sweep", "swept.yaml", "--seeds", "3", "--fresh")
	require.Equal(t, exitPass, code, errs)
	require.Contains(t, out, "\n18 runs: 18 pass\n")
}

func TestSweepSaysHowACopyDiffersFromTheBuiltInStudy(t *testing.T) {
	t.Chdir(t.TempDir())
	code, text, errs := lightcone(t, "show", "write-quorum")
	require.Equal(t, exitPass, code, errs)
	require.NoError(t, os.WriteFile("mine.yaml", []byte(text), 0o644))
	sweepBriefly := func(name string) (code int, out, errs string) {
		return lightcone(t, "sweep", name, "--seeds", "2", "--set", "duration=20s", "--out", "out/write-quorum")
	}
	_, _, errs = sweepBriefly("write-quorum")
	require.FileExists(t, "out/write-quorum/manifest.json", errs)

	code, _, errs = sweepBriefly("mine.yaml")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "there:  scenario write-quorum, run as the built-in study write-quorum\n")
	require.Contains(t, errs, "wanted: scenario write-quorum\n")
}

// The document equals the summary on disk, except for the output directory.
func TestSweepJSON(t *testing.T) {
	inSweptDir(t)
	code, out, errs := lightcone(t, "sweep", "swept.yaml", "--json", "--out", "r")
	require.Equal(t, exitPass, code, errs)
	require.Empty(t, errs)
	var s sweep.Summary
	require.NoError(t, json.Unmarshal([]byte(out), &s))
	require.Equal(t, 120, s.Runs)
	require.Len(t, s.Points, 6)
	require.Contains(t, s.Files, "r/runs.csv")
	require.Equal(t, strings.ReplaceAll(out, `"r/`, `"`), contents(t, "r")["summary.json"])
	code, again, errs := lightcone(t, "sweep", "swept.yaml", "--json", "--out", "r")
	require.Equal(t, exitPass, code)
	require.Equal(t, out, again)
	require.Contains(t, errs, "saved earlier")
}

// A sweep's output is byte-identical for any number of cores or shards.
func TestSweepInParts(t *testing.T) {
	inSweptDir(t)
	args := []string{"swept.yaml", "--vary", "network.latency=uniform(1ms, 9ms),normal(9ms, 1ms)", "--seeds", "11..17"}
	sweep := append([]string{"sweep"}, args...)
	code, _, errs := lightcone(t, append(sweep, "--out", "one", "--workers", "1")...)
	require.Equal(t, exitPass, code, errs)
	want := contents(t, "one")
	require.Contains(t, want, "runs.csv")
	require.Contains(t, want["runs.csv"], "\"normal(9ms, 1ms)\"")
	code, _, errs = lightcone(t, append(sweep, "--out", "five", "--workers", "5")...)
	require.Equal(t, exitPass, code, errs)
	require.Equal(t, want, contents(t, "five"))
	for _, n := range long.Size([]int{7}, []int{1, 2, 7}) {
		count := strconv.Itoa(n)
		dir := "parts" + count
		code, out, errs := lightcone(t, append(append([]string{"plan"}, args...), "--out", dir)...)
		require.Equal(t, exitPass, code, errs)
		require.Contains(t, out, "swept  12 points x 7 seeds = 84 runs, about ")
		require.NoError(t, os.Rename("swept.yaml", "hidden.yaml"), "the plan is all that a part needs")
		runs := 0
		for i := range n {
			code, out, errs := lightcone(t, "run", dir, "--shard", strconv.Itoa(i)+"/"+count)
			require.Equal(t, exitPass, code, errs)
			made, _, _ := strings.Cut(strings.TrimPrefix(out, "swept, shard "+strconv.Itoa(i)+" of "+count+": "), " runs, 0 failed\n")
			k, err := strconv.Atoi(made)
			require.NoError(t, err, out)
			runs += k
			code, again, _ := lightcone(t, "run", dir, "--shard", strconv.Itoa(i)+"/"+count)
			require.Equal(t, exitPass, code)
			require.Equal(t, out, again)
		}
		require.Equal(t, 84, runs)
		code, out, errs = lightcone(t, "merge", dir, "--out", "merged"+count)
		require.Equal(t, exitPass, code, errs)
		require.Contains(t, out, "\n84 runs: 84 pass\n")
		require.Equal(t, want, contents(t, "merged"+count))
		require.NoError(t, os.Rename("hidden.yaml", "swept.yaml"))
	}
	require.NoError(t, os.Remove("parts7/part-3-of-7"))
	require.NoError(t, os.Truncate("parts7/part-5-of-7", 100))
	code, out, errs := lightcone(t, "merge", "parts7", "--out", "merged")
	require.Equal(t, exitUsage, code)
	require.Empty(t, out)
	require.Contains(t, errs, "parts7/part-5-of-7 cannot be read: its first line cannot be read")
	require.Contains(t, errs, "parts7 lacks parts 3 of 7")
}

// If the number of seeds depends on the results, each shard gets whole points, and the output is still identical.
func TestSweepInPartsBySequence(t *testing.T) {
	inSweptDir(t)
	set := []string{"swept.yaml", "--set", "seeds={precision: 4%, of: pings per round, at-least: 10, at-most: 200}"}
	code, out, errs := lightcone(t, append([]string{"sweep", "--out", "one"}, set...)...)
	require.Equal(t, exitPass, code, errs)
	require.Contains(t, out, "swept  6 points x 10 to 200 seeds = 60 to 1200 runs\n")
	code, _, errs = lightcone(t, append([]string{"plan", "--out", "p"}, set...)...)
	require.Equal(t, exitPass, code, errs)
	for _, part := range []string{"2/4", "0/4", "3/4", "1/4"} {
		code, _, errs = lightcone(t, "run", "p", "--shard", part)
		require.Equal(t, exitPass, code, errs)
	}
	code, _, errs = lightcone(t, "merge", "p", "--out", "merged")
	require.Equal(t, exitPass, code, errs)
	require.Equal(t, contents(t, "one"), contents(t, "merged"))
}

// Failed runs are counted and saved, and the sweep continues.
func TestSweepOfFailingRuns(t *testing.T) {
	inSweptDir(t)
	code, out, errs := lightcone(t, "sweep", "swept.yaml", "--vary", "network.loss=0,1", "--seeds", "5", "--set", "duration=5s", "--verbose")
	require.Equal(t, exitFailed, code, errs)
	require.Contains(t, out, "\n10 runs of 20 failed\n")
	require.Regexp(t, `\n  seed 1  network.loss=1, params.retry=40ms  all rounds complete  `, out)
	require.Contains(t, out, "\n  and 4 more (runs.csv)\nreplay: lightcone replay out/swept/repro-")
	require.Contains(t, out, "\n20 runs: ")
	require.Contains(t, out, "10 pass")
	require.Contains(t, out, " and 6 repros\n")
	repros, err := filepath.Glob("out/swept/repro-*.json")
	require.NoError(t, err)
	require.Len(t, repros, 6)
	code, out, errs = lightcone(t, "replay", repros[0])
	require.Equal(t, exitFailed, code, errs)
	require.Contains(t, out, "the digest matches the recorded one")
	code, _, _ = lightcone(t, "sweep", "swept.yaml", "--vary", "network.loss=0,1", "--seeds", "5", "--set", "duration=5s")
	require.Equal(t, exitFailed, code, "what is there already has failed as well")
}

// Expected values are printed next to the measured ones, and determine the exit code.
func TestSweepWithExpectations(t *testing.T) {
	inSweptDir(t)
	const formula = `expect=[{measure: pings per round, value: "1/(1-loss)^2"`
	for _, c := range []struct {
		name, expect string
		code         int
		says         []string
	}{
		{"agrees", formula + `}]`, exitPass, []string{" (expected 1.235)", "6 of 6 as expected"}},
		{"differs", formula + `}, {measure: pings per round, value: 7, where: {network.loss: 0.1, params.retry: 40ms}}]`, exitFailed, []string{"  7         differs\n", "6 of 7 as expected"}},
		{"explained", `expect=[{measure: pings per round, value: 7, because: seven is too many}]`, exitPass, []string{"  7         differs as explained  seven is too many\n"}},
		{"declared to differ", formula + `, because: it is said so}]`, exitFailed, []string{"agrees, though declared to differ"}},
		{"a bound", `expect=[{measure: pings per round, statistic: p75, at-most: 3}]`, exitPass, []string{"pings per round, messages: p75\n", " (expected at most 3)", "6 of 6 as expected"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			code, out, errs := lightcone(t, "sweep", "swept.yaml", "--fresh", "--set", c.expect)
			require.Equal(t, c.code, code, out+errs)
			for _, text := range c.says {
				require.Contains(t, out, text)
			}
		})
	}
}

func TestSweepRefuses(t *testing.T) {
	inSweptDir(t)
	require.NoError(t, os.MkdirAll("mine", 0o755))
	require.NoError(t, os.WriteFile("mine/notes.txt", nil, 0o644))
	require.NoError(t, os.MkdirAll("taken.partial", 0o755))
	require.NoError(t, os.WriteFile("taken.partial/notes.txt", nil, 0o644))
	code, _, errs := lightcone(t, "plan", "swept.yaml", "--out", "p")
	require.Equal(t, exitPass, code, errs)
	for _, c := range []struct {
		name string
		args []string
		says string
	}{
		{"no scenario", []string{"sweep"}, "sweep has 0 arguments, want 1: a protocol such as raft, a scenario"},
		{"no levels", []string{"sweep", "swept.yaml", "--vary", "network.loss="}, `--vary is "network.loss=", want key=a,b,c`},
		{"no key", []string{"sweep", "swept.yaml", "--vary", "0.1,0.2"}, `--vary is "0.1,0.2", want key=a,b,c`},
		{"no such key", []string{"sweep", "swept.yaml", "--vary", "network.los=1"}, "network.los"},
		{"no such value", []string{"sweep", "swept.yaml", "--vary", "network.loss=0,7"}, "got 7, want a probability from 0 to 1"},
		{"no seeds", []string{"sweep", "swept.yaml", "--seeds", "0"}, "--seeds 0"},
		{"seeds backwards", []string{"sweep", "swept.yaml", "--seeds", "9..1"}, "--seeds 9..1"},
		{"no such measure", []string{"sweep", "swept.yaml", "--metric", "pints per round"}, "pints per round"},
		{"no full section", []string{"sweep", "swept.yaml", "--full"}, "no full section"},
		{"fewer workers than none", []string{"sweep", "swept.yaml", "--workers", "-1"}, "--workers is -1, want 0 or more"},
		{"too many runs", []string{"sweep", "swept.yaml", "--seeds", "1000000"}, "lightcone: swept is 6 points x 1000000 seeds = 6000000 runs, estimated at "},
		{"a billion runs", []string{"sweep", "swept.yaml", "--seeds", "100000000", "--yes"}, "lightcone: swept is 6 points x 100000000 seeds = 600000000 runs, want at most 50000000 runs"},
		{"a plan of a billion runs", []string{"plan", "swept.yaml", "--seeds", "100000000", "--yes", "--out", "p9"}, "= 600000000 runs, want at most 50000000 runs"},
		{"a billion points", []string{"sweep", "swept.yaml", "--vary", "params.rounds={from: 1, to: 10000, count: 10000}", "--vary", "params.retry={from: 1ms, to: 10s, count: 10000}",
			"--vary", "network.loss=0,0.1,0.2,0.3,0.4,0.5,0.6,0.7,0.8,0.9", "--yes"},
			"the grid of swept has 1000000000 points (network.loss 10 x params.retry 10000 x params.rounds 10000), want at most 1000000"},
		{"into somebody else's", []string{"sweep", "swept.yaml", "--out", "mine"}, "holds another file (notes.txt)"},
		{"beside somebody else's", []string{"sweep", "swept.yaml", "--out", "taken"}, "taken.partial holds something else (notes.txt)"},
		{"anew, beside somebody else's", []string{"sweep", "swept.yaml", "--out", "taken", "--fresh"}, "taken.partial holds something else (notes.txt)"},
		{"plan without a place", []string{"plan", "swept.yaml"}, "--out is missing, want a directory for the plan"},
		{"plan of another sweep", []string{"plan", "swept.yaml", "--seeds", "3", "--out", "p"}, "there:  seeds 1..20\n  wanted: seeds 1..3\nlightcone: choose another directory with --out"},
		{"part of nothing", []string{"run", "mine", "--shard", "0/2"}, "mine has no plan.json, want a directory written by lightcone plan"},
		{"part of a scenario", []string{"run", "swept.yaml", "--shard", "0/2"}, "swept.yaml is not a sweep's plan"},
		{"a plan without a part", []string{"run", "p"}, "p is a directory, want a scenario, or --shard INDEX/COUNT"},
		{"part beyond the last", []string{"run", "p", "--shard", "2/2"}, `--shard is "2/2", want INDEX/COUNT such as 0/4`},
		{"part before the first", []string{"run", "p", "--shard", "-1/2"}, `--shard is "-1/2", want`},
		{"part of no parts", []string{"run", "p", "--shard", "0/0"}, `--shard is "0/0", want`},
		{"part without a count", []string{"run", "p", "--shard", "1"}, `--shard is "1", want`},
		{"part with settings", []string{"run", "p", "--shard", "0/2", "--seed", "7"}, "--seed cannot be used with --shard"},
		{"workers of a run", []string{"run", "swept.yaml", "--workers", "2"}, "--workers needs --shard"},
		{"merge of nothing", []string{"merge", "nowhere"}, "nowhere has no plan.json"},
		{"merge without parts", []string{"merge", "p"}, "p has no parts, want the shards of one plan"},
	} {
		t.Run(c.name, func(t *testing.T) {
			code, out, errs := lightcone(t, c.args...)
			require.Equal(t, exitUsage, code, out+errs)
			require.Empty(t, out)
			require.Contains(t, errs, c.says)
		})
	}
	require.Equal(t, map[string]string{"notes.txt": ""}, contents(t, "taken.partial"))
	require.NoDirExists(t, "out")
}

// The grid is too large with any flags, so no other command line would help.
func TestTooLargeGridGetsNoOffer(t *testing.T) {
	inEmptyDir(t)
	const large = `protocol: pingpong
nodes: 3
duration: 2s
vary:
  params.rounds: {from: 1, to: 2000, count: 2000}
  params.retry: {from: 1ms, to: 1s, count: 1000}
`
	require.NoError(t, os.WriteFile("large.yaml", []byte(large), 0o644))
	code, _, errs := lightcone(t, "sweep", "large.yaml", "--seeds", "10")
	require.Equal(t, exitUsage, code, errs)
	require.Contains(t, errs, "has 2000000 points")
	require.NotContains(t, errs, "\ntry")
}

func TestOfferChecksTheGridOfAFile(t *testing.T) {
	inEmptyDir(t)
	write := func(sections string) {
		text := "protocol: raft\nnodes: 3\n" + sections + "\n"
		require.NoError(t, os.WriteFile("grid.yaml", []byte(text), 0o644))
	}
	errorOf := func(line string) string {
		code, _, errs := lightcone(t, strings.Fields(line)...)
		require.Equal(t, exitUsage, code, errs)
		return errs
	}

	// No change of the flags can fix these grids.
	for _, vary := range []string{"nodes: [3, 0]", "network.los: [1%, 2%]", "network.loss: [1%, 200%]"} {
		write("vary: {" + vary + "}")
		for line, problem := range map[string]string{
			"sweep grid.yaml --seeds 2":           "grid.yaml:3:",
			"plan grid.yaml --seeds 2 --out plan": "grid.yaml:3:",
			"swep grid.yaml --seeds 2":            "nearest is sweep",
		} {
			errs := errorOf(line)
			require.Contains(t, errs, problem)
			require.NotContains(t, errs, "\ntry", line)
		}
	}

	write("vary: {nodes: [3, 5]}")
	require.Contains(t, errorOf("sweep grid.yaml --duraton 1s"), "\ntry: lightcone sweep grid.yaml --duration 1s\n")

	// A hunt ignores the grid, and --full replaces it.
	write("vary: {nodes: [3, 0]}\nfull: {vary: {nodes: [3, 5]}}")
	require.Contains(t, errorOf("plan grid.yaml --hunt --runs 5 --outt plan"), "\ntry: lightcone plan grid.yaml --hunt --runs 5 --out plan\n")
	require.Contains(t, errorOf("sweep grid.yaml --full --duraton 1s"), "\ntry: lightcone sweep grid.yaml --full --duration 1s\n")
}

// An interrupted sweep with a different declaration is left untouched.
func TestSweepBesideAnother(t *testing.T) {
	inSweptDir(t)
	s, err := sweep.New(experiments.Catalog(), "swept.yaml", sweep.Options{})
	require.NoError(t, err)
	task := s.Task()
	task.Need = func(int, [][]byte) int { return 3 }
	_, err = batch.Run(t.Context(), "out/swept.partial", task, batch.Options{})
	require.NoError(t, err)
	before := contents(t, "out/swept.partial")
	code, _, errs := lightcone(t, "sweep", "swept.yaml", "--seeds", "7", "--out", "out/swept")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "out/swept.partial/journal holds the runs of a different sweep and was left unchanged; what differs:\n")
	require.Contains(t, errs, "  there:  seeds 1..20\n  wanted: seeds 1..7\n")
	require.Contains(t, errs, "lightcone: out/swept.partial is an interrupted sweep: finish it, start over with --fresh, or choose another --out\n")
	require.Equal(t, before, contents(t, "out/swept.partial"))

	// The sweep detects a program that produces a different run for the same seed.
	require.NoError(t, batch.Remove("out/swept.partial"))
	run := task.Run
	task.Run = func(j batch.Job) ([]byte, error) {
		record, err := run(j)
		return bytes.Replace(record, []byte(`"events":`), []byte(`"events":1`), 1), err
	}
	_, err = batch.Run(t.Context(), "out/swept.partial", task, batch.Options{})
	require.NoError(t, err)
	code, _, errs = lightcone(t, "sweep", "swept.yaml")
	require.Equal(t, exitNondeterminism, code)
	require.Contains(t, errs, "replication 0 of point 0 came out differently than in out/swept.partial/journal")
	code, _, errs = lightcone(t, "sweep", "swept.yaml", "--fresh")
	require.Equal(t, exitPass, code, errs)
}

// If a sweep is restarted over existing results and then interrupted, the same command without --fresh resumes it. No
// other command removes its finished runs.
func TestSweepBegunAnew(t *testing.T) {
	inSweptDir(t)
	code, _, errs := lightcone(t, "sweep", "swept.yaml")
	require.Equal(t, exitPass, code, errs)
	finished := contents(t, "out/swept")
	interrupted := func(options sweep.Options) map[string]string {
		require.NoError(t, batch.Remove("out/swept.partial"))
		s, err := sweep.New(experiments.Catalog(), "swept.yaml", options)
		require.NoError(t, err)
		task := s.Task()
		task.Need = func(int, [][]byte) int { return 2 }
		_, err = batch.Run(t.Context(), "out/swept.partial", task, batch.Options{})
		require.NoError(t, err)
		require.NoError(t, destination{out: "out/swept", discard: resultdir.DiscardIf(true, "out/swept")}.recordDiscard())
		return contents(t, "out/swept.partial")
	}

	before := interrupted(sweep.Options{Seeds: "7"})
	code, _, errs = lightcone(t, "sweep", "swept.yaml", "--out", "out/swept")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "lightcone: out/swept.partial is an interrupted sweep: finish it, start over with --fresh, or choose another --out\n")
	require.Equal(t, before, contents(t, "out/swept.partial"))
	code, out, errs := lightcone(t, "sweep", "swept.yaml", "--seeds", "7")
	require.Equal(t, exitPass, code, errs)
	require.Contains(t, out, "6 points x 7 seeds = 42 runs\n")
	require.NoDirExists(t, "out/swept.partial")

	interrupted(sweep.Options{})
	for range 2 { // over other results, and over its own
		code, out, errs = lightcone(t, "sweep", "swept.yaml")
		require.Equal(t, exitPass, code, errs)
		require.NotContains(t, out, "already has these results")
		require.Equal(t, finished, contents(t, "out/swept"))
		require.NoDirExists(t, "out/swept.partial")
		interrupted(sweep.Options{})
	}
}

// The worst outcome determines the exit code.
func TestSweepCode(t *testing.T) {
	yes, no := true, false
	agrees, differs, unknown := sweep.SummaryExpectation{Agrees: &yes}, sweep.SummaryExpectation{Agrees: &no}, sweep.SummaryExpectation{}
	explained, unshown := sweep.SummaryExpectation{Agrees: &no, Because: "why"}, sweep.SummaryExpectation{Agrees: &yes, Because: "why"}
	for _, c := range []struct {
		verdict      string
		expectations []sweep.SummaryExpectation
		code         int
	}{
		{"pass", nil, exitPass},
		{"pass", []sweep.SummaryExpectation{agrees, explained}, exitPass},
		{"pass", []sweep.SummaryExpectation{agrees, unknown}, exitUndecided},
		{"pass", []sweep.SummaryExpectation{unshown}, exitFailed},
		{"pass", []sweep.SummaryExpectation{differs, unknown}, exitFailed},
		{"violation", []sweep.SummaryExpectation{agrees, unknown}, exitFailed},
		{"nondeterminism", []sweep.SummaryExpectation{differs}, exitNondeterminism},
	} {
		sum := &sweep.Summary{Verdicts: []tables.SummaryCount{{Verdict: c.verdict, Runs: 1}}, Expectations: c.expectations}
		require.Equal(t, c.code, sweepCode(sum), "%+v", c)
	}
	silent := &sweep.Summary{Verdicts: []tables.SummaryCount{{Verdict: "unseen", Runs: 3}}, Runs: 3, Silent: 3}
	require.Equal(t, exitUndecided, sweepCode(silent), "no client had an answer in any run")
	silent.Silent = 2
	require.Equal(t, exitPass, sweepCode(silent))
}

func TestExtentAndCost(t *testing.T) {
	require.Equal(t, "11 points x 1000 seeds = 11000 runs", extent(sweep.Extent{Points: 11, Least: 11000, Most: 11000}))
	require.Equal(t, "1 point x 1 seed = 1 run", extent(sweep.Extent{Points: 1, Least: 1, Most: 1}))
	require.Equal(t, "1 point x 30 to 50 seeds = 30 to 50 runs", extent(sweep.Extent{Points: 1, Least: 30, Most: 50}))
	for want, d := range map[string]time.Duration{
		"1 s": time.Millisecond, "59 s": 59 * time.Second, "1.5 min": 90 * time.Second, "23 h": 23 * time.Hour, "3 days": 72 * time.Hour, "146 years": math.MaxInt64 / 2,
	} {
		require.Equal(t, want, cli.RoughDuration(d))
	}
	for want, n := range map[string]float64{"1 MB": 10, "120 GB": 120e9, "7 TB": 7e12} {
		require.Equal(t, want, cli.RoughSize(n))
	}
	small := sweep.Extent{Points: 1, Least: 10, Most: 10}
	require.NoError(t, allowed("x", small, cost{2 * time.Hour, 0}, 2))
	require.EqualError(t, allowed("x", small, cost{4 * time.Hour, 3e9}, 2),
		"lightcone: x is 1 point x 10 seeds = 10 runs, estimated at 2 h on 2 cores and 3 GB, want at most 1000000 runs and 1 h; --yes runs it anyway")
	require.Error(t, allowed("x", sweep.Extent{Points: 1, Least: 1_000_001, Most: 1_000_001}, cost{}, 2))
	require.Greater(t, cli.SaturatedDuration(1e30), 100*365*24*time.Hour)
	require.Equal(t, 1500*time.Millisecond, cli.SaturatedDuration(1.5))
}

// The estimate samples runs across the grid, and excludes the one-time cost of parsing each point.
func TestEstimate(t *testing.T) {
	var made []batch.Job
	task := batch.Task{Points: 20, Run: func(j batch.Job) ([]byte, error) {
		made = append(made, j)
		return make([]byte, 76), nil
	}}
	c, err := estimate(task, sweep.Extent{Points: 20, Least: 2000, Most: 2000})
	require.NoError(t, err)
	require.Equal(t, 2000*100., c.bytes)
	require.Len(t, made, 25)
	require.Equal(t, []batch.Job{{}, {Replication: 1}, {Replication: 1}, {Replication: 1}, {Point: 2, Replication: 1}}, made[:5])
	made = nil
	_, err = estimate(task, sweep.Extent{Points: 20, Least: 1000, Most: 1000})
	require.NoError(t, err)
	require.Equal(t, []batch.Job{{}}, made)
	task.Run = func(j batch.Job) ([]byte, error) {
		if j.Point == 5 {
			return nil, errors.New("no such node")
		}
		return nil, nil
	}
	_, err = estimate(task, sweep.Extent{Points: 20, Least: 2000, Most: 2000})
	require.EqualError(t, err, "no such node")
}

// start starts the test binary as the command.
func start(t *testing.T, args ...string) (cmd *exec.Cmd, stdout, stderr *strings.Builder) {
	t.Helper()
	self, err := os.Executable()
	require.NoError(t, err)
	cmd = exec.Command(self, args...)
	cmd.Env = append(os.Environ(), "LIGHTCONE_COMMAND=1")
	stdout, stderr = &strings.Builder{}, &strings.Builder{}
	cmd.Stdout, cmd.Stderr = stdout, stderr
	return cmd, stdout, stderr
}

func TestMain(m *testing.M) {
	leaveOutPixels()
	if os.Getenv("LIGHTCONE_COMMAND") != "" {
		os.Args[0] = "lightcone"
		Main()
	}
	os.Setenv("COLUMNS", "1000") // so that a test of words does not depend on where lines break; see requireFits
	os.Exit(m.Run())
}

// leaveOutPixels gives each PNG file a single pixel. Drawing them takes a fifth of the time of these tests.
func leaveOutPixels() {
	pen := figure.Pen()
	pen.PNG = func(*chart.Figure) ([]byte, error) {
		var file bytes.Buffer
		err := png.Encode(&file, image.NewGray(image.Rect(0, 0, 1, 1)))
		return file.Bytes(), err
	}
	chart.Draw(pen)
}

// drawPixels is for a test that looks at PNG files.
func drawPixels(t *testing.T) {
	chart.Draw(figure.Pen())
	t.Cleanup(leaveOutPixels)
}

func TestHealthySweepPasses(t *testing.T) {
	inEmptyDir(t)
	const writesOnly = "protocol: primary-backup\nnodes: 4\nduration: 1s\nseeds: 2\nmetrics: [availability]\n" +
		"clients: {count: 1, timeout: 1s, workload: {think: 50ms, mix: {put: 1}}}\n"
	require.NoError(t, os.WriteFile("store.yaml", []byte(writesOnly), 0o644))
	code, out, errs := lightcone(t, "sweep", "store.yaml", "--out", "a")
	require.Equal(t, exitPass, code, errs)
	require.Contains(t, out, "\n2 runs: 2 pass\n")
	require.Contains(t, out, "Nothing to check in any run: linearizable")
	require.NotContains(t, out, "not reached")
	rows, err := os.ReadFile("a/runs.csv")
	require.NoError(t, err)
	require.Contains(t, string(rows), ",unseen,")
}
