package vr_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/published/vr"
	"lightcone/sim"
)

func TestDisklessRecoveryLosesCommittedOperation(t *testing.T) {
	s := newScript(t, false)
	s.changeViewAcrossRestarts()
	require.Equal(t, "backup", s.role(2), "n2 has forgotten view 1")

	// n0 commits an operation in view 0, with n2's acknowledgment.
	s.take(0, 0, "write")
	s.take(0, 2, "vr.Prepare")
	s.take(2, 0, "vr.PrepareOK")

	// The messages of n2's earlier incarnation arrive, and n1 starts view 1 with an empty log.
	s.take(2, 1, "vr.StartViewChange")
	s.take(1, 1, "vr.DoViewChange")
	require.NoError(t, s.world.Err())
	s.take(2, 1, "vr.DoViewChange")
	require.ErrorContains(t, s.world.Err(), "n1 in view 1 lacks operation 1, which was committed in view 0")
}

func TestPersistedViewKeepsReplicaOutOfOldView(t *testing.T) {
	s := newScript(t, true)
	s.take(1, 1, "patience")
	s.restart(1)
	s.recoverFrom(1, 0)
	s.recoverFrom(1, 2)
	require.Equal(t, "recovering", s.role(1), "n1 must not return to view 0")
	require.NoError(t, s.world.Err())
}

// script steers three replicas, one event at a time.
type script struct {
	t     *testing.T
	world *sim.World
}

func newScript(t *testing.T, fixRecovery bool) script {
	const nodes = 3
	p := vr.Defaults()
	p.FixTransfer = true
	p.FixRecovery = fixRecovery
	world, err := sim.New(sim.Config{Nodes: nodes, New: p.New, Properties: vr.Properties()})
	require.NoError(t, err)
	world.Steps(nodes) // start the replicas
	return script{t: t, world: world}
}

// changeViewAcrossRestarts makes n1 and then n2 join view 1, restart, and recover from replicas in view 0.
func (s script) changeViewAcrossRestarts() {
	s.take(1, 1, "patience")
	s.restart(1)
	s.recoverFrom(1, 0)
	s.recoverFrom(1, 2)

	s.take(1, 2, "vr.StartViewChange")
	s.restart(2)
	s.recoverFrom(2, 0)
	s.recoverFrom(2, 1)
}

func (s script) restart(id sim.NodeID) {
	require.NoError(s.t, s.world.Act(sim.Crash{Node: id}))
	require.NoError(s.t, s.world.Act(sim.Recover{Node: id}))
}

func (s script) recoverFrom(id, peer sim.NodeID) {
	s.take(id, peer, "vr.Recovery")
	s.take(peer, id, "vr.RecoveryResponse")
}

// take executes the oldest pending event whose timer tag or message type is name.
func (s script) take(from, to sim.NodeID, name string) {
	s.t.Helper()
	for _, e := range s.world.Steer().Pending() {
		named := e.Value == name || fmt.Sprintf("%T", e.Value) == name
		if named && e.From == from && e.Node == to {
			_ = s.world.Steer().Take(e.Link, e.Copy, false) // the tests check World.Err
			return
		}
	}
	s.t.Fatalf("no %s from %v to %v is pending", name, from, to)
}

func (s script) role(id sim.NodeID) string {
	role, _ := s.world.View().Process(id).(sim.StatusReporter).Badge()
	return role
}
