package sim_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// testDisk gives every write the same latency and the same fate.
type testDisk struct {
	latency time.Duration
	fate    sim.WriteFate
}

func (d testDisk) Latency(sim.Time, sim.NodeID, string, any, *sim.Rand) time.Duration {
	return d.latency
}
func (d testDisk) Fate(sim.NodeID, string, any, *sim.Rand) sim.WriteFate { return d.fate }

func TestPersistIsRecalledAtOnceAndDurableLater(t *testing.T) {
	var rec recording
	recall := func(env *sim.Env) {
		v, ok := env.Recall("k")
		env.Notef("%v %v", v, ok)
	}
	p := acts{
		init: func(env *sim.Env) {
			recall(env)
			env.Persist("k", "v")
			recall(env)
			env.After(3*unit, "overwrite")
		},
		timeout: func(env *sim.Env, tag any) {
			env.Persist("k", "w")
			env.Persist("k", nil)
			recall(env)
		},
	}
	w := newWorld(t, sim.Config{Nodes: 1, New: each(p), Disk: testDisk{latency: 2 * unit}, Observers: []sim.Observer{&rec}})
	durable := func(until sim.Time) string {
		require.NoError(t, w.RunUntil(until))
		v, ok := w.View().Durable(0, "k")
		return fmt.Sprintf("%v %v", v, ok)
	}
	require.Equal(t, "<nil> false", durable(at(1)))
	require.Equal(t, "v true", durable(at(2)))
	require.Equal(t, "v true", durable(at(4)))
	require.Equal(t, "<nil> false", durable(at(5)), "a nil value removes")
	require.Equal(t, "note n0 <nil> false; persist n0 v; note n0 v true; durable n0 v; persist n0 w; persist n0; note n0 <nil> false; durable n0 w; durable n0",
		summary(rec.of(sim.Persist, sim.Durable, sim.Note)))
}

func times(events []sim.Event) (list []sim.Time) {
	for _, e := range events {
		list = append(list, e.Time)
	}
	return list
}

// latencies adapts a latency function to the Disk interface. A crash loses every write in flight.
type latencies func(key string, value any) time.Duration

func (f latencies) Latency(_ sim.Time, _ sim.NodeID, key string, value any, _ *sim.Rand) time.Duration {
	return f(key, value)
}
func (latencies) Fate(sim.NodeID, string, any, *sim.Rand) sim.WriteFate { return sim.WriteGone }

// drawing is a Disk that records its random draws.
type drawing struct{ drawn []uint64 }

func (d *drawing) Latency(_ sim.Time, _ sim.NodeID, _ string, _ any, r *sim.Rand) time.Duration {
	d.drawn = append(d.drawn, r.Uint64())
	return 5 * unit
}

func (d *drawing) Fate(_ sim.NodeID, _ string, _ any, r *sim.Rand) sim.WriteFate {
	d.drawn = append(d.drawn, r.Uint64())
	return sim.WriteGone
}

func unique(list []uint64) map[uint64]bool {
	set := map[uint64]bool{}
	for _, x := range list {
		set[x] = true
	}
	return set
}

func TestLatentDisk(t *testing.T) {
	d := sim.LatentDisk{Min: 2, Max: 6, Torn: .25, Kept: .5}
	latencies, fates := make([]int, 5), map[sim.WriteFate]float64{}
	r := sim.NewRand(1)
	const n = 20_000
	for range n {
		latencies[d.Latency(0, 0, "", nil, &r)-2]++
		fates[d.Fate(0, "", nil, &r)]++
	}
	requireUniform(t, latencies)
	// Torn is sampled first and Kept applies to the rest, so the probabilities are 1/4, 3/4*1/2 and 3/8. The standard
	// deviation of each fraction is at most .5/sqrt(n) = .0035.
	require.InDelta(t, .25, fates[sim.WriteTorn]/n, .018)
	require.InDelta(t, .375, fates[sim.WriteKept]/n, .018)
	require.InDelta(t, .375, fates[sim.WriteGone]/n, .018)
	require.Zero(t, sim.LatentDisk{}.Latency(0, 0, "", nil, &r))
	require.Equal(t, time.Duration(4), sim.LatentDisk{Min: 4}.Latency(0, 0, "", nil, &r))
}

type syncingDisk struct {
	sim.LatentDisk
	mode sim.SyncMode
}

func (d syncingDisk) Syncs() sim.SyncMode { return d.mode }

// twoWrites persists two keys in one handler, for each message.
type twoWrites struct{}

func (twoWrites) Init(*sim.Env)         {}
func (twoWrites) Timeout(*sim.Env, any) {}
func (twoWrites) Receive(env *sim.Env, _ sim.NodeID, _ sim.Message) {
	env.Persist("a", 1)
	env.Persist("b", 1)
}

// Handlers write at 1, 2, 3 and 6 ms, and a sync takes 4 ms.
func TestSyncModes(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		mode   sim.SyncMode
		faults sim.Schedule
		want   []time.Duration // when the second write of each handler is durable, in ms
	}{
		"parallel": {sim.SyncParallel, nil, []time.Duration{1 + 4, 2 + 4, 3 + 4, 6 + 4}},
		"serial":   {sim.SyncSerial, nil, []time.Duration{1 + 4, 1 + 2*4, 1 + 3*4, 1 + 4*4}},
		"group":    {sim.SyncGroup, nil, []time.Duration{1 + 4, 1 + 2*4, 1 + 2*4, 1 + 3*4}},
		"a slow disk stretches each sync, and not the wait again": {sim.SyncSerial,
			sim.Schedule{{Action: sim.SlowDisk{Factor: 2}}}, []time.Duration{1 + 8, 1 + 2*8, 1 + 3*8, 1 + 4*8}},
		"a crash empties the queue": {sim.SyncGroup,
			sim.Schedule{{Time: sim.Time(4 * ms), Action: sim.Crash{}}, {Time: sim.Time(4 * ms), Action: sim.Recover{}}}, []time.Duration{6 + 4}},
	} {
		var got []time.Duration
		w, err := sim.New(sim.Config{
			Nodes:   2,
			New:     func(sim.NodeID) sim.Process { return twoWrites{} },
			Network: sim.ConstantDelay(ms),
			Disk:    syncingDisk{sim.LatentDisk{Min: 4 * ms}, c.mode},
			Faults:  []sim.Fault{c.faults},
			Observers: []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
				if e.Kind == sim.Durable && e.Text == "b" {
					got = append(got, time.Duration(e.Time)/ms)
				}
			})},
		})
		require.NoError(t, err)
		for _, at := range []time.Duration{1, 2, 3, 6} {
			require.NoError(t, w.RunUntil(sim.Time((at-1)*ms)))
			require.NoError(t, w.Inject(1, 0, "write"))
		}
		require.NoError(t, w.Run().Err)
		require.Equal(t, c.want, got, name)
	}
}

func TestOnlyAnAcknowledgedWriteCountsAsLostData(t *testing.T) {
	lostData := func(latency time.Duration, faults ...sim.At) bool {
		schedule := append(sim.Schedule(faults), after(5, sim.Crash{}))
		w := newWorld(t, sim.Config{Nodes: 1, New: cast(ticking(unit, 1, persistTick)), Disk: sim.LatentDisk{Min: latency}, Faults: []sim.Fault{schedule}})
		w.Run()
		return w.View().LostData(0)
	}
	require.False(t, lostData(unit), "it was durable")
	require.False(t, lostData(10*unit), "it was in flight")
	require.True(t, lostData(unit, after(0, sim.LoseWrites{Name: "f", P: 1})))
	require.True(t, lostData(unit, after(0, sim.TearWrites{Name: "f", P: 1})))
}

func TestTearOfAnAcknowledgedWriteDoesNotDependOnTheDiskModel(t *testing.T) {
	writer := ticking(unit, 1, func(env *sim.Env, _ int) { env.Persist("k", string(make([]byte, 10_000))) })
	remains := func(disk sim.Disk) any {
		faults := sim.Schedule{after(0, sim.TearWrites{Name: "f", P: 1}), after(5, sim.Crash{})}
		w := newWorld(t, sim.Config{Nodes: 1, New: cast(writer), Disk: disk, Faults: []sim.Fault{faults}})
		w.Run()
		v, _ := w.View().Durable(0, "k")
		return len(v.(sim.Torn).Have.(string))
	}
	require.Equal(t, remains(nil), remains(sim.LatentDisk{Kept: 0.5, Torn: 0.5}))
}

func TestKeysWithEqualHashesStayApart(t *testing.T) {
	p := acts{init: func(env *sim.Env) {
		env.Persist("k", 1)
		_, exists := env.Recall("\x00k") // a short key is hashed as a number, so a leading zero changes nothing
		require.False(t, exists)
	}}
	require.NoError(t, run(t, sim.Config{Nodes: 1, New: cast(p)}).Err)
}

func TestStrictModeHashesPersistedValues(t *testing.T) {
	content := func(v int) uint64 {
		return run(t, sim.Config{Nodes: 1, Strict: true, New: cast(acts{init: func(env *sim.Env) { env.Persist("k", v) }})}).Content
	}
	require.NotEqual(t, content(1), content(2))
}
