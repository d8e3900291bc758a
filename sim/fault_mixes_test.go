package sim_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// ticking returns a process that calls f once per period, n times, with the number of the call.
func ticking(period time.Duration, n int, f func(env *sim.Env, k int)) acts {
	return acts{
		init: func(env *sim.Env) { env.After(period, 1) },
		timeout: func(env *sim.Env, tag any) {
			k := tag.(int)
			f(env, k)
			if k < n {
				env.After(period, k+1)
			}
		},
	}
}

func persistTick(env *sim.Env, k int) { env.Persist("k", k) }
func sendTick(env *sim.Env, k int)    { env.Send(1, k) }

// underFaults runs two nodes until nothing is left to do, and returns the events.
func underFaults(t *testing.T, cfg sim.Config, faults ...sim.At) *recording {
	t.Helper()
	rec := &recording{}
	cfg.Nodes = 2
	cfg.Faults = []sim.Fault{sim.Schedule(faults)}
	cfg.Observers = []sim.Observer{rec}
	require.NoError(t, run(t, cfg).Err)
	return rec
}

func after(units int, a sim.Action) sim.At { return sim.At{Time: at(units), Action: a} }

func deliveredTicks(rec *recording) (ticks []int) {
	for _, e := range rec.of(sim.Deliver) {
		ticks = append(ticks, e.Value.(int))
	}
	return ticks
}

func TestFactorsOfSlowAndSlowDiskMultiplyOnce(t *testing.T) {
	cfg := sim.Config{New: cast(ticking(100*unit, 1, persistTick)), Disk: sim.LatentDisk{Min: unit}}
	rec := underFaults(t, cfg,
		after(0, sim.SlowDisk{Name: "a", Factor: 2}), after(0, sim.Slow{Name: "b", Factor: 10}), after(0, sim.SlowDisk{Name: "c", Factor: 3}))
	require.Equal(t, []sim.Time{at(100 + 2*10*3)}, times(rec.of(sim.Durable)))
}

// crashOnDrop is a trigger that crashes n0 when a message is dropped.
type crashOnDrop struct{}

func (a crashOnDrop) Apply(c *sim.Control)               { c.Arm(a) }
func (crashOnDrop) String() string                       { return "crash on a drop" }
func (crashOnDrop) Wants(k sim.Kind) bool                { return k == sim.Drop }
func (crashOnDrop) Fire(sim.View, *sim.Event) sim.Action { return sim.Crash{Node: 0} }
func (a crashOnDrop) CloneTrigger() sim.Trigger          { return a }

func TestTriggerActsOnADropAtArrival(t *testing.T) {
	rec := underFaults(t, sim.Config{New: cast(ticking(10*unit, 1, sendTick))}, after(0, sim.Crash{Node: 1}), after(0, crashOnDrop{}))
	require.Equal(t, []sim.Time{0, at(11)}, times(rec.of(sim.Crashed)))
}

func TestRepairCancelsACrashThatHasNotFired(t *testing.T) {
	p := ticking(30*unit, 1, func(env *sim.Env, _ int) { env.Note("tick") })
	rec := underFaults(t, sim.Config{New: cast(p)}, after(10, sim.CrashDuring{}), after(20, sim.Recover{}))
	require.Empty(t, rec.of(sim.Crashed))
	require.Len(t, rec.of(sim.Note), 1)
}

// behind is a clock that starts below zero.
type behind time.Duration

func (c behind) Read(t sim.Time) sim.Local { return sim.Local(t) - sim.Local(c) }
func (c behind) When(l sim.Local) sim.Time { return sim.Time(l) + sim.Time(c) }

func TestDriftOfAClockBelowZeroKeepsItsTimers(t *testing.T) {
	cfg := sim.Config{
		New:   cast(ticking(3000*unit, 1, func(*sim.Env, int) {})),
		Clock: func(sim.NodeID, *sim.Rand) sim.Clock { return behind(5 * time.Second) },
	}
	rec := underFaults(t, cfg, after(1000, sim.Drift{Name: "d", PPM: 1}), after(2000, sim.Heal{Name: "d"}))
	require.Equal(t, []sim.Time{at(3000).Add(-time.Microsecond)}, times(rec.of(sim.Timeout)), "1 ppm for a second")
}

func TestFIFOHoldsWhateverDelaysAMessage(t *testing.T) {
	const messages = 16
	everyOtherWrites := func(env *sim.Env, k int) {
		if k%2 == 1 {
			persistTick(env, k)
		}
		sendTick(env, k)
	}
	for name, c := range map[string]struct {
		disk   sim.Disk
		faults []sim.At
	}{
		"pause":     {faults: []sim.At{after(100, sim.Pause{Node: 1}), after(150, sim.Resume{Node: 1})}},
		"slow":      {faults: []sim.At{after(100, sim.Slow{Name: "f", Node: 1, Factor: 100, Work: unit}), after(150, sim.Heal{})}},
		"disturb":   {faults: []sim.At{after(15, sim.Disturb{Name: "f", Delay: 50 * unit}), after(35, sim.Heal{})}},
		"disk":      {disk: sim.LatentDisk{Min: 25 * unit}},
		"full disk": {faults: []sim.At{after(15, sim.FullDisk{Name: "f"}), after(75, sim.Heal{})}},
		"slow syncs": {
			disk:   syncingDisk{sim.LatentDisk{Min: 25 * unit}, sim.SyncSerial},
			faults: []sim.At{after(55, sim.SlowDisk{Name: "f", Factor: 9}), after(95, sim.Heal{})},
		},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := sim.Config{New: cast(ticking(10*unit, messages, everyOtherWrites)), Network: sim.ConstantDelay(10 * unit), Disk: c.disk}
			require.False(t, slices.IsSorted(deliveredTicks(underFaults(t, cfg, c.faults...))), "without FIFO")
			cfg.FIFO = true
			ticks := deliveredTicks(underFaults(t, cfg, c.faults...))
			require.Len(t, ticks, messages)
			require.IsIncreasing(t, ticks)
		})
	}
}

func TestFIFOLinksOfALargeWorldAreIndependent(t *testing.T) {
	var rec recording
	sender := acts{init: func(env *sim.Env) {
		env.Persist("k", 1)
		env.Send(99, 1)
		env.After(unit, nil)
	}, timeout: func(env *sim.Env, _ any) {
		env.Send(99, 2)
		env.Send(98, 3)
	}}
	run(t, sim.Config{Nodes: 100, New: cast(sender), Disk: sim.LatentDisk{Min: 10 * unit}, FIFO: true, Observers: []sim.Observer{&rec}})
	require.Equal(t, []int{3, 1, 2}, deliveredTicks(&rec))
}

func TestFIFOHoldsAmongSimultaneousEvents(t *testing.T) {
	inPairs := func(env *sim.Env, k int) {
		sendTick(env, 2*k)
		sendTick(env, 2*k+1)
	}
	slow := after(0, sim.Slow{Name: "s", Node: 1, Factor: 1, Work: 2 * unit})
	// A schedule queues each action after the previous one, so the idle step moves the next action among the events of its instant.
	for idle := range 8 {
		for later := idle; later < 10; later++ {
			for _, fault := range []sim.Action{sim.Heal{}, sim.Pause{Node: 1}} {
				for delay := range 3 {
					cfg := sim.Config{New: cast(ticking(unit, 8, inPairs)), Network: sim.ConstantDelay(time.Duration(delay) * unit), FIFO: true}
					rec := underFaults(t, cfg, slow, after(idle, sim.StepWall{By: 1}), after(later, fault), after(later+2, sim.Resume{Node: 1}))
					require.IsIncreasing(t, deliveredTicks(rec), "idle at %d, %v at %d, delay %d", idle, fault, later, delay)
				}
			}
		}
	}

	toItself := acts{init: func(env *sim.Env) {
		for k := range 8 {
			env.Send(0, k)
		}
	}}
	require.IsIncreasing(t, deliveredTicks(underFaults(t, sim.Config{New: cast(toItself), FIFO: true, Shuffle: true})))
}

func TestFIFOHoldsUnderRandomFaultsAtFewInstants(t *testing.T) {
	for seed := range uint64(long.Size(200, 20_000)) {
		r := sim.NewRand(seed, sim.ForStudy)
		var faults []sim.At
		for units := 0; units < 12; units += r.IntN(2) {
			choices := []sim.Action{
				sim.Slow{Name: "s", Node: 1, Factor: 1, Work: unit}, sim.Heal{}, sim.Pause{Node: 1}, sim.Resume{Node: 1}, sim.StepWall{By: 1},
			}
			faults = append(faults, after(units, choices[r.IntN(len(choices))]))
		}
		faults = append(faults, after(12, sim.Resume{Node: 1}))
		inPairs := ticking(unit, 8, func(env *sim.Env, k int) {
			sendTick(env, 2*k)
			sendTick(env, 2*k+1)
		})
		cfg := sim.Config{New: cast(inPairs), Network: sim.ConstantDelay(time.Duration(r.IntN(3)) * unit), FIFO: true}
		ticks := deliveredTicks(underFaults(t, cfg, faults...))
		require.Len(t, ticks, 16, "seed %d", seed)
		require.IsIncreasing(t, ticks, "seed %d", seed)
	}
}

func TestFIFOHoldsIfTheBacklogGrowsBetweenTwoArrivals(t *testing.T) {
	// At 6, the job of the first message ends, the third arrives, the heal releases the second, and the fourth arrives.
	arrivals := []int{1, 2, 6, 6}
	net := routed(func(p *sim.Packet) []sim.Copy { return []sim.Copy{{Delay: at(arrivals[p.K-1]).Sub(p.Now)}} })
	cfg := sim.Config{New: cast(ticking(unit, 4, sendTick)), Network: net, FIFO: true}
	rec := underFaults(t, cfg, after(0, sim.Slow{Name: "s", Node: 1, Factor: 1, Work: 5 * unit}),
		sim.At{Time: at(3) + 1, Action: sim.StepWall{By: 1}}, after(6, sim.Heal{}))
	require.Equal(t, []int{1, 2, 3, 4}, deliveredTicks(rec))
}

func TestFIFOHoldsInARadixHeap(t *testing.T) {
	sleeper := acts{init: func(env *sim.Env) {
		for range 70_000 {
			env.After(time.Hour, nil)
		}
	}}
	cfg := sim.Config{New: cast(ticking(10*unit, 16, sendTick), sleeper), Network: sim.ConstantDelay(10 * unit), FIFO: true, Until: at(200)}
	ticks := deliveredTicks(underFaults(t, cfg, after(100, sim.Pause{Node: 1}), after(150, sim.Resume{Node: 1})))
	require.Len(t, ticks, 16)
	require.IsIncreasing(t, ticks)
}

func TestFIFOLinkDoesNotWaitForMessagesThatDiedWithTheirSender(t *testing.T) {
	p := acts{init: func(env *sim.Env) {
		if env.Incarnation() == 0 {
			env.Persist("k", 1)
		}
		sendTick(env, env.Incarnation())
	}}
	cfg := sim.Config{New: cast(p), Disk: sim.LatentDisk{Min: 100 * unit}, FIFO: true}
	rec := underFaults(t, cfg, after(10, sim.Crash{}), after(20, sim.Recover{}))
	require.Equal(t, []sim.Time{at(20)}, times(rec.of(sim.Send)))
}

func TestStrictModeWatchesAMessageWhoseSyncWasMoved(t *testing.T) {
	m := []int{1}
	p := ticking(unit, 9, func(env *sim.Env, k int) {
		if k <= 2 {
			persistTick(env, k)
		}
		switch k {
		case 2:
			env.Send(1, m)
		case 9:
			m[0]++
		}
	})
	r := run(t, sim.Config{
		Nodes: 2, New: cast(p), Strict: true, Disk: syncingDisk{sim.LatentDisk{Min: 10 * unit}, sim.SyncSerial},
		Faults: []sim.Fault{sim.Schedule{after(5, sim.SlowDisk{Name: "f", Factor: 2})}},
	})
	require.ErrorContains(t, r.Err, "was changed after it was sent")
}

func TestFIFOHoldsIfTheDiskFillsTwice(t *testing.T) {
	p := ticking(2*unit, 3, func(env *sim.Env, k int) {
		switch k {
		case 1:
			persistTick(env, k)
		case 3:
			env.Barrier()
		}
		sendTick(env, k)
	})
	full := sim.FullDisk{Name: "f"}
	rec := underFaults(t, sim.Config{New: cast(p), Disk: sim.LatentDisk{Min: 5 * unit}, FIFO: true},
		after(0, full), after(3, sim.Heal{}), after(3, full), after(30, sim.Heal{}))
	require.Equal(t, []int{1, 2, 3}, deliveredTicks(rec))
	require.Equal(t, []sim.Time{at(8), at(8), at(8)}, times(rec.of(sim.Send)))
}

func TestSerialDiskSyncsEachHandlerAfterItWasFull(t *testing.T) {
	cfg := sim.Config{New: cast(ticking(10*unit, 100, persistTick)), Disk: syncingDisk{sim.LatentDisk{Min: 4 * unit}, sim.SyncSerial}}
	rec := underFaults(t, cfg, after(0, sim.FullDisk{Name: "f"}), after(2000, sim.Heal{Name: "f"}))
	require.Equal(t, at(2000+100*4), rec.of(sim.Durable)[99].Time)
}

func TestSlowDiskEndsWithItsFault(t *testing.T) {
	const factor, writes = 100, 300
	slowFrom, slowUntil := at(1005), at(2005)
	// With 70,000 idle timers, the event queue is a radix heap.
	for _, idleTimers := range []int{0, 70_000} {
		for _, latency := range []int{4, 12} { // the disk keeps up, or has a backlog when the fault begins
			t.Run(fmt.Sprint(idleTimers, " timers, latency ", latency), func(t *testing.T) {
				writer := ticking(10*unit, writes, func(env *sim.Env, k int) {
					persistTick(env, k)
					sendTick(env, k)
				})
				sleeper := acts{init: func(env *sim.Env) {
					for range idleTimers {
						env.After(time.Hour, nil)
					}
				}}
				var durable, sent []sim.Time
				record := sim.ObserverFunc(func(e *sim.Event) {
					switch e.Kind {
					case sim.Durable:
						durable = append(durable, e.Time)
					case sim.Send:
						sent = append(sent, e.Time)
					}
				})
				run(t, sim.Config{
					Nodes: 2, New: cast(writer, sleeper), Until: at(60_000), Strict: true, Observers: []sim.Observer{record},
					Disk:   syncingDisk{sim.LatentDisk{Min: time.Duration(latency) * unit}, sim.SyncSerial},
					Faults: []sim.Fault{sim.Schedule{{Time: slowFrom, Action: sim.SlowDisk{Name: "f", Factor: factor}}, {Time: slowUntil, Action: sim.Heal{}}}},
				})

				// Lindley's recursion, in which a sync is slow if it begins during the fault.
				var want []sim.Time
				var end sim.Time
				for k := 1; k <= writes; k++ {
					begin := max(at(10*k), end)
					end = begin + at(latency)
					if slowFrom <= begin && begin < slowUntil {
						end = begin + at(factor*latency)
					}
					want = append(want, end)
				}
				require.Equal(t, want, durable)
				require.Equal(t, want, sent)
			})
		}
	}
}

func TestHeldMessageKeepsTheLiesOfItsSending(t *testing.T) {
	cfg := sim.Config{New: cast(ticking(10*unit, 1, sendTick)), Liars: map[string]sim.Liar{"silent": silent}}
	hold, release := after(0, sim.Hold{Name: "h"}), after(30, sim.Heal{Name: "h"})
	lie := sim.Lie{Name: "l", How: "silent"}
	require.Len(t, deliveredTicks(underFaults(t, cfg, hold, after(20, lie), release)), 1, "it was sent before the lie")
	require.Empty(t, deliveredTicks(underFaults(t, cfg, hold, after(5, lie), after(20, sim.Heal{Name: "l"}), release)), "it was sent during the lie")
}

func TestClockFaultDoesNotMoveTheFailureDetector(t *testing.T) {
	watcher := monitor{acts{
		init:    func(env *sim.Env) { env.After(700*unit, sim.Down{Node: 1}) }, // its own timer, which does move
		timeout: func(env *sim.Env, _ any) { env.Note(env.Failed(1)) },
	}}
	cfg := sim.Config{New: cast(watcher), FailStop: &sim.FailStop{Within: 1000 * unit}}
	notes := underFaults(t, cfg, after(100, sim.Crash{Node: 1}), after(200, sim.StepClock{By: 300 * unit})).of(sim.Note)
	require.Equal(t, []sim.Time{at(400), at(1100)}, times(notes))
	require.Equal(t, true, notes[1].Value)
}

func TestEndOfASecondSlowLeavesTheFirst(t *testing.T) {
	cfg := sim.Config{
		New:       cast(acts{init: func(env *sim.Env) { env.Send(1, 1) }}),
		Processor: func(sim.NodeID) sim.Processor { return sim.FixedCosts{Receive: 10 * unit} },
	}
	rec := underFaults(t, cfg,
		after(0, sim.Slow{Name: "a", Node: 1, Factor: 2, Work: 10 * unit}),
		after(0, sim.Slow{Name: "b", Node: 1, Factor: 5}),
		after(11, sim.Heal{Name: "b"}))
	// The job arrives at 1, and has 20 units of work. It does one by 11, and the other 19 at half speed.
	require.Equal(t, []sim.Time{at(11 + 2*19)}, times(rec.of(sim.Deliver)))
}

func TestHandlerWithoutAWriteIsNotSyncingOnAProcessor(t *testing.T) {
	p := ticking(unit, 2, func(env *sim.Env, k int) {
		if k == 1 {
			persistTick(env, k)
		}
		env.Note(env.Syncing())
	})
	cfg := sim.Config{New: cast(p), Disk: sim.LatentDisk{Min: 10 * unit}, Processor: func(sim.NodeID) sim.Processor { return sim.FixedCosts{} }}
	require.Equal(t, "note n0 true; note n0 false", summary(underFaults(t, cfg).of(sim.Note)))
}

// The remaining tests pin behavior that is surprising, and that the doc comments state.

func TestTimersThatAClockStepPassesAreSimultaneous(t *testing.T) {
	p := acts{init: func(env *sim.Env) {
		env.After(time.Second, nil)
		env.After(2*time.Second, nil)
	}}
	rec := underFaults(t, sim.Config{New: cast(p), Shuffle: true}, after(1, sim.StepClock{By: time.Minute}))
	require.Equal(t, []sim.Time{at(1), at(1)}, times(rec.of(sim.Timeout)))
}

func TestOnlyAProcessorKeepsBackTheMessagesOfAPausedNode(t *testing.T) {
	p := ticking(10*unit, 1, func(env *sim.Env, k int) {
		persistTick(env, k)
		sendTick(env, k)
	})
	cfg := sim.Config{New: cast(p), Disk: sim.LatentDisk{Min: 100 * unit}}
	pause := []sim.At{after(11, sim.Pause{}), after(500, sim.Resume{})}
	require.Equal(t, []sim.Time{at(110)}, times(underFaults(t, cfg, pause...).of(sim.Send)))
	cfg.Processor = func(sim.NodeID) sim.Processor { return sim.FixedCosts{} }
	require.Equal(t, []sim.Time{at(500)}, times(underFaults(t, cfg, pause...).of(sim.Send)))
}

func TestLiarSeesWordsOnlyBoxed(t *testing.T) {
	var seen sim.Packet
	spy := teller(func(p *sim.Packet, r *sim.Rand) []sim.Told {
		seen = *p
		return truth(p, r)
	})
	p := ticking(unit, 1, func(env *sim.Env, _ int) { env.SendWords(1, sim.Words{A: 7}) })
	underFaults(t, sim.Config{New: cast(p), Liars: map[string]sim.Liar{"spy": spy}}, after(0, sim.Lie{Name: "l", How: "spy"}))
	require.Equal(t, sim.Words{A: 7}, seen.Message)
	require.Nil(t, seen.Words)
}

func TestBothSidesOfAHoldOrBlockAreValidated(t *testing.T) {
	valid, missing := []sim.NodeID{0}, []sim.NodeID{2}
	for _, a := range []sim.Condition{
		sim.Hold{From: missing, To: valid}, sim.Hold{From: valid, To: missing}, sim.Block{From: missing, To: valid}, sim.Block{From: valid, To: missing},
	} {
		require.Error(t, a.Validate(2), a)
		require.NoError(t, a.Validate(3), a)
	}
}

func TestPauseAtTheEndOfAJobDoesNotRepeatItsWork(t *testing.T) {
	cfg := sim.Config{
		New:       cast(acts{init: func(env *sim.Env) { env.Send(1, 1) }}),
		Processor: func(sim.NodeID) sim.Processor { return sim.FixedCosts{Receive: unit} },
	}
	// The idle step puts the pause between the end of the job, at 1 + 1 + 2, and its handler.
	rec := underFaults(t, cfg, after(0, sim.Slow{Name: "s", Node: 1, Factor: 1, Work: 2 * unit}),
		after(2, sim.StepWall{By: 1}), after(4, sim.Pause{Node: 1}), after(10, sim.Resume{Node: 1}))
	require.Equal(t, []sim.Time{at(10)}, times(rec.of(sim.Deliver)))
}

func TestStrictModeWatchesEveryCopyOfAMessage(t *testing.T) {
	sender := acts{init: func(env *sim.Env) { env.Send(1, []int{1}) }}
	changer := acts{receive: func(_ *sim.Env, _ sim.NodeID, m sim.Message) { m.([]int)[0]++ }}
	for _, altered := range []sim.Message{nil, []int{2}} {
		twice := routed(func(*sim.Packet) []sim.Copy {
			return []sim.Copy{{Delay: unit, Altered: altered}, {Delay: 2 * unit, Altered: altered}}
		})
		r := run(t, sim.Config{Nodes: 2, New: cast(sender, changer), Network: twice, Strict: true})
		require.ErrorContains(t, r.Err, "was changed after it was sent", altered)
	}
}
