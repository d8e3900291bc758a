package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// dicer notes a random number every second, and notes each request that it receives.
type dicer struct{}

func (dicer) Init(env *sim.Env)                                 { env.After(time.Second, nil) }
func (dicer) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) { env.Note(m) }
func (d dicer) Timeout(env *sim.Env, _ any) {
	env.Note(env.Rand().Uint64())
	d.Init(env)
}

func (dicer) Request(operation string, _ []sim.NodeID) sim.Message {
	if operation == "nonsense" {
		return nil
	}
	return operation
}

func notesOfADicer(t *testing.T, until time.Duration, faults ...sim.At) (notes []any) {
	w, err := sim.New(sim.Config{Seed: 5, Nodes: 1, Until: sim.Time(until), New: func(sim.NodeID) sim.Process { return dicer{} },
		Faults: []sim.Fault{sim.Schedule(faults)},
		Observers: []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
			if e.Kind == sim.Note {
				notes = append(notes, e.Value)
			}
		})}})
	require.NoError(t, err)
	r := w.Run()
	require.NoError(t, r.Err)
	require.EqualValues(t, 5, r.Seed)
	return notes
}

func TestReseedKeepsThePast(t *testing.T) {
	branch := func(seed uint64) []any {
		return notesOfADicer(t, 3*time.Second, sim.At{Time: 2.5e9, Action: sim.Reseed{Seed: seed}})
	}
	plain := notesOfADicer(t, 3*time.Second)
	require.Equal(t, plain[:2], branch(6)[:2])
	require.NotEqual(t, plain[2], branch(6)[2])
	require.NotEqual(t, branch(7)[2], branch(6)[2])
}
