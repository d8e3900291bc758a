package site

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/testkit/mutants"
)

var builtIn = sync.OnceValue(experiments.Catalog)

func TestBuiltInToursShowWhatTheyExpect(t *testing.T) {
	files, err := fs.Glob(tourFiles, "tours/*")
	require.NoError(t, err)
	require.Len(t, builtInTours, len(files), "every file is listed")
	for _, name := range builtInTours {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tour, problems := builtInTour(builtIn(), name)
			require.Empty(t, problems)
			if problems := tour.check(builtIn()); len(problems) > 0 {
				t.Error(problems)
			}
			for i, step := range tour.Steps {
				assert.NotEmpty(t, step.Try, "step %d", i+1)
				assert.True(t, i == 0 || len(step.expect) > 0, "step %d expects nothing", i+1)
			}
		})
	}
}

// The state view of a Raft cluster shows terms and no-ops, and a reader may start with either tour.
func TestRaftToursDefineTheirWords(t *testing.T) {
	for _, name := range []string{"raft-elections", "raft-replication"} {
		tour, problems := builtInTour(builtIn(), name)
		require.Empty(t, problems)
		opening := tour.Steps[0].Caption + tour.Steps[1].Caption
		assert.Regexp(t, `term(,| is) a numbered period`, opening, name)
		showsLog := func(s Step) bool { return s.Show == nil || slices.Contains(s.Show, "log") }
		if slices.ContainsFunc(tour.Steps, showsLog) {
			assert.Contains(t, opening, "no-op, an empty entry", name)
		}
	}
}

// readTour writes files, given as names and texts, and reads the first as a tour.
func readTour(t *testing.T, files ...string) (*Tour, string) {
	t.Chdir(t.TempDir())
	for i := 0; i < len(files); i += 2 {
		require.NoError(t, os.MkdirAll(filepath.Dir(files[i]), 0o755))
		require.NoError(t, os.WriteFile(files[i], []byte(files[i+1]), 0o644))
	}
	tours, err := ReadTours(builtIn(), files[0])
	if err != nil {
		return nil, err.Error()
	}
	return tours[0], ""
}

const tourHead = "question: Why?\ntopic: Mine\n"

func TestTourProblems(t *testing.T) {
	for name, c := range map[string]struct {
		text string
		want []string
	}{
		"all at once": {"question: Why?\nscenario: paxos\nsteps:\n  - {captoin: a}\n  - {caption: b, at: soon}\n  - {caption: c, set: [nodes=3, nodez=4, nodes=5]}\n",
			[]string{"topic", "t.yaml:4:6:", "nearest is caption", "t.yaml:5:22:", "t.yaml:6:33: $.steps[2].set[1]"}},
		"an unknown name":     {tourHead + "scenario: paxoss\nsteps: [{caption: a}]\n", []string{"t.yaml:3:11:", "nearest is paxos"}},
		"a list as scenario":  {tourHead + "scenario: [paxos]\nsteps: [{caption: a}]\n", []string{"t.yaml:3:11:", "a built-in name"}},
		"an inline scenario":  {tourHead + "scenario:\n  protocol: paxos\n  nodes: 3\n  network: {latency: fast}\nsteps: [{caption: a}]\n", []string{"t.yaml:6:22: $.scenario.network.latency"}},
		"from without at":     {tourHead + "scenario: paxos\nsteps: [{caption: a, from: 1ms}]\n", []string{"t.yaml:4:28:", "a time before"}},
		"an unknown setting":  {tourHead + "scenario: paxos\nsteps: [{caption: a, settings: [nodez]}]\n", []string{"t.yaml:4:33:", "a key that the scenario has"}},
		"a picture":           {tourHead + "scenario: paxos\nsteps:\n- caption: a\n  show: [logs]\n", []string{"t.yaml:6:10: $.steps[0].show[0]"}},
		"a table's column":    {tourHead + "scenario: paxos\nsteps:\n- caption: a\n  table:\n    rows: [{name: r}]\n    columns: [{name: c, set: [nodez=4]}]\n", []string{"t.yaml:8:15: $.steps[0].table.columns[0]"}},
		"a table's row":       {tourHead + "scenario: paxos\nsteps:\n- caption: a\n  table:\n    rows: [{name: r, set: [nodes=0]}]\n    columns: [{name: c}]\n", []string{"t.yaml:7:12: $.steps[0].table.rows[0]"}},
		"no steps":            {tourHead + "scenario: paxos\nsteps: []\n", []string{"t.yaml:4:8:"}},
		"after the end":       {tourHead + "scenario: five-servers\nsteps: [{caption: a, at: 11s}]\n", []string{"t.yaml:4:26:", "at most 10s"}},
		"a false expectation": {tourHead + "scenario: paxos\nsteps: [{caption: a, at: 30ms, expect: [n0 crashed]}]\n", []string{"t.yaml:4:41:", "n0 proposed"}},
	} {
		t.Run(name, func(t *testing.T) {
			_, problems := readTour(t, "t.yaml", c.text)
			for _, want := range c.want {
				assert.Contains(t, problems, want)
			}
		})
	}
}

func TestTourWithAScenarioFile(t *testing.T) {
	tour, problems := readTour(t,
		"course/t.yaml", tourHead+"scenario: runs/s.yaml\nsteps:\n  - {caption: a, set: [nodes=5]}\n  - {caption: b, at: 1010ms, set: [duration=3s], expect: [n0 crashed]}\n",
		"course/runs/s.yaml", "protocol: raft\nnodes: 3\nduration: 2s\nfaults: [{kind: crash, trace: log.csv}]\n",
		"course/runs/log.csv", "node,from,to\n0,1s,2s\n")
	require.Empty(t, problems)
	require.Equal(t, []any{"t", uint64(1), "log.csv"}, []any{tour.Name, tour.Seed, tour.Files[0].Name})
	require.Contains(t, tour.Steps[0].Source, "duration: 2s")
	require.Contains(t, tour.Steps[1].Source, "nodes: 5", "overrides last")

	tour.Name = "paxos"
	tours := withBuiltInTours(builtIn(), []*Tour{tour})
	require.Len(t, tours, len(builtInTours), "it replaces the built-in tour")
	require.Same(t, tour, tours[0])
	_, err := ReadTours(builtIn(), "course/t.yaml", "course/t.yaml", "none.yaml")
	require.ErrorContains(t, err, "a second tour named")
	require.ErrorContains(t, err, "none.yaml")
}

func TestTheTourInTheManual(t *testing.T) {
	manual, err := os.ReadFile("../../../docs/howto/prepare-a-lecture.md")
	require.NoError(t, err)
	_, example, found := strings.Cut(string(manual), "```yaml\n# majority.yaml\n")
	require.True(t, found)
	example, _, _ = strings.Cut(example, "```")
	_, problems := readTour(t, "majority.yaml", example)
	require.Empty(t, problems)
}

func FuzzTour(f *testing.F) {
	for _, name := range builtInTours {
		data, err := tourFiles.ReadFile("tours/" + name + ".yaml")
		require.NoError(f, err)
		mutants.Add(f, data)
	}
	mutants.Add(f, []byte(tourHead+"scenario: ../a\nsteps: [null, {set: [a, =, 3]}]\n"))
	mutants.Add(f, []byte("[scenario]"))
	mutants.Add(f, []byte("scenario: {}\nsteps: {}"))
	f.Fuzz(func(t *testing.T, data []byte) {
		tour, problems := parseTour(builtIn(), fstest.MapFS{}, "f.yaml", data)
		if len(problems) > 0 {
			require.NotEmpty(t, problems.Sorted().Error())
			return
		}
		require.NotEmpty(t, tour.Steps)
		for _, step := range tour.Steps {
			_, err := builtIn().ReadSaved("f", step.Source, tour.Files, nil)
			require.NoError(t, err)
		}
	})
}
