package simtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// At an operator's request, n0 hands its leadership to n1. The bug is that it sends the message only once.
type handover struct{ Retries, Leads, Acked bool }

func (p *handover) Request(string, []sim.NodeID) sim.Message { return "transfer" }
func (p *handover) Init(*sim.Env)                            {}

func (p *handover) Timeout(env *sim.Env, _ any) {
	if !p.Acked {
		if env.Send(1, "take over"); p.Retries {
			env.After(10*time.Millisecond, nil)
		}
	}
}

func (p *handover) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m {
	case "transfer":
		p.Timeout(env, nil)
	case "take over":
		p.Leads = true
		env.Send(from, "ack")
	case "ack":
		p.Acked = true
	}
}

func atMillis(ms int, a sim.Action) sim.At {
	return sim.At{Time: sim.Time(ms) * sim.Time(time.Millisecond), Action: a}
}

func handovers(retries bool, p sim.Property) sim.Config {
	return sim.Config{
		Nodes:      2,
		New:        func(sim.NodeID) sim.Process { return &handover{Retries: retries} },
		Faults:     []sim.Fault{sim.Schedule{atMillis(50, sim.Ask{Node: 0, Operation: "transfer"})}},
		Properties: []sim.Property{p},
	}
}

func isHandedOver(v sim.View) bool {
	p, up := v.Process(1).(*handover)
	return up && p.Leads
}

func eventually(holds func(sim.View) bool) sim.Property {
	p := invariant(holds)
	p.Mode = sim.Eventually
	return p
}

func TestMinimizingKeepsARequestThatLivenessNeeds(t *testing.T) {
	o := HuntOptions{NoCrashes: true, Events: smallBudget}
	report := quickHunt(handovers(false, eventually(isHandedOver)), o)
	require.Regexp(t, `50ms +an operator sends n0`, report)
	require.Equal(t, 2, remaining(t, report), report)

	confirmed, _ := huntWith(handovers(true, eventually(isHandedOver)), o, reproOf(t, report))
	require.Empty(t, confirmed)
}

func TestMinimizingKeepsARequestThatAnInvariantNeeds(t *testing.T) {
	cfg := handovers(false, invariant(func(v sim.View) bool { return !v.Paused(0) || isHandedOver(v) }))
	cfg.Faults = append(cfg.Faults, sim.Schedule{atMillis(900, sim.Pause{Node: 0})})
	// Under NoPauses, the test's own pause would be dropped too. A bound on delays leaves out only those of the hunt.
	report := quickHunt(cfg, HuntOptions{NoCrashes: true, MaxDelay: time.Second})
	require.Contains(t, report, "an operator sends n0")
	require.Equal(t, 3, remaining(t, report), report)
}

func TestMinimizingKeepsACrashThatLivenessNeeds(t *testing.T) {
	cfg := counters(eventually(func(v sim.View) bool { return v.Incarnation(0) > 0 && v.Incarnation(1) == 0 }))
	cfg.Faults = []sim.Fault{sim.Schedule{atMillis(50, sim.Crash{Node: 0})}}
	report := quickHunt(cfg, HuntOptions{})
	require.Contains(t, report, "n0 crashes")
	require.Contains(t, report, "n1 crashes")
}

func TestMinimizingRemovesOwnActionsThatAreNotNeeded(t *testing.T) {
	cfg := counters(invariant(func(v sim.View) bool { return !v.Paused(1) }))
	cfg.Faults = []sim.Fault{sim.Schedule{
		atMillis(10, sim.Ask{Node: 0, Operation: "transfer"}),
		atMillis(20, sim.Pause{Node: 2}),
		atMillis(30, sim.Pause{Node: 1}),
	}}
	report := quickHunt(cfg, HuntOptions{NoCrashes: true})
	require.Equal(t, 1, remaining(t, report), report)
}
