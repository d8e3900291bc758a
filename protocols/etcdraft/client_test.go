package etcdraft_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/etcdraft"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
)

// A restart sets the commit index back, and a sole voter leads again before it has caught up.
func TestSoleVoterReadsNothingStaleAfterARestart(t *testing.T) {
	for name, learners := range map[string][]sim.NodeID{"alone": nil, "through a learner": {1}} {
		t.Run(name, func(t *testing.T) {
			cfg := etcdraft.Config{Servers: 1 + len(learners), Learners: &learners, Reads: etcdraft.ReadIndex, FollowerReads: true, DurableVotes: true}
			client := kv.ClientConfig{Servers: cfg.Servers, Timeout: 200 * ms, Deadline: time.Second, Tokens: true,
				Workload: kv.Plain{Keys: 1, Think: 20 * ms, Gets: 4, Puts: 1}, Retry: kv.FullJitter{Base: 5 * ms, Cap: 20 * ms}}
			c := cluster(t, cfg, 3)
			servers := c.New
			c.New = func(id sim.NodeID) sim.Process {
				if int(id) < cfg.Servers {
					return servers(id)
				}
				return kv.NewClient(client)
			}
			c.Disk = sim.LatentDisk{Min: 30 * ms, Max: 30 * ms}
			seen := kv.NewRecorder()
			c.Observers = []sim.Observer{seen}
			w, err := sim.New(c)
			require.NoError(t, err)
			defer w.Close()
			for range 10 {
				require.NoError(t, w.RunUntil(w.Now().Add(700*ms)))
				require.NoError(t, w.Act(sim.Crash{Node: 0}))
				require.NoError(t, w.Act(sim.Recover{Node: 0}))
			}
			require.Greater(t, kv.CountsOf(w.View()).OK, 50)
			report := check.Linearizable(seen.History(sim.Never), check.Options{})
			require.Equal(t, check.Holds, report.Verdict, "%v", report)
		})
	}
}

func TestLeaseReadsPromiseNothing(t *testing.T) {
	protocol := etcdraft.Protocol()
	params := protocol.Params().(*etcdraft.Params)
	params.Reads = "lease"
	params.CheckQuorum = true
	instance, err := protocol.Build(params, 3)
	require.NoError(t, err)
	require.Empty(t, instance.Promises)
}
