package hunttest

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/hunt"
	"lightcone/internal/search/harness"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// greeter sends one message to the other node.
type greeter struct{}

func (greeter) Init(env *sim.Env)                         { env.Send(1-env.ID(), "hello") }
func (greeter) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (greeter) Timeout(*sim.Env, any)                     {}

// subject is a protocol that fails in the seeds for which the function is true.
type subject func(seed uint64) bool

func never(uint64) bool     { return false }
func always(uint64) bool    { return true }
func even(seed uint64) bool { return seed%2 == 0 }

func (fails subject) config() sim.Config {
	check := func(v sim.View) error {
		if fails(v.Seed()) {
			return errors.New("unlucky")
		}
		return nil
	}
	return sim.Config{
		Nodes:      2,
		New:        func(sim.NodeID) sim.Process { return greeter{} },
		Properties: []sim.Property{{Name: "lucky", Check: check}},
	}
}

func (fails subject) protocol() declare.Protocol {
	type params struct {
		Bug string `yaml:"bug" json:"bug"`
	}
	build := func(params, int) (declare.Instance, error) {
		cfg := fails.config()
		return declare.Instance{New: cfg.New, Properties: cfg.Properties}, nil
	}
	return declare.Of(params{}, build, declare.Protocol{Name: "greeter", Bugs: []declare.Bug{{Name: "jinx", Property: "lucky"}}})
}

var entries = map[harness.Entry]func(testing.TB, subject){
	harness.SimtestRun:    func(t testing.TB, s subject) { simtest.Run(t, s.config(), simtest.Options{}) },
	harness.SimtestHunt:   func(t testing.TB, s subject) { simtest.Hunt(t, s.config(), simtest.HuntOptions{Events: 10_000}) },
	harness.HunttestRun:   func(t testing.TB, s subject) { Run(t, "greet.yaml", s.protocol()) },
	harness.HunttestSwarm: func(t testing.TB, s subject) { Swarm(t, "greet.yaml", 4, s.protocol()) },
	harness.HunttestBugs:  func(t testing.TB, s subject) { Bugs(t, "greet.yaml", s.protocol()) },
	harness.SimtestEach: func(t testing.TB, s subject) {
		simtest.Each(t, 2, func(seed uint64, log []sim.Observer) error {
			cfg := s.config()
			cfg.Seed = seed
			cfg.Observers = log
			w, err := sim.New(cfg)
			if err != nil {
				return err
			}
			return w.Run().Err
		})
	},
	harness.SimtestTolerates: func(testing.TB, subject) {
		_, _ = simtest.Tolerates(sim.Config{}, simtest.HuntOptions{}, nil) // an invalid configuration saves the hunts
	},
}

// userTest is a test in a package of its own, whose output is recorded.
type userTest struct {
	listening
	name     string
	deadline time.Time
	log      string
	printed  string // visible without -v
}

// userTests makes the names unique, since a notice is printed once for each name.
var userTests atomic.Int64

func newUserTest(t *testing.T) userTest {
	harness.MovePackage(t, t.TempDir())
	t.Setenv("TMPDIR", t.TempDir())
	require.NoError(t, os.WriteFile("greet.yaml", []byte("{protocol: greeter, nodes: 2, duration: 1s, network: {latency: 'uniform(1ms, 9ms)'}}"), 0o644))
	return userTest{listening: listening{TB: t}, name: fmt.Sprint("TestUser", userTests.Add(1))}
}

func (u *userTest) Name() string                    { return u.name }
func (u *userTest) Deadline() (time.Time, bool)     { return u.deadline, !u.deadline.IsZero() }
func (u *userTest) Logf(format string, args ...any) { u.log += fmt.Sprintf(format, args...) }
func (u *userTest) Fatal(args ...any) {
	u.errors += fmt.Sprint(args...)
	panic(u)
}

// run returns a copy of the test after a call with some flags, such as "seed=1".
func (u userTest) run(e harness.Entry, s subject, flags ...string) (after *userTest) {
	for _, text := range flags {
		name, value, _ := strings.Cut(text, "=")
		f := flag.Lookup("sim." + name)
		require.NoError(u.TB, f.Value.Set(value))
		defer func() { require.NoError(u.TB, f.Value.Set(f.DefValue)) }()
	}
	out, err := os.Create("output")
	require.NoError(u.TB, err)
	defer out.Close()
	stdout, stderr := os.Stdout, os.Stderr
	os.Stdout, os.Stderr = out, out
	after = &u
	defer func() {
		os.Stdout, os.Stderr = stdout, stderr
		if p := recover(); p != nil && p != after {
			panic(p)
		}
		printed, err := os.ReadFile("output")
		require.NoError(u.TB, err)
		after.printed = string(printed)
	}()
	entries[e](after, s)
	return after
}

// repro returns the flag with which the report says to confirm a fix.
func (u *userTest) repro() string {
	match := regexp.MustCompile(`--sim\.(repro=[^\s'"]+)`).FindStringSubmatch(u.errors)
	require.NotNil(u.TB, match, u.errors)
	return match[1]
}

// effects has a check for each flag, which passes only if an entry point obeys the flag.
var effects = map[string]func(*testing.T, userTest, harness.Entry){
	"seed=7001": func(t *testing.T, u userTest, e harness.Entry) {
		require.Contains(t, u.run(e, func(seed uint64) bool { return seed >= 7001 }, "seed=7001").errors, "unlucky")
	},
	"runs=1": func(t *testing.T, u userTest, e harness.Entry) {
		require.Empty(t, u.run(e, even, "runs=1").errors)
	},
	"range=1": func(t *testing.T, u userTest, e harness.Entry) {
		require.Contains(t, u.run(e, func(seed uint64) bool { return seed>>32 == 1 }, "range=1").errors, "unlucky")
	},
	"hunt=1h": func(t *testing.T, u userTest, e harness.Entry) {
		beyondTheBudget := func(seed uint64) bool { return seed > 300 }
		require.Empty(t, u.run(e, beyondTheBudget).errors)
		require.Contains(t, u.run(e, beyondTheBudget, "hunt=1h").errors, "unlucky")
	},
	"v=true": func(t *testing.T, u userTest, e harness.Entry) {
		require.Contains(t, u.run(e, never, "v=true", "runs=1").log, "hello")
	},
	"keep=true": func(t *testing.T, u userTest, e harness.Entry) {
		require.Contains(t, u.run(e, even, "keep=true").errors, "kept: testdata")
		require.Regexp(t, `^(kept case )?testdata/`, u.run(e, even).errors)
	},
	"write-known=list": func(t *testing.T, u userTest, e harness.Entry) {
		require.Contains(t, u.run(e, even, "write-known=list").errors, "added 1 known failure")
	},
	"known=list": func(t *testing.T, u userTest, e harness.Entry) {
		u.run(e, even, "write-known=list")
		require.Empty(t, u.run(e, even, "known=list").errors)
	},
	"repro=list": func(t *testing.T, u userTest, e harness.Entry) {
		repro := u.run(e, even).repro()
		require.Regexp(t, `^still failing`, u.run(e, even, repro).errors)
		verbose := u.run(e, even, repro, "v=true")
		require.Contains(t, verbose.log, "every step:")
		require.NotContains(t, verbose.printed, "does not use")
		require.Regexp(t, `^undecided`, u.run(e, never, repro, "runs=1").errors)
		fixed := u.run(e, never, repro, "runs=60", "seed=1")
		require.Empty(t, fixed.errors)
		require.Contains(t, fixed.printed, "not found again")
		require.Contains(t, fixed.printed, "does not use -sim.seed")
	},
}

func TestEveryFlagIsObeyedOrNamedAsUnused(t *testing.T) {
	for entry, obeyed := range map[harness.Entry]string{
		harness.SimtestHunt:      " seed runs range hunt repro v keep known write-known ",
		harness.HunttestRun:      " seed runs range hunt repro v keep known write-known ",
		harness.HunttestSwarm:    "      runs range hunt repro   keep known write-known ",
		harness.SimtestRun:       " seed runs range            v keep known write-known ",
		harness.SimtestEach:      " seed runs range            v ",
		harness.HunttestBugs:     "",
		harness.SimtestTolerates: "",
	} {
		for setting, requireEffect := range effects {
			name, value, _ := strings.Cut(setting, "=")
			t.Run(string(entry)+"/"+name, func(t *testing.T) {
				u := newUserTest(t)
				if strings.Contains(obeyed, " "+name+" ") {
					requireEffect(t, u, entry)
					return
				}
				require.NoError(t, os.WriteFile("list", nil, 0o644))
				passing := func(uint64) bool { return entry == harness.HunttestBugs }
				after := u.run(entry, passing, setting)
				require.Empty(t, after.errors)
				require.Contains(t, after.printed, string(entry)+" does not use -sim."+name)
				if name != "repro" {
					variable := "LIGHTCONE_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
					t.Setenv(variable, value)
					require.Contains(t, u.run(entry, passing).printed, "does not use "+variable)
				}
			})
		}
	}
}

func TestOnlyUnusedFlagsGetANotice(t *testing.T) {
	u := newUserTest(t)
	require.Empty(t, u.run(harness.HunttestSwarm, never, "runs=1", "v=false", "stall=1m").printed)
	require.Contains(t, u.run(harness.SimtestEach, never, "stall=1m").printed, "does not use -sim.stall")
	require.Contains(t, u.run(harness.HunttestRun, never, "seed=1", "hunt=1h").printed, "-sim.hunt with a single seed")
}

func TestMissingReproIsAnError(t *testing.T) {
	u := newUserTest(t)
	for entry := range entries {
		if entry != harness.SimtestTolerates { // it has no test to fail
			require.Contains(t, u.run(entry, never, "repro=missing.json").errors, "-sim.repro: missing.json", entry)
		}
	}
	require.Contains(t, u.run(harness.HunttestRun, never, "repro=greet.yaml").errors, "-sim.repro: ", "the file is no repro")
}

func TestReproOfAnotherTestIsNoError(t *testing.T) {
	u := newUserTest(t)
	requireLeft := func(after *userTest) {
		require.Empty(t, after.errors)
		require.Contains(t, after.printed, "no fix confirmed")
	}
	ofScenario := u.run(harness.HunttestRun, even).repro()
	requireLeft(u.run(harness.SimtestHunt, even, ofScenario))
	data, err := os.ReadFile(strings.TrimPrefix(ofScenario, "repro="))
	require.NoError(t, err)
	require.NoError(t, os.WriteFile("lock.json", []byte(strings.ReplaceAll(string(data), "greeter", "lock")), 0o644))
	requireLeft(u.run(harness.HunttestRun, even, "repro=lock.json"))
	requireLeft(u.run(harness.HunttestRun, even, u.run(harness.SimtestHunt, even).repro()))
	require.NoError(t, os.WriteFile("greet.yaml", []byte("{name: other, protocol: greeter, nodes: 2, duration: 1s}"), 0o644))
	requireLeft(u.run(harness.HunttestSwarm, even, ofScenario))
}

func TestReplayDrawsTheRunAndNotesAnEditedScenario(t *testing.T) {
	u := newUserTest(t)
	repro := u.run(harness.HunttestRun, even).repro()
	require.NoError(t, os.WriteFile("greet.yaml", []byte("{protocol: greeter, nodes: 2, duration: 2s, network: {latency: 'uniform(1ms, 9ms)'}}"), 0o644))
	after := u.run(harness.HunttestRun, even, repro)
	require.Contains(t, after.printed, "the scenario has changed")
	_, diagram, _ := strings.Cut(after.errors, "open: ")
	require.FileExists(t, diagram)
}

func TestPassLogsItsCaveats(t *testing.T) {
	u := newUserTest(t)
	require.Contains(t, u.run(harness.HunttestRun, never).log, "no fault was injected")
	require.Contains(t, u.run(harness.HunttestSwarm, never).log, "no fault was injected")
}

func TestShortHuntStillRunsTheUsualSeeds(t *testing.T) {
	last := func(seed uint64) bool { return seed >= harness.DefaultRuns }
	require.Contains(t, newUserTest(t).run(harness.HunttestRun, last, "hunt=1ns").errors, "unlucky")
}

func TestUncaughtBugFails(t *testing.T) {
	require.Equal(t, "greeter: bug jinx: no check failed in 100 seeds, want lucky", newUserTest(t).run(harness.HunttestBugs, never).errors)
}

func TestTimeoutLeavesOnlyAPassUndecided(t *testing.T) {
	u := newUserTest(t)
	u.deadline = time.Unix(1, 0)
	for _, entry := range []harness.Entry{harness.HunttestRun, harness.HunttestSwarm, harness.HunttestBugs} {
		require.Regexp(t, `^undecided: .*-timeout`, u.run(entry, never).errors, entry)
	}
	require.Contains(t, u.run(harness.HunttestRun, always).errors, "unlucky")
}

// ticker never stops, and calls a function at each tick.
type ticker struct {
	greeter
	tick func()
}

func (p ticker) Init(env *sim.Env) { env.After(time.Millisecond, nil) }
func (p ticker) Timeout(env *sim.Env, _ any) {
	p.tick()
	p.Init(env)
}

func TestInterruptEndsTheRunInProgress(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("long.yaml", []byte("{protocol: ticker, nodes: 1, duration: 1h}"), 0o644))
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	ticks := 0
	process := ticker{tick: func() {
		ticks++
		interrupt()
	}}
	build := func(struct{}, int) (declare.Instance, error) {
		return declare.Instance{New: func(sim.NodeID) sim.Process { return process }}, nil
	}
	s := open(t, "long.yaml", []declare.Protocol{declare.Of(struct{}{}, build, declare.Protocol{Name: "ticker"})})
	_, err := runWithin(ctx, &hunt.Hunt{Scenario: s, First: 1, Last: 1})
	require.ErrorIs(t, err, context.Canceled)
	require.Less(t, ticks, int(time.Hour/time.Millisecond)/10)
}

func TestReproCanBeKept(t *testing.T) {
	for _, entry := range []harness.Entry{harness.SimtestHunt, harness.HunttestRun, harness.HunttestSwarm} {
		u := newUserTest(t)
		repro := u.run(entry, even).repro()
		for range 2 {
			require.NotContains(t, u.run(entry, even, repro, "keep=true").printed, "does not use", entry)
			files, err := filepath.Glob("testdata/*/*.json")
			require.NoError(t, err)
			require.Len(t, files, 1, entry)
		}
		require.Regexp(t, `^(kept case )?testdata/`, u.run(entry, even).errors, entry)
		require.Empty(t, u.run(entry, never).errors, entry)
	}
}

func TestScenarioIsNamedWithoutItsProtocol(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.Mkdir("lock", 0o755))
	require.NoError(t, os.WriteFile("lock/scenario.yaml", []byte("protocol: lock"), 0o644))
	require.NoError(t, os.WriteFile("a.yaml", []byte("name: store"), 0o644))
	for path, want := range map[string]string{"lock": "lock", "lock/scenario.yaml": "lock", "a.yaml": "store", "My Store.yaml": "my-store"} {
		require.Equal(t, want, nameOf(path), path)
	}
}
