package simtest

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/search/known"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// restartingLast restarts the last of some toys.
func restartingLast(nodes int, hasBug bool) sim.Config {
	last := sim.NodeID(nodes - 1)
	cfg := withSchedule(forgetfulToys(nodes, hasBug), atMillisecond(15, sim.Crash{Node: last}), atMillisecond(25, sim.Recover{Node: last}))
	cfg.Until = sim.Time(50 * time.Millisecond)
	return cfg
}

func TestKeptCaseOfRunBelongsToOneCall(t *testing.T) {
	for _, sizes := range [][]int{{3, 5}, {5, 3}} {
		harness.MovePackage(t, t.TempDir())
		test := func(hasBug bool, r harness.Request) string {
			report, _ := invocation(func(t testing.TB) {
				for _, nodes := range sizes {
					runSwarm(t, restartingLast(nodes, hasBug && nodes == 5), Options{}, r)
				}
			})
			return report
		}
		file := capture(t, test(true, harness.Request{Keep: true}), `kept: (\S+)`)
		require.Empty(t, test(false, harness.Request{}))
		require.Regexp(t, "^kept case", test(true, harness.Request{}))

		// An earlier format does not say which call has written the case, so each call runs it.
		rewriteAsOld(t, file, 2, 0)
		require.Equal(t, 2, strings.Count(test(true, harness.Request{}), "kept case "+file))
	}
}

// rewriteAsOld turns a kept case into one of a format that has no caller.
func rewriteAsOld(t *testing.T, file string, format, call int) {
	k, err := harness.ReadKeptHeader(file)
	require.NoError(t, err)
	require.Equal(t, 5, k.FormatNumber)
	k.Caller = nil
	k.Call = call
	k.FormatNumber = format
	require.NoError(t, k.Write(file))
}

func TestKeptCaseFollowsItsCall(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	withoutProperty := restartingLast(3, true)
	withoutProperty.Properties = nil
	configs := map[rune]sim.Config{'b': restartingLast(3, true), '5': restartingLast(5, true), 'p': withoutProperty}
	// failingCases returns how often a kept case fails in a test that has some of those calls.
	failingCases := func(calls string, r harness.Request) int {
		report, _ := invocation(func(t testing.TB) {
			for _, call := range calls {
				runSwarm(t, configs[call], Options{}, r)
			}
		})
		return strings.Count(report, "kept case ")
	}
	failingCases("pb", harness.Request{Keep: true})
	for calls, want := range map[string]int{"b": 1, "bp": 1, "p5b": 1, "5p": 0} {
		require.Equal(t, want, failingCases(calls, harness.Request{}), calls)
	}

	rewriteAsOld(t, harness.KeptFiles("TestToys")[0], 4, 1)
	for calls, want := range map[string]int{"pb": 1, "bb": 1, "bp": 0} {
		require.Equal(t, want, failingCases(calls, harness.Request{}), calls)
	}
}

func knownList(t *testing.T, text string) *known.List {
	list, err := known.Parse("known.txt", text)
	require.NoError(t, err)
	return list
}

func TestBugWithoutAFaultDoesNotNeedTheTestsOwnCrash(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	failsLater := func(p *toy, env *sim.Env) {
		p.isViolating = env.Elapsed() > 60*time.Millisecond
		p.beat(env)
	}
	cfg := toys(3, toy{init: (*toy).tick, timeout: failsLater}, toysAreSound())
	cfg = withSchedule(cfg, atMillisecond(15, sim.Crash{Node: 2}), atMillisecond(25, sim.Recover{Node: 2}))
	list := knownList(t, "failure: violation of sound\nneeds: a crash\nreason: another bug\n")
	for _, r := range []harness.Request{{Runs: 20}, {Runs: 20, Known: list}} {
		report := huntToys(cfg, HuntOptions{BoundedClocks: true}, r)
		require.Contains(t, report, "sound")
		require.NotContains(t, report, "n2 crashes")
	}
}

func TestKnownEntryCoversOnlyItsOwnNumberedProperty(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	verdictOn := func(name string, r harness.Request) string {
		cfg := restartingLast(3, true)
		cfg.Properties[0].Name = name
		return runToys(cfg, Options{}, r)
	}
	written := func(name string) harness.Request {
		verdictOn(name, harness.Request{WriteKnown: "known.txt"})
		list, err := known.Read("known.txt")
		require.NoError(t, err)
		return harness.Request{Known: list}
	}
	first := written("invariant 1")
	require.Empty(t, verdictOn("invariant 1", first))
	require.Contains(t, verdictOn("invariant 2", first), "invariant 2")

	both := written("invariant 2")
	require.Empty(t, verdictOn("invariant 1", both))
	require.Empty(t, verdictOn("invariant 2", both))

	masked := harness.Request{Known: knownList(t, "failure: violation of invariant N\nreason: as earlier versions wrote it\n")}
	require.Empty(t, verdictOn("invariant 2", masked))
}

func TestKnownEntryDoesNotHideAnotherNumberInTheSameRun(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	never := func(name string) sim.Property {
		return everyToy(name, sim.Eventually, func(*toy) bool { return false })
	}
	r := harness.Request{Runs: 1, Known: knownList(t, "failure: liveness of goal 1\nreason: not built yet\n")}
	require.Empty(t, runToys(connectedToys(false, never("goal 1")), Options{}, r))
	require.Contains(t, runToys(connectedToys(false, never("goal 1"), never("goal 2")), Options{}, r), "goal 2")
}

// requireReproduces makes the run of the repro in a report.
func requireReproduces(t *testing.T, cfg sim.Config, o HuntOptions, report string) {
	t.Helper()
	require.NotContains(t, report, "does not reproduce")
	once := reproOf(t, report)
	once.Once = true
	require.Regexp(t, "^seed .*sound", huntToys(cfg, o, once))
}

func TestReproKeepsAKeyThatIsNoText(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	const key = "log\x00\x80"
	trustsDisk := func(p *toy, env *sim.Env) {
		value, _ := env.Recall(key)
		_, p.isViolating = value.(sim.Torn)
		env.Persist(key, 1)
		p.tick(env)
	}
	cfg := toys(3, toy{init: trustsDisk, timeout: (*toy).beat}, toysAreSound())
	o := HuntOptions{Also: CorruptDisks}
	requireReproduces(t, cfg, o, huntToys(cfg, o, harness.Request{}))
}

// tiedToys fail if n0 crashes at 50 ms, just before its fifth tick at that same time.
func tiedToys() sim.Config {
	var p toy
	p.init = func(p *toy, env *sim.Env) {
		ticks, _ := env.Recall("ticks")
		p.isViolating = ticks == 4 && env.Elapsed() == 55*time.Millisecond
		p.tick(env)
	}
	p.timeout = func(p *toy, env *sim.Env) {
		p.count++
		env.Persist("ticks", p.count)
		p.beat(env)
	}
	return withSchedule(toys(2, p, toysAreSound()), atMillisecond(50, sim.Crash{}), atMillisecond(55, sim.Recover{}))
}

func TestReproKeepsTheTiesOfASchedule(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	other := sim.Schedule{atMillisecond(45, sim.Pause{Node: 1}), atMillisecond(50, sim.Resume{Node: 1})}
	twoSchedules := tiedToys()
	twoSchedules.Faults = append([]sim.Fault{other}, twoSchedules.Faults...)
	for _, cfg := range []sim.Config{tiedToys(), twoSchedules} {
		failed := 0
		for seed := range long.Size[uint64](5, 40) {
			if report := huntToys(cfg, HuntOptions{}, harness.Request{OneSeed: true, Seed: seed + 1}); report != "" {
				failed++
				requireReproduces(t, cfg, HuntOptions{}, report)
			}
		}
		require.Positive(t, failed)
	}
}

// secretCrash crashes a node that its stored form lacks.
type secretCrash struct{ node sim.NodeID }

func (a secretCrash) String() string { return "crash a secret node" }

func (a secretCrash) Apply(c *sim.Control) {
	c.Crash(a.node)
}

func TestReportSaysIfItsFileDoesNotReproduce(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	staysUp := invariant(func(v sim.View) bool { return v.Up(0) || v.Up(1) || v.Now() == 0 })
	cfg := toys(2, toy{init: (*toy).tick, timeout: (*toy).beat}, staysUp)
	cfg = withSchedule(cfg, atMillisecond(5, secretCrash{0}), atMillisecond(6, secretCrash{1}))
	cfg.Until = sim.Time(50 * time.Millisecond)
	report := runToys(cfg, Options{Actions: []sim.Action{secretCrash{}}}, harness.Request{Keep: true})
	require.Regexp(t, `kept: \S+\s+warning: that file does not reproduce the failure`, report)
}
