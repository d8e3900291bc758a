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

func watchedRun(t *testing.T) *Run {
	recorder := &trace.Recorder{Header: trace.Header{Nodes: 3}}
	watcher := NewWatcher(0, 0)
	w, err := sim.New(sim.Config{
		Nodes:      3,
		New:        func(sim.NodeID) sim.Process { return &counter{} },
		Until:      ms(1201),
		Observers:  []sim.Observer{recorder, watcher},
		Properties: []sim.Property{watcher.Property()},
	})
	require.NoError(t, err)
	return &Run{Last: w.Run().Records, Trace: recorder.Trace(), Watcher: watcher}
}

func watched(t *testing.T, failure string) string {
	r := watchedRun(t)
	r.Failure = failure
	lines := r.Lines()
	require.LessOrEqual(t, len(lines), 10)
	return strings.Join(lines, "\n")
}

func TestRoutineStepIsShownIfTheFailureNamesIt(t *testing.T) {
	const step = "> 171ms    n1 gets Ping{N:17} from n0: commit 16→17"
	require.NotContains(t, watched(t, "n1 is wrong"), step)
	require.Contains(t, watched(t, "n1 lacks entry 17, which was committed"), step)
	require.Contains(t, watched(t, "n1 has forgotten what it did at 171ms"), step)
}

func TestStalledRunHasOneTurnOfItsLoop(t *testing.T) {
	r := watchedRun(t)
	r.Last = 0
	r.Stalled = true
	lines := r.Lines()
	require.Equal(t, []string{
		"loop, 120 times from 10ms to 1.2s:",
		"  1.19s    n0's timer fires: sent 118→119; sends Ping{N:119}",
		"  1.191s   n1 gets Ping{N:119} from n0: commit 118→119",
		"stuck: n0 and n2: replica round 0; n1: replica round 2",
	}, lines[len(lines)-4:])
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
	require.Equal(t, "[votes[2]=true log[0].term 1→2]", fmt.Sprint(snapshotOf(n).changesFrom(before)))
}

type ballot struct{ round, node int }

func (b ballot) String() string { return fmt.Sprint(b.round, ".", b.node) }

func TestBytesThatBecomePrintableShowBothValues(t *testing.T) {
	type node struct{ data []byte }
	binary := snapshotOf(node{[]byte{0, 1}})
	text := snapshotOf(node{[]byte("hi")})
	require.Equal(t, `[data="hi"]`, fmt.Sprint(text.changesFrom(binary)))
	require.Equal(t, `[data=[0 1]]`, fmt.Sprint(binary.changesFrom(text)))
}

func TestValuesHaveTheirOwnText(t *testing.T) {
	type node struct {
		leader  sim.NodeID
		ballots map[sim.NodeID]ballot
		voters  map[ballot]struct{}
		log     []string
		data    []byte
		hash    uint64
	}
	for want, edit := range map[string]func(*node){
		"[leader n0→n2]":               func(n *node) { n.leader = 2 },
		"[ballots[n1] 1.0→2.1]":        func(n *node) { n.ballots[1] = ballot{2, 1} },
		"[ballots[n1] is cleared]":     func(n *node) { n.ballots = nil },
		"[voters[3.1]=true]":           func(n *node) { n.voters = map[ballot]struct{}{{3, 1}: {}} },
		`[log gains "b"]`:              func(n *node) { n.log = append(n.log, "b") },
		`[log[0] "a"→"c" log len 1→2]`: func(n *node) { n.log = []string{"c", "d"} },
		`[data ""→"hi"]`:               func(n *node) { n.data = []byte("hi") },
		"[]":                           func(n *node) { n.hash = 1<<64 - 1 },
	} {
		n := &node{ballots: map[sim.NodeID]ballot{1: {1, 0}}, log: []string{"a"}, hash: 1}
		before := snapshotOf(n)
		edit(n)
		require.Equal(t, want, fmt.Sprint(snapshotOf(n).changesFrom(before)))
	}
}
