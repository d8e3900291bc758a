package tests

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/models/reliability"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv/kvtest"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/measure"
	"lightcone/sim/simtest"
)

// flexibleRaft is a cluster with given quorum sizes.
type flexibleRaft struct{ nodes, election, commit int }

func (f flexibleRaft) String() string {
	return fmt.Sprintf("%d nodes, %d elect, %d commit", f.nodes, f.election, f.commit)
}

func (f flexibleRaft) isLegal() bool { return f.election+f.commit > f.nodes && 2*f.election > f.nodes }

func (f flexibleRaft) sets(more ...string) []string {
	sizes := []string{fmt.Sprint("nodes=", f.nodes), fmt.Sprint("params.election-quorum=", f.election), fmt.Sprint("params.commit-quorum=", f.commit)}
	return append(sizes, more...)
}

func (f flexibleRaft) read(more ...string) (*scenario.Scenario, error) {
	const base = "{protocol: raft, nodes: 1, duration: 12s, network: {latency: 1ms}, availability: {}}"
	return experiments.Catalog().Read("flexible.yaml", []byte(base), f.sets(more...)...)
}

func (f flexibleRaft) run(t *testing.T, more ...string) *scenario.Outcome {
	t.Helper()
	s, err := f.read(more...)
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{})
	require.NoError(t, err)
	return o
}

// quorumPairs returns all pairs of sizes from 1 to the number of nodes.
func quorumPairs(nodes ...int) (pairs []flexibleRaft) {
	for _, n := range nodes {
		for election := 1; election <= n; election++ {
			for commit := 1; commit <= n; commit++ {
				pairs = append(pairs, flexibleRaft{n, election, commit})
			}
		}
	}
	return pairs
}

func legalQuorumPairs(nodes ...int) []flexibleRaft {
	return slices.DeleteFunc(quorumPairs(nodes...), func(f flexibleRaft) bool { return !f.isLegal() })
}

func TestRaftAcceptsExactlyTheSafeQuorums(t *testing.T) {
	for _, f := range quorumPairs(1, 2, 4, 5) {
		_, err := f.read()
		require.Equal(t, f.isLegal(), err == nil, "%v: %v", f, err)
		_, err = f.read("params.bug=disjoint-quorums")
		require.Equal(t, 2*f.election > f.nodes, err == nil, "%v with the bug: %v", f, err)
		_, err = f.read(fmt.Sprint("nodes=", f.nodes+1), "params.learners=[0]")
		require.Equal(t, f.isLegal(), err == nil, "%v and a learner: %v", f, err)
	}
	for f, want := range map[flexibleRaft]string{
		{5, 0, 2}:  "commit-quorum: got 2, want at least 3",
		{4, 2, 4}:  "election-quorum: got 2, want at least 3",
		{3, 4, 0}:  "election-quorum: got 4, want at most the number of voters, 3",
		{3, 0, -1}: "commit-quorum",
	} {
		_, err := f.read()
		require.ErrorContains(t, err, want)
	}
}

func TestFixedQuorumsRefuseChangesOfMembership(t *testing.T) {
	for _, f := range []flexibleRaft{{4, 3, 2}, {5, 4, 0}, {5, 0, 3}, {5, 0, 0}} {
		isFixed := f.election != 0 || f.commit != 0
		for _, operation := range raft.Protocol().Operations {
			_, err := f.read("faults=[{kind: ask, node: leader, at: 1s, operation: " + operation + "}]")
			if isFixed && operation != raft.Transfer {
				require.ErrorContains(t, err, "faults[0].operation", "%v: %s", f, operation)
			} else {
				require.NoError(t, err, "%v: %s", f, operation)
			}
		}
	}
}

// The leader's own copy is durable at once, so a commit waits for the round trip to the follower of rank commit-1.
func TestCommitLatencyIsTheOrderStatisticOfTheRoundTrips(t *testing.T) {
	trips := []float64{0, 10, 30, 40, 60} // ms, from the leader's site
	const rtt = "rtt={a-b: 10ms, a-c: 30ms, a-d: 40ms, a-e: 60ms, b-c: 30ms, b-d: 40ms, b-e: 60ms, c-d: 40ms, c-e: 60ms, d-e: 60ms}"
	for _, f := range long.Size([]flexibleRaft{{5, 5, 1}, {5, 4, 2}, {5, 3, 4}}, legalQuorumPairs(5)) {
		o := f.run(t, "nodes=null", "network=null", "sites={a: 1, b: 1, c: 1, d: 1, e: 1}", rtt, "network.jitter=0ms", "leader=a", "warm-up=6s",
			"clients={count: 1, timeout: 1s, workload: {think: 100ms, mix: {put: 1}}}")
		i := slices.IndexFunc(o.Measures, func(m declare.Measure) bool { return m.Name == "commit latency" })
		require.Greater(t, o.Measures[i].N, 10, f)
		require.InDelta(t, trips[f.commit-1], o.Measures[i].Value, 1e-6, f)
	}
}

func TestAvailabilityFollowsBothQuorums(t *testing.T) {
	for _, f := range long.Size([]flexibleRaft{{4, 3, 2}, {4, 3, 4}, {4, 4, 1}}, legalQuorumPairs(4, 5)) {
		for lost := 1; lost < f.nodes; lost++ {
			for first, needed := range []int{max(f.election, f.commit), f.commit} { // n0 leads
				var faults []string
				for node := first; node < first+lost; node++ {
					faults = append(faults, fmt.Sprintf("{kind: crash, node: %d, at: 3s}", node))
				}
				o := f.run(t, "duration=6s", "leader=0", "params.check-quorum=true", "faults=["+strings.Join(faults, ", ")+"]")
				name := fmt.Sprintf("%v, %d lost from n%d on", f, lost, first)
				last := measure.Span{From: sim.Time(5 * time.Second), To: sim.Time(6 * time.Second)}
				if f.nodes-lost >= needed {
					require.Zero(t, o.Served.DownIn(last), name)
					continue
				}
				require.Equal(t, time.Second, o.Served.DownIn(last), name)
				outage := o.Served.Outages[len(o.Served.Outages)-1]
				require.Contains(t, []measure.Term{measure.Quorum, measure.Correlation}, outage.Parts[0].Term, name)
				require.Contains(t, strings.Join(o.Notes(), "\n"), fmt.Sprintf("it takes %d of the %d servers", max(f.election, f.commit), f.nodes), name)
				require.NotEqual(t, sim.Liveness, o.Verdict(), name)
			}
		}
	}
}

func TestBlockDiagramIsExactOnlyIfTheLeaderDoesNotMatter(t *testing.T) {
	const down = 1.0 / 100
	for _, f := range legalQuorumPairs(4, 5) {
		s, err := f.read("duration=1h", "faults=[{kind: crash, up: exponential(mean=99m), down: exponential(mean=1m)}]")
		require.NoError(t, err)
		risk := s.QuorumRisk(nil)
		require.InEpsilon(t, reliability.UnavailabilityAlike(max(f.election, f.commit), f.nodes, down), risk.Unavailability, 1e-9, f)
		require.Equal(t, f.commit >= f.election, risk.IsExact, f)
		require.Equal(t, f.commit >= f.election, s.FailureDiagram() != "", f)
	}
}

func TestDisjointQuorumsLoseWrites(t *testing.T) {
	for _, f := range []flexibleRaft{{5, 0, 0}, {4, 3, 1}, {5, 4, 1}} {
		// Only the clients' history is checked, which shows the harm without any knowledge of quorums.
		s, _, err := experiments.Catalog().Open("raft-hunt", f.sets("params.bug=disjoint-quorums", "checks=[linearizable]")...)
		require.NoError(t, err)
		d, err := (&hunt.Hunt{Scenario: s, First: 1, Last: 200}).Run()
		require.NoError(t, err)
		require.Equal(t, sim.Violation, d.Verdict(), f)
		long.Only(t, "each further pair takes several runs")
	}
}

// Every legal pair gets the whole budget of simtest.Hunt in the full tier, and a part of it in the long tier.
func TestFlexibleRaftPassesADefaultHunt(t *testing.T) {
	long.Only(t, "hunts 19 pairs of sizes")
	for _, f := range legalQuorumPairs(4, 5) {
		t.Run(f.String(), func(t *testing.T) {
			store := raft.Protocol()
			defaults := store.Params
			store.Params = func() any {
				p := defaults().(*raft.Params)
				p.ElectionQuorum = f.election
				p.CommitQuorum = f.commit
				return p
			}
			cfg, options := kvtest.Setup(t, store, f.nodes)
			options.Events = tier.Size[uint64](0, 200_000, 0)
			simtest.Hunt(t, cfg, options)
		})
	}
}

// A swarm adds every kind of read, Pre-Vote, CheckQuorum, transfers and snapshots.
func TestFlexibleRaftPassesASwarm(t *testing.T) {
	long.Only(t, "hunts 19 pairs of sizes")
	for _, f := range legalQuorumPairs(4, 5) {
		s, _, err := experiments.Catalog().Open("raft-hunt", f.sets()...)
		require.NoError(t, err)
		d, err := (&hunt.Hunt{Scenario: s, First: 1, Last: tier.Size[uint64](0, 3, 200), Swarm: true}).Run()
		require.NoError(t, err)
		require.NotContains(t, []sim.Verdict{sim.Violation, sim.Liveness}, d.Verdict(), f)
	}
}
