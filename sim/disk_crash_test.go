package sim_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestWhatACrashMakesOfWritesInFlight(t *testing.T) {
	for _, tt := range []struct {
		fate sim.WriteFate
		old  any // the value that is already durable
		new  any // the value in flight
		want func(v any, ok bool) bool
	}{
		{sim.WriteGone, "old", "new", func(v any, ok bool) bool { return v == "old" && ok }},
		{sim.WriteGone, nil, "new", func(v any, ok bool) bool { return !ok }},
		{sim.WriteKept, "old", "new", func(v any, ok bool) bool { return v == "new" && ok }},
		{sim.WriteKept, "old", nil, func(v any, ok bool) bool { return !ok }},
		{sim.WriteTorn, "old", "new", func(v any, ok bool) bool {
			have := v.(sim.Torn).Have.(string)
			return ok && have == "new"[:len(have)]
		}},
		{sim.WriteTorn, "old", []byte("new"), func(v any, ok bool) bool {
			have := v.(sim.Torn).Have.([]byte)
			return ok && string(have) == "new"[:len(have)] && cap(have) == len(have)
		}},
		{sim.WriteTorn, "old", 7, func(v any, ok bool) bool { return ok && v == sim.Torn{} }},
		{sim.WriteTorn, "old", nil, func(v any, ok bool) bool { return ok && v == sim.Torn{} }},
	} {
		t.Run(fmt.Sprint(tt.fate, " ", tt.old, " ", tt.new), func(t *testing.T) {
			var recalled any
			var ok bool
			p := acts{
				init: func(env *sim.Env) {
					if env.Incarnation() > 0 {
						recalled, ok = env.Recall("k")
						return
					}
					env.Persist("k", tt.old)
					env.After(5*unit, nil)
				},
				timeout: func(env *sim.Env, _ any) { env.Persist("k", tt.new) },
			}
			plan := sim.Schedule{{Time: at(6), Action: sim.Crash{}}, {Time: at(20), Action: sim.Recover{}}}
			run(t, sim.Config{Nodes: 1, New: each(p), Disk: testDisk{2 * unit, tt.fate}, Faults: []sim.Fault{plan}})
			require.True(t, tt.want(recalled, ok), "%#v %v", recalled, ok)
		})
	}
}

func TestTornStringsHaveEveryLength(t *testing.T) {
	lengths := map[int]bool{}
	for seed := range uint64(60) {
		p := acts{init: func(env *sim.Env) {
			if env.Incarnation() == 0 {
				env.Persist("k", "abc")
				return
			}
			v, _ := env.Recall("k")
			lengths[len(v.(sim.Torn).Have.(string))] = true
		}}
		plan := sim.Schedule{{Time: 1, Action: sim.Crash{}}, {Time: 2, Action: sim.Recover{}}}
		run(t, sim.Config{Seed: seed, Nodes: 1, New: each(p), Disk: testDisk{unit, sim.WriteTorn}, Faults: []sim.Fault{plan}})
	}
	require.Len(t, lengths, 4, "0 to 3 bytes")
}

// Writes that a crash has resolved do not affect later writes, which neither queue behind them nor complete at their
// times.
func TestWritesAfterACrashAreApartFromThoseBefore(t *testing.T) {
	p := acts{init: func(env *sim.Env) { env.Persist("k", env.Incarnation()) }}
	plan := sim.Schedule{{Time: at(1), Action: sim.Crash{}}, {Time: at(2), Action: sim.Recover{}}}
	for _, second := range []int{1, 30} {
		var rec recording
		latency := func(_ string, incarnation any) time.Duration {
			return unit * time.Duration([]int{10, second}[incarnation.(int)])
		}
		run(t, sim.Config{Nodes: 1, New: each(p), Disk: latencies(latency), Faults: []sim.Fault{plan}, Observers: []sim.Observer{&rec}})
		require.Equal(t, []sim.Time{at(2 + second)}, times(rec.of(sim.Durable)))
	}
}

// A write's fate is sampled independently of its latency, so slow writes are not torn more often than fast ones.
func TestAWritesFateIsDrawnApartFromItsLatency(t *testing.T) {
	d := &drawing{}
	p := acts{init: func(env *sim.Env) {
		if env.Incarnation() == 0 {
			env.Persist("a", 1)
			env.Persist("b", 2)
		}
	}}
	plan := sim.Schedule{{Time: at(1), Action: sim.Crash{}}}
	run(t, sim.Config{Nodes: 2, New: each(p), Disk: d, Faults: []sim.Fault{plan}})
	require.Len(t, d.drawn, 4+2, "four writes, two of them in flight on the node that crashed")
	require.Len(t, unique(d.drawn), 4+2)
}
