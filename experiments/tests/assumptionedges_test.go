package tests

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// smallParams draws the size and the parameters of the classics whose assumptions depend on them. The others have 3 to 5 nodes.
var smallParams = map[string]func(r *rand.Rand) string{
	"generals": func(r *rand.Rand) string {
		m := r.IntN(3)
		return fmt.Sprintf("nodes: %d\nparams: {m: %d, signatures: %v, round: 100ms}", m+2+r.IntN(4), m, r.IntN(3) == 0)
	},
	"pbft": func(r *rand.Rand) string {
		f := 1 + r.IntN(2)
		replicas := 2*f + 1 + r.IntN(f+1)
		return fmt.Sprintf("nodes: %d\nparams: {replicas: %d, f: %d}", replicas+1, replicas, f)
	},
	"floodset": func(r *rand.Rand) string { return fmt.Sprintf("nodes: %d\nparams: {f: %d}", 3+r.IntN(3), r.IntN(3)) },
	"bully":    func(r *rand.Rand) string { return fmt.Sprintf("nodes: %d\nparams: {timeout: 20ms}", 2+r.IntN(4)) },
	"detector": func(r *rand.Rand) string {
		return fmt.Sprintf("nodes: 2\nparams: {algorithm: growing, pairs: star, delay-bound: 10ms, timeout: 60ms, step: %dms}", 10+r.IntN(20))
	},
}

var classicNames = []string{
	"generals", "pbft", "floodset", "bully", "detector", "two-phase-commit", "three-phase-commit", "transactions", "paxos", "multi-paxos",
	"ben-or", "ricart-agrawala", "token-ring", "lease-lock", "ring-election", "reliable-broadcast", "fifo-broadcast", "causal-broadcast",
	"total-order-broadcast", "chain-replication", "crdt-counter", "crdt-set", "crdt-sequence", "chandy-lamport", "termination-detection",
	"deadlock-detection", "chord",
}

// atTheEdge draws settings that a protocol's assumptions only just allow, or that they do not mention.
func atTheEdge(r *rand.Rand, p declare.Protocol, a declare.Assumptions, nodes int) (sets []string) {
	slowest := a.MaxDelay
	if slowest == 0 {
		slowest = 20 * time.Millisecond
	}
	latency := []string{slowest.String(), fmt.Sprintf("uniform(1ms, %v)", slowest)}[r.IntN(2)]
	sets = append(sets, "network.latency="+latency, fmt.Sprint("network.fifo=", a.Excludes&declare.Reordering != 0))

	ppm := 200_000
	if a.Excludes&declare.Drift != 0 {
		ppm = a.MaxDrift
	}
	var drifts, faults []string
	for range nodes {
		drifts = append(drifts, fmt.Sprint(ppm*(r.IntN(3)-1), "ppm"))
	}
	if r.IntN(2) == 0 {
		sets = append(sets, "clocks.drift=["+strings.Join(drifts, ", ")+"]")
	}

	faulty := r.IntN(2)
	if a.Excludes&declare.TooManyFaulty != 0 {
		faulty = a.MaxFaulty
	}
	for _, node := range r.Perm(nodes)[:min(faulty, nodes)] {
		at := time.Duration(r.Int64N(int64(8 * slowest)))
		switch {
		case slices.Contains(a.StayUp, sim.NodeID(node)):
		case p.Lies && a.Excludes&declare.Lies == 0 && r.IntN(3) > 0:
			faults = append(faults, fmt.Sprintf("{kind: lie, node: %d, how: %s, at: 0s}", node, []string{"twofaced", "corrupt", "silent"}[r.IntN(3)]))
		case a.Excludes&declare.Crashes != 0:
		case a.Excludes&declare.Restarts == 0 && r.IntN(2) == 0:
			faults = append(faults, fmt.Sprintf("{kind: crash, node: %d, at: %v, for: %v}", node, at, slowest/2))
		default:
			faults = append(faults, fmt.Sprintf("{kind: crash, node: %d, at: %v, effect: %d}", node, at, r.IntN(3)))
		}
	}
	return append(sets, "faults=["+strings.Join(faults, ", ")+"]")
}

// A violation without the note on assumptions would tell a student that the published algorithm is wrong.
func TestClassicsAreSafeAtTheEdgeOfTheirAssumptions(t *testing.T) {
	for n, name := range classicNames {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for seed := range uint64(tier.Size(1, 100, 2000)) {
				r := rand.New(rand.NewPCG(seed+uint64(tier.Offset()), uint64(n)))
				size := fmt.Sprint("nodes: ", 3+r.IntN(3))
				if draw := smallParams[name]; draw != nil {
					size = draw(r)
				}
				text := fmt.Sprintf("protocol: %s\nduration: 2s\n%s\n", name, size)
				s, err := experiments.Catalog().Read("edge.yaml", []byte(text))
				require.NoError(t, err)
				instance, err := s.Declaration().Build(s.Params, s.NodeCount())
				require.NoError(t, err)
				sets := atTheEdge(r, s.Declaration(), instance.Assumes, s.NodeCount())
				s, err = s.With(sets...)
				require.NoError(t, err)
				plan, err := s.Plan(seed)
				require.NoError(t, err)
				o, err := plan.Execute(scenario.Execution{Lean: true})
				require.NoError(t, err)
				if o.Overall() == sim.Violation {
					hasNote := caveats.Has(o.Summary(nil).ClassifiedNotes, caveats.OutsideAssumptions)
					require.True(t, hasNote, "%sseed %d with %q: %v", text, seed, sets, o.Result.Err)
				}
			}
		})
	}
}
