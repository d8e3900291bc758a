package command

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/studies/topics"
	"lightcone/internal/testkit/long"
)

const small = `name: small
protocol: pingpong
nodes: 3
duration: 2s
params: {rounds: 20, retry: 50ms}
network: {latency: "uniform(1ms, 10ms)", loss: 0.2}
faults: [{kind: pause, node: 1, at: 100ms, for: 30ms}]
`

// lightcone runs the command in an empty directory that holds small.yaml.
func lightcone(t testing.TB, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, err bytes.Buffer
	code = Run(experiments.Catalog(), args, &out, &err)
	return code, out.String(), err.String()
}

// The exit codes, as the manual gives them.
const (
	exitPass           = 0
	exitFailed         = 1
	exitUsage          = 2
	exitNondeterminism = 3
	exitUndecided      = 4
)

func inEmptyDir(t *testing.T) {
	t.Helper()
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("small.yaml", []byte(small), 0o644))
}

func TestRunWithoutArgumentsIgnoresThoseOfTheProcess(t *testing.T) {
	own := os.Args
	t.Cleanup(func() { os.Args = own })
	os.Args = []string{own[0], "version"}
	_, out, _ := lightcone(t)
	require.Contains(t, out, "lightcone run")
}

func TestRun(t *testing.T) {
	inEmptyDir(t)
	code, out, errs := lightcone(t, "run", "small.yaml", "--seed", "7", "--verbose")
	require.Equal(t, exitPass, code, errs)
	require.Empty(t, errs)
	lines := strings.Split(out, "\n")
	require.Equal(t, "small  seed 7  pass", lines[0])
	require.Contains(t, out, "\n  pass  all rounds complete")
	require.Regexp(t, `\n  rounds +20 +rounds +rounds\n`, out)
	require.Regexp(t, `\ndigest [0-9a-f]{16}  events \d+  virtual time 2s\n`, out)
	require.Contains(t, out, "\nfiles in out/small-7: scenario.yaml repro.json faults.txt trace.jsonl trace.svg trace.html report.html report.md summary.json manifest.json\n")
	require.NotContains(t, out, "\x1b", "no colour off a terminal")
	for _, name := range []string{"scenario.yaml", "repro.json", "faults.txt", "trace.jsonl", "trace.svg", "trace.html", "report.html", "report.md", "summary.json", "manifest.json"} {
		info, err := os.Stat(filepath.Join("out/small-7", name))
		require.NoError(t, err)
		require.Positive(t, info.Size(), name)
	}
}

// The same inputs give the same bytes, printed and on disk.
func TestRunIsReproducible(t *testing.T) {
	inEmptyDir(t)
	_, first, _ := lightcone(t, "run", "small.yaml", "--json", "--out", "a")
	_, second, _ := lightcone(t, "run", "small.yaml", "--json", "--out", "b", "--strict")
	require.Equal(t, strings.ReplaceAll(first, `"a/`, `"b/`), second)
	files, err := os.ReadDir("a")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, f := range files {
		a, err1 := os.ReadFile(filepath.Join("a", f.Name()))
		b, err2 := os.ReadFile(filepath.Join("b", f.Name()))
		require.NoError(t, err1)
		require.NoError(t, err2)
		require.Equal(t, a, b, f.Name())
	}
}

// Other programs rely on the document's keys and their order.
func TestRunJSON(t *testing.T) {
	inEmptyDir(t)
	seconds := long.Size(60.0, 600.0)
	code, out, _ := lightcone(t, "run", "clocks-wan", "--json", "--set", fmt.Sprintf("duration=%vs", seconds))
	require.Equal(t, exitPass, code)
	d := json.NewDecoder(strings.NewReader(out))
	var keys []string
	for depth := 0; d.More() || depth > 0; {
		token, err := d.Token()
		require.NoError(t, err)
		switch token := token.(type) {
		case json.Delim:
			if token == '{' || token == '[' {
				depth++
			} else {
				depth--
			}
		case string:
			if depth == 1 {
				keys = append(keys, token)
			}
		}
		if depth == 0 {
			break
		}
	}
	require.Equal(t, "scenario clocks-wan seed version "+scenario.Version+" digest", strings.Join(keys[:6], " "))
	require.Equal(t, "events virtual_time verdicts measures files findings", strings.Join(keys[7:], " "))

	var s result.Summary
	require.NoError(t, json.Unmarshal([]byte(out), &s))
	require.Equal(t, uint64(1), s.Seed)
	require.Equal(t, seconds, s.VirtualTime)
	require.Len(t, s.Digest, 16)
	found := false
	for _, m := range s.Measures {
		if m.Name == "causal pairs that Lamport clocks invert" { // zero, by the clock condition (Lamport 1978)
			found = true
			require.Zero(t, *m.Expected)
			require.True(t, *m.Agrees)
			require.True(t, *m.Low <= *m.Expected && *m.Expected <= *m.High)
		}
	}
	require.True(t, found)
	for _, f := range s.Files {
		_, err := os.Stat(f)
		require.NoError(t, err)
	}
	onDisk, err := os.ReadFile("out/clocks-wan-1/summary.json")
	require.NoError(t, err)
	require.Equal(t, strings.ReplaceAll(out, "out/clocks-wan-1/", ""), string(onDisk))
}

func TestExitCodes(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("bad.yaml", []byte("protocol: pingpong\nnodes: 0\n"), 0o644))
	require.NoError(t, os.MkdirAll("mine", 0o755))
	require.NoError(t, os.WriteFile("mine/notes.txt", nil, 0o644))
	for _, c := range []struct {
		name string
		args []string
		code int
		says string // on standard error
	}{
		{"pass", []string{"run", "small.yaml"}, exitPass, ""},
		{"liveness", []string{"run", "small.yaml", "--set", "network.loss=1"}, exitFailed, ""},
		{"limit", []string{"run", "small.yaml", "--set", "limits.events=5"}, exitUndecided, ""},
		{"trace of a failed run", []string{"trace", "small.yaml", "--set", "network.loss=1"}, exitFailed, "lightcone: liveness violated: all rounds complete: n0 finished 0 of 20"},
		{"no arguments", nil, exitPass, ""},
		{"help", []string{"help", "run"}, exitPass, ""},
		{"version", []string{"--version"}, exitPass, ""},
		{"completion", []string{"completion", "bash"}, exitPass, ""},
		{"unknown command", []string{"rum"}, exitUsage, `command is "rum", want one of run, hunt, tolerates, `},
		{"the beginning of a command", []string{"plo"}, exitUsage, `list, show, schema, version, help, completion; nearest is plot`},
		{"unknown flag", []string{"run", "small.yaml", "--sed", "1"}, exitUsage, "lightcone: unknown flag: --sed"},
		{"bad seed", []string{"run", "small.yaml", "--seed", "-1"}, exitUsage, `lightcone: --seed is "-1", want a whole number from 0`},
		{"bad time", []string{"trace", "small.yaml", "--from", "1"}, exitUsage, `lightcone: --from is "1", want a duration such as 150ms`},
		{"after the run", []string{"trace", "small.yaml", "--from", "2h"}, exitUsage, "--from is 2h0m0s, want a time within the run, which ends at "},
		{"negative node", []string{"trace", "small.yaml", "--as=-2"}, exitUsage, "--as is -2, want a node from 0 to 2, or -1"},
		{"picture is a directory", []string{"trace", "small.yaml", "-o", "mine"}, exitUsage, "output mine is a directory, want a file"},
		{"output without a name", []string{"run", "small.yaml", "-o", "."}, exitUsage, "want one with a name"},
		{"in full, of a file", []string{"run", "small.yaml", "--full"}, exitUsage, "--full does not apply to small, want a built-in study"},
		{"in full, of a sweep", []string{"run", "pingpong-loss", "--full"}, exitUsage, "want lightcone sweep pingpong-loss --full"},
		{"too much", []string{"schema", "x"}, exitUsage, "schema has 1 arguments, want none"},
		{"no scenario", []string{"run"}, exitUsage, "run has 0 arguments, want 1: a protocol such as raft, a scenario"},
		{"unknown scenario", []string{"run", "pingpong-los"}, exitUsage, "did you mean pingpong or pingpong-loss?"},
		{"bad scenario", []string{"run", "bad.yaml"}, exitUsage, "bad.yaml:2:8: $.nodes: got 0, want at least 1\n    nodes: 0\n           ^"},
		{"bad override", []string{"run", "small.yaml", "--set", "network.loss=7"}, exitUsage, "--set network.loss=7: $.network.loss: got 7, want a probability from 0 to 1"},
		{"output is a file", []string{"run", "small.yaml", "--out", "small.yaml"}, exitUsage, "small.yaml is a file, want a directory"},
		{"output under a file", []string{"run", "small.yaml", "--out", "small.yaml/x"}, exitUsage, "output directory small.yaml/x"},
		{"output is somebody else's", []string{"run", "small.yaml", "--out", "mine"}, exitUsage, "holds another file (notes.txt)"},
		{"output cannot be written", []string{"run", "small.yaml", "--out", "/proc/none/x"}, exitUsage, "output directory /proc/none/x cannot be written"},
		{"unknown format", []string{"trace", "small.yaml", "--format", "pdf"}, exitUsage, `--format is "pdf", want one of text`},
		{"unknown mapping", []string{"trace", "small.yaml", "--time", "x"}, exitUsage, `--time is "x", want true, rank`},
		{"no such node", []string{"trace", "small.yaml", "--as", "3"}, exitUsage, "--as is 3, want a node from 0 to 2"},
		{"hunt for nothing", []string{"hunt", "small.yaml", "--runs", "0"}, exitUsage, "--runs is 0, want at least 1"},
		{"hunt backwards", []string{"hunt", "small.yaml", "--seeds", "9..1"}, exitUsage, `--seeds is "9..1", want a count, or a range such as 1..1000`},
		{"hunt of no numbers", []string{"hunt", "small.yaml", "--seeds", "a..b"}, exitUsage, `--seeds is "a..b", want a count`},
		{"hunt in no time", []string{"hunt", "small.yaml", "--budget", "0s"}, exitUsage, "--budget is 0s, want more than 0s"},
		{"hunt by two measures", []string{"hunt", "small.yaml", "--budget", "1s", "--runs", "2"}, exitUsage, "got more than one of --runs, --seeds and --budget, want only one"},
		{"hunt of nothing", []string{"hunt"}, exitUsage, "hunt has 0 arguments, want 1: a protocol such as raft, a scenario"},
		{"hunt into somebody else's", []string{"hunt", "small.yaml", "--out", "mine"}, exitUsage, "holds another file (notes.txt)"},
		{"bugs of a protocol without", []string{"bugs", "pingpong"}, exitUsage, `the protocol is "pingpong", want one that has planted bugs, one of `},
		{"bugs of two", []string{"bugs", "kv", "raft"}, exitUsage, "bugs has 2 arguments, want at most 1: a protocol"},
		{"bugs without tries", []string{"bugs", "kv", "--tries", "0"}, exitUsage, "--tries is 0, want at least 1"},
		{"bugs with fewer runs than none", []string{"bugs", "kv", "--runs", "-1"}, exitUsage, "--runs is -1, want 0 or more"},
		{"no repro", []string{"replay", "none.json"}, exitUsage, "none.json"},
		{"bad repro", []string{"replay", "small.yaml"}, exitUsage, "small.yaml: got a file without the format"},
		{"unknown list", []string{"list", "protocol"}, exitUsage, `the topic is "protocol", want one of protocols, models`},
	} {
		t.Run(c.name, func(t *testing.T) {
			code, out, errs := lightcone(t, c.args...)
			require.Equal(t, c.code, code, "%s%s", out, errs)
			require.Contains(t, errs, c.says)
			if c.code == exitUsage {
				require.Empty(t, out, "nothing is printed but the error")
				require.NotEmpty(t, c.says)
			}
		})
	}
	left, err := filepath.Glob("mine/*")
	require.NoError(t, err)
	require.Equal(t, []string{"mine/notes.txt"}, left)
	hidden, err := filepath.Glob(".lightcone-*")
	require.NoError(t, err)
	require.Empty(t, hidden, "nothing half-written is left")
}

func TestReplay(t *testing.T) {
	inEmptyDir(t)
	code, ran, errs := lightcone(t, "run", "small.yaml", "--out", "r")
	require.Equal(t, exitPass, code, errs)
	code, out, errs := lightcone(t, "replay", "r/repro.json")
	require.Equal(t, exitPass, code, errs)
	require.Contains(t, out, "the digest matches the recorded one")
	digest := ran[strings.Index(ran, "digest "):][:len("digest ")+16]
	require.Contains(t, out, digest)

	// A failing run prints how to replay it, and the replay fails too.
	code, out, _ = lightcone(t, "run", "small.yaml", "--out", "f", "--set", "network.loss=1", "--set", "trace.events=20", "--verbose")
	require.Equal(t, exitFailed, code)
	require.Contains(t, out, "\nreplay: lightcone replay f/repro.json\n")
	require.Contains(t, out, "the trace holds the first 20 records (an event has several) and omits ")
	code, out, _ = lightcone(t, "replay", "f/repro.json")
	require.Equal(t, exitFailed, code)
	require.Contains(t, out, "the digest matches the recorded one")
}

// Replaying a study's run also reproduces the study's verdicts.
func TestReplayOfAStudy(t *testing.T) {
	long.Only(t, "a whole study, twice")
	inEmptyDir(t)
	code, ran, errs := lightcone(t, "run", "clocks-wan", "--out", "r", "-v")
	require.Equal(t, exitPass, code, errs)
	code, replayed, errs := lightcone(t, "replay", "r/repro.json", "-v")
	require.Equal(t, exitPass, code, errs)
	line := regexp.MustCompile(`pass  misordered messages match the expected count .*`).FindString(ran)
	require.NotEmpty(t, line)
	require.Contains(t, replayed, line)
}

// A replay that diverges reports the first differing event and what happened there.
func TestReplayThatDiffers(t *testing.T) {
	inEmptyDir(t)
	code, _, errs := lightcone(t, "run", "small.yaml", "--out", "r")
	require.Equal(t, exitPass, code, errs)
	data, err := os.ReadFile("r/repro.json")
	require.NoError(t, err)
	// Simulate a version that pauses the node at a different time than the recorded run did. The pause is then the
	// first differing event.
	changed := bytes.Replace(data, []byte("at: 100ms"), []byte("at: 110ms"), 1)
	require.NotEqual(t, data, changed)
	require.NoError(t, os.WriteFile("r/repro.json", changed, 0o644))
	code, out, _ := lightcone(t, "replay", "r/repro.json")
	require.Equal(t, exitNondeterminism, code)
	require.Regexp(t, `nondeterminism: replay: digest is [0-9a-f]{16}, want [0-9a-f]{16}: the runs have diverged by \S+s\n`, out)
	require.Contains(t, out, "100ms n1 ", "what the recorded run did there")

	code, out, _ = lightcone(t, "replay", "r/repro.json", "--json")
	require.Equal(t, exitNondeterminism, code)
	require.Contains(t, out, `"verdict": "nondeterminism"`)
}

func TestTrace(t *testing.T) {
	inEmptyDir(t)
	for _, format := range []string{"text", "transcript", "svg", "html", "jsonl", "shiviz", "perfetto"} {
		code, out, errs := lightcone(t, "trace", "small.yaml", "--format", format, "--to", "200ms")
		require.Equal(t, exitPass, code, errs)
		require.NotEmpty(t, out, format)
		code, said, errs := lightcone(t, "trace", "small.yaml", "--format", format, "--to", "200ms", "--out", "picture")
		require.Equal(t, exitPass, code, errs)
		require.Equal(t, "wrote the trace of small, seed 1, as "+format+" to picture\n", said)
		data, err := os.ReadFile("picture")
		require.NoError(t, err)
		require.Equal(t, out, string(data), format)
	}
	code, _, errs := lightcone(t, "trace", "small.yaml", "--time", "rank", "--as", "1", "--collapse", "--events", "50")
	require.Equal(t, exitPass, code, errs)
}

func TestListAndSchema(t *testing.T) {
	code, out, _ := lightcone(t, "list")
	require.Equal(t, exitPass, code)
	require.Less(t, strings.Count(out, "\n"), 48, "an index fits two screens")
	for _, want := range append(topics.Names(), "pingpong,", "clocks-wan") {
		require.Contains(t, out, want)
	}
	code, out, _ = lightcone(t, "list", "studies")
	require.Equal(t, exitPass, code)
	require.NotContains(t, out, "protocols")

	code, out, _ = lightcone(t, "schema")
	require.Equal(t, exitPass, code)
	require.True(t, json.Valid([]byte(out)))
}

// Color requires a terminal, and NO_COLOR disables it.
func TestColours(t *testing.T) {
	t.Setenv("TERM", "xterm")
	t.Setenv("NO_COLOR", "")
	null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	require.NoError(t, err)
	defer null.Close()
	require.False(t, cli.UsesColor(null), "a character device need not be a terminal")
	require.False(t, cli.UsesColor(&bytes.Buffer{}))

	terminal, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if err != nil || runtime.GOOS != "linux" {
		t.Skip("needs a pseudoterminal of Linux")
	}
	defer terminal.Close()
	require.True(t, cli.UsesColor(terminal))
	t.Setenv("NO_COLOR", "1")
	require.False(t, cli.UsesColor(terminal))
	t.Setenv("NO_COLOR", "")
	t.Setenv("TERM", "dumb")
	require.False(t, cli.UsesColor(terminal))

	require.Equal(t, "\x1b[32mpass\x1b[0m", cli.Painter(true).Verdict(0))
	require.Equal(t, "pass", cli.Painter(false).Verdict(0))
}

// Shares are printed as percentages, but remain fractions in the JSON document.
func TestSharesAreInPercent(t *testing.T) {
	m := result.InPercent(result.Measure{Unit: "of messages", Value: 0.0503208, Low: 0.0450565, High: 0.0555852, Expected: math.NaN()})
	require.Equal(t, "% of messages", m.Unit)
	require.Equal(t, "5.0321", cli.Number(m.Value))
	require.Equal(t, "4.5057 .. 5.5585", cli.Interval(m))
	require.Empty(t, cli.Number(m.Expected))
	require.Equal(t, "rounds", result.InPercent(result.Measure{Unit: "rounds", Value: 3}).Unit)
	require.Equal(t, "20000", cli.Number(20000))
}

func TestTable(t *testing.T) {
	var b bytes.Buffer
	rows := cli.Table{}
	rows.Row("a", "", cli.Painter(true).Paint(cli.Red, "bad"), "one\ntwo\n")
	rows.Row("long", "", "fine", "µ")
	(&cli.Env{Out: &b}).PrintTable(rows)
	require.Equal(t, "  a     \x1b[31mbad\x1b[0m   one\n    two\n  long  fine  µ\n", b.String())
}

func TestPageRefusesPrograms(t *testing.T) {
	inEmptyDir(t)
	const programs = "programs: {db: {package: example.org/db@v1.0.0}}\nduration: 10s\n"
	require.NoError(t, os.WriteFile("db.yaml", []byte(programs), 0o644))
	code, _, errs := lightcone(t, "page", "site", "--scenario", "db.yaml")
	require.NotEqual(t, exitPass, code)
	require.Contains(t, errs, "the nodes of db are programs")
	require.NoDirExists(t, "site")
}
