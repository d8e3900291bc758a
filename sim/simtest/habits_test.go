package simtest_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/internal/text/quote"
	"lightcone/sim"
	"lightcone/sim/property"
	"lightcone/sim/simtest"
)

// inChild runs body as the whole test in another process, with four workers, and returns the output.
func inChild(t *testing.T, body func(), flags ...string) string {
	if os.Getenv("SIMTEST_CHILD") != "" {
		body()
		t.Log("the test goes on")
		t.SkipNow()
	}
	if testing.Short() || runtime.GOARCH == "wasm" {
		t.Skip("starts a process")
	}
	cmd := exec.Command(os.Args[0], "-test.run="+quote.RunPattern(t.Name()), "-test.timeout=1m", "-test.v", "-test.cpu=4")
	cmd.Args = append(cmd.Args, flags...)
	cmd.Env = append(os.Environ(), "SIMTEST_CHILD=1", "TMPDIR="+t.TempDir())
	out, _ := cmd.CombinedOutput()
	require.NotContains(t, string(out), "panic:")
	return string(out)
}

// ticker calls a function at each of its timeouts.
type ticker struct{ onTimeout func() }

func (p ticker) Init(env *sim.Env)                         { env.After(time.Millisecond, nil) }
func (p ticker) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (p ticker) Timeout(env *sim.Env, _ any) {
	p.onTimeout()
	p.Init(env)
}

func inHandler(act func()) sim.Config {
	return sim.Config{
		Nodes:      2,
		Until:      sim.Time(time.Second),
		New:        func(sim.NodeID) sim.Process { return ticker{act} },
		Properties: []sim.Property{property.NoPanics()},
	}
}

// inPropertyOfSeed7 returns a configuration whose property calls a function at every step of that seed.
func inPropertyOfSeed7(act func()) sim.Config {
	cfg := inHandler(func() {})
	cfg.Properties = []sim.Property{{Name: "acts", Check: func(v sim.View) error {
		if v.Seed() == 7 {
			act()
		}
		return nil
	}}}
	return cfg
}

var harnesses = map[string]func(testing.TB, sim.Config){
	"Hunt":        func(t testing.TB, cfg sim.Config) { simtest.Hunt(t, cfg, simtest.HuntOptions{Events: 200_000}) },
	"Run":         func(t testing.TB, cfg sim.Config) { simtest.Run(t, cfg, simtest.Options{}) },
	"ParallelRun": func(t testing.TB, cfg sim.Config) { simtest.Run(t, cfg, simtest.Options{Parallel: true}) },
}

func TestAssertionEndsTheSearchWithItsSeed(t *testing.T) {
	for _, c := range []struct {
		name    string
		fail    func(*testing.T)
		isFatal bool
	}{
		{"Fatal", func(t *testing.T) { t.Fatal("applied twice") }, true},
		{"Error", func(t *testing.T) { t.Error("applied twice") }, false},
		{"require", func(t *testing.T) { require.Fail(t, "applied twice") }, true},
		{"assert", func(t *testing.T) { assert.Fail(t, "applied twice") }, false},
	} {
		isTestify := c.name == "require" || c.name == "assert"
		if !isTestify && !long.On() { // testify calls the same methods, and each case starts several processes
			continue
		}
		for name, search := range harnesses {
			for seed, config := range map[int]func(func()) sim.Config{1: inHandler, 7: inPropertyOfSeed7} {
				t.Run(fmt.Sprint(c.name, name, seed), func(t *testing.T) {
					out := inChild(t, func() { search(t, config(func() { c.fail(t) })) })
					require.Regexp(t, fmt.Sprintf(`(?s)applied twice.*habits_test.go:\d+: seed %d fails.*--sim.seed=%[1]d\s.*--- FAIL`, seed), out)
					require.Less(t, strings.Count(out, "applied twice"), 100)
					require.Equal(t, c.isFatal, !strings.Contains(out, "the test goes on"))
				})
			}
		}
		t.Run(c.name+"Each", func(t *testing.T) {
			out := inChild(t, func() {
				simtest.Each(t, 20, func(seed uint64, _ []sim.Observer) error {
					if seed >= 7 {
						c.fail(t)
					}
					return nil
				})
			})
			require.Contains(t, out, "seed 7 fails")
			require.Equal(t, 1, strings.Count(out, "applied twice"))
		})
	}
}

func TestEarlierFailureIsKeptAndBlamedOnNoSeed(t *testing.T) {
	out := inChild(t, func() {
		t.Error("earlier")
		harnesses["Run"](t, inHandler(func() {}))
		t.Log("still failed:", t.Failed())
		harnesses["Run"](t, inPropertyOfSeed7(t.Fail))
	})
	require.Regexp(t, `earlier\n.*still failed: true\n.*seed 7 fails`, out)
}

func TestReportOfTheHarnessIsBlamedOnNoRunInFlight(t *testing.T) {
	out := inChild(t, func() {
		simtest.Run(t, inHandler(runtime.Gosched), simtest.Options{Parallel: true, Vary: func(seed uint64, cfg *sim.Config) {
			if seed == 1 {
				cfg.Nodes = -1
			}
		}})
	})
	require.Contains(t, out, "Config.Nodes")
	require.NotContains(t, out, "replay:")
}

func TestSkipInPropertySkipsTheTest(t *testing.T) {
	out := inChild(t, func() { harnesses["Hunt"](t, inPropertyOfSeed7(t.SkipNow)) })
	require.Contains(t, out, "--- SKIP")
	require.NotContains(t, out, "the test goes on")
}

func spin() {
	for {
		runtime.Gosched()
	}
}

func TestEndlessCodeIsNamedWithItsSeed(t *testing.T) {
	long.Only(t, "waits for the wall clock")
	for name, search := range harnesses {
		for seed, config := range map[int]func(func()) sim.Config{1: inHandler, 7: inPropertyOfSeed7} {
			t.Run(fmt.Sprint(name, seed), func(t *testing.T) {
				out := inChild(t, func() { search(t, config(spin)) }, "-sim.stall=1s")
				require.Regexp(t, fmt.Sprintf(`seed %d fails: .* has not returned.*\n.*spin at .*habits_test.go:\d+`, seed), out)
			})
		}
	}
	t.Run("Each", func(t *testing.T) {
		blocked := func(uint64, []sim.Observer) error { select {} }
		out := inChild(t, func() { simtest.Each(t, 1, blocked) }, "-test.timeout=3s")
		require.Contains(t, out, "seed 1 fails: the run has not ended")
	})
}

func TestSlowRunAndSlowCheckAreNotEndless(t *testing.T) {
	long.Only(t, "waits for the wall clock")
	out := inChild(t, func() {
		cfg := inHandler(func() { time.Sleep(time.Millisecond) })
		simtest.Run(t, cfg, simtest.Options{Runs: 1, Check: func(sim.View, *sim.Result) error {
			time.Sleep(2 * time.Second)
			return nil
		}})
	}, "-sim.stall=1s")
	require.NotContains(t, out, "FAIL")
}

// reporter keeps the failures of a test.
type reporter struct {
	testing.TB
	text string
}

func (r *reporter) Errorf(format string, args ...any) { r.text += fmt.Sprintf(format, args...) + "\n" }

func reportOf(t *testing.T, harness string, cfg sim.Config) string {
	r := &reporter{TB: t}
	harnesses[harness](r, cfg)
	return r.text
}

func panics() { panic(errors.New("applied twice")) }

func TestHuntWorksInASynctestBubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		require.Contains(t, reportOf(t, "Hunt", inHandler(panics)), "applied twice")
	})
}

func TestCaseIsKeptInThePackageAfterChdir(t *testing.T) {
	home := t.TempDir()
	harness.MovePackage(t, home)
	t.Setenv("LIGHTCONE_KEEP", "true")
	t.Chdir(t.TempDir())
	reportOf(t, "Hunt", inHandler(panics))
	require.DirExists(t, filepath.Join(home, "testdata", "kept"))
	require.Contains(t, reportOf(t, "Hunt", inHandler(panics)), "kept case")
}

// adopter is correct: n0 picks a value once, and the others adopt it.
type adopter struct{ Value int }

func (p *adopter) Init(env *sim.Env) {
	if env.ID() == 0 && env.Incarnation() == 0 {
		env.Broadcast(1 + env.Rand().IntN(2))
	}
}

func (p *adopter) Timeout(*sim.Env, any)                           {}
func (p *adopter) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) { p.Value = m.(int) }

func TestCapturedStateIsNamed(t *testing.T) {
	for name := range harnesses {
		chosen := 0
		cfg := sim.Config{Nodes: 3, New: func(sim.NodeID) sim.Process { return &adopter{} }}
		cfg.Properties = []sim.Property{{Name: "agreement", Check: func(v sim.View) error {
			if p, up := v.Process(1).(*adopter); up && p.Value != 0 {
				if chosen != 0 && chosen != p.Value {
					return fmt.Errorf("n1 decided %d, another %d", p.Value, chosen)
				}
				chosen = p.Value
			}
			return nil
		}}}
		require.Regexp(t, `(?s)variable\s+chosen.*sim.Remembering`, reportOf(t, name, cfg), name)

		cfg.Properties[0].Check = func(sim.View) error { return errors.New("a real violation") }
		require.NotContains(t, reportOf(t, name, cfg), "Remembering", name)
	}
}
