package simtest

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/models/network"
	"lightcone/sim"
)

// servedToys are done once n0 has had its request. With the bug, a restart violates the invariant.
func servedToys(hasBug bool) sim.Config {
	p := toy{timeout: (*toy).beat}
	p.init = func(p *toy, env *sim.Env) {
		p.isViolating = hasBug && env.Incarnation() > 0
		p.isDone = env.ID() != 0
		p.tick(env)
	}
	p.receive = func(p *toy, _ *sim.Env, m sim.Message) { p.isDone = p.isDone || m == toyRequest{} }
	return withSchedule(toys(3, p, toysAreSound(), toysAreDone()), atMillisecond(50, sim.Ask{Operation: "transfer"}))
}

// connectedToys are done once they hear from each other after 150 ms. With the bug, they give up after 30 ms of silence.
func connectedToys(hasBug bool, properties ...sim.Property) sim.Config {
	p := toy{init: (*toy).tick}
	p.timeout = func(p *toy, env *sim.Env) {
		p.count++
		p.isViolating = p.isViolating || hasBug && p.count > 3
		p.beat(env)
	}
	p.receive = func(p *toy, env *sim.Env, _ sim.Message) {
		p.count = 0
		p.isDone = !p.isViolating && env.Elapsed() > 150*time.Millisecond
	}
	cfg := toys(2, p, properties...)
	cfg.Until = sim.Time(300 * time.Millisecond)
	return cfg
}

// transferringToy needs 100 ms for a request. With the bug, a restart forgets the request.
func transferringToy(hasBug bool) sim.Config {
	work := func(env *sim.Env) { env.After(100*time.Millisecond, "work") }
	p := toy{timeout: func(p *toy, _ *sim.Env) { p.isDone = true }}
	p.init = func(_ *toy, env *sim.Env) {
		if _, wasAsked := env.Recall("asked"); wasAsked && !hasBug {
			work(env)
		}
	}
	p.receive = func(_ *toy, env *sim.Env, _ sim.Message) {
		env.Persist("asked", true)
		work(env)
	}
	completes := sim.Property{Name: "completes", Mode: sim.Eventually, Check: func(v sim.View) error {
		if p, isUp := v.Process(0).(*toy); !isUp || !p.isDone {
			return errors.New("not yet")
		}
		return nil
	}}
	request := atMillisecond(10, sim.Ask{Operation: "transfer"})
	return withSchedule(toys(1, p, completes), request, atMillisecond(50, sim.Crash{}), atMillisecond(60, sim.Recover{}))
}

// slowStarters are done three ticks after their first start, and at once after a restart, unless they stall.
func slowStarters(stalls, violates bool) sim.Config {
	var p toy
	p.init = func(p *toy, env *sim.Env) {
		p.isDone = !stalls && env.Incarnation() > 0
		p.isViolating = violates && env.Incarnation() > 0
		p.tick(env)
	}
	p.timeout = func(p *toy, env *sim.Env) {
		p.count++
		p.isDone = p.isDone || p.count >= 3 && env.Incarnation() == 0
		p.beat(env)
	}
	return toys(3, p, toysAreSound(), toysAreDone())
}

// failoverToys lose n0 at 50 ms, and n1 takes over after five silent ticks. With the bug, it never does.
func failoverToys(hasBug bool, kind func(sim.Property) sim.Property) sim.Config {
	p := toy{init: (*toy).tick, receive: func(p *toy, _ *sim.Env, _ sim.Message) { p.count = 0 }}
	p.timeout = func(p *toy, env *sim.Env) {
		p.count++
		p.isDone = p.isDone || !hasBug && p.count > 5
		p.beat(env)
	}
	takesOver := sim.Property{Name: "n1 takes over", Mode: sim.Eventually, Check: func(v sim.View) error {
		if p, isUp := v.Process(1).(*toy); !isUp || !p.isDone {
			return errors.New("not yet")
		}
		return nil
	}}
	cfg := withSchedule(toys(2, p, kind(takesOver)), atMillisecond(50, sim.Crash{}))
	cfg.Until = sim.Time(300 * time.Millisecond)
	return cfg
}

func withoutDeadline(p sim.Property) sim.Property { return p }

// withDeadline turns a liveness property into an invariant from 250 ms on.
func withDeadline(p sim.Property) sim.Property {
	return sim.Property{Name: p.Name, Liveness: true, Check: func(v sim.View) error {
		if v.Now() < sim.Time(250*time.Millisecond) {
			return nil
		}
		return p.Check(v)
	}}
}

func TestKeptCaseFailsExactlyWhileItsBugIsThere(t *testing.T) {
	cut := atMillisecond(15, sim.Cut{Name: "split", From: []sim.NodeID{0}, To: []sim.NodeID{1}})
	cutAgain := atMillisecond(25, sim.Cut{Name: "split", From: []sim.NodeID{1}, To: []sim.NodeID{0}})
	heal := atMillisecond(105, sim.Heal{Name: "split"})
	healAll := atMillisecond(105, sim.Heal{})
	checked := Options{Check: func(v sim.View, _ *sim.Result) error { return toysAreDone().Check(v) }}
	settled := HuntOptions{Settle: 25 * time.Millisecond, BoundedClocks: true}

	for name, test := range map[string]func(hasBug bool, r harness.Request) string{
		"a hunt's invariant needs no request": func(hasBug bool, r harness.Request) string {
			return huntToys(servedToys(hasBug), HuntOptions{NeverCrash: []sim.NodeID{0}}, r)
		},
		"an invariant needs no repair": func(hasBug bool, r harness.Request) string {
			return runToys(withSchedule(connectedToys(hasBug, toysAreSound(), toysAreDone()), cut, heal), Options{}, r)
		},
		"an invariant needs no repair, but Check does": func(hasBug bool, r harness.Request) string {
			return runToys(withSchedule(connectedToys(hasBug, toysAreSound()), cut, heal), checked, r)
		},
		"an invariant needs no time": func(hasBug bool, r harness.Request) string {
			cfg := connectedToys(hasBug, toysAreSound(), toysAreDone())
			cfg.Network = network.Loss{Inner: sim.ConstantDelay(time.Millisecond), P: 0.4}
			return runToys(cfg, Options{}, r)
		},
		"an invariant needs no repair, but a deadline does": func(hasBug bool, r harness.Request) string {
			return runToys(withSchedule(connectedToys(hasBug, toysAreSound(), withDeadline(toysAreDone())), cut, heal), Options{}, r)
		},
		"liveness keeps its crash": func(hasBug bool, r harness.Request) string {
			return runToys(failoverToys(hasBug, withoutDeadline), Options{}, r)
		},
		"a deadline keeps its crash": func(hasBug bool, r harness.Request) string {
			return runToys(failoverToys(hasBug, withDeadline), Options{}, r)
		},
		"a hunt's deadline keeps its crash": func(hasBug bool, r harness.Request) string {
			o := HuntOptions{NeverCrash: []sim.NodeID{1}, NoRestarts: true, BoundedClocks: true, MaxDelay: time.Millisecond, ReliableLinks: true}
			return huntToys(failoverToys(hasBug, withDeadline), o, r)
		},
		"liveness keeps its request": func(hasBug bool, r harness.Request) string {
			return runToys(transferringToy(hasBug), Options{}, r)
		},
		"liveness keeps a repair of everything": func(hasBug bool, r harness.Request) string {
			return runToys(withSchedule(connectedToys(hasBug, toysAreDone()), cut, healAll), Options{}, r)
		},
		"Check keeps a repair of everything": func(hasBug bool, r harness.Request) string {
			return runToys(withSchedule(connectedToys(hasBug), cut, healAll), checked, r)
		},
		"liveness keeps a shared repair": func(hasBug bool, r harness.Request) string {
			return runToys(withSchedule(connectedToys(hasBug, toysAreDone()), cut, cutAgain, heal), Options{}, r)
		},
		"a hunt's liveness keeps its time under Settle": func(hasBug bool, r harness.Request) string {
			return huntToys(slowStarters(hasBug, false), settled, r)
		},
		"a hunt's invariant needs no time under Settle": func(hasBug bool, r harness.Request) string {
			return huntToys(slowStarters(false, hasBug), settled, r)
		},
	} {
		t.Run(name, func(t *testing.T) {
			if strings.Contains(name, "hunt") {
				long.Only(t, "hunts, minimizes and confirms")
			}
			harness.MovePackage(t, t.TempDir())
			found := test(true, harness.Request{Keep: true})
			require.Contains(t, found, "kept: testdata")
			require.NotContains(t, found, "does not reproduce")

			require.Empty(t, test(false, harness.Request{}))
			require.Regexp(t, "^kept case", test(true, harness.Request{}))

			if !strings.Contains(found, "run once:") { // Run writes no repro
				return
			}
			repro := reproOf(t, found)
			require.Regexp(t, "^still failing", test(true, repro))
			require.Empty(t, test(false, repro))
			repro.Once = true
			require.Contains(t, test(false, repro), "no longer fails")
		})
	}
}

// A kept case that is no test of progress must still catch another safety failure.
func TestKeptCaseCountsAnotherInvariant(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	cut := atMillisecond(15, sim.Cut{Name: "split", From: []sim.NodeID{0}, To: []sim.NodeID{1}})
	require.Contains(t, runToys(withSchedule(connectedToys(true, toysAreSound()), cut), Options{}, harness.Request{Keep: true}), "kept: ")

	neverSilent := everyToy("never silent", sim.Always, func(p *toy) bool { return p.count < 3 })
	report := runToys(connectedToys(false, toysAreSound(), neverSilent), Options{}, harness.Request{})
	require.Regexp(t, "(?s)^kept case.*never silent", report)
}

func TestKeptCaseSurvivesTheRenamingOfItsLivenessProperty(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	cut := atMillisecond(15, sim.Cut{Name: "split", From: []sim.NodeID{0}, To: []sim.NodeID{1}})
	cfg := withSchedule(connectedToys(true, toysAreDone()), cut, atMillisecond(105, sim.Heal{}))
	require.Contains(t, runToys(cfg, Options{}, harness.Request{Keep: true}), "kept: ")

	renamed := toysAreDone()
	renamed.Name = "all done"
	require.Regexp(t, "^kept case", runToys(connectedToys(true, renamed), Options{}, harness.Request{}))
	require.Empty(t, runToys(connectedToys(false, renamed), Options{}, harness.Request{}))
}
