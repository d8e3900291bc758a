package simtest

import (
	"errors"
	"strings"
	"testing"
	"time"

	"lightcone/internal/search/harness"
	"lightcone/sim"
)

const toyTick = 10 * time.Millisecond

// toy is a process made of functions, each of which may be nil.
type toy struct {
	init    func(*toy, *sim.Env)
	receive func(*toy, *sim.Env, sim.Message)
	timeout func(*toy, *sim.Env)

	count       int
	isDone      bool
	isViolating bool
}

type (
	toyPing    struct{}
	toyRequest struct{}
)

func (p *toy) Init(env *sim.Env) {
	if p.init != nil {
		p.init(p, env)
	}
}

func (p *toy) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	if p.receive != nil {
		p.receive(p, env, m)
	}
}

func (p *toy) Timeout(env *sim.Env, _ any) {
	if p.timeout != nil {
		p.timeout(p, env)
	}
}

func (p *toy) Request(string, []sim.NodeID) sim.Message { return toyRequest{} }

func (p *toy) tick(env *sim.Env) { env.After(toyTick, "tick") }

func (p *toy) beat(env *sim.Env) {
	env.Broadcast(toyPing{})
	p.tick(env)
}

func toys(nodes int, p toy, properties ...sim.Property) sim.Config {
	return sim.Config{Nodes: nodes, New: func(sim.NodeID) sim.Process { return new(p) }, Properties: properties}
}

// everyToy requires something of each node that is up.
func everyToy(name string, mode sim.Mode, holds func(*toy) bool) sim.Property {
	return sim.Property{Name: name, Mode: mode, Check: func(v sim.View) error {
		for id := range sim.NodeID(v.Nodes()) {
			if p, isUp := v.Process(id).(*toy); isUp && !holds(p) {
				return errors.New(id.String() + " does not")
			}
		}
		return nil
	}}
}

func toysAreSound() sim.Property {
	return everyToy("sound", sim.Always, func(p *toy) bool { return !p.isViolating })
}

func toysAreDone() sim.Property {
	return everyToy("done", sim.Eventually, func(p *toy) bool { return p.isDone })
}

// forgetfulToys violate their invariant after a restart, if they have the bug.
func forgetfulToys(nodes int, hasBug bool) sim.Config {
	init := func(p *toy, env *sim.Env) {
		p.isViolating = hasBug && env.Incarnation() > 0
		p.tick(env)
	}
	return toys(nodes, toy{init: init, timeout: (*toy).beat}, toysAreSound())
}

func atMillisecond(n int, a sim.Action) sim.At {
	return sim.At{Time: sim.Time(n) * sim.Time(time.Millisecond), Action: a}
}

func withSchedule(cfg sim.Config, entries ...sim.At) sim.Config {
	cfg.Faults = []sim.Fault{sim.Schedule(entries)}
	return cfg
}

// invocation makes some calls as one test would, and returns the errors and the log.
func invocation(calls func(testing.TB)) (report, log string) {
	f := &fakeT{name: "TestToys"}
	calls(f)
	for _, clean := range f.cleanups {
		clean()
	}
	return strings.Join(f.errors, "\n"), strings.Join(f.logs, "\n")
}

func huntToys(cfg sim.Config, o HuntOptions, r harness.Request) string {
	o.Events = smallBudget
	report, _ := invocation(func(t testing.TB) { runHunt(t, cfg, o, r) })
	return report
}

func runToys(cfg sim.Config, o Options, r harness.Request) string {
	report, _ := invocation(func(t testing.TB) { runSwarm(t, cfg, o, r) })
	return report
}
