package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// writeThenBarrier returns a process that writes at 1 and 2 units. At 3 units, it sends one message before a barrier and one after.
func writeThenBarrier() acts {
	return acts{
		init: func(env *sim.Env) {
			for i := 1; i <= 3 && env.Incarnation() == 0; i++ {
				env.After(time.Duration(i)*unit, i)
			}
		},
		timeout: func(env *sim.Env, tag any) {
			if tag != 3 {
				env.Persist("k", tag)
				return
			}
			env.Send(1, "before")
			env.Barrier()
			env.Send(1, "after")
		},
	}
}

// fasterLater takes 8 units for the value 1, and one unit for any other.
type fasterLater struct{ testDisk }

func (fasterLater) Latency(_ sim.Time, _ sim.NodeID, _ string, value any, _ *sim.Rand) time.Duration {
	if value == 1 {
		return 8 * unit
	}
	return unit
}

func TestBarrierHoldsMessagesUntilEarlierWritesAreDurable(t *testing.T) {
	const never = -1
	disk := testDisk{latency: 5 * unit}
	fullFrom := func(start sim.Time) sim.Schedule {
		return sim.Schedule{{Time: start, Action: sim.FullDisk{Name: "full"}}, {Time: at(20), Action: sim.Heal{}}}
	}
	crash := sim.Schedule{{Time: at(4), Action: sim.Crash{}}, {Time: at(5), Action: sim.Recover{}}}
	for name, tt := range map[string]struct {
		disk   sim.Disk
		faults sim.Schedule
		leaves int // when the message after the barrier is sent
	}{
		"no disk":                     {nil, nil, 3},
		"nothing in flight":           {testDisk{latency: unit / 2}, nil, 3},
		"parallel syncs":              {disk, nil, 2 + 5},
		"serial syncs":                {syncingDisk{sim.LatentDisk{Min: 5 * unit}, sim.SyncSerial}, nil, 1 + 5 + 5},
		"group commit":                {syncingDisk{sim.LatentDisk{Min: 5 * unit}, sim.SyncGroup}, nil, 1 + 5 + 5},
		"the first write is slower":   {fasterLater{}, nil, 1 + 8},
		"slow disk":                   {disk, sim.Schedule{{Action: sim.SlowDisk{Name: "slow", Factor: 3}}}, 2 + 3*5},
		"full before the writes":      {disk, fullFrom(0), 20 + 5},
		"full between the writes":     {disk, fullFrom(at(3) / 2), 20 + 5},
		"full after the writes":       {disk, fullFrom(at(5) / 2), 2 + 5},
		"full without a disk model":   {nil, fullFrom(0), 20},
		"writes are lost in silence":  {disk, sim.Schedule{{Action: sim.LoseWrites{Name: "lose", P: 1}}}, 2 + 5},
		"crash":                       {disk, crash, never},
		"crash that keeps the writes": {testDisk{5 * unit, sim.WriteKept}, crash, never},
		"crash on a full disk":        {disk, append(fullFrom(0)[:1], crash...), never},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := sim.Config{Nodes: 2, New: cast(writeThenBarrier()), Disk: tt.disk, Faults: []sim.Fault{tt.faults}, Strict: true}
			w := newWorld(t, cfg)
			require.NoError(t, w.RunUntil(at(3)-1))
			sent := map[sim.Message]sim.Time{}
			w.Observe(sim.ObserverFunc(func(e *sim.Event) {
				if e.Kind == sim.Send {
					sent[e.Value] = e.Time
				}
			}))
			require.NoError(t, w.RunUntil(at(100)))

			want := map[sim.Message]sim.Time{"before": at(3)}
			if tt.leaves != never {
				want["after"] = at(tt.leaves)
			}
			require.Equal(t, want, sent)
		})
	}
}

func TestMessageBehindABarrierStillNeedsTheProcessor(t *testing.T) {
	var rec recording
	run(t, sim.Config{
		Nodes:     2,
		New:       cast(writeThenBarrier()),
		Disk:      testDisk{latency: 5 * unit},
		Processor: onFirst(sim.FixedCosts{Send: unit}),
		Observers: []sim.Observer{&rec},
	})
	sends := rec.of(sim.Send)
	require.Equal(t, instants(3+1, 2+5+1), []sim.Time{sends[0].Time, sends[1].Time})
}

func TestBarrierWithoutWritesInFlightKeepsTheDigest(t *testing.T) {
	digest := func(barrier func(*sim.Env)) uint64 {
		p := acts{
			init: func(env *sim.Env) { env.After(unit, nil) },
			timeout: func(env *sim.Env, _ any) {
				barrier(env)
				env.Send(1, "first")
				env.Send(1, "second")
			},
		}
		crash := sim.Schedule{{Time: at(1) / 2, Action: sim.CrashDuring{After: 1}}}
		return run(t, sim.Config{Nodes: 2, New: cast(p), Disk: testDisk{latency: unit}, Faults: []sim.Fault{crash}}).Digest
	}
	require.Equal(t, digest(func(*sim.Env) {}), digest((*sim.Env).Barrier))
}

func TestSyncingCountsEarlierWritesAfterABarrier(t *testing.T) {
	var syncing []bool
	p := acts{
		init: func(env *sim.Env) {
			env.Persist("k", "v")
			env.After(unit, nil)
			env.After(3*unit, nil)
		},
		timeout: func(env *sim.Env, _ any) {
			syncing = append(syncing, env.Syncing())
			env.Barrier()
			syncing = append(syncing, env.Syncing())
		},
	}
	run(t, sim.Config{Nodes: 1, New: each(p), Disk: testDisk{latency: 2 * unit}})
	require.Equal(t, []bool{false, true, false, false}, syncing)
}

func TestSoloReportsABarrierAmongTheEffects(t *testing.T) {
	p := acts{init: func(env *sim.Env) {
		env.Send(1, "before")
		env.Barrier()
		env.Send(1, "after")
	}}
	solo, err := sim.NewSolo(sim.Config{Nodes: 2, New: each(p)}, 0)
	require.NoError(t, err)
	require.Equal(t, []sim.Effect{
		{Kind: sim.Send, To: 1, Value: "before"},
		{Kind: sim.Durable, To: sim.Nobody},
		{Kind: sim.Send, To: 1, Value: "after"},
	}, solo.Start(0, nil, sim.Choices{}).Effects)

	solo.Quiet(true)
	require.Empty(t, solo.Start(0, nil, sim.Choices{}).Effects)
}

func TestMessagesWaitForTheWriteBeforeThem(t *testing.T) {
	p := acts{init: func(env *sim.Env) {
		env.Send(1, "before")
		env.Persist("k", 1)
		env.Send(1, "after one")
		env.SendWords(1, sim.Words{A: 1})
		env.Persist("k", 2)
		env.Send(1, "after two")
	}}
	for _, strict := range []bool{false, true} {
		var rec recording
		run(t, sim.Config{Nodes: 2, New: cast(p), Disk: testDisk{latency: 3 * unit}, Network: sim.ConstantDelay(unit), Strict: strict, Observers: []sim.Observer{&rec}})
		require.Equal(t, "send n0 before; persist n0 1; persist n0 2; durable n0 1; send n0 after one; send n0 {1 0 0}; durable n0 2; send n0 after two",
			summary(rec.of(sim.Send, sim.Persist, sim.Durable)), "in the order of the calls")
		require.Equal(t, []sim.Time{0, at(3), at(3), at(3)}, times(rec.of(sim.Send)))
		require.Equal(t, []sim.Time{at(1), at(4), at(4), at(4)}, times(rec.of(sim.Deliver)))
	}
}

func TestMessagesWaitingForAWriteDieWithTheirSender(t *testing.T) {
	for _, recovers := range []bool{false, true} {
		var rec recording
		p := acts{init: func(env *sim.Env) {
			if env.Incarnation() == 0 {
				env.Persist("k", 1)
				env.Send(1, "promise")
			}
		}}
		plan := sim.Schedule{{Time: at(1), Action: sim.Crash{}}}
		if recovers {
			plan = append(plan, sim.At{Time: at(2), Action: sim.Recover{}})
		}
		r := run(t, sim.Config{Nodes: 2, New: cast(p), Disk: testDisk{3 * unit, sim.WriteKept}, Faults: []sim.Fault{plan}, Observers: []sim.Observer{&rec}})
		require.Empty(t, rec.of(sim.Send))
		require.Equal(t, uint64(1), r.Stats.Unsent)
		require.Zero(t, r.Stats.Sent)
	}
}

// A zero-latency write is not durable yet if it is queued behind a write that completes at the same instant, so the
// message that follows it must wait too.
func TestMessagesWaitForAWriteThatQueues(t *testing.T) {
	var rec recording
	disk := latencies(func(key string, _ any) time.Duration {
		if key == "slow" {
			return 3 * unit
		}
		return 0
	})
	p := acts{
		init: func(env *sim.Env) {
			env.After(3*unit, nil) // due when the write completes, but scheduled earlier
			env.Persist("slow", 1)
		},
		timeout: func(env *sim.Env, _ any) {
			env.Persist("fast", 2)
			env.Send(1, "promise")
		},
	}
	run(t, sim.Config{Nodes: 2, New: cast(p), Disk: disk, Observers: []sim.Observer{&rec}})
	require.Equal(t, "persist n0 1; persist n0 2; durable n0 1; durable n0 2; send n0 promise", summary(rec.of(sim.Persist, sim.Durable, sim.Send)))
}
