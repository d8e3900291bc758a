package site

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/web/engine"
	"lightcone/protocols/classics/multipaxos"
	"lightcone/protocols/declare"
	"lightcone/protocols/quorum"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// shownRun is the part of the engine's answer that the state view and the narration use.
type shownRun struct {
	Error, Headline, Digest string
	Reading                 engine.Reading
	Moment                  engine.Moment
	Scene                   struct {
		Lines []struct {
			At   sim.Time
			Text string
		}
		Requests []struct{ Name, Result string }
		States   struct {
			Cells    []sim.LogEntry
			Replaced []struct{ Node, Cell int }
			Timers   []struct {
				Node          int
				Set, Due, End sim.Time
			}
		}
	}
}

func show(t *testing.T, q engine.Question) (r shownRun) {
	t.Helper()
	catalog, err := scenario.NewCatalog([]declare.Protocol{raft.Protocol(), quorum.Protocol(), multipaxos.Protocol(), careless()}, nil)
	require.NoError(t, err)
	q.Verb, q.Seed = "run", 1
	question, _ := json.Marshal(q)
	require.NoError(t, json.Unmarshal(engine.Engine{Catalog: catalog}.Answer(question), &r))
	require.Empty(t, r.Error)
	return r
}

// narration returns the narration at the run's moment.
func (r shownRun) narration() (text string) {
	for _, l := range r.Scene.Lines {
		if l.At <= r.Moment.At {
			text = l.Text
		}
	}
	return text
}

// then acts at the run's moment, as the page's buttons do.
func (r shownRun) then(t *testing.T, format string, args ...any) shownRun {
	t.Helper()
	at := r.Moment.At + 1000
	set := strings.Replace(fmt.Sprintf(format, args...), "NOW", at.String(), 1)
	return show(t, engine.Question{Source: r.Reading.Source, Set: []string{set}, At: &at, Acted: true, Request: strings.HasPrefix(set, "clients.requests")})
}

func TestNarrationOfAnOverwrittenEntry(t *testing.T) {
	r := show(t, engine.Question{Source: string(welcome) + "clients: {count: 1, timeout: 1s, workload: {loop: none}}\n"})
	require.Contains(t, r.Headline, "No client sends a request")
	var old int
	_, err := fmt.Sscanf(r.narration()[strings.Index(r.narration(), ", n"):], ", n%d became leader", &old)
	require.NoError(t, err, r.narration())
	var others []string
	for i := 1; i < 5; i++ {
		others = append(others, fmt.Sprint((old+i)%5))
	}

	r = r.then(t, "clients.requests[]={at: NOW, to: %s, operation: put, key: x, value: A}", others[0])
	require.Contains(t, r.narration(), "the write x=A succeeded", "a follower redirects")
	r = r.then(t, "faults[]={kind: partition, from: [%d], to: [%s], at: NOW}", old, strings.Join(others, ", "))
	require.Regexp(t, fmt.Sprintf(`became leader .*n%d still believes it is leader .* cut off from the other servers`, old), r.narration())
	r = r.then(t, "clients.requests[]={at: NOW, to: %d, operation: put, key: x, value: B}", old)
	require.Contains(t, r.narration(), "the write x=B timed out")
	require.Empty(t, r.Scene.States.Replaced)
	r = r.then(t, "faults[]={kind: heal, at: NOW}")
	require.Contains(t, r.narration(), fmt.Sprintf("n%d overwrote its uncommitted entry 3 (x=B)", old), "after the no-op and x=A")
	require.NotContains(t, r.narration(), "still believes")
	require.Len(t, r.Scene.States.Replaced, 1)
	r = r.then(t, "clients.requests[]={at: NOW, to: %d, operation: get, key: x}", old)
	require.Contains(t, r.narration(), "the read of x returned A")
	require.Contains(t, r.Headline, "2 of 3 client operations succeeded; 1 timed out.")
}

func TestNarrationWithoutAMajority(t *testing.T) {
	const source = "protocol: raft\nnodes: 3\nduration: 3s\nfaults: [{kind: crash, nodes: [0, 1], at: 1ms, for: 2s}]\n"
	require.Contains(t, show(t, engine.Question{Source: source, At: new(sim.Time(1e9))}).narration(), "no majority")
	r := show(t, engine.Question{Source: source, At: new(sim.Time(2.9e9))})
	require.NotContains(t, r.narration(), "no majority")
	running := 0
	for _, timer := range r.Scene.States.Timers {
		if timer.Set <= r.Moment.At && r.Moment.At < timer.End {
			running++
		}
		require.False(t, timer.Node < 2 && timer.Set < 1e9 && timer.End > 1e6, "a crash ends a node's timers")
	}
	require.Equal(t, 3, running, "two election timers, however often they were reset, and the leader's heartbeat timer")
}

func TestNarrationNamesAllSimultaneousFaults(t *testing.T) {
	const cluster = "protocol: raft\nnodes: 5\nduration: 3s\nnetwork: {latency: 10ms}\nfaults: "
	for faults, want := range map[string]string{
		"[{kind: crash, nodes: [0, 1, 3], at: 1s}]":                              "At 1s, n0, n1 and n3 crashed.",
		"[{kind: crash, nodes: [0, 1, 3], at: 500ms, for: 699ms}]":               "At 1.199s, n0, n1 and n3 restarted.",
		"[{kind: pause, nodes: [0, 1], at: 1s}, {kind: crash, node: 3, at: 1s}]": "n0 and n1 were paused, and n3 crashed.",
	} {
		r := show(t, engine.Question{Source: cluster + faults, At: new(sim.Time(1.2e9))})
		require.Contains(t, r.narration(), want)
		require.Contains(t, r.Moment.Says, want)
	}
}

// With R + W <= N, a read can miss the replica that took the write. With R + W > N it cannot.
func TestNarrationOfAStaleRead(t *testing.T) {
	const source = `protocol: quorum
params: {replicas: 3, read: %d, write: %[1]d}
nodes: 3
duration: 1s
faults: [{kind: partition, from: [0, 1], to: [2], at: 150ms}]
clients:
  count: 1
  timeout: 100ms
  workload: {loop: none}
  requests:
    - {at: 10ms, to: 0, operation: put, key: x, value: A}
    - {at: 200ms, to: 0, operation: put, key: x, value: B}
    - {at: 400ms, to: 2, operation: get, key: x}
`
	r := show(t, engine.Question{Source: fmt.Sprintf(source, 1)})
	require.Contains(t, r.narration(), "the read of x returned A, which is stale: the write x=B had already succeeded")
	require.Contains(t, r.Headline, "3 of 3 client operations succeeded; 1 returned stale data.")
	require.NotContains(t, show(t, engine.Question{Source: fmt.Sprintf(source, 2)}).Headline, "stale")
}

// wholeNarration returns all lines of the narration.
func (r shownRun) wholeNarration() (text string) {
	for _, l := range r.Scene.Lines {
		text += l.Text + "\n"
	}
	return text
}

func TestNarrationMakesNoFalseClaims(t *testing.T) {
	const cluster = "protocol: raft\nnodes: 3\nduration: 3s\n"
	for name, c := range map[string]struct{ source, want, wrong string }{
		"a planted bug commits with a minority": {
			cluster + "params: {bug: " + string(raft.QuorumOffByOne) + "}\nfaults: [{kind: crash, nodes: [0, 1], at: 1ms}]",
			"n2 still believes it is leader", "cannot commit"},
		"the followers are down": {
			cluster + "faults: [{kind: crash, node: follower, at: 1s}, {kind: crash, node: follower, at: 1100ms}]",
			"it is the only server running", "cut off"},
		"the cluster has shrunk to one member": {
			cluster + `faults: [{kind: ask, node: leader, operation: transfer, peers: [0], at: 500ms},
  {kind: ask, node: 0, operation: ` + raft.RemoveServer + `, peers: [1], at: 1s}, {kind: ask, node: 0, operation: ` + raft.RemoveServer + `, peers: [2], at: 1500ms},
  {kind: crash, nodes: [1, 2], at: 2s}]`,
			"crashed", "majority"},
		"no server is there to reject a write": {
			cluster + "faults: [{kind: crash, nodes: [0, 1, 2], at: 1ms}]\nclients: {count: 1, tokens: true, timeout: 100ms, workload: {loop: none}, requests: [{at: 1s, to: 0, operation: put, value: A}]}",
			"=A failed without taking effect", "rejected"},
		"a partition replaces another": {
			cluster + "faults: [{kind: partition, from: [0], to: [1], at: 1s, for: 1s}, {kind: partition, from: [1], to: [2], at: 2s}]",
			"a partition separated n1 from n2", "healed"},
		"Multi-Paxos tolerates a deposed leader": {
			"protocol: " + multipaxos.Protocol().Name + "\nnodes: 3\nduration: 3s\nfaults: [{kind: pause, node: leader, at: 100ms, for: 2s}]",
			"each believe they are leader", "split brain"},
	} {
		t.Run(name, func(t *testing.T) {
			narration := show(t, engine.Question{Source: c.source}).wholeNarration()
			require.Contains(t, narration, c.want)
			require.NotContains(t, narration, c.wrong)
		})
	}
}

// carelessNode panics in Inspect on n0. On other nodes it has an empty log that starts at index 0.
type carelessNode struct{ id sim.NodeID }

func (*carelessNode) Init(*sim.Env)                             {}
func (*carelessNode) Timeout(*sim.Env, any)                     {}
func (*carelessNode) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func (p *carelessNode) Inspect() sim.State {
	if p.id == 0 {
		panic("oops")
	}
	var entries []sim.LogEntry
	return sim.State{Summary: "waited", Log: &sim.Log{Last: uint64(len(entries)) - 1, Entry: func(i uint64) sim.LogEntry { return entries[i] }}}
}

func careless() declare.Protocol {
	return declare.Of(struct{}{}, func(struct{}, int) (declare.Instance, error) {
		return declare.Instance{New: func(id sim.NodeID) sim.Process { return &carelessNode{id} }}, nil
	}, declare.Protocol{Name: "careless", About: "Panics in Inspect"})
}

func TestAPanicInInspectIsShown(t *testing.T) {
	narration := show(t, engine.Question{Source: "protocol: careless\nnodes: 2\nduration: 1s\n"}).wholeNarration()
	require.Contains(t, narration, "n0 cannot be shown, because Inspect panicked: oops.")
	require.Contains(t, narration, "n1 waited.")
}

func TestHeadlineOfAClusterThatNeverRecovers(t *testing.T) {
	r := show(t, engine.Question{Source: `protocol: raft
nodes: 3
duration: 5s
clients: {count: 1, timeout: 100ms, workload: {think: 10ms}}
faults: [{kind: crash, nodes: [0, 1, 2], at: 2s}]
`})
	require.Regexp(t, `None succeeded for at least (2\.[89]|3)\d*s, starting at (1\.9\d*|2)s`, r.Headline)
}

// A control changes one key of a short form, and the others keep their values.
func TestControlsWorkOnShortForms(t *testing.T) {
	const source = "protocol: raft\nnodes: 3\nduration: 2s\nnetwork: lan\nclients: 2\n"
	plain := show(t, engine.Question{Source: source})
	require.Equal(t, "250ms", plain.Reading.Values["clients.timeout"])

	lossy := show(t, engine.Question{Source: source, Set: []string{"network.loss=0.1"}})
	require.NotEqual(t, plain.Digest, lossy.Digest)
	require.Equal(t, plain.Reading.Values["network.latency"], lossy.Reading.Values["network.latency"])
	require.Contains(t, lossy.Reading.Source, "clients: 2")
}
