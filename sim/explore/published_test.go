//go:build unix

package explore_test

import (
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/published"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/consensus"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/explore"
)

func raftWith(t *testing.T, bug raft.Bug) sim.Config {
	servers, err := raft.Factory(raft.Config{Servers: 3, Bug: bug})
	require.NoError(t, err)
	return sim.Config{Nodes: 3, New: servers, Properties: consensus.Properties(3)}
}

func publishedBug(t *testing.T, name string) published.Bug {
	for _, b := range published.Bugs() {
		if b.Name == name {
			return b
		}
	}
	t.Fatalf("no published bug is called %s", name)
	return published.Bug{}
}

func TestUntimedFindsAShallowBugOfRaft(t *testing.T) {
	r := search(t, raftWith(t, raft.VoteWithoutLogCheck), explore.Options{Untimed: true})
	require.Equal(t, "leader completeness", r.Failure.Name)
}

func TestUntimedRaftPassesWithoutABlindSpot(t *testing.T) {
	o := explore.Options{Untimed: true, Symmetric: []sim.NodeID{0, 1, 2}}
	o.Budget.Crashes = 1
	o.Bounds.Timeouts = 1
	r := search(t, raftWith(t, ""), o)
	require.NoError(t, r.Err())
	require.False(t, r.Exhaustive)
	require.Contains(t, r.Claims, explore.Claim{Verdict: sim.Pass, Name: "an entry is committed", Detail: "in some state"})
}

// searchWithin measures a search with a limit on its CPU time, and logs the result.
func searchWithin(t *testing.T, cfg sim.Config, o explore.Options, limit time.Duration) *explore.Result {
	defer debug.SetGCPercent(debug.SetGCPercent(200))
	began := cpuTime()
	o.Untimed = true
	o.Write = &explore.Window{} // none of these bugs needs a write in flight
	o.More = func(int, int) bool { return cpuTime()-began < limit }
	r, cpu, bytes := measured(t, cfg, o)
	t.Logf("%v in %.1f CPU s; %d states, %.0f a second, %d bytes each; %+v",
		r.Verdict, cpu.Seconds(), r.States, float64(r.States)/cpu.Seconds(), bytes, r.Untimed.Orders)
	if r.Run != nil {
		t.Logf("found in %s\n%s\n%v", r.Untimed.FoundIn, strings.Join(r.Run.Story(), "\n"), r.Failure)
	}
	return r
}

func TestUntimedFindsPublishedBugs(t *testing.T) {
	tier.OnlyFull(t, "searches for minutes")
	const limit = 90 * time.Second
	found := 0
	for _, b := range published.Bugs() {
		t.Run(b.Name, func(t *testing.T) {
			var o explore.Options
			if b.Name == "vr-recovery" {
				o.Budget.Crashes = 2
			}
			if searchWithin(t, b.Broken, o, limit).Verdict == sim.Violation {
				found++
			}
		})
	}
	require.GreaterOrEqual(t, found, 5)

	for _, bug := range []raft.Bug{raft.VoteWithoutLogCheck, raft.VoteNotPersisted, raft.StaleVotesCounted} {
		t.Run(string(bug), func(t *testing.T) {
			o := explore.Options{Budget: explore.Budget{Crashes: 1}}
			require.Equal(t, sim.Violation, searchWithin(t, raftWith(t, bug), o, limit).Verdict)
		})
	}
}

func TestUntimedPassesPublishedFixes(t *testing.T) {
	tier.OnlyFull(t, "searches for minutes")
	const limit = 5 * time.Minute
	t.Run("paxos", func(t *testing.T) {
		o := explore.Options{Bounds: explore.Bounds{Timeouts: 2}}
		require.NoError(t, searchWithin(t, publishedBug(t, "paxos").Fixed, o, limit).Err())
	})
	o := explore.Options{Budget: explore.Budget{Crashes: 1}, Bounds: explore.Bounds{Timeouts: 3}}
	t.Run("raft", func(t *testing.T) { require.NoError(t, searchWithin(t, raftWith(t, ""), o, limit).Err()) })
	o.Symmetric = []sim.NodeID{0, 1, 2}
	t.Run("raft-symmetric", func(t *testing.T) { require.NoError(t, searchWithin(t, raftWith(t, ""), o, limit).Err()) })
}
