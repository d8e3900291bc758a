package validation

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/models/fault"
	"lightcone/protocols/classics/pbft"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

func TestPBFTServesUnderEachLiar(t *testing.T) {
	for how := range fault.Liars() {
		for _, where := range [][]string{
			{"faults[0].nodes=[0]"},
			{"faults[0].nodes=[1]"},
			{"faults[0].nodes=[0, 1]", "nodes=9", "params.replicas=7", "params.f=2"},
		} {
			require.Empty(t, firstFall(t, "pbft-hunt", long.Size(1, 50), append(where, "swarm=null", "faults[0].how="+how)...), "%s %v", how, where)
		}
	}
}

// The first f replicas lie to the last f.
func TestPBFTNeedsMoreThanThreeF(t *testing.T) {
	for f := 1; f <= 3; f++ {
		for n, want := range map[int]sim.Verdict{3 * f: sim.Violation, 3*f + 1: sim.Pass} {
			in, err := pbft.Protocol().Build(&pbft.Params{Replicas: n, F: f, Requests: 1, K: 3, Patience: time.Second}, n+1)
			require.NoError(t, err)
			var liar fault.TwoFaced
			for i := range f {
				liar.To = append(liar.To, sim.NodeID(n-1-i))
			}
			w, err := sim.New(sim.Config{Nodes: n + 1, New: in.New, Properties: in.Properties, Liars: map[string]sim.Liar{"twofaced": liar}})
			require.NoError(t, err)
			for id := range sim.NodeID(f) {
				require.NoError(t, w.Act(sim.Lie{Node: id, How: "twofaced"}))
			}
			require.Equal(t, want, w.Run().Properties[0].Verdict, "%d of %d", f, n)
		}
	}
}

func TestADuelLastsUntilProposersBackOff(t *testing.T) {
	require.Contains(t, firstFall(t, "paxos-duel", 1, "duration=10s", "params.backoff=0s"), "all learn the value")
	require.Empty(t, firstFall(t, "paxos-duel", 20, "duration=10s", "params.backoff=100ms"))
}

// A round takes at least 20 ms, so the adversary's 100 rounds last more than 2 s.
func TestTheAdversaryHoldsEveryRule(t *testing.T) {
	const jitter = "network.latency=uniform(10ms, 15ms)"
	for _, coin := range []string{"params.coin=one", "params.coin=parity"} {
		for _, nodes := range []string{"nodes=3", "nodes=5"} {
			require.Contains(t, firstFall(t, "ben-or-undecided", 1, coin, nodes, jitter, "duration=2s"), "all decide:")
			require.Empty(t, firstFall(t, "ben-or-undecided", 1, coin, nodes, jitter, "duration=2s", "params.adversary=20"))
		}
	}
}

// A primary ignores client a and serves client b, whose requests also reach the backups. Each executed request of b must
// not restart the timer that the backups have started for a (section 4.4).
func TestPBFTReplacesAPrimaryThatCensors(t *testing.T) {
	const patience, a, b = 80 * time.Millisecond, 4, 5
	in, err := pbft.Protocol().Build(&pbft.Params{Replicas: 4, F: 1, Requests: 1000, K: 3, Patience: patience}, 6)
	require.NoError(t, err)
	w, err := sim.New(sim.Config{Nodes: 6, New: in.New, Properties: in.Properties[:2], Liars: map[string]sim.Liar{declare.Censor: fault.Honest{}}})
	require.NoError(t, err)
	require.NoError(t, w.Act(sim.Lie{Node: 0, How: declare.Censor}))
	results := func(id sim.NodeID) int { return len(w.View().Process(id).(*pbft.Client).Results) }
	runUntil := func(end time.Duration) {
		for w.Now() < sim.Time(end) {
			require.NoError(t, w.RunUntil(w.Now().Add(10*time.Millisecond)))
			for backup := sim.NodeID(1); backup < 4; backup++ {
				require.NoError(t, w.Inject(b, backup, pbft.Request{Client: 1, T: results(b) + 2}))
			}
		}
	}
	runUntil(2 * patience) // one client timeout plus one backup timeout
	require.Zero(t, results(a))
	require.Greater(t, results(b), 10)
	runUntil(3 * patience)
	require.Positive(t, results(a))
}

func TestPBFTCensorshipInAScenario(t *testing.T) {
	for _, client := range []string{"0", "1"} {
		sets := []string{"swarm=null", "faults[0].how=censor", "params.censored=" + client}
		require.Empty(t, firstFall(t, "pbft-hunt", long.Size(1, 50), sets...))
		require.Contains(t, firstFall(t, "pbft-hunt", 1, append(sets, "params.timeout=1h")...), map[string]string{"0": "n4 never", "1": "n5 never"}[client])
	}
}
