package simtest

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/sim"
)

// probeNode is a process made of functions, each of which may be nil.
type probeNode struct {
	init    func(*probeNode, *sim.Env)
	receive func(*probeNode, *sim.Env, sim.NodeID, sim.Message)
	timeout func(*probeNode, *sim.Env, any)

	count     int
	done, bad bool
}

func (p *probeNode) Init(env *sim.Env) {
	if p.init != nil {
		p.init(p, env)
	}
}

func (p *probeNode) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if p.receive != nil {
		p.receive(p, env, from, m)
	}
}

func (p *probeNode) Timeout(env *sim.Env, tag any) {
	if p.timeout != nil {
		p.timeout(p, env, tag)
	}
}

func (p *probeNode) Request(string, []sim.NodeID) sim.Message { return probeRequest{} }

type (
	probeRequest struct{}
	probePing    struct{}
)

func probeConfig(nodes int, p probeNode, properties ...sim.Property) sim.Config {
	return sim.Config{Nodes: nodes, New: func(sim.NodeID) sim.Process { return new(p) }, Properties: orNoPanics(properties)}
}

// probeAll requires something of each node that is up and not excused.
func probeAll(name string, mode sim.Mode, holds func(*probeNode) bool) sim.Property {
	return sim.Property{Name: name, Mode: mode, Check: func(v sim.View) error {
		for id := range sim.NodeID(v.Nodes()) {
			if p, isUp := v.Process(id).(*probeNode); isUp && !v.Excused(id) && !holds(p) {
				return errors.New("not on " + id.String())
			}
		}
		return nil
	}}
}

func probeSound() sim.Property {
	return probeAll("sound", sim.Always, func(p *probeNode) bool { return !p.bad })
}

func probeDone() sim.Property {
	return probeAll("done", sim.Eventually, func(p *probeNode) bool { return p.done })
}

// probeAdvances requires that the count of a node grows once the faults have ended.
func probeAdvances(id sim.NodeID) sim.Property {
	return sim.Property{Name: "advances", Mode: sim.Eventually, Fresh: func() func(sim.View) error {
		before := 0
		return func(v sim.View) error {
			p, isUp := v.Process(id).(*probeNode)
			if isUp && !v.FaultsEnded() {
				before = p.count
			}
			if !isUp || p.count == before {
				return errors.New("not since the faults ended")
			}
			return nil
		}
	}}
}

func probeTick(_ *probeNode, env *sim.Env) { env.After(10*time.Millisecond, "tick") }

func probeBeat(p *probeNode, env *sim.Env, _ any) {
	env.Broadcast(probePing{})
	probeTick(p, env)
}

// probeRuns hunts for at most some runs, and returns the report and the log.
func probeRuns(cfg sim.Config, o HuntOptions, runs int) (report, log string) {
	return huntWith(cfg, o, harness.Request{Runs: runs})
}

// probeSeeds makes the runs of the first seeds, without minimizing or reporting any.
func probeSeeds(t *testing.T, cfg sim.Config, o HuntOptions, seeds uint64) (all []*attempt) {
	t.Helper()
	h, err := newHunter(cfg, o)
	require.NoError(t, err)
	for seed := uint64(1); seed <= seeds; seed++ {
		a, err := h.execute(h.trialOf(seed), watch{})
		require.NoError(t, err)
		all = append(all, a)
	}
	return all
}

// probeRow returns a row of Tolerates.
func probeRow(t *testing.T, table *Tolerance, fault string) ToleranceRow {
	t.Helper()
	for _, row := range table.Rows {
		if row.Fault == fault {
			return row
		}
	}
	require.FailNow(t, "no row", fault)
	return ToleranceRow{}
}
