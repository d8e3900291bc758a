package tests

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/protocols/declare"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// groupServer belongs to a Raft group of three consecutive nodes, which replicates nothing.
type groupServer struct{ *raft.Server }

func (g *groupServer) Init(env *sim.Env) {
	first := env.ID() / 3 * 3
	g.Server, _ = raft.NewServer(raft.Config{Voters: []sim.NodeID{first, first + 1, first + 2}}, g)
	g.Server.Init(env)
}

func (*groupServer) Apply(*sim.Env, any) {}
func (*groupServer) Snapshot() []byte    { return nil }
func (*groupServer) Restore([]byte)      {}

func TestLeadersOfDifferentGroupsAreNoRivals(t *testing.T) {
	build := func(struct{}, int) (declare.Instance, error) {
		return declare.Instance{New: func(sim.NodeID) sim.Process { return &groupServer{} }}, nil
	}
	groups := declare.Of(struct{}{}, build, declare.Protocol{Name: "groups", Roles: []string{"leader", "follower"}})
	catalog, err := scenario.NewCatalog([]declare.Protocol{groups}, nil)
	require.NoError(t, err)
	const text = "{protocol: groups, nodes: 6, duration: 3s, faults: [{kind: crash, node: leader, at: 1s}]}"

	o := runProtocol(t, catalog, text)
	require.NotRegexp(t, "claimed to be", o.Notes())
	crashed := o.Plan.Happened()[0].Action.(sim.Crash).Node
	require.Contains(t, o.Overview().Setup, fmt.Sprintf("faults: crash of the leader (%v) at 1s", crashed))

	o = runProtocol(t, catalog, text, "faults[0].kind=isolate")
	require.Regexp(t, "two nodes claimed to be leader", o.Notes())
}
