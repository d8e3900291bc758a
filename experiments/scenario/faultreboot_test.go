package scenario

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/caveats"
	"lightcone/models/fault"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// restartReadings runs a plan, and returns the reading of the monotonic clock at each restart, as a share of the true time.
// Without a reboot, that is 1.
func restartReadings(t *testing.T, p *Plan) (shares []float64) {
	t.Helper()
	for _, e := range executed(t, p).Trace.Whole() {
		if e.Kind == sim.Recovered {
			shares = append(shares, float64(e.Local)/float64(e.Time))
		}
	}
	return shares
}

const threeRafts = "protocol: raft\nnodes: 3\nduration: 3s\n"

func TestRebootResetsTheClock(t *testing.T) {
	for name, c := range map[string]struct {
		faults  string
		reboots []bool // by restart
	}{
		"no key":            {"[{kind: crash, node: 1, at: 1s, for: 1s}]", []bool{false}},
		"false":             {"[{kind: crash, node: 1, at: 1s, for: 1s, reboot: false}]", []bool{false}},
		"true":              {"[{kind: crash, node: 1, at: 1s, for: 1s, reboot: true}]", []bool{true}},
		"no length":         {"[{kind: crash, node: 1, at: 1s, for: 0s, reboot: 100%}]", []bool{true}},
		"short form":        {"[{crash: 1, at: 1s, for: 1s, reboot: 1}]", []bool{true}},
		"effect":            {"[{kind: crash, node: 1, at: 1s, for: 1s, effect: 0, reboot: true}]", []bool{true}},
		"role":              {"[{kind: crash, node: leader, at: 1s, for: 1s, reboot: true}]", []bool{true}},
		"role with effect":  {"[{kind: crash, node: leader, at: 1s, for: 1s, effect: 1, reboot: true}]", []bool{true}},
		"recover":           {"[{kind: crash, node: 1, at: 1s, reboot: true}, {kind: recover, node: 1, at: 2s}]", []bool{true}},
		"early recover":     {"[{kind: crash, node: 1, at: 1s, for: 1s, reboot: true}, {kind: recover, node: 1, at: 1.1s}]", []bool{true}},
		"recover of a role": {"[{kind: crash, node: leader, at: 2s, reboot: true}, {kind: recover, node: leader, at: 2.1s}]", []bool{true}},
		"longer crash":      {"[{kind: crash, node: 1, at: 1s, for: 100ms, reboot: true}, {kind: crash, node: 1, at: 500ms, for: 2s}]", []bool{true}},
		"other node":        {"[{kind: crash, node: 1, at: 1s, for: 1s, reboot: true}, {kind: crash, node: 2, at: 1s, for: 1.5s}]", []bool{true, false}},
		"skipped by the budget": {
			"[{kind: crash, node: 0, at: 1s, for: 200ms}, {kind: crash, node: 1, at: 1.1s, for: 1s, reboot: true}, {kind: crash, node: 1, at: 1.5s, for: 1s}]\nbudget: {f: 1}",
			[]bool{false, false}},
	} {
		t.Run(name, func(t *testing.T) {
			shares := restartReadings(t, planned(t, threeRafts+"faults: "+c.faults))
			require.Len(t, shares, len(c.reboots))
			for i, share := range shares {
				if c.reboots[i] {
					require.Less(t, share, 1.0/16)
				} else {
					require.Equal(t, 1.0, share)
				}
			}
		})
	}
}

func TestRebootsKeepTheOtherFaults(t *testing.T) {
	const faults = "budget: {f: 2}\nfaults:\n- {kind: pause, up: exponential(mean=1s), down: 10ms}\n- {kind: crash, up: exponential(mean=200ms), down: 20ms"
	plain := planOf(t, faults+"}").Faults
	var others fault.Plan
	var resets, restarts float64
	booting := map[time.Duration]bool{}
	resetAt := map[sim.NodeID]sim.Time{}
	for _, e := range planOf(t, faults+", reboot: 30%}").Faults {
		switch a := e.Action.(type) {
		case sim.ResetClock:
			resets++
			resetAt[a.Node] = e.Time
			continue
		case sim.Recover:
			restarts++
			if at, ok := resetAt[a.Node]; ok {
				booting[e.Time.Sub(at)] = true
				delete(resetAt, a.Node)
			}
		}
		others = append(others, e)
	}
	require.Equal(t, plain, others)
	require.InDelta(t, 0.3, resets/restarts, 4*math.Sqrt(0.3*0.7/restarts))
	require.Greater(t, float64(len(booting)), 0.9*resets, "incarnations must not repeat each other's readings")
}

// A repro holds the text of the plan, or the faults as they have happened.
func TestRebootsOfARoleReplay(t *testing.T) {
	const text = threeRafts + "faults: [{kind: crash, node: leader, up: 600ms, down: 100ms, reboot: 50%}]"
	p := planned(t, text)
	want := restartReadings(t, p)
	require.Contains(t, p.Faults.String(), " rebooting\n")
	for _, faults := range []fault.Plan{p.Faults, p.Happened()} {
		parsed, err := fault.ParsePlan(faults.String())
		require.NoError(t, err)
		require.Equal(t, faults, parsed)

		again := planned(t, text)
		again.Faults = parsed
		again.schedule()
		require.Equal(t, want, restartReadings(t, again))
	}
}

func TestRebootBreaksOnlyItsOwnAssumption(t *testing.T) {
	breaches := func(excluded declare.Failures, reboot string) (n int) {
		raft, _ := known.protocol("raft")
		build := raft.Build
		raft.Build = func(params any, nodes int) (declare.Instance, error) {
			in, err := build(params, nodes)
			in.Assumes = declare.Benign(excluded)
			return in, err
		}
		catalog, err := NewCatalog([]declare.Protocol{raft}, nil)
		require.NoError(t, err)
		s, err := catalog.Read("a.yaml", []byte(threeRafts+"faults: [{kind: crash, nodes: [0, 1, 2], at: 1s, for: 1s, reboot: "+reboot+"}]"))
		require.NoError(t, err)
		p, err := s.Plan(1)
		require.NoError(t, err)
		for _, note := range executed(t, p).ClassifiedNotes() {
			if note.Topic == caveats.OutsideAssumptions {
				n++
			}
		}
		return n
	}
	require.Equal(t, 1, breaches(declare.Reboots, "true"))
	require.Zero(t, breaches(declare.Reboots, "false"))
	require.Zero(t, breaches(declare.Drift, "true"))
}

func TestCrashOfClientsHitsOneAtRandom(t *testing.T) {
	const random = "up: exponential(mean=10ms), down: 1ms"
	for _, target := range []string{"kind: crash, nodes: clients", "kind: crash, nodes: [clients]", "kind: crash, node: clients", "crash: clients"} {
		// The server that is down uses up the budget.
		text := threeRafts + "clients: {count: 2}\nbudget: {f: 1}\nfaults: [{kind: crash, node: 0, at: 0s}, {" + target + ", " + random + "}]"
		crashes := map[sim.NodeID]int{}
		for _, e := range planned(t, text, "nodes=5").Faults[1:] {
			if crash, ok := e.Action.(sim.Crash); ok {
				crashes[crash.Node]++
			}
		}
		require.Len(t, crashes, 2, target)
		const each = 3000.0 / 11 / 2
		require.InDelta(t, each, crashes[5], 4*math.Sqrt(each), target)
		require.InDelta(t, each, crashes[6], 4*math.Sqrt(each), target)
	}

	s := scenarioOf(t, threeRafts+"clients: {count: 2}\nfaults: [{crash: clients, at: 1s, for: 1s}]")
	plans := map[string]bool{}
	for seed := range uint64(20) {
		plan, err := s.DrawFaults(seed)
		require.NoError(t, err)
		plans[plan.String()] = true
	}
	require.Equal(t, map[string]bool{"1s crash n3\n2s recover n3\n": true, "1s crash n4\n2s recover n4\n": true}, plans)
}

func TestInvalidRebootsAndClientsAreRefused(t *testing.T) {
	const clients = "\nclients: {count: 2}"
	for faults, place := range map[string]string{
		"[{kind: pause, node: 0, at: 1s, reboot: true}]":                 "reboot",
		"[{kind: crash, node: 0, at: 1s, reboot: 150%}]":                 "reboot",
		"[{kind: crash, nodes: clients, at: 1s}]":                        "nodes",
		"[{kind: pause, nodes: clients, at: 1s}]" + clients:              "nodes",
		"[{kind: crash, nodes: [0, clients], at: 1s}]" + clients:         "nodes",
		"[{kind: crash, nodes: clients, at: 1s, stagger: 1s}]" + clients: "stagger",
	} {
		_, err := known.Read("a.yaml", []byte(threeRafts+"faults: "+faults))
		require.ErrorContains(t, err, "faults[0]."+place, faults)
		require.Equal(t, 1, strings.Count(err.Error(), "a.yaml:"), err)
	}
}
