package quorum_test

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

func analyze(t *testing.T, q quorum.System) declare.QuorumSystem {
	t.Helper()
	require.NoError(t, q.Validate())
	return quorum.ABDConfig{Servers: q.Size(), Quorums: q}.QuorumSystem()()
}

// randomVotes returns a valid weighted system with up to three votes for each replica.
func randomVotes(r *sim.Rand, replicas int) quorum.Weighted {
	w := quorum.Weighted{Votes: make([]int, replicas)}
	w.Votes[r.IntN(replicas)] = 1
	total := 0
	for i := range w.Votes {
		w.Votes[i] = max(w.Votes[i], r.IntN(4))
		total += w.Votes[i]
	}
	w.W = total - r.IntN((total+1)/2)
	w.R = total - r.IntN(w.W)
	return w
}

func TestFatalLossIsSmallest(t *testing.T) {
	var systems []quorum.System
	r := sim.NewRand(1, sim.ForStudy, 0)
	for n := 1; n <= 12; n++ {
		systems = append(systems, quorum.Majority(n), quorum.ReadOneWriteAll(n), randomVotes(&r, n), randomVotes(&r, n))
		for rows := 1; rows <= n; rows++ {
			if n%rows == 0 {
				systems = append(systems, quorum.Grid{Rows: rows, Columns: n / rows})
			}
		}
	}
	for _, q := range systems {
		all := quorum.Set(1)<<q.Size() - 1
		isFatal := func(lost quorum.Set) bool { return !q.Read(all&^lost) || !q.Write(all&^lost) }
		fewest := q.Size()
		for lost := range all {
			if isFatal(lost) {
				fewest = min(fewest, lost.Len())
			}
		}
		var named quorum.Set
		for _, id := range analyze(t, q).FatalLoss {
			named = named.With(int(id))
		}
		require.True(t, isFatal(named), "%v survives the loss of %v", q, named)
		require.Equal(t, fewest, named.Len(), "%v", q)
	}
}

// loadByDuality tries all weights of the replicas up to a limit. By duality, the load is the highest share of the weight that every
// quorum has (Naor and Wool).
func loadByDuality(replicas, limit int, isQuorum func(quorum.Set) bool) (load float64) {
	var quorums []quorum.Set
	for s := range quorum.Set(1) << replicas {
		if isQuorum(s) && !slices.ContainsFunc(quorums, func(smaller quorum.Set) bool { return smaller&s == smaller }) {
			quorums = append(quorums, s)
		}
	}
	weights := make([]int, replicas)
	weightOf := func(s quorum.Set) (sum int) {
		for i, weight := range weights {
			if s.Has(i) {
				sum += weight
			}
		}
		return sum
	}
	for {
		next := slices.IndexFunc(weights, func(weight int) bool { return weight < limit })
		if next < 0 {
			return load
		}
		clear(weights[:next])
		weights[next]++
		lightest := math.MaxInt
		for _, s := range quorums {
			lightest = min(lightest, weightOf(s))
		}
		load = max(load, float64(lightest)/float64(weightOf(^quorum.Set(0))))
	}
}

func TestLoadEqualsBruteForce(t *testing.T) {
	check := func(q quorum.System, limit int) {
		got := analyze(t, q)
		require.InDelta(t, loadByDuality(q.Size(), limit, q.Read), got.ReadLoad, 1e-9, "reads of %v", q)
		require.InDelta(t, loadByDuality(q.Size(), limit, q.Write), got.WriteLoad, 1e-9, "writes of %v", q)
	}
	for _, q := range []quorum.System{
		quorum.Majority(4), quorum.Majority(7), quorum.ReadOneWriteAll(5), quorum.Grid{Rows: 3, Columns: 3},
		quorum.Grid{Rows: 2, Columns: 4}, quorum.Grid{Rows: 4, Columns: 2}, quorum.Grid{Rows: 1, Columns: 3}, quorum.Grid{Rows: 3, Columns: 1},
	} {
		check(q, 2)
	}
	r := sim.NewRand(2, sim.ForStudy, 0)
	for i := range long.Size(30, 1000) {
		check(randomVotes(&r, 1+i%5), 5)
	}
}

func TestLoadAndResilienceEqualTheClosedForms(t *testing.T) {
	for h := 1; h <= 7; h++ {
		grid := analyze(t, quorum.Grid{Rows: h, Columns: h})
		require.Len(t, grid.FatalLoss, h)
		require.InDelta(t, float64(2*h-1)/float64(h*h), grid.WriteLoad, 1e-9)
		require.GreaterOrEqual(t, grid.WriteLoad, 1/float64(h), "no system whose quorums intersect is below 1/sqrt(n)")
	}
	for n := 3; n <= 63; n += 2 {
		majority := analyze(t, quorum.Majority(n))
		require.Len(t, majority.FatalLoss, (n+1)/2)
		require.InDelta(t, float64(n+1)/float64(2*n), majority.WriteLoad, 1e-9)

		// In the wheel, a quorum is the hub with one other replica, or all the others.
		votes := append([]int{n - 2}, slices.Repeat([]int{1}, n-1)...)
		wheel := analyze(t, quorum.Weighted{Votes: votes, R: n - 1, W: n - 1})
		require.Len(t, wheel.FatalLoss, 2)
		require.InDelta(t, float64(n-1)/float64(2*n-3), wheel.WriteLoad, 1e-9)
	}
}

func TestLoadOfDiverseVotes(t *testing.T) {
	for _, n := range long.Size([]int{12, 63}, []int{12, 16, 63}) {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			w := quorum.Weighted{}
			total := n * (n + 1) / 2
			for votes := 1; votes <= n; votes++ {
				w.Votes = append(w.Votes, votes)
			}
			w.R = total/2 + 1
			w.W = total/2 + 1
			got := analyze(t, w)
			if n == 63 {
				require.Zero(t, got.WriteLoad, "there are too many quorums")
				return
			}
			// Every quorum has W of the votes, so no strategy is below this. With so many exact sums, one reaches it.
			require.InDelta(t, float64(w.W)/float64(total), got.WriteLoad, 1e-9)
		})
	}
}
