package sim_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// inert is a process that does nothing.
type inert struct{}

func (inert) Init(*sim.Env)                             {}
func (inert) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (inert) Timeout(*sim.Env, any)                     {}
func (inert) Clone() sim.Process                        { return inert{} }

func inertWorld(t *testing.T, ps ...sim.Property) *sim.World {
	w, err := sim.New(sim.Config{Nodes: 1, New: func(sim.NodeID) sim.Process { return inert{} }, Properties: ps})
	require.NoError(t, err)
	w.Step()
	return w
}

func TestSharedBelongsToOneWorld(t *testing.T) {
	made := 0
	fresh := func() any { made++; return made }
	w := inertWorld(t)
	require.Equal(t, 1, w.View().Shared("a", fresh))
	require.Equal(t, 2, w.View().Shared("b", fresh))
	f, err := w.Fork()
	require.NoError(t, err)
	require.Equal(t, 3, f.View().Shared("a", fresh))
	require.Equal(t, 1, w.View().Shared("a", fresh))
}

// A fast path skips only the checks that it was created for.
func TestJointly(t *testing.T) {
	asked, hold, made := "", true, 0
	claim := func(name string) sim.Property {
		return sim.Property{Name: name, OnChange: true, Fresh: func() func(sim.View) error {
			return func(sim.View) error { asked += name; return nil }
		}}
	}
	ps := sim.Jointly(func() func(sim.View) bool {
		made++
		return func(sim.View) bool { asked += "?"; return hold }
	}, claim("a"), claim("b"), claim("c"))
	ps[2].Fresh = func() func(sim.View) error { return func(sim.View) error { asked += "!"; return nil } }
	w := inertWorld(t, append(ps, claim("d"))...)
	require.NoError(t, w.Act(sim.Backup{}))
	require.Equal(t, "?!d", asked)

	f, err := w.Fork()
	require.NoError(t, err)
	require.Equal(t, 2, made)
	asked, hold = "", false
	require.NoError(t, f.Act(sim.Backup{}))
	require.Equal(t, "?ab!d", asked)
}

// returning makes closures that all have the same code.
//
//go:noinline
func returning(err error) func() func(sim.View) error {
	return func() func(sim.View) error {
		return func(sim.View) error { return err }
	}
}

func TestJointlyNoticesAnotherClosureOfTheSameFunction(t *testing.T) {
	allHold := func() func(sim.View) bool { return func(sim.View) bool { return true } }
	ps := sim.Jointly(allHold, sim.Property{Name: "p", OnChange: true, Fresh: returning(nil)})
	ps[0].Fresh = returning(errPlanted)
	require.ErrorIs(t, inertWorld(t, ps...).Act(sim.Backup{}), errPlanted)
}
