package simtest

import (
	"errors"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// TestMain redirects the diagrams of deliberately failing tests to a temporary directory, and removes it afterward.
func TestMain(m *testing.M) {
	flag.Parse()
	if *underMainFlag {
		Main(m)
		return
	}
	dir, err := os.MkdirTemp("", "simtest")
	if err != nil {
		panic(err)
	}
	os.Setenv("TMPDIR", dir)
	code := m.Run()
	os.RemoveAll(dir)
	os.Exit(code)
}

// amnesiac counts its starts on disk. The count is wrong if a write is lost.
type amnesiac struct{ starts int }

func (p *amnesiac) Init(env *sim.Env) {
	if n, ok := env.Recall("starts"); ok {
		p.starts = n.(int)
	}
	p.starts++
	env.Persist("starts", p.starts)
	env.After(10*time.Millisecond, nil)
}
func (p *amnesiac) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (p *amnesiac) Timeout(env *sim.Env, _ any)               { env.After(10*time.Millisecond, nil) }

// weather generates thirty random faults from the seed: pauses and crashes of three nodes.
type weather struct{ n int }

func (f *weather) CloneFault() sim.Fault { c := *f; return &c }
func (f *weather) Next(now sim.Time, v sim.View, r *sim.Rand) (sim.Time, sim.Action, bool) {
	f.n++
	node := sim.NodeID(r.IntN(3))
	acts := []sim.Action{sim.Pause{Node: node}, sim.Resume{Node: node}, sim.Crash{Node: node}, sim.Recover{Node: node}}
	return now.Add(r.Duration(time.Millisecond, 30*time.Millisecond)), acts[r.IntN(len(acts))], f.n <= 30
}

// stormy returns a configuration that fails if node 2 starts more than the given number of times, regardless of other
// faults.
func stormy(starts int) sim.Config {
	return sim.Config{Nodes: 3, New: func(sim.NodeID) sim.Process { return &amnesiac{} }, Until: sim.Time(time.Second), Faults: []sim.Fault{&weather{}},
		Properties: []sim.Property{{Name: "n2 starts seldom", Check: func(v sim.View) error {
			if v.Nodes() < 3 {
				return nil
			}
			if p, ok := v.Process(2).(*amnesiac); ok && p.starts > starts {
				return errors.New("it did")
			}
			return nil
		}}}}
}

// A failed check has no event that a diagram could mark, so the title is the only place for its message.
func TestTheDiagramOfAFailedCheckHasItsMessage(t *testing.T) {
	const message = "0 of the servers [n1 n2] lead, want 1"
	check := func(sim.View, *sim.Result) error { return errors.New(message) }
	told := swarmFailures(diceConfig(-1), Options{Check: check}, harness.Request{OneSeed: true, Seed: 1})
	page := regexp.MustCompile(`diagram: (.*)`).FindStringSubmatch(told)
	require.NotNil(t, page, told)
	html, err := os.ReadFile(page[1])
	require.NoError(t, err)
	require.Contains(t, string(html), "seed 1: check: "+message+"</title>")
}

// A failure shows the minimized faults, has a diagram and can be saved. A saved case is replayed before any seed for as
// long as it fits the configuration.
func TestAFailureIsTheAnswer(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	require.NoError(t, os.WriteFile("go.mod", nil, 0o644))
	told := swarmFailures(stormy(1), Options{}, harness.Request{Keep: true})
	require.Regexp(t, `needs:\n +[\d.]+ms +n2 crashes, and restarts at [\d.]+ms\n`, told)
	require.Regexp(t, `replay: go test -run "\^TestDice\$" \. --sim.seed=\d+( --lightcone.long)?\n`, told)
	page := regexp.MustCompile(`diagram: (.*)`).FindStringSubmatch(told)
	require.NotNil(t, page, told)
	html, err := os.ReadFile(page[1])
	require.NoError(t, err)
	require.Contains(t, string(html), "violation of n2 starts seldom")
	require.FileExists(t, strings.TrimSuffix(page[1], ".html")+".svg")
	require.Regexp(t, `> [\d.]+ms +n2 restarts: starts 1→2\n`, told)
	plan, err := os.ReadFile(strings.TrimSuffix(page[1], ".html") + ".txt")
	require.NoError(t, err)
	require.Regexp(t, `^# Minimized: \d\d faults → 1, .*\n# event .*\n[\d.]+ms crash n2\n[\d.]+ms recover n2\n$`, string(plan))
	files, err := filepath.Glob("testdata/kept/TestDice-seed-*.json")
	require.NoError(t, err)
	require.Len(t, files, 1)
	require.Contains(t, told, "kept: "+files[0])

	calm := stormy(1) // the seeds no longer fail, but the saved faults still do
	calm.Faults = nil
	require.Contains(t, swarmFailures(calm, Options{}, harness.Request{}), "kept case "+files[0]+": seed ")
	require.Regexp(t, `(?s)it did.*n2 crashes.*starts 1→2\n +diagram: `, swarmFailures(calm, Options{}, harness.Request{}))
	require.Empty(t, swarmFailures(calm, Options{}, harness.Request{OneSeed: true, Seed: 1}), "who asks for a seed has that one")
	mended := calm
	mended.Properties = stormy(2).Properties
	require.Empty(t, swarmFailures(mended, Options{}, harness.Request{}))
	fewer := calm
	fewer.Nodes = 2
	require.Regexp(t, `no longer applies: "crash n2" names n2, but there are 2 nodes`, swarmFailures(fewer, Options{}, harness.Request{}))

	require.NoError(t, os.WriteFile(files[0], []byte(`{"format": "x"}`), 0o644))
	require.Contains(t, swarmFailures(calm, Options{}, harness.Request{}), `format is "x", want "lightcone kept 1"`)
}

// Every action in package sim that can appear in a plan is saved without loss.
func TestKeptActions(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	var all sim.Schedule
	for _, a := range harness.Actions() {
		all = append(all, sim.At{Time: 7, Action: a})
	}
	all = append(all, sim.At{Time: 8, Action: sim.Cut{Name: "c", From: []sim.NodeID{0, 1}, To: []sim.NodeID{4}, OneWay: true}},
		sim.At{Time: 9, Action: sim.Slow{Name: "s", Node: 1, Factor: 1.1, Work: time.Second}})
	stored, err := harness.EncodeAll(all)
	require.NoError(t, err)
	name, err := harness.Kept{Test: "TestKept/a b", Seed: 3, Faults: stored}.Keep()
	require.NoError(t, err)
	_, read, err := harness.ReadKept(name)
	require.NoError(t, err)
	require.Equal(t, all, read)
}

// reboot is an action defined outside package sim.
type reboot struct{ Node sim.NodeID }

func (a reboot) String() string { return "reboot " + a.Node.String() }
func (a reboot) Apply(c *sim.Control) {
	c.Crash(a.Node)
	c.Later(c.Now()+1, sim.Recover{Node: a.Node})
}

// The keep command is not offered if the faults cannot be saved.
func TestKeptActionsOfOnesOwn(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	cfg, o := stormy(1), Options{Actions: []sim.Action{reboot{}}}
	cfg.Faults = []sim.Fault{sim.Schedule{{Time: 7, Action: reboot{2}}}}
	told := swarmFailures(cfg, Options{}, harness.Request{})
	require.Contains(t, told, `kept: no: "reboot n2" is a simtest.reboot, want`)
	require.NotContains(t, told, "-sim.keep")
	require.Contains(t, swarmFailures(cfg, o, harness.Request{Keep: true}), "kept: testdata")
	cfg.Faults = nil
	require.Regexp(t, `(?s)^kept case .*7ns +the fault “reboot n2” is injected`, swarmFailures(cfg, o, harness.Request{}))
}

// A failure that depends on state outside the run is reported as nondeterminism.
func TestAFlakyFailure(t *testing.T) {
	runs := 0
	cfg := diceConfig(-1)
	told := swarmFailures(cfg, Options{Check: func(sim.View, *sim.Result) error {
		if runs++; runs == 1 {
			return errors.New("once")
		}
		return nil
	}}, harness.Request{})
	require.Contains(t, told, "seed 1: nondeterminism")
	require.Contains(t, told, "one run:   fails: check: once\n    the other: passes")
}

// A run with no end is cut off, and the error says which setting to add.
func TestEndless(t *testing.T) {
	long.Only(t, "ten million events")
	cfg := stormy(100)
	cfg.Until, cfg.Faults = 0, nil
	told := swarmFailures(cfg, Options{Lenient: true}, harness.Request{})
	require.Contains(t, told, "10000000 events")
	require.Contains(t, told, "this run has no end: set Config.Until")
}

// Running seeds in parallel gives the same outcome.
func TestParallel(t *testing.T) {
	for _, cfg := range []sim.Config{stormy(1), stormy(100), diceConfig(-1, eyes(sim.Sometimes, "seven", func(n int) bool { return n == 7 }))} {
		require.Equal(t, swarmFailures(cfg, Options{}, harness.Request{}), swarmFailures(cfg, Options{Parallel: true}, harness.Request{}))
	}
}
