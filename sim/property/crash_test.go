package property_test

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/explore"
	"lightcone/sim/property"
)

// compacting has a log that may begin with a snapshot. It runs one step, 1 ms after the previous node.
type compacting struct {
	steps []step `explore:"-"` // by node

	first   uint64
	applied uint64 // the last index
	log     []string
}

type step func(*compacting, *sim.Env)

func (c *compacting) Init(env *sim.Env) {
	c.first = 1
	env.After(time.Duration(env.ID()+1)*time.Millisecond, nil)
}

func (c *compacting) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (c *compacting) Timeout(env *sim.Env, _ any)               { c.steps[env.ID()](c, env) }
func (c *compacting) Applied() (uint64, []string)               { return c.first, c.log[:c.applied+1-c.first] }

// applies returns a step that applies each entry, and then stores it.
func applies(entries ...string) step {
	return func(c *compacting, env *sim.Env) {
		for _, entry := range entries {
			c.log = append(c.log, entry)
			c.applied++
			env.Persist("last", entry)
		}
	}
}

func twoLogs(steps ...step) sim.Config {
	return sim.Config{
		Nodes:      2,
		New:        func(sim.NodeID) sim.Process { return &compacting{steps: steps} },
		Properties: []sim.Property{property.LogsAgree((*compacting).Applied)},
	}
}

// interrupting runs a world in which n0 crashes after some effects.
func interrupting(cfg sim.Config, effects int) *sim.Result {
	cfg.Faults = []sim.Fault{sim.Schedule{{Time: 1, Action: sim.CrashDuring{Node: 0, After: effects}}}}
	return run(cfg)
}

func searchWithACrash(t *testing.T, cfg sim.Config) *explore.Result {
	r, err := explore.Search(cfg, explore.Options{Untimed: true, Budget: explore.Budget{Crashes: 1}, Bounds: explore.Bounds{Timeouts: 3}})
	require.NoError(t, err)
	return r
}

func TestLogsAgreeSeesAnInterruptedHandler(t *testing.T) {
	cfg := twoLogs(applies("a", "b", "c"), applies("a", "x"))
	require.NoError(t, interrupting(cfg, 0).Err, "n0 has applied only the first entry")
	for effects := 1; effects <= 3; effects++ {
		r := interrupting(cfg, effects)
		require.Equal(t, `n1 applied "x" at index 2, but n0 applied "b" there at 1ms`, r.Properties[0].Detail)
	}
}

func TestLogsAgreeFailsInTheInterruptedHandler(t *testing.T) {
	cfg := twoLogs(applies("a"), applies("x", "y"))
	cfg.Faults = []sim.Fault{sim.Schedule{{Time: 1, Action: sim.CrashDuring{Node: 1}}}}
	r := run(cfg)
	require.Equal(t, sim.Violation, r.Verdict)
	require.Equal(t, 2*ms, r.Now)
}

// Each incarnation applies an entry of its own, unless an earlier one has finished. Only a crash inside the handler shows that.
func TestUntimedSearchSeesAnInterruptedLog(t *testing.T) {
	appliesOnce := func(c *compacting, env *sim.Env) {
		if _, isDone := env.Recall("done"); isDone {
			return
		}
		applies([]string{"a", "b"}[env.Incarnation()], "c")(c, env)
		env.Persist("done", true)
	}
	cfg := twoLogs(appliesOnce, applies())
	r, err := explore.Search(cfg, explore.Options{
		Untimed: true, Write: &explore.Window{}, Budget: explore.Budget{Crashes: 1}, Bounds: explore.Bounds{Timeouts: 3},
	})
	require.NoError(t, err)
	require.ErrorContains(t, r.Err(), `n0 applied "b" at index 1`)
	require.NotContains(t, r.Err().Error(), "did not cover")
}

func TestLogsAgreeIgnoresAHalfInstalledSnapshot(t *testing.T) {
	// Together, the changes install a snapshot of "a" and "b", and apply "c".
	changes := []func(*compacting){
		func(c *compacting) { c.first = 3 },
		func(c *compacting) { c.applied = 3 },
		func(c *compacting) { c.log = []string{"c"} },
	}
	for _, order := range [][]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		installs := func(c *compacting, env *sim.Env) {
			applies("a")(c, env)
			c.log = append(c.log, "uncommitted", "uncommitted")
			for _, i := range order {
				changes[i](c)
				env.Persist("snapshot", i)
			}
		}
		cfg := twoLogs(installs, applies("a", "b", "c"))
		for effects := range 5 {
			require.NoError(t, interrupting(cfg, effects).Err, "order %v, %d effects", order, effects)
		}
		require.NoError(t, searchWithACrash(t, cfg).Err(), "order %v", order)
	}
}

// With a hash of the state machine as the only entry, the index and the hash change at different times.
func TestLogsAgreeIgnoresAStateWithoutItsIndex(t *testing.T) {
	changesState := func(c *compacting, env *sim.Env) {
		c.log = []string{"after"}
		env.Send(env.ID(), "reply")
		c.applied++
	}
	cfg := twoLogs(changesState, changesState)
	cfg.Properties = []sim.Property{property.LogsAgree(func(c *compacting) (uint64, []int) { return c.applied, []int{len(c.log)} })}
	for effects := range 2 {
		require.NoError(t, interrupting(cfg, effects).Err)
	}
}

func TestLogsAgreeFindsAnOverwrittenEntryAtACrash(t *testing.T) {
	const crashAt = 5000 * ms
	play := func(victim int, faults ...sim.At) *sim.Result {
		return run(sim.Config{
			Nodes:      2,
			New:        func(sim.NodeID) sim.Process { return &overwriter{victim: victim, length: 1000} },
			Faults:     []sim.Fault{sim.Schedule(faults)},
			Properties: []sim.Property{property.LogsAgree((*overwriter).Applied)},
		})
	}
	crash := sim.At{Time: crashAt, Action: sim.Crash{Node: 1}}
	restart := sim.At{Time: crashAt + ms, Action: sim.Recover{Node: 1}}
	require.NoError(t, play(-1, crash, restart).Err)
	for _, victim := range []int{0, 501} {
		r := play(victim, crash, restart)
		require.ErrorContains(t, r.Err, "n1 applied -1 at index")
		require.Equal(t, crashAt, r.Now)
	}
}

// After its crash point, the handler compacts a long log in place.
func TestLogsAgreeIgnoresACompactionAfterTheCrashPoint(t *testing.T) {
	var entries []string
	for letter := range rune(100) {
		entries = append(entries, string('A'+letter))
	}
	compacts := func(c *compacting, env *sim.Env) {
		applies(entries...)(c, env)
		c.log = slices.Delete(c.log, 0, 10)
		c.first += 10
	}
	require.NoError(t, interrupting(twoLogs(compacts, applies(entries...)), 90).Err)
}

// locking holds a lock during its handler. Its state is the lock or leads to it.
type locking[S any] struct {
	state S
	lock  func(*S) *sync.Mutex
	log   []int
}

func (l *locking[S]) Init(env *sim.Env)                         { env.After(time.Millisecond, nil) }
func (l *locking[S]) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func (l *locking[S]) Timeout(env *sim.Env, _ any) {
	l.lock(&l.state).Lock()
	defer l.lock(&l.state).Unlock()
	l.log = append(l.log, 1)
	env.Broadcast("applied")
}

func requireNoDeadlock[S any](t *testing.T, newState func() S, lock func(*S) *sync.Mutex) {
	applied := func(l *locking[S]) (uint64, []int) {
		if !lock(&l.state).TryLock() {
			t.Error("applied would wait for the handler's lock")
			return 0, nil
		}
		defer lock(&l.state).Unlock()
		return 0, l.log
	}
	cfg := sim.Config{
		Nodes:      3,
		New:        func(sim.NodeID) sim.Process { return &locking[S]{state: newState(), lock: lock} },
		Properties: []sim.Property{property.LogsAgree(applied)},
	}
	r := interrupting(cfg, 0)
	require.NoError(t, r.Err)
	require.EqualValues(t, 1, r.Stats.Crashes)
}

func TestLogsAgreeDoesNotWaitForTheLockOfAnInterruptedHandler(t *testing.T) {
	type store struct{ mu sync.Mutex }
	common := &store{}
	requireNoDeadlock(t, func() store { return store{} }, func(s *store) *sync.Mutex { return &s.mu })
	requireNoDeadlock(t, func() *store { return common }, func(s **store) *sync.Mutex { return &(*s).mu })
	requireNoDeadlock(t, func() any { return &store{} }, func(s *any) *sync.Mutex { return &(*s).(*store).mu })
}
