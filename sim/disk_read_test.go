package sim_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// afterRestart runs write, crashes the node before the writes are durable, and runs read after the restart.
func afterRestart(t *testing.T, fate sim.WriteFate, write, read func(*sim.Env)) *sim.Result {
	p := acts{init: func(env *sim.Env) {
		if env.Incarnation() == 0 {
			write(env)
		} else {
			read(env)
		}
	}}
	return newWorld(t, sim.Config{
		Nodes:  1,
		New:    each(p),
		Disk:   testDisk{latency: 2 * unit, fate: fate},
		Faults: []sim.Fault{sim.Schedule{{Time: at(1), Action: sim.Crash{}}, {Time: at(3), Action: sim.Recover{}}}},
	}).Run()
}

func TestTypedRecall(t *testing.T) {
	write := func(env *sim.Env) { env.Persist("term", 7) }
	var got string
	read := func(env *sim.Env) { got = fmt.Sprint(sim.Recall[int](env, "term")) }

	require.NoError(t, afterRestart(t, sim.WriteKept, write, read).Err)
	require.Equal(t, "7 true", got)
	require.NoError(t, afterRestart(t, sim.WriteGone, write, read).Err)
	require.Equal(t, "0 false", got)

	require.ErrorContains(t, afterRestart(t, sim.WriteTorn, write, read).Err, `the value under "term" is torn`)
	readOther := func(env *sim.Env) { sim.Recall[uint64](env, "term") }
	require.ErrorContains(t, afterRestart(t, sim.WriteKept, write, readOther).Err, `under "term" has type int, want uint64`)
}

func TestKeysAreThoseThatRecallFinds(t *testing.T) {
	var before, after []string
	write := func(env *sim.Env) {
		require.Empty(t, env.Keys())
		for _, key := range []string{"c", "a", "b", "a"} {
			env.Persist(key, key)
		}
		env.Persist("b", nil)
		before = env.Keys()
	}
	read := func(env *sim.Env) { after = env.Keys() }
	for fate, want := range map[sim.WriteFate][]string{sim.WriteKept: {"a", "c"}, sim.WriteGone: nil, sim.WriteTorn: {"a", "b", "c"}} {
		require.NoError(t, afterRestart(t, fate, write, read).Err)
		require.Equal(t, []string{"a", "c"}, before, "writes in flight count")
		require.ElementsMatch(t, want, after, fate)
	}
}

func TestUnitsAgreeWithPackageTime(t *testing.T) {
	require.Equal(t,
		[]time.Duration{time.Microsecond, time.Millisecond, time.Second, time.Minute, time.Hour},
		[]time.Duration{sim.Microsecond, sim.Millisecond, sim.Second, sim.Minute, sim.Hour})
}
