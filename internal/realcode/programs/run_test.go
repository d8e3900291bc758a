package programs_test

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/hunt"
	"lightcone/internal/realcode/programs"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// open reads the scenario of the key-value server in testdata.
func open(t *testing.T, sets ...string) *scenario.Scenario {
	t.Helper()
	return openIn(t, "kv", sets...)
}

// openIn reads the scenario of a folder in testdata.
func openIn(t *testing.T, folder string, sets ...string) *scenario.Scenario {
	t.Helper()
	long.Only(t, "it builds and starts programs")
	if runtime.GOOS != "linux" {
		t.Skip("programs need Linux")
	}
	c, err := scenario.NewCatalog(programs.Protocol().AppendTo(nil), nil)
	require.NoError(t, err)
	s, _, err := c.Open("testdata/"+folder, sets...)
	require.NoError(t, err)
	return s
}

func execute(t *testing.T, sets ...string) *scenario.Outcome {
	t.Helper()
	return runIn(t, "kv", sets...)
}

func failure(o *scenario.Outcome) result.Verdict {
	return scenario.FirstFailed(o.Verdicts, sim.Undecided)
}

func fileOf(t *testing.T, o *scenario.Outcome, name string) string {
	t.Helper()
	files, err := o.DataFiles()
	require.NoError(t, err)
	i := slices.Index(result.Names(files), name)
	require.GreaterOrEqual(t, i, 0, "no file %s", name)
	return string(files[i].Data)
}

func metric(t *testing.T, o *scenario.Outcome, name string) float64 {
	t.Helper()
	i := slices.IndexFunc(o.Measures, func(m result.Measure) bool { return m.Name == name })
	require.GreaterOrEqual(t, i, 0, "no metric %s", name)
	return o.Measures[i].Value
}

func TestCorrectServerPassesAHunt(t *testing.T) {
	for swarm, seeds := range map[bool]uint64{false: 20, true: 4} {
		found, err := (&hunt.Hunt{Scenario: open(t), First: 1, Last: seeds, Swarm: swarm}).Run()
		require.NoError(t, err)
		require.Empty(t, found.Failures)
		require.Equal(t, sim.Pass, found.Verdict())
	}
}

func TestPlantedBugsAreFoundAndMinimized(t *testing.T) {
	for bug, needs := range map[string]string{
		"no-fsync":          "crash db",
		"early-snapshot":    "terminate db",
		"skips-old-records": "upgrade db to v2",
	} {
		t.Run(bug, func(t *testing.T) {
			sets := []string{"programs.db.env.BUG=" + bug}
			if bug == "early-snapshot" { // an upgrade would send SIGTERM too
				sets = append(sets, "faults[3]=null")
			}
			s := open(t, sets...)
			found, err := (&hunt.Hunt{Scenario: s, First: 1, Last: 30}).Run()
			require.NoError(t, err)
			require.NotEmpty(t, found.Failures)
			shrunk, err := hunt.Shrinker{Most: 100, Execution: scenario.Execution{Record: true}}.Shrink(found)
			require.NoError(t, err)
			require.Equal(t, "linearizable", shrunk.Check)
			require.LessOrEqual(t, shrunk.Left, 2)
			require.Contains(t, shrunk.Story(), needs)
			if bug == "no-fsync" {
				require.Contains(t, shrunk.Story(), "/data/wal")
			}

			repro, err := s.Catalog().ReadRepro("repro.json", shrunk.Outcome.Repro().JSON())
			require.NoError(t, err)
			p, err := repro.Plan()
			require.NoError(t, err)
			again, err := p.Execute(scenario.Execution{})
			require.NoError(t, err)
			require.Nil(t, repro.Compare(again))
			require.Equal(t, "linearizable", failure(again).Name)
		})
	}
}

func TestKillLosesNoUnsyncedWrite(t *testing.T) {
	const bug = "programs.db.env.BUG=no-fsync"
	require.Equal(t, sim.Pass, execute(t, bug, "faults=[{kind: kill, every: 500ms, for: 10ms}]").Overall())
	require.Equal(t, sim.Violation, execute(t, bug, "faults=[{kind: crash, every: 500ms, for: 10ms}]").Overall())
}

func TestPowerFailureReachesAKilledNode(t *testing.T) {
	// The loss shows only when the node starts again, so the crash must end too.
	const faults = "faults=[{kind: kill, node: db, at: 2s, for: 1s}, {kind: crash, node: db, at: 2.5s, for: 500ms}]"
	o := execute(t, "programs.db.env.BUG=no-fsync", faults)
	require.Regexp(t, `# 2.5s db .*/data/wal`, fileOf(t, o, "faults.txt"))
	require.NotContains(t, strings.Join(o.Notes(), "\n"), "n0")
}

func TestNodeGetsItsArgumentsFilesAndVersion(t *testing.T) {
	o := execute(t, "programs.db.args=['{ip}', 010]", `programs.db.files={/etc/motd: "hello {node}"}`,
		"faults=[{kind: upgrade, node: leader, version: v2, at: 1s}]")
	require.Equal(t, sim.Pass, o.Overall())
	require.Regexp(t, `(?s)format 1, arguments \["10.0.0.1" "010"\] and motd "hello db".*stopped.*format 2`, fileOf(t, o, "db.log"))
	require.Contains(t, fileOf(t, o, "faults.txt"), "upgrade db to v2")
	require.Contains(t, fileOf(t, o, "history.jsonl"), `"put"`)
	require.Less(t, o.Result.Now, sim.Time(o.Plan.Scenario.Duration), "the run ends with its client")
}

func TestServerMayEndItselfWithTheSignal(t *testing.T) {
	o := execute(t, "programs.db.env.RERAISE=yes", "faults=[{kind: upgrade, node: db, version: v2, at: 1s}]")
	require.Equal(t, sim.Pass, o.Overall())
	require.Contains(t, fileOf(t, o, "db.log"), "format 2", "the grace period would outlast the client")
}

func TestFailureNamesTheNodeAndQuotesItsLog(t *testing.T) {
	const restart = "faults=[{kind: kill, node: db, at: 1s, for: 1s}]"
	panicked := failure(execute(t, restart, "programs.db.env.BUG=panics-on-restart"))
	require.Equal(t, sim.Violation, panicked.Verdict)
	require.Regexp(t, `(?s)^db at 2s: panic: the log is not empty.*server/main.go:\d+`, panicked.Detail)

	exited := failure(execute(t, restart, "programs.db.env.BUG=exits-on-restart"))
	require.Equal(t, sim.Violation, exited.Verdict)
	require.Regexp(t, `(?s)^db at 2s: exit status 1.*db.log:.*the log is not empty`, exited.Detail)
	require.NotEqual(t, panicked.Symptom, exited.Symptom)

	restarted := execute(t, restart, "programs.db.env.BUG=exits-on-restart", "programs.db.restart=on-failure", "programs.db.restart-delay=1s")
	require.Contains(t, strings.Join(restarted.Notes(), "\n"), "db exited and was restarted")
	require.Greater(t, strings.Count(fileOf(t, restarted, "db.log"), "the log is not empty"), 1)
}

func TestDiagramShowsAFailureBeyondTheTraceLimit(t *testing.T) {
	o := execute(t, "faults=[{kind: kill, node: db, at: 4s, for: 100ms}]", "programs.db.env.BUG=panics-on-restart", "trace.events=50")
	require.NotEmpty(t, o.Picture.Marks)
	i, found := o.Trace.Index(o.Picture.Marks[0].Events[0])
	require.True(t, found)
	require.Equal(t, o.Result.Now, o.Trace.Events[i].Time)
	require.Equal(t, []string{"db", "load"}, o.Picture.Names)
}

func TestRunThatCannotDecideDoesNotPass(t *testing.T) {
	for _, c := range []struct {
		sets    []string
		check   string
		verdict sim.Verdict
	}{
		{[]string{"faults=[]", "duration=1s"}, "clients-finish", sim.Liveness},
		{[]string{"faults=[{kind: kill, node: db, at: 9s}]"}, "faults", sim.Undecided},
		{[]string{"faults=[]", "programs.load=null", "checks=[linearizable]"}, "linearizable", sim.Undecided},
	} {
		v := failure(execute(t, c.sets...))
		require.Equal(t, c.check, v.Name)
		require.Equal(t, c.verdict, v.Verdict)
	}
}

func TestRunWithoutClientsLastsItsDuration(t *testing.T) {
	o := execute(t, "programs.load=null")
	require.Equal(t, sim.Pass, o.Overall())
	require.Equal(t, sim.Time(o.Plan.Scenario.Duration), o.Result.Now)
}

// The client runs for 5s and sends a request about every 50ms, so the warm-up leaves 4s, of which the server is down for 1s.
func TestAvailabilityIsMeasuredFromRequests(t *testing.T) {
	o := execute(t, "faults=[{kind: kill, node: db, at: 2s, for: 1s}]", "warm-up=1s", "availability={}")
	require.InDelta(t, 0.75, metric(t, o, meter.AvailabilityName), 0.03)
	require.InDelta(t, 0.75, metric(t, o, meter.ServedName), 0.03)
	require.InDelta(t, 0.75, metric(t, o, result.ByTimeName), 0.03)
	require.Equal(t, 1.0, metric(t, o, result.OutagesName))
	require.InDelta(t, 1, metric(t, o, result.MTTRName), 0.1)
}

func TestCompilerErrorEndsAHuntBeforeItsFirstSeed(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module example.org/broken\n\ngo 1.26\n"), 0o666))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "main.go"), []byte("package main\n\nfunc main() { missing() }\n"), 0o666))
	_, err := (&hunt.Hunt{Scenario: open(t, "programs.db.versions.v2.package="+dir), First: 1, Last: 1}).Run()
	require.Regexp(t, `(?s)^programs: db \(version v2\): cannot build.*undefined: missing`, err)
}

func TestBuildErrorsNameTheirCause(t *testing.T) {
	for source, want := range map[string]string{
		"func main() { if {\n":             `:\n# example.org/broken\n[^ ]*main.go:2:\d+: missing condition`,
		"import \"C\"\n\nfunc main() {}\n": `uses cgo`,
	} {
		dir := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module example.org/broken\n\ngo 1.26\n"), 0o666))
		require.NoError(t, os.WriteFile(filepath.Join(dir, "main.go"), []byte("package main\n"+source), 0o666))
		_, err := (&hunt.Hunt{Scenario: open(t, "programs.db.package="+dir), First: 1, Last: 1}).Run()
		require.Regexp(t, want, err)
	}
}
