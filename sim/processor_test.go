package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// onFirst gives a processor to node 0 only.
func onFirst(p sim.Processor) func(sim.NodeID) sim.Processor {
	return func(id sim.NodeID) sim.Processor {
		if id == 0 {
			return p
		}
		return nil
	}
}

// relay broadcasts each message that it receives.
var relay = acts{receive: func(env *sim.Env, _ sim.NodeID, m sim.Message) { env.Broadcast(m) }}

// busyWorld returns four nodes on an instant network. Node 0 runs p on a processor, and has been sent the messages.
func busyWorld(t *testing.T, p sim.Process, costs sim.FixedCosts, messages ...sim.Message) (*sim.World, *recording) {
	rec := &recording{}
	w := newWorld(t, sim.Config{Nodes: 4, New: cast(p), Network: sim.ConstantDelay(0), Disk: testDisk{latency: 5 * unit},
		Processor: onFirst(costs), Strict: true, Observers: []sim.Observer{rec}})
	require.NoError(t, w.RunUntil(0))
	for _, m := range messages {
		require.NoError(t, w.Inject(1, 0, m))
	}
	return w, rec
}

// onNode0 returns the events of some kinds on node 0.
func onNode0(rec *recording, kinds ...sim.Kind) (list []sim.Event) {
	for _, e := range rec.of(kinds...) {
		if e.Node == 0 {
			list = append(list, e)
		}
	}
	return list
}

func instants(units ...int) (list []sim.Time) {
	for _, n := range units {
		list = append(list, at(n))
	}
	return list
}

func usageOfFirst(w *sim.World) sim.Usage {
	usage, _ := w.View().Usage(0)
	return usage
}

func TestSendsLeaveInTurnBeforeTheNextEvent(t *testing.T) {
	w, rec := busyWorld(t, relay, sim.FixedCosts{Receive: 2 * unit, Send: unit}, "a", "b")
	require.NoError(t, w.Run().Err)
	require.Equal(t, instants(2, 7), times(onNode0(rec, sim.Deliver)))
	require.Equal(t, instants(3, 4, 5, 8, 9, 10), times(onNode0(rec, sim.Send)))
	second := onNode0(rec, sim.Deliver)[1]
	require.Equal(t, 5*unit, second.Waited)
	require.Equal(t, 2*unit, second.Worked)
	require.Equal(t, sim.Usage{Busy: 10 * unit, Handled: 2, Waited: float64(5 * unit)}, usageOfFirst(w))
	_, has := w.View().Usage(1)
	require.False(t, has)
}

func TestBytesTimersAndChargesTakeTime(t *testing.T) {
	p := acts{
		receive: func(env *sim.Env, from sim.NodeID, _ sim.Message) {
			env.After(0, nil)
			env.Send(from, "before")
			env.Charge(10 * unit)
			env.Send(from, "after")
		},
	}
	w, rec := busyWorld(t, p, sim.FixedCosts{Timer: 3 * unit, Byte: float64(unit) / sim.DefaultSize}, "a")
	require.NoError(t, w.Run().Err)
	require.Equal(t, "deliver n0 a; send n0 before; note n0 work 10ms; send n0 after; timeout n0",
		summary(onNode0(rec, sim.Deliver, sim.Send, sim.Note, sim.Timeout)))
	require.Equal(t, instants(1, 2, 12, 13, 16), times(onNode0(rec, sim.Deliver, sim.Send, sim.Note, sim.Timeout)))
}

func TestChargeWithoutAProcessorChangesNothing(t *testing.T) {
	digest := func(work time.Duration) uint64 {
		return run(t, sim.Config{Nodes: 2, New: each(acts{init: func(env *sim.Env) {
			env.Charge(work)
			env.Broadcast("m")
		}})}).Digest
	}
	require.Equal(t, digest(0), digest(unit))
}

func TestAFullQueueDropsOnlyMessagesFromOthers(t *testing.T) {
	w, rec := busyWorld(t, jobQueue, sim.FixedCosts{Receive: unit, Queue: 2}, "served", "waits", "waits too", "dropped")
	require.NoError(t, w.Inject(0, 0, "own"))
	result := w.Run()
	require.Equal(t, "note n0 served; note n0 waits; note n0 waits too; note n0 own", summary(rec.of(sim.Note)))
	require.EqualValues(t, 1, result.Stats.Dropped[sim.Overflow])
	require.EqualValues(t, 1, usageOfFirst(w).Dropped)
}

func TestSlowMultipliesTheCostsUntilItIsHealed(t *testing.T) {
	w, rec := busyWorld(t, relay, sim.FixedCosts{Receive: 2 * unit, Send: unit}, "a", "b")
	require.NoError(t, w.Act(sim.Slow{Node: 0, Factor: 10, Work: unit}))
	require.NoError(t, w.RunUntil(at(70)))
	require.NoError(t, w.Act(sim.Heal{}))
	require.NoError(t, w.Run().Err)
	require.Equal(t, instants(30, 71), times(onNode0(rec, sim.Deliver)), "half of the second cost was paid at the heal, which drops the added work")
	require.Equal(t, instants(40, 50, 60, 72, 73, 74), times(onNode0(rec, sim.Send)))
}

func TestAPauseSuspendsABroadcastAndACrashEndsIt(t *testing.T) {
	w, rec := busyWorld(t, relay, sim.FixedCosts{Send: 2 * unit}, "a", "b")
	for _, f := range []sim.At{
		{Time: at(3), Action: sim.Pause{}},
		{Time: at(13), Action: sim.Resume{}},
		{Time: at(15), Action: sim.Crash{}},
		{Time: at(20), Action: sim.Recover{}},
	} {
		require.NoError(t, w.RunUntil(f.Time))
		require.NoError(t, w.Act(f.Action))
	}
	result := w.Run()
	require.Equal(t, instants(2, 14), times(onNode0(rec, sim.Send)))
	require.EqualValues(t, 1, result.Stats.Unsent)
	require.EqualValues(t, 1, result.Stats.Dropped[sim.Dead])
	require.Equal(t, 5*unit, usageOfFirst(w).Busy)
}

func TestCrashDuringStillCutsABroadcastShort(t *testing.T) {
	w, rec := busyWorld(t, relay, sim.FixedCosts{Receive: unit, Send: unit}, "a")
	require.NoError(t, w.Act(sim.CrashDuring{Node: 0, After: 2}))
	require.NoError(t, w.Run().Err)
	require.Len(t, onNode0(rec, sim.Send), 2)
}

func TestSendsAfterAWriteAreWorkedOnOnceItIsDurable(t *testing.T) {
	p := acts{receive: func(env *sim.Env, _ sim.NodeID, m sim.Message) {
		env.Persist("x", m)
		env.Broadcast(m)
	}}
	w, rec := busyWorld(t, p, sim.FixedCosts{Receive: unit, Send: unit}, "a")
	require.NoError(t, w.Run().Err)
	require.Equal(t, instants(7, 8, 9), times(onNode0(rec, sim.Send)))
}

func TestStrictModeSeesAChangeWhileAMessageWaitsToLeave(t *testing.T) {
	p := acts{receive: func(env *sim.Env, from sim.NodeID, _ sim.Message) {
		m := []int{1}
		env.Send(from, m)
		m[0]++
	}}
	w, _ := busyWorld(t, p, sim.FixedCosts{Send: unit}, "a")
	require.ErrorContains(t, w.Run().Err, "was changed after it was sent")
}

func TestNegativeCostsAreRefused(t *testing.T) {
	_, err := sim.New(sim.Config{Nodes: 1, New: cast(), Processor: onFirst(sim.FixedCosts{Receive: -1, Queue: -1})})
	require.ErrorContains(t, err, "Config.Processor(n0): FixedCosts.Receive is -1ns, want 0 or more\nFixedCosts.Queue is -1")
	charges := acts{init: func(env *sim.Env) { env.Charge(-1) }}
	require.ErrorContains(t, run(t, sim.Config{Nodes: 1, New: each(charges)}).Err, "n0 charged -1ns of work, want 0 or more")
}

// wholeUnits is a processor whose jobs take 0, 1 or 2 units, so that they often end at the instant of a fault.
type wholeUnits struct{}

func (wholeUnits) Cost(_ sim.Job, r *sim.Rand) time.Duration { return unit * time.Duration(r.IntN(3)) }
func (wholeUnits) Capacity() int                             { return 3 }

// Under random faults, no slot leaks, jobs never overlap, and the run is the same in every mode of the engine.
func TestProcessorsUnderRandomFaults(t *testing.T) {
	trace := func(seed uint64, strict bool, change func(testing.TB, sim.Observer) func(int, *sim.World) *sim.World) []string {
		trial := newTrial(seed)
		var rec recording
		cfg := trial.config(&rec)
		cfg.Strict = strict
		cfg.Shuffle = seed%2 == 0
		cfg.Processor = func(sim.NodeID) sim.Processor { return wholeUnits{} }
		cfg.Faults = append(cfg.Faults, sim.Schedule{
			{Time: at(10), Action: sim.Slow{Name: "s", Node: 0, Factor: 3, Work: unit}},
			{Time: at(15), Action: sim.FullDisk{Name: "s", Node: 1}},
			{Time: at(40), Action: sim.Heal{Name: "s"}},
		})
		w := trial.drive(t, newWorld(t, cfg), change(t, &rec))
		require.NoError(t, sim.Audit(w), "seed %d", seed)
		requireOneJobAtATime(t, w, &rec)
		return rec.lines()
	}
	for seed := range long.Size[uint64](20, 1000) {
		want := trace(seed, false, changeover(-1))
		requireSame(t, int(seed), want, trace(seed, true, changeover(0)))
		requireSame(t, int(seed), want, trace(seed, true, forks(3)))
	}
}

func requireOneJobAtATime(t *testing.T, w *sim.World, rec *recording) {
	free := make([]sim.Time, w.View().Nodes())
	worked := make([]time.Duration, len(free))
	for _, e := range rec.events {
		if e.Worked == 0 {
			continue
		}
		if e.Waited < 0 || e.Time.Add(-e.Worked) < free[e.Node] {
			t.Fatalf("seed %d: %s waited %v and worked %v, after a job that ended at %v", w.View().Seed(), line(&e), e.Waited, e.Worked, free[e.Node])
		}
		free[e.Node] = e.Time
		worked[e.Node] += e.Worked
	}
	for id := range worked {
		usage, _ := w.View().Usage(sim.NodeID(id))
		require.GreaterOrEqual(t, usage.Busy, worked[id])
		require.GreaterOrEqual(t, usage.Queued, 0)
	}
}

func TestEveryNegativeCostIsRefused(t *testing.T) {
	for _, costs := range []sim.FixedCosts{{Receive: -1}, {Send: -1}, {Timer: -1}, {Byte: -1}, {Queue: -1}} {
		require.Error(t, costs.Validate(), "%+v", costs)
	}
}
