package consensus_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/consensus"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// groupedServer is a fake Node in a declared group.
type groupedServer struct {
	server
	group int
}

func (s *groupedServer) ReplicaGroup() int { return s.group }

// fakeGroups returns two groups of three fake servers.
func fakeGroups(t *testing.T, properties []sim.Property) *cluster {
	w, err := sim.New(sim.Config{Nodes: 6, Properties: properties, New: func(id sim.NodeID) sim.Process {
		first := id / 3 * 3
		conf := consensus.Configuration{Voters: []sim.NodeID{first, first + 1, first + 2}}
		return &groupedServer{server{first: 1, vote: sim.Nobody, conf: conf}, int(first)}
	}})
	require.NoError(t, err)
	w.Steps(6)
	return &cluster{t, w, 6}
}

func leadTermOne(s *server) {
	s.term = 1
	s.leader = true
}

func TestInvariantsHoldWithinEachGroup(t *testing.T) {
	c := fakeGroups(t, consensus.Properties(6))
	c.do(leadTermOne, 0, 3)
	require.NoError(t, c.w.Err())
	c.do(leadTermOne, 4)
	require.ErrorContains(t, c.w.Err(), "n3 and n4 both lead term 1")
}

func TestConfigurationMustStayWithinItsGroup(t *testing.T) {
	c := fakeGroups(t, consensus.Properties(6))
	c.do(func(s *server) { s.conf.Learners = []sim.NodeID{4} }, 0)
	require.ErrorContains(t, c.w.Err(), "n0 of group 0 has n4 of group 3 in its configuration")
}

func TestLeadersOfDifferentGroupsDoNotLeadAtOnce(t *testing.T) {
	twoLead := slices.DeleteFunc(consensus.Coverage(6), func(p sim.Property) bool { return p.Name != "two lead at once" })
	c := fakeGroups(t, twoLead)
	c.do(leadTermOne, 0, 3)
	require.Equal(t, sim.Unseen, c.w.Result().Properties[0].Verdict)
	c.do(leadTermOne, 4)
	require.Equal(t, sim.Pass, c.w.Result().Properties[0].Verdict)
}

func TestFunctionsOfOneGroupRefuseDeclaredGroups(t *testing.T) {
	declared := fakeGroups(t, nil)
	declared.do(leadTermOne, 0)
	plain := plainRaftGroups(t, nil)
	plain.RunUntil(sim.Time(time.Second))
	for name, call := range map[string]func(sim.View){
		"Leadership":      func(v sim.View) { consensus.Leadership(v, 6) },
		"Voters":          func(v sim.View) { consensus.Voters(v, 6) },
		"State":           func(v sim.View) { consensus.State(v, 6) },
		"MeasureElection": func(v sim.View) { consensus.MeasureElection(v) },
	} {
		want := "consensus: " + name + " got servers of 2 replicated groups, want those of one"
		require.PanicsWithValue(t, want, func() { call(declared.w.View()) })
		require.NotPanics(t, func() { call(plain.View()) })
	}
}

func plainRaftGroups(t *testing.T, properties []sim.Property, crashed ...sim.NodeID) *sim.World {
	var crashes sim.Schedule
	for _, id := range crashed {
		crashes = append(crashes, sim.At{Time: sim.Time(ms), Action: sim.Crash{Node: id}})
	}
	cfg := sim.Config{Nodes: 6, Until: sim.Time(time.Second), Properties: properties, Faults: []sim.Fault{crashes}}
	cfg.New = func(id sim.NodeID) sim.Process {
		first := id / 3 * 3
		p, err := raft.New(raft.Config{Servers: 6, Voters: []sim.NodeID{first, first + 1, first + 2}})
		require.NoError(t, err)
		return p
	}
	w, err := sim.New(cfg)
	require.NoError(t, err)
	return w
}

func TestEachGroupMustMakeProgress(t *testing.T) {
	for name, c := range map[string]struct {
		crashed []sim.NodeID
		works   bool
	}{
		"a minority of each":     {[]sim.NodeID{0, 3}, true},
		"a majority of one":      {[]sim.NodeID{3, 4}, false},
		"all the servers of one": {[]sim.NodeID{3, 4, 5}, false},
	} {
		properties := slices.Concat(consensus.Properties(6), consensus.Moments(6))
		w := plainRaftGroups(t, append(properties, consensus.Recovers(6, sim.Time(2*ms), time.Second)), c.crashed...)
		for _, p := range w.Run().Properties {
			if p.Mode == sim.Always || c.works {
				require.Equal(t, sim.Pass, p.Verdict, "%s: %s", name, p.Name)
			} else {
				require.NotEqual(t, sim.Pass, p.Verdict, "%s: %s", name, p.Name)
				require.Equal(t, "not reached in group 3", p.Detail, "%s: %s", name, p.Name)
			}
		}
		v := w.View()
		steady := func(a, b sim.NodeID) bool { return v.Up(a) && v.Up(b) }
		require.Equal(t, c.works, consensus.Progress(6, ms, ms).Enough(v, steady), name)
		require.Equal(t, c.works, consensus.Serving(v, 6), name)
	}
}

// forwardingNode hides the group of a Raft server.
type forwardingNode struct {
	sim.Process
	consensus.Node
}

func TestWrappedServerStaysInItsCluster(t *testing.T) {
	for _, voters := range [][]sim.NodeID{{0, 1, 2}, {1, 2, 3}} {
		for wrapped := range sim.NodeID(4) {
			cfg := sim.Config{Nodes: 4, Until: sim.Time(500 * ms), Properties: consensus.Properties(4)}
			cfg.New = func(id sim.NodeID) sim.Process {
				p, err := raft.New(raft.Config{Servers: 4, Voters: voters})
				require.NoError(t, err)
				if id == wrapped {
					return &forwardingNode{p, p}
				}
				return p
			}
			w, err := sim.New(cfg)
			require.NoError(t, err)
			r := w.Run()
			require.NoError(t, r.Err)
			require.Equal(t, sim.Pass, r.Verdict)
		}
	}
}
