package tests

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/models/fault"
	"lightcone/sim"
)

const oneIdleNode = "protocol: idle\nnodes: 1\nduration: 100h\navailability: {works: n0}\n"

func TestOverlappingFaultsKeepTheirDowntime(t *testing.T) {
	const (
		longCrash = "{kind: crash, node: 0, at: 10h, for: 50h}"
		longPause = "{kind: pause, node: 0, at: 10h, for: 50h}"
		reboot    = "{kind: crash, node: 0, at: 20h, for: 1h}"
		longLog   = `{kind: crash, trace: "node,from,to\n0,10h,60h\n"}`
	)
	for _, c := range []struct {
		name      string
		faults    []string
		hoursDown float64
	}{
		{"nested crash", []string{longCrash, reboot}, 50},
		{"crash in a pause", []string{longPause, reboot}, 50},
		{"maintenance in a log", []string{longLog, reboot}, 50},
		{"back to back", []string{"{kind: crash, node: 0, at: 30h, for: 40h}", "{kind: crash, node: 0, at: 10h, for: 20h}"}, 40 + 20},
		{"pause in a crash", []string{"{kind: crash, node: 0, at: 10h, for: 20h}", "{kind: pause, node: 0, at: 20h, for: 40h}"}, 60 - 10},
		{"lost disk and restarts", []string{"{kind: disk-lost, node: 0, at: 12h, for: 48h}", "{kind: crash, node: 0, at: 5h, every: 10h, for: 1h}"}, 48 + 5},
		{"stop and random crashes", []string{"{kind: stop, node: 0, at: 10h}", "{kind: crash, node: 0, up: 19h, down: 1h}"}, 100 - 10},

		{"recover ends all crashes", []string{longCrash, longLog, "{kind: stop, node: 0, at: 12h}", "{kind: recover, node: 0, at: 15h}"}, 15 - 10},
		{"resume ends all pauses", []string{longPause, "{kind: pause, node: 0, at: 12h}", "{kind: resume, node: 0, at: 15h}"}, 15 - 10},
		{"recover ends no pause", []string{longPause, reboot, "{kind: recover, node: 0, at: 20h30m}"}, 50},
		{"crash after a recover", []string{longCrash, "{kind: recover, node: 0, at: 15h}", "{kind: crash, node: 0, at: 50h, for: 30h}"}, 5 + 30},
		{"logged crash after a recover", []string{longLog, "{kind: recover, node: 0, at: 15h}", `{kind: crash, trace: "node,from,to\n0,20h,30h\n"}`}, 5 + 10},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := notedRun(t, oneIdleNode+"faults: ["+strings.Join(c.faults, ", ")+"]")
			require.InDelta(t, 1-c.hoursDown/100, metricOf(o, result.ByTimeName).Value, 1e-9)
		})
	}
}

func TestFaultThatTheBudgetSkipsEndsNoOther(t *testing.T) {
	const faults = `
budget: {f: 1}
faults:
  - {kind: crash, node: 1, at: 10h, for: 10h}
  - {kind: crash, node: 0, at: 15h, for: 15h}
  - {kind: crash, node: 0, at: 25h, for: 25h}`
	o := notedRun(t, oneIdleNode+faults, "nodes=2")
	require.InDelta(t, 1-25.0/100, metricOf(o, result.ByTimeName).Value, 1e-9)
}

// The downtime with a fixed crash and random ones is the union of the two, since neither changes the other's times.
func TestRandomRepairDoesNotEndAFixedCrash(t *testing.T) {
	const random = "faults: [{kind: crash, node: 0, up: exponential(mean=9h), down: exponential(mean=1h)}"
	from := sim.Time(10 * time.Hour)
	to := sim.Time(60 * time.Hour)
	end := sim.Time(100 * time.Hour)
	alone := notedRun(t, oneIdleNode+random+"]").Plan.Faults
	inside := alone.Down(0, to) - alone.Down(0, from)
	require.Positive(t, inside)
	want := alone.Down(0, end) - inside + to.Sub(from)

	o := notedRun(t, oneIdleNode+random+", {kind: crash, node: 0, at: 10h, for: 50h}]")
	require.InDelta(t, 1-want.Hours()/100, metricOf(o, result.ByTimeName).Value, 1e-9)
}

// lifeEvents is an observer that lists the crashes and restarts of a run as the entries of a plan.
type lifeEvents []sim.At

func (l *lifeEvents) Observe(e *sim.Event) {
	switch e.Kind {
	case sim.Crashed:
		*l = append(*l, sim.At{Time: e.Time, Action: sim.Crash{Node: e.Node}})
	case sim.Recovered:
		*l = append(*l, sim.At{Time: e.Time, Action: sim.Recover{Node: e.Node}})
	}
}

func TestCrashOfARoleOutlastsRandomRepairs(t *testing.T) {
	const text = "protocol: raft\nnodes: 3\nduration: 20s\nfaults: [{kind: crash, node: leader, at: 2s}, {kind: crash, mtbf: 3s, mttr: 200ms}"
	for _, c := range []struct {
		name, more string
		restart    time.Duration // of the leader that has crashed; 0 if it stays down
	}{
		{"for good", "]", 0},
		{"until a recover of the node", ", {kind: recover, nodes: [0, 1, 2], at: 15s}]", 15 * time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			plan := notedPlan(t, text+c.more)
			var events lifeEvents
			var hit sim.Event
			plan.Config.Observers = append(plan.Config.Observers, &events, sim.ObserverFunc(func(e *sim.Event) {
				if _, isPick := e.Action().(sim.Picked); isPick {
					hit = *e
				}
			}))
			_, err := plan.Execute(scenario.Execution{})
			require.NoError(t, err)

			var restart time.Duration
			for _, e := range events {
				if e.Time > hit.Time && e.Action == (sim.Recover{Node: hit.Node}) && restart == 0 {
					restart = time.Duration(e.Time)
				}
			}
			require.Equal(t, c.restart, restart)

			end := plan.Config.Until
			require.Equal(t, fault.Plan(events).Intervals(3, end), plan.Happened().Intervals(3, end), "the reported faults are those of the run")
		})
	}
}

func TestCrashOfASiteOutlastsRandomRepairs(t *testing.T) {
	const text = "protocol: idle\nsites: {east: 2, west: 1}\nrtt: 30ms\nduration: 1000h\nfailures: {server: 1h/99h}\n"
	o := notedRun(t, text+"faults: [{crash: east, at: 10h, for: 500h}]")
	// Two of the three servers are down for half of the run. Otherwise each is down for 1 % of the time.
	require.InDelta(t, 2*0.5+(3-2*0.5)*0.01, metricOf(o, "mean nodes down").Value, 0.02)
}

func TestSetupGivesALateStartOfTheMeasurement(t *testing.T) {
	for sets, want := range map[string]string{
		"": "1m",
		"duration=40s params.election-timeout=5s": "40s; measured from 20s",
		"warm-up=30s":              "1m; measured from 30s",
		"availability.warm-up=30s": "1m; availability measured from 30s",
	} {
		s := starterWith(t, "raft", strings.Fields(sets)...)
		line := scenario.SetupLines(s.Setup())[0]
		require.True(t, strings.HasSuffix(line, want), line)
	}
}

func TestOnlyOneOutageIsCalledTheLongest(t *testing.T) {
	o := storeRun(t, "raft", 1, "network=partial(gst=20s)", "duration=21s")
	require.Greater(t, len(o.Outages().Stalls), 1)
	for _, stall := range o.Outages().Stalls {
		require.Less(t, stall.Length().Seconds(), metricOf(o, result.LongestName).Value)
	}
	require.Contains(t, joinedNotes(o), "the service stalled")
	require.NotContains(t, joinedNotes(o), "the longest of")
}
