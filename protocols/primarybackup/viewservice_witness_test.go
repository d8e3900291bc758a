package primarybackup_test

import (
	"math/bits"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	pb "lightcone/protocols/primarybackup"
	"lightcone/sim"
)

// witnessed has three replicas and several witnesses.
func witnessed(c pb.Config, witnesses int) pb.Config {
	c.Witnesses = witnesses
	c.Servers = witnesses + 3
	return c
}

// servingAt returns whether the service is up at each of some times after the nodes have crashed.
func servingAt(t *testing.T, c pb.Config, crashed []sim.NodeID, delays ...time.Duration) (serving []bool) {
	const crashTime = sim.Time(300 * time.Millisecond)
	var crashes sim.Schedule
	for _, id := range crashed {
		crashes = append(crashes, sim.At{Time: crashTime, Action: sim.Crash{Node: id}})
	}
	cfg := world(c, load{})
	cfg.Faults = []sim.Fault{crashes}
	w, err := sim.New(cfg)
	require.NoError(t, err)
	for _, delay := range delays {
		w.RunUntil(crashTime.Add(delay))
		serving = append(serving, c.Serving(w.View()))
	}
	return serving
}

func TestFailoverNeedsOnlyAMajorityOfWitnesses(t *testing.T) {
	for _, witnesses := range []int{2, 3, 4, 5} {
		for lost := range uint(1) << witnesses {
			crashed := []sim.NodeID{sim.NodeID(witnesses)} // the primary
			for id := range sim.NodeID(witnesses) {
				if lost>>id&1 == 1 {
					crashed = append(crashed, id)
				}
			}
			isMinority := 2*bits.OnesCount(lost) < witnesses
			require.Equal(t, []bool{true, isMinority}, servingAt(t, witnessed(leased(base()), witnesses), crashed, -1, time.Second), crashed)
		}
	}
}

func TestOnlyANamedStandbyBlocksWrites(t *testing.T) {
	c := base()
	c.Standbys = 1
	const primary, standby, spare = 1, 2, 3
	after := func(crashed ...sim.NodeID) []bool { return servingAt(t, c, crashed, c.Timeout/2, time.Second) }
	require.Equal(t, []bool{true, true}, after(spare))
	require.Equal(t, []bool{false, true}, after(standby))
	require.Equal(t, []bool{false, true}, after(primary))
	require.Equal(t, []bool{false, false}, after(primary, standby), "the spare may lack acknowledged writes")
}

func TestWitnessesAndNamedStandbysAreSafe(t *testing.T) {
	c := witnessed(leased(base()), 3)
	for seed := range uint64(long.Size(2, 30)) {
		c.Standbys = int(seed % 2)
		for _, w := range []faultPlan{hostile, longCuts} {
			failed, detail := verdict(t, c, usual, w, seed)
			require.Empty(t, failed, "seed %d: %s", seed, detail)
		}
	}
}

// A new leader of the witnesses does not know which leases the previous one granted, so it waits for a whole lease.
func TestNewLeaderOfTheWitnessesWaitsOutTheLease(t *testing.T) {
	const primary, successor = 3, 4
	const cut, lease, ping = 500, 1000, 20
	c := witnessed(leased(base()), 3)
	c.Lease = lease * time.Millisecond
	for witness := range sim.NodeID(3) { // one of them leads
		faults := sim.Schedule{at(cut, sim.Crash{Node: witness}), at(cut, isolate("off", primary, 0, 1, 2, 4, 5))}
		v := run(t, staged(c, cut+lease-2*ping, faults))
		require.True(t, replica(v, primary).Serving(v.Local(primary)), "its last lease is still valid")
		require.Equal(t, pb.Candidate, replica(v, successor).Role())

		v = run(t, staged(c, cut+2*lease, faults))
		require.True(t, replica(v, successor).Serving(v.Local(successor)))
	}
}
