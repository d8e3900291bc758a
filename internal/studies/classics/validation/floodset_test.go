package validation

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/protocols/classics/floodset"
	"lightcone/sim"
)

// stop is a crash in Lynch's model: in some round, a node's message reaches only a subset of the others.
type stop struct {
	node   sim.NodeID
	round  int
	missed []sim.NodeID
}

// everyPattern calls try with chosen, and with every way to add up to f crashes of the nodes from first on.
func everyPattern(nodes, rounds, f int, first sim.NodeID, chosen []stop, try func([]stop)) {
	try(chosen)
	if f == 0 {
		return
	}
	for node := first; int(node) < nodes; node++ {
		for round := 1; round <= rounds; round++ {
			for _, missed := range subsetsWithout(nodes, node) {
				everyPattern(nodes, rounds, f-1, node+1, append(chosen, stop{node, round, missed}), try)
			}
		}
	}
}

func subsetsWithout(nodes int, without sim.NodeID) [][]sim.NodeID {
	subsets := [][]sim.NodeID{nil}
	for id := range sim.NodeID(nodes) {
		if id == without {
			continue
		}
		for _, s := range subsets {
			subsets = append(subsets, append([]sim.NodeID{id}, s...))
		}
	}
	return subsets
}

// floodSplits runs FloodSet under a pattern of crashes, and reports whether it violates agreement. Its other properties must hold.
func floodSplits(t *testing.T, p floodset.Params, pattern []stop) bool {
	nodes := len(p.Inputs)
	in, err := floodset.Protocol().Build(&p, nodes)
	require.NoError(t, err)
	w, err := sim.New(sim.Config{Nodes: nodes, New: in.New, Properties: in.Properties, Network: sim.ConstantDelay(p.Round / 2)})
	require.NoError(t, err)
	defer w.Close()

	// A one-way cut just before the broadcast and a crash just after it let the message reach exactly the subset.
	for round := 1; round <= p.Rounds; round++ {
		start := sim.Time(p.Round) * sim.Time(round)
		require.NoError(t, w.RunUntil(start-1))
		for _, s := range pattern {
			if s.round == round && s.missed != nil {
				require.NoError(t, w.Act(sim.Cut{Name: s.node.String(), From: []sim.NodeID{s.node}, To: s.missed, OneWay: true}))
			}
		}
		require.NoError(t, w.RunUntil(start+1))
		for _, s := range pattern {
			if s.round == round {
				require.NoError(t, w.Act(sim.Crash{Node: s.node}))
			}
		}
	}
	verdicts := w.Run().Properties
	if verdicts[0].Verdict == sim.Violation {
		return true
	}
	for _, v := range verdicts {
		require.Equal(t, sim.Pass, v.Verdict, "%s with %v and %v", v.Name, p.Inputs, pattern)
	}
	return false
}

// The model checker's timed search cannot interrupt a broadcast, so this test enumerates the crashes, on all binary inputs.
func TestFloodSetNeedsOneRoundMoreThanCrashes(t *testing.T) {
	for _, c := range []struct{ nodes, f, rounds, splits int }{
		// A split takes a single 0 and a chain that hides it. Its holder is any of 3 nodes, and tells either of 2 others.
		{nodes: 3, f: 1, rounds: 1, splits: 3 * 2},
		{nodes: 3, f: 1, rounds: 2},
		// The holder is any of 4, and tells one of 3. That node tells either of the 2 survivors, and may also send to the holder.
		{nodes: 4, f: 2, rounds: 2, splits: 4 * 3 * 2 * 2},
		{nodes: 4, f: 2, rounds: 3},
	} {
		t.Run(fmt.Sprintf("n=%d f=%d rounds=%d", c.nodes, c.f, c.rounds), func(t *testing.T) {
			if c.nodes > 3 {
				long.Only(t, "tens of thousands of runs")
			}
			runs := 0
			splits := 0
			for bits := range 1 << c.nodes {
				p := floodset.Params{F: c.f, Rounds: c.rounds, Round: time.Second}
				for id := range c.nodes {
					p.Inputs = append(p.Inputs, bits>>id&1)
				}
				everyPattern(c.nodes, c.rounds, c.f, 0, nil, func(pattern []stop) {
					runs++
					if floodSplits(t, p, pattern) {
						splits++
					}
				})
			}
			require.Equal(t, c.splits, splits)

			ways := c.rounds << (c.nodes - 1) // for one node to crash
			patterns := 1 + c.nodes*ways
			if c.f == 2 {
				patterns += c.nodes * (c.nodes - 1) / 2 * ways * ways
			}
			require.Equal(t, patterns<<c.nodes, runs)
		})
	}
}

func TestFloodSetPictureNeedsItsLastRound(t *testing.T) {
	require.Empty(t, firstFall(t, "floodset", 1))
	require.Contains(t, firstFall(t, "floodset", 1, "params.rounds=2"), "n3 decided 1, but n2 decided 0")
}

func TestFloodSetNeedsABoundOnDelays(t *testing.T) {
	const stalls = "network.timing={model: asynchronous, starved: {share: 0.3, for: 200ms}}"
	require.Empty(t, firstFall(t, "floodset-hunt", 100, "faults=null"))
	require.Contains(t, firstFall(t, "floodset-hunt", 100, "faults=null", stalls), "all decisions agree")
}

func TestFloodSetReportsAllBadParameters(t *testing.T) {
	_, err := floodset.Protocol().Build(&floodset.Params{F: 3, Rounds: -1, Inputs: []int{1, 2, 3, 4}}, 3)
	for _, want := range []string{"f is 3", "rounds is -1", "round is 0s", "inputs has 4 values"} {
		require.ErrorContains(t, err, want)
	}
}
