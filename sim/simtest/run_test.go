package simtest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"lightcone/internal/search/harness"
	"lightcone/sim"
	"lightcone/sim/property"
)

// dice is a process that notes a random number from 0 to 5, and can be set to panic on one of them.
type dice struct {
	eyes   int
	panics int // the number on which to panic; -1 for none
}

func (d *dice) Init(env *sim.Env) {
	d.eyes = env.Rand().IntN(6)
	env.Note(d.eyes)
	env.After(time.Millisecond, nil) // a run in which no message or timer is handled is undecided
	if d.eyes == d.panics {
		panic(fmt.Sprintf("%d eyes", d.eyes))
	}
}
func (d *dice) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (d *dice) Timeout(*sim.Env, any)                     {}

// throws returns the number thrown with each seed from 1 to n.
func throws(n int) (eyes []int) {
	for seed := range uint64(n) {
		cfg := diceConfig(-1)
		cfg.Seed = seed + 1
		w, err := sim.New(cfg)
		if err != nil {
			panic(err)
		}
		w.Run()
		eyes = append(eyes, w.View().Process(0).(*dice).eyes)
	}
	return eyes
}

func diceConfig(panics int, ps ...sim.Property) sim.Config {
	return sim.Config{Nodes: 1, New: func(sim.NodeID) sim.Process { return &dice{panics: panics} }, Properties: orNoPanics(ps)}
}

// eyes returns a property about the number thrown.
func eyes(mode sim.Mode, name string, holds func(int) bool) sim.Property {
	return sim.Property{Name: name, Mode: mode, Check: func(v sim.View) error {
		if d, ok := v.Process(0).(*dice); ok && holds(d.eyes) {
			return nil
		}
		return errors.New("it does not")
	}}
}

func swarmFailures(cfg sim.Config, o Options, r harness.Request) string {
	return failures("TestDice", func(t testing.TB) { runSwarm(t, cfg, o, r) })
}

func TestRunTriesSeedsFromOne(t *testing.T) {
	var seeds []uint64
	count := func(seed uint64, _ *sim.Config) { seeds = append(seeds, seed) }
	for _, c := range []struct {
		name string
		o    Options
		r    harness.Request
		want []uint64
	}{
		{"options", Options{Runs: 3}, harness.Request{}, []uint64{1, 2, 3}},
		{"the flag overrides", Options{Runs: 3}, harness.Request{Runs: 2}, []uint64{1, 2}},
		{"one seed", Options{Runs: 3}, harness.Request{OneSeed: true, Seed: 0, Runs: 2}, []uint64{0}},
	} {
		t.Run(c.name, func(t *testing.T) {
			seeds = nil
			c.o.Vary = count
			if f := swarmFailures(diceConfig(-1), c.o, c.r); f != "" {
				t.Fatal(f)
			}
			if seeds = slices.Compact(seeds); fmt.Sprint(seeds) != fmt.Sprint(c.want) {
				t.Errorf("ran seeds %v, want %v", seeds, c.want)
			}
		})
	}
	seeds = nil
	swarmFailures(diceConfig(-1), Options{Vary: count}, harness.Request{})
	if seeds = slices.Compact(seeds); len(seeds) != DefaultRuns {
		t.Errorf("ran %d seeds, want %d", len(seeds), DefaultRuns)
	}
}

func TestRunReportsTheFirstFailure(t *testing.T) {
	const runs = 20
	high := func(n int) bool { return n >= 4 }
	var bad []uint64
	for i, n := range throws(runs) {
		if high(n) {
			bad = append(bad, uint64(i)+1)
		}
	}
	if len(bad) < 2 || len(bad) == runs {
		t.Fatalf("%d of %d seeds throw high: this test wants some and not all", len(bad), runs)
	}
	got := swarmFailures(diceConfig(-1, eyes(sim.Always, "none high", func(n int) bool { return !high(n) })), Options{Runs: runs}, harness.Request{})
	if text := particulars(t, got); !strings.Contains(text, "event 3, virtual time 0s, digest ") {
		t.Errorf("got %q beside the diagram, want the end of the run", text)
	}
	for _, want := range []string{
		fmt.Sprintf("seed %d (%d of 20 seeds failed", bad[0], len(bad)),
		`invariant "none high" violated: it does not`,
		fmt.Sprintf("replay: go test -run \"^TestDice$\" lightcone/sim/simtest --sim.seed=%d", bad[0]),
	} {
		if !strings.Contains(got, want) {
			t.Errorf("got:\n%s\nwant it to contain %q", got, want)
		}
	}
}

func TestRunReportsPanicsAndChecks(t *testing.T) {
	seed := uint64(1)
	got := swarmFailures(diceConfig(throws(1)[0]), Options{}, harness.Request{OneSeed: true, Seed: seed})
	for _, want := range []string{"seed 1: panic", "eyes on n0", "run_test.go", "replay: "} {
		if !strings.Contains(got, want) {
			t.Errorf("got:\n%s\nwant it to contain %q", got, want)
		}
	}
	got = swarmFailures(diceConfig(-1), Options{Check: func(v sim.View, r *sim.Result) error {
		if r.Seed == 3 {
			return errors.New("I do not like it")
		}
		return nil
	}}, harness.Request{})
	for _, want := range []string{"seed 3 (", "check: I do not like it", "-sim.seed=3", "1 of 20 seeds failed"} {
		if !strings.Contains(got, want) {
			t.Errorf("got:\n%s\nwant it to contain %q", got, want)
		}
	}
}

func TestRunWantsSometimesPropertiesSeen(t *testing.T) {
	never := eyes(sim.Sometimes, "seven", func(n int) bool { return n == 6 })
	often := eyes(sim.Sometimes, "odd", func(n int) bool { return n%2 == 0 })
	got := swarmFailures(diceConfig(-1, never, often, property.NoPanics()), Options{}, harness.Request{})
	if want := `sometimes property "seven" was not reached in any of 20 runs`; !strings.Contains(got, want) {
		t.Errorf("got %q, want it to contain %q", got, want)
	}
	if strings.Contains(got, "odd") {
		t.Errorf("got %q, but an odd throw was seen", got)
	}
	if got := swarmFailures(diceConfig(-1, never), Options{}, harness.Request{OneSeed: true, Seed: 4}); got != "" {
		t.Errorf("a replay of one seed fails with %q, want it to pass: the swarm is not run", got)
	}
}

func TestRunLogsEveryEvent(t *testing.T) {
	f := &fakeT{name: "TestDice"}
	runSwarm(f, diceConfig(-1), Options{}, harness.Request{OneSeed: true, Seed: 9, Verbose: true})
	got := strings.Join(f.logs, "\n")
	for _, want := range []string{"seed 9", "n0 starts", "n0 notes: "} {
		if !strings.Contains(got, want) {
			t.Errorf("logged:\n%s\nwant it to contain %q", got, want)
		}
	}
}

func TestRunIsStrictUnlessLenient(t *testing.T) {
	strict := func(o Options) (on bool) {
		o.Vary = func(_ uint64, cfg *sim.Config) { on = cfg.Strict }
		swarmFailures(diceConfig(-1), o, harness.Request{})
		return on
	}
	if !strict(Options{}) || strict(Options{Lenient: true}) {
		t.Errorf("strict is %v by default and %v when lenient", strict(Options{}), strict(Options{Lenient: true}))
	}
}

func TestRunReportsAnInvalidConfiguration(t *testing.T) {
	if got := swarmFailures(sim.Config{Until: -1}, Options{}, harness.Request{}); !strings.Contains(got, "Nodes is 0") {
		t.Errorf("got %q, want the configuration's error", got)
	}
}

func TestLimitsAreFailures(t *testing.T) {
	cfg := gossipRun(newGossip)
	cfg.Limits.Events = 10
	if got := swarmFailures(cfg, Options{Runs: 1}, harness.Request{}); !strings.Contains(got, "limit reached: 10 events") {
		t.Errorf("got %q, want the limit", got)
	}
}

func TestDeterminismHolds(t *testing.T) { Determinism(t, gossipRun(newGossip)) }

func TestDeterminismNamesTheFirstEventThatDiffers(t *testing.T) {
	n := 0
	cfg := gossipRun(func(sim.NodeID) sim.Process {
		n++
		return &late{after: time.Duration(n) * time.Millisecond}
	})
	got := failures("TestX", func(t testing.TB) { Determinism(t, cfg) })
	for _, want := range []string{"two runs of seed 1 differ", "first run:  event 2 at 0s, n0 sets a timer for 1ms", "second run: event 2 at 0s, n0 sets a timer for 4ms"} {
		if !strings.Contains(got, want) {
			t.Errorf("got:\n%s\nwant it to contain %q", got, want)
		}
	}
}

// late sets one timer.
type late struct{ after time.Duration }

func (l *late) Init(env *sim.Env)                         { env.After(l.after, nil) }
func (l *late) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (l *late) Timeout(*sim.Env, any)                     {}

// Determinism also detects values that differ but print the same.
func TestDeterminismSeesInsideValues(t *testing.T) {
	n := 0
	cfg := diceConfig(-1)
	cfg.New = func(sim.NodeID) sim.Process { n++; return &says{secret{n}} }
	got := failures("TestX", func(t testing.TB) { Determinism(t, cfg) })
	if !strings.Contains(got, "the events print the same but differ in a value") {
		t.Errorf("got %q, want it to see the difference", got)
	}
}

type secret struct{ n int }

func (secret) String() string { return "secret" }

type says struct{ what any }

func (s *says) Init(env *sim.Env)                         { env.Note(s.what) }
func (s *says) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (s *says) Timeout(*sim.Env, any)                     {}

func TestNegativeNumberOfRunsIsRefused(t *testing.T) {
	got := swarmFailures(sim.Config{}, Options{Runs: -1}, harness.Request{})
	if !strings.Contains(got, "Options.Runs is -1") {
		t.Errorf("got %q, want a refusal", got)
	}
}
