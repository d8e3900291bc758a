package validation

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/classics/deadlock"
	"lightcone/protocols/classics/kit"
	"lightcone/protocols/classics/snapshot"
	"lightcone/protocols/classics/termination"
	"lightcone/sim"
	"lightcone/sim/explore"
)

func TestObserversInEveryOrder(t *testing.T) {
	ordered := explore.Options{FIFO: true}
	inEveryOrder(t, snapshot.Protocol(), 3, ordered, "no-channels", func(bug string) any {
		return &snapshot.Params{Load: inTurn(0, 1, 2), At: 2 * time.Millisecond, Initiators: 1, Bug: bug}
	})
	inEveryOrder(t, deadlock.Protocol(), 3, ordered, "stale-edges", func(bug string) any {
		return &deadlock.Params{Load: inTurn(0, 1, 2), Whom: "next", Bug: bug}
	})
	inEveryOrder(t, termination.Protocol(), 3, explore.Options{}, "no-counts", func(bug string) any {
		return &termination.Params{Jobs: 3, Bug: bug}
	})
}

// The test derives the cut from the engine's events alone, at each node's first marker. The cut determines what the
// snapshot must hold.
func TestTheSnapshotIsWhatCrossesTheCut(t *testing.T) {
	const nodes = 4
	matches := func(seed uint64, bug string) bool {
		p := snapshot.Protocol()
		params := p.Params().(*snapshot.Params)
		params.Bug = bug
		in, err := p.Build(params, nodes)
		require.NoError(t, err)
		var past [nodes]bool
		var gained [nodes]int
		var crossing [nodes][nodes][]snapshot.Transfer
		early, ok := map[uint64]bool{}, true
		watch := sim.ObserverFunc(func(e *sim.Event) {
			switch m, money := e.Value.(snapshot.Transfer); {
			case e.Kind == sim.Send && !money:
				past[e.From] = true
			case e.Kind == sim.Send && !past[e.From]:
				early[e.ID] = true
				gained[e.From] -= m.Amount
			case e.Kind == sim.Deliver && money && !past[e.To]:
				ok = ok && early[e.Link]
				gained[e.To] += m.Amount
			case e.Kind == sim.Deliver && early[e.Link]:
				crossing[e.To][e.From] = append(crossing[e.To][e.From], m)
			}
		})
		w, err := sim.New(sim.Config{Seed: seed, Nodes: nodes, New: in.New, Network: sim.ConstantDelay(15 * time.Millisecond), Observers: []sim.Observer{watch}})
		require.NoError(t, err)
		require.Equal(t, sim.Pass, w.Run().Verdict)
		for id, q := range kit.Up[*snapshot.Process](w.View()) {
			ok = ok && q.Recorded.Balance == 100+gained[id] && slices.EqualFunc(q.Channels, crossing[id][:], slices.Equal)
		}
		return ok
	}
	for seed := range uint64(100) {
		require.True(t, matches(seed, ""), "seed %d", seed)
	}
	for _, b := range snapshot.Protocol().Bugs {
		require.True(t, slices.ContainsFunc([]uint64{1, 2, 3, 4, 5}, func(seed uint64) bool { return !matches(seed, b.Name) }), b.Name)
	}
}
