package capstudy

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/studies"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/sim"
	"lightcone/sim/check"
)

var study = New(studies.Declare("cap", "", studies.Text("cap")))

// Each store keeps its guarantees for every seed.
func TestCapOverSeeds(t *testing.T) {
	long.Only(t, "the whole study, three times")
	s, err := scenariotest.Protocols.Read("cap", study.Scenario())
	require.NoError(t, err)
	undone := 0
	for seed := uint64(1); seed <= 3; seed++ {
		p, err := s.Plan(seed)
		require.NoError(t, err)
		o, err := p.Execute(scenario.Execution{Study: study})
		require.NoError(t, err)
		for _, v := range o.Verdicts {
			require.LessOrEqual(t, v.Verdict, sim.Unseen, "seed %d: %s: %s", seed, v.Name, v.Detail)
			if v.Name == "available: acknowledged writes are undone" && v.Verdict == sim.Pass {
				undone++
			}
		}
	}
	require.Positive(t, undone)
}

// The study catches a leader that serves reads from its own state after it was cut off.
func TestCapFindsAnInconsistentStore(t *testing.T) {
	long.Only(t, "runs the whole study")
	s, err := scenariotest.Protocols.Read("cap", study.Scenario())
	require.NoError(t, err)
	s, err = s.With("params.bug=local-reads", "params.check-quorum=false", "params.pre-vote=false", "faults[0].nodes=[0, 1, 5, 6, 7]", "regions=[west, west, east, east, east]", "clients.regions=[west, west, west, east, east, east]")
	require.NoError(t, err)
	violated := 0
	for seed := uint64(1); seed <= 10 && violated == 0; seed++ {
		p, err := s.Plan(seed)
		require.NoError(t, err)
		o, err := p.Execute(scenario.Execution{Study: study})
		require.NoError(t, err)
		for _, v := range o.Verdicts {
			if v.Name == "consistent: linearizable" && v.Verdict == sim.Violation {
				violated++
			}
		}
	}
	require.Positive(t, violated)
}

func TestRewound(t *testing.T) {
	ms := func(n int) sim.Time { return sim.Time(n) * sim.Time(time.Millisecond) }
	d := division{from: ms(100), to: ms(200), minority: map[sim.NodeID]bool{1: true}}
	op := func(client int, kind check.Kind, value string, at int) check.Operation {
		return check.Operation{Client: client, Op: check.Op{Kind: kind, Key: "x", Value: value}, Outcome: check.OK, Result: check.Result{Value: value, Found: true}, Invoke: ms(at), Return: ms(at + 1)}
	}
	h := check.History{op(0, check.Put, "a", 110), op(1, check.Put, "b", 120), op(0, check.Get, "a", 210)}
	rewound, split := d.rewound(h)
	require.Equal(t, []int{0, 1}, []int{rewound, split}, "side 0 still has what it wrote")
	h[2] = op(0, check.Get, "b", 210)
	rewound, _ = d.rewound(h)
	require.Equal(t, 1, rewound)
}

func TestConvergenceIsALowerBoundIfReplicasNeverAgree(t *testing.T) {
	// A write takes 100ms to reach the other replicas, and the next one comes long before that.
	s, err := scenariotest.Protocols.Read("cap", study.Scenario(), "duration=3s", "faults[0].at=1s", "faults[0].for=1s",
		"network.latency=100ms", "clients.deadline=300ms", "clients.workload.rate=50/s", "clients.workload.keys.count=1000", "checks=[]")
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	d, err := divided(p)
	require.NoError(t, err)
	var available store
	require.NoError(t, available.diverge(p, d))
	r := &studies.Report{Plan: p}
	d.measures(r, []*store{{}, &available})
	i := slices.IndexFunc(r.Measures, func(m result.Measure) bool { return m.Above })
	require.GreaterOrEqual(t, i, 0)
	require.Contains(t, r.Measures[i].Name, "until replicas agree")
	require.Equal(t, 1000.0, r.Measures[i].Value) // from the healing to the end
}
