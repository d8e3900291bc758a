package hunted_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/hunted"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

type (
	embedding struct{ *raft.Process }
	member    struct{ sim.Process }
	layered   struct{ *raft.Process }
)

func (member) ReplicaGroup() int          { return 0 }
func (l layered) LowerLayer() sim.Process { return l.Process }

func newRaft(t *testing.T, voter sim.NodeID) *raft.Process {
	p, err := raft.New(raft.Config{Servers: 3, Voters: []sim.NodeID{voter}})
	require.NoError(t, err)
	return p
}

func TestPlainRaftDeclaresNoGroup(t *testing.T) {
	declares := func(p sim.Process) bool {
		var r hunted.Roster
		_, err := r.Read(0, p)
		require.NoError(t, err)
		return r.IsDeclared
	}
	p := newRaft(t, 0)
	for _, plain := range []sim.Process{p, embedding{p}, &embedding{p}, &struct{ embedding }{embedding{p}}} {
		require.False(t, declares(plain), "%T", plain)
	}
	for _, own := range []sim.Process{member{p}, layered{p}} {
		require.True(t, declares(own), "%T", own)
	}
}

func TestMoveIsAnErrorOnceAGroupIsDeclared(t *testing.T) {
	var r hunted.Roster
	for voter := range sim.NodeID(2) {
		name, err := r.Read(0, newRaft(t, voter))
		require.NoError(t, err)
		require.Zero(t, name)
	}
	_, err := r.Read(1, member{})
	require.ErrorContains(t, err, "n0 moved from group 0 to group 1")
}
