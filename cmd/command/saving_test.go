package command

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/hunt"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/testkit/long"
)

// exits runs a command line that has no quotes, and requires its exit code. It returns both streams.
func exits(t *testing.T, want int, line string) string {
	t.Helper()
	code, out, errs := lightcone(t, strings.Fields(line)...)
	require.Equal(t, want, code, "%s\n%s%s", line, out, errs)
	return out + errs
}

func putFile(t *testing.T, name, text string) {
	t.Helper()
	require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
}

func jsonOf[T any](t *testing.T, want int, line string) (value T) {
	t.Helper()
	code, out, errs := lightcone(t, strings.Fields(line+" --json")...)
	require.Equal(t, want, code, errs)
	require.NoError(t, json.Unmarshal([]byte(out), &value))
	return value
}

func TestSweepCoversTheDataFilesOfEveryPoint(t *testing.T) {
	inEmptyDir(t)
	putFile(t, "a.csv", "node,down,up\n0,1s,2s\n")
	putFile(t, "b.csv", "node,down,up\n1,1s,3s\n")
	putFile(t, "logs.yaml", `{protocol: idle, nodes: 2, duration: 5s, seeds: 1, metrics: [availability_by_time], faults: [{kind: crash, trace: a.csv}],
  availability: {works: "kofn(2, n0, n1)"}, vary: {"faults[0].trace": [a.csv, b.csv]}}`)
	require.Regexp(t, `\n +b.csv +60 %`, exits(t, exitPass, "sweep logs.yaml"))
	const edited = "node,down,up\n1,1s,4s\n"
	putFile(t, "b.csv", edited)
	exits(t, exitUsage, "sweep logs.yaml -o out/logs")

	exits(t, exitPass, "show logs.yaml -o copy")
	require.Equal(t, edited, contents(t, "copy")["b.csv"])
	exits(t, exitPass, "plan logs.yaml -o p")
	require.NoError(t, os.Remove("b.csv"))
	exits(t, exitPass, "run p --shard 0/1")
	require.Regexp(t, `\n +b.csv +40 %`, exits(t, exitPass, "merge p --fresh"))
	require.Equal(t, edited, contents(t, "out/logs")["b.csv"])
}

func TestEarlierResultsStay(t *testing.T) {
	inEmptyDir(t)
	const sweepLine = "sweep small.yaml --seeds 2 --metric rounds -o r"
	exits(t, exitPass, sweepLine)
	swept := contents(t, "r")
	exits(t, exitUsage, "run small.yaml -o r")
	exits(t, exitUsage, "hunt small.yaml -o r")
	require.NoError(t, os.Remove("r/runs.csv"))
	exits(t, exitPass, sweepLine)
	require.Equal(t, swept, contents(t, "r"), "a missing file is written again")

	exits(t, exitPass, "run small.yaml")
	putFile(t, "out/small-1/scenario.yaml", "# mine")
	edited := contents(t, "out/small-1")
	exits(t, exitUsage, "run small.yaml -o out/small-1")
	saved := jsonOf[struct{ Files []string }](t, exitPass, "run small.yaml")
	require.Equal(t, filepath.Join("out", "small-1.2", "scenario.yaml"), saved.Files[0])
	require.Equal(t, small, contents(t, "out/small-1.2")["scenario.yaml"])
	require.Equal(t, edited, contents(t, "out/small-1"))
}

func TestFinishedSweepIsPrintedAndKeptAfterAChangeByHand(t *testing.T) {
	inEmptyDir(t)
	const line = "sweep small.yaml --seeds 2 --metric rounds -o r"
	exits(t, exitPass, line)
	report := contents(t, "r")["report.md"]
	putFile(t, "r/report.md", "my note")
	require.Contains(t, exits(t, exitPass, line), "saved earlier")
	require.Equal(t, "my note", contents(t, "r")["report.md"])

	putFile(t, "r/report.md", report)
	manifest := contents(t, "r")["manifest.json"]
	putFile(t, "r/manifest.json", regexp.MustCompile(`"version": "[^"]*"`).ReplaceAllString(manifest, `"version": "0.11.0"`))
	require.NoError(t, os.Remove("r/report.html"))
	older := contents(t, "r")
	require.Contains(t, exits(t, exitUsage, line), "--fresh")
	require.Equal(t, older, contents(t, "r"))
	exits(t, exitPass, line+" --fresh")
}

func TestExplorationKeepsItsKindWithoutItsRepro(t *testing.T) {
	inEmptyDir(t)
	putFile(t, "px.yaml", "{protocol: paxos, params: {bug: own-value}, nodes: 3, duration: 1s}")
	const line = "explore px.yaml --untimed -o ex"
	exits(t, 1, line)
	require.NoError(t, os.Remove("ex/repro.json"))
	exits(t, exitUsage, "run small.yaml -o ex")
	exits(t, 1, line)
}

func TestSweepLeavesResultsThatArriveWhileItRuns(t *testing.T) {
	var arrive func()
	run := withLedger(t, func() {
		if f := arrive; f != nil {
			arrive = nil
			f()
		}
	})
	var first map[string]string
	arrive = func() {
		exits(t, exitPass, "sweep small.yaml --seeds 1 --metric rounds -o other")
		require.NoError(t, os.Rename("other", "r"))
		first = contents(t, "r")
	}
	_, out, errs := run("sweep", "ledger.yaml", "--seeds", "1", "--workers", "1", "--fresh", "-o", "r")
	require.Equal(t, first, contents(t, "r"))
	require.Equal(t, ledgerScenario, contents(t, "r.2")["study.yaml"], errs)
	require.Contains(t, out, filepath.Join("r.2", "report.html"))
}

func TestHuntSavesBesideAFolderWithOtherFiles(t *testing.T) {
	run := withLedger(t, nil)
	require.NoError(t, os.Mkdir("out", 0o755))
	args := []string{"hunt", "ledger.yaml", "--reruns", "0", "--why=false"}
	_, out, _ := run(args...)
	dir := filepath.Dir(regexp.MustCompile(`\nreplay: lightcone replay (\S+)`).FindStringSubmatch(out)[1])
	found := contents(t, dir)["repro.json"]

	exits(t, exitPass, "run small.yaml --data-only -o other")
	exits(t, exitPass, "replay other/repro.json -o "+dir)
	require.Equal(t, found, contents(t, dir)["earlier-1.json"])

	putFile(t, filepath.Join(dir, "notes.txt"), "mine")
	before := contents(t, dir)
	code, out, errs := run(args...)
	require.Equal(t, exitFailed, code, errs)
	require.Contains(t, out, "\nreplay: lightcone replay "+filepath.Join(dir+".2", "repro.json"))
	require.Equal(t, found, contents(t, dir+".2")["repro.json"])
	require.Equal(t, before, contents(t, dir))
}

func TestResumedSweepLeavesOtherResults(t *testing.T) {
	inEmptyDir(t)
	s, err := sweep.New(experiments.Catalog(), "small.yaml", sweep.Options{Seeds: "2"})
	require.NoError(t, err)
	_, err = batch.Run(t.Context(), "out/small.partial", s.Task(), batch.Options{})
	require.NoError(t, err)
	exits(t, exitPass, "plan small.yaml --seeds 1 --metric rounds -o p")
	exits(t, exitUsage, "run p --shard 0/1 --full")
	exits(t, exitPass, "run p --shard 0/1")
	exits(t, exitPass, "merge p -o out/small")
	merged := contents(t, "out/small")
	exits(t, exitUsage, "sweep small.yaml --seeds 2")
	require.Equal(t, merged, contents(t, "out/small"))
	exits(t, exitUsage, "compare out/small out/small --full")
}

func TestRunsWithoutAResponseAreUndecided(t *testing.T) {
	inEmptyDir(t)
	putFile(t, "silent.yaml", `{protocol: kv, nodes: 1, duration: 200ms, network: {latency: "uniform(1ms, 5ms)", loss: 0.7},
  clients: {count: 1, timeout: 50ms, workload: {think: 10ms}}}`)
	swept := jsonOf[sweep.Summary](t, exitUndecided, "sweep silent.yaml --seeds 4")
	require.Less(t, swept.Silent, swept.Runs)
	hunted := jsonOf[hunt.Summary](t, exitUndecided, "hunt silent.yaml --runs 4 --set network.loss=1")
	require.Equal(t, map[string]int{"undecided": 4}, hunted.Verdicts)
}

func TestHuntSumsCenturies(t *testing.T) {
	inEmptyDir(t)
	putFile(t, "long.yaml", `{protocol: idle, nodes: 1, duration: 100y, faults: [{kind: crash, up: "exponential(mean=10y)", down: 1d}]}`)
	const want = 4 * 100 * 365 * 24 * 3600.0 // idle has no handler, so its hunt is undecided
	require.Equal(t, want, jsonOf[hunt.Summary](t, exitUndecided, "hunt long.yaml --runs 4").VirtualTime)
	exits(t, exitPass, "plan long.yaml --hunt --seeds 1..4 -o p")
	exits(t, exitPass, "run p --shard 0/1")
	require.Equal(t, want, jsonOf[hunt.Summary](t, exitUndecided, "merge p").VirtualTime)
}

func TestSummaryHasNoTwoColumnsOfOneName(t *testing.T) {
	inEmptyDir(t)
	putFile(t, "method.yaml", small+"vary: {method: {cases: {calm: {network.loss: 0.1}}}}\n")
	exits(t, exitPass, "sweep method.yaml --seeds 1 --metric rounds -o r")
	header, _, _ := strings.Cut(contents(t, "r")["summary.csv"], "\n")
	columns := strings.Split(header, ",")
	require.Equal(t, "run_method", columns[0])
	require.Equal(t, 8, slices.Index(columns, "method"))
}

type failingWriter struct{ err error }

func (w failingWriter) Write([]byte) (int, error) { return 0, w.err }

func TestLostOutputIsAnError(t *testing.T) {
	code := func(err error) int {
		return Run(experiments.Catalog(), []string{"version"}, failingWriter{err}, io.Discard)
	}
	require.Equal(t, exitUsage, code(syscall.ENOSPC))
	require.Equal(t, exitPass, code(syscall.EPIPE))
}

// follow runs the command that follows a label in some output, with further arguments.
func follow(t *testing.T, output, label string, more ...string) (code int, stdout string) {
	t.Helper()
	match := regexp.MustCompile(regexp.QuoteMeta(label) + ` *lightcone (.*)`).FindStringSubmatch(output)
	require.NotNil(t, match, "no %q in\n%s", label, output)
	code, stdout, errs := lightcone(t, append(shellWords(match[1]), more...)...)
	require.NotEqual(t, exitUsage, code, "%s\n%s", match[0], errs)
	return code, stdout
}

// Each kind of command that run, hunt, sweep, plan, explore, show and import print leads to the run that they mean. The
// tests of stress, test, page, replay --at and the advice on long runs follow their commands themselves.
func TestPrintedCommandsGiveTheSameRun(t *testing.T) {
	inEmptyDir(t)
	digestIn := func(repro string) string {
		var r struct{ Digest string }
		require.NoError(t, json.Unmarshal([]byte(contents(t, filepath.Dir(repro))[filepath.Base(repro)]), &r))
		require.NotEmpty(t, r.Digest)
		return r.Digest
	}
	replays := func(output, label, repro string) {
		t.Helper()
		code, out := follow(t, output, label)
		require.Equal(t, exitFailed, code, label)
		require.Contains(t, out, "digest "+digestIn(repro), label)
	}
	const starter = "quorum --network async --duration 1s --set params.read=1 --set params.write=1 --set checks=[linearizable]"
	ran := exits(t, exitFailed, "run "+starter+" --seed 7 --shrink 0 -o run")
	_, out := follow(t, ran, "\nminimize:", "--shrink", "0", "--reruns", "0", "--why=false", "--json")
	var hunted hunt.Summary
	require.NoError(t, json.Unmarshal([]byte(out), &hunted))
	require.Equal(t, map[string]int{"violation": 1}, hunted.Verdicts)
	var original struct{ Events uint64 }
	require.NoError(t, json.Unmarshal([]byte(contents(t, "run")["summary.json"]), &original))
	require.Equal(t, original.Events, hunted.Events)

	long.Only(t, "minimizes several failures")
	replays(ran, "\nreplay:", "run/repro.json")
	ran = exits(t, exitFailed, "run "+starter+" --seed 7 -o run")
	replays(ran, "replay minimized:", "run/minimized.json")
	replays(ran, "every step:", "run/minimized.json")

	output := exits(t, exitFailed, "hunt "+starter+" --reruns 0 --why=false -o hunt")
	replays(output, "\nreplay:", "hunt/repro.json")
	replays(output, "every step:", "hunt/repro.json")
	show, again, _ := strings.Cut(output, " > hunt.yaml; ")
	_, text := follow(t, show, "as a file:")
	putFile(t, "hunt.yaml", text)
	follow(t, again, "", "--reruns", "0", "--why=false", "-o", "again")
	require.Equal(t, digestIn("hunt/repro.json"), digestIn("again/repro.json"))

	// The failing point reads a file that the scenario itself does not.
	putFile(t, "a.csv", "node,down,up\n0,3999ms,4s\n")
	putFile(t, "b.csv", "node,down,up\n0,1s,1.1s\n0,2s,2.1s\n")
	putFile(t, "logs.yaml", `{protocol: kv, params: {bug: reply-before-durable}, nodes: 1, duration: 4s, disk: {latency: 50ms}, seeds: 3,
  clients: {count: 3, timeout: 60ms, workload: {think: 10ms, keys: {count: 1}}},
  faults: [{kind: crash, trace: a.csv}], vary: {"faults[0].trace": [a.csv, b.csv]}}`)
	replays(exits(t, exitFailed, "sweep logs.yaml -o swept"), "\nreplay:", "swept/repro-1-1.json")
	planned := exits(t, exitPass, "plan logs.yaml -o p")
	follow(t, strings.ReplaceAll(planned, "INDEX/COUNT", "0/1"), "each shard:")
	follow(t, planned, "then:")
	require.Equal(t, contents(t, "swept"), contents(t, "out/logs"))
	follow(t, exits(t, exitPass, "show logs.yaml"), "a copy of both, run")
	exits(t, exitFailed, "sweep FOLDER -o copied")
	require.Equal(t, contents(t, "swept")["runs.csv"], contents(t, "copied")["runs.csv"])

	replays(exits(t, exitFailed, "explore paxos --set params.bug=own-value -o explored"), "\nreplay:", "explored/repro.json")

	writeZipkin(t, "traces.json", 100, "db")
	imported := exits(t, exitPass, "import traces.json --out shop's.yaml")
	_, next := follow(t, imported, "\nnext:", "--set", "duration=5s", "-o", "shop")
	require.Contains(t, next, "digest "+digestIn("shop/repro.json"))
	require.Equal(t, exits(t, exitPass, "run shop's.yaml --set duration=5s -o shop"), next)
	withoutRemark, _, _ := strings.Cut(imported, "  (what breaks first")
	follow(t, withoutRemark, "\n      ", "--seeds", "2", "-o", "followed")
	exits(t, exitPass, "stress shop's.yaml --seeds 2 -o typed")
	typed := strings.ReplaceAll(contents(t, "typed")["stress.csv"], "typed/", "followed/") // in the commands of its rows
	require.Contains(t, typed, ",db,")
	require.Equal(t, typed, contents(t, "followed")["stress.csv"])

	_, offered := follow(t, exits(t, exitUsage, "run small.yaml --sed 3"), "try:")
	require.Equal(t, exits(t, exitPass, "run small.yaml --seed 3"), offered)
}
