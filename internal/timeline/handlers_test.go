package timeline

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/trace"
)

// counter commits one entry at each ping, far too often for all to be shown.
type counter struct {
	pinger
	commit int
}

func (p *counter) Receive(*sim.Env, sim.NodeID, sim.Message) { p.commit++ }
func (p *counter) Badge() (role, text string)                { return "replica", fmt.Sprint("round ", p.commit/50) }

func watched(t *testing.T, failure string) string {
	recorder := &trace.Recorder{Header: trace.Header{Nodes: 3}}
	watcher := NewWatcher(0)
	w, err := sim.New(sim.Config{
		Nodes:      3,
		New:        func(sim.NodeID) sim.Process { return &counter{} },
		Until:      ms(1201),
		Observers:  []sim.Observer{recorder, watcher},
		Properties: []sim.Property{watcher.Property()},
	})
	require.NoError(t, err)
	r := &Run{Last: w.Run().Records, Trace: recorder.Trace(), Watcher: watcher, Failure: failure}
	lines := r.Lines(10)
	require.LessOrEqual(t, len(lines), 10)
	return strings.Join(lines, "\n")
}

func TestRoutineStepIsShownIfTheFailureNamesIt(t *testing.T) {
	const step = "n1 gets Ping{N:17} from n0: commit 16→17"
	require.NotContains(t, watched(t, "n1 is wrong"), step)
	require.Contains(t, watched(t, "n1 lacks entry 17, which was committed"), step)
	require.Contains(t, watched(t, "n1 has forgotten what it did at 171ms"), step)
}

func TestLastBadgesAreShown(t *testing.T) {
	require.Contains(t, watched(t, ""), "n0 and n2: replica round 0; n1: replica round 2")
}

func TestSnapshotFindsChangesBehindPointersAndInCycles(t *testing.T) {
	type node struct {
		self  *node
		votes map[int]bool
		log   []struct{ term int }
		timer sim.Timer
	}
	n := &node{votes: map[int]bool{}, log: []struct{ term int }{{1}}}
	n.self = n
	before := snapshotOf(n)
	require.Empty(t, snapshotOf(n).changesFrom(before))
	n.votes[2] = true
	n.log[0].term = 2
	n.timer++
	require.Equal(t, "[log changes votes[2]=true]", fmt.Sprint(snapshotOf(n).changesFrom(before)))
}
