package protocols_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/protocols"
	"lightcone/protocols/classics"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

func everyProtocol() []declare.Protocol {
	all := protocols.Catalog()
	for _, f := range classics.Families() {
		all = append(all, f.Protocols...)
	}
	return all
}

// worldOf returns a new world for a scenario, and the time at which it ends. The world has no properties, so that a
// planted bug does not end the run.
func worldOf(t *testing.T, yaml string) (*sim.World, sim.Time) {
	t.Helper()
	s, err := catalog().Read("inspect.yaml", []byte(yaml))
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	p.Config.Properties = nil
	w, err := sim.New(p.Config)
	require.NoError(t, err)
	t.Cleanup(w.Close)
	return w, p.Config.Until
}

var catalog = sync.OnceValue(func() *scenario.Catalog {
	c, err := scenario.NewCatalog(everyProtocol(), nil)
	if err != nil {
		panic(err)
	}
	return c
})

// inspect reads all that a node shows, and returns its summary.
func inspect(t *testing.T, v sim.View, id sim.NodeID) string {
	p := v.Process(id)
	if p == nil {
		return ""
	}
	s := p.(sim.Inspector).Inspect()
	if len(s.Fields) > 4 || len(s.Fields) == 0 && s.Log == nil {
		t.Fatalf("%v shows %v, want 1 to 4 fields or a log", id, s.Fields)
	}
	for _, f := range s.Fields {
		if text := fmt.Sprint(f.Value); text == "" || len(text) > 80 || strings.ContainsAny(text, "{%") {
			t.Fatalf("%v shows %q as %q, want a short plain value", id, f.Name, text)
		}
	}
	if l := s.Log; l != nil {
		if l.First == 0 || l.Last+1 < l.First || l.Commit > l.Last {
			t.Fatalf("%v has a log from %d to %d that is committed up to %d", id, l.First, l.Last, l.Commit)
		}
		for i := l.First; i <= l.Last; i++ {
			l.Entry(i)
		}
	}
	return s.Summary
}

// Every protocol can be inspected before it starts and after every step, under faults and with each planted bug, without
// changing the run.
func TestInspectChangesNothing(t *testing.T) {
	for _, p := range everyProtocol() {
		t.Run(p.Name, func(t *testing.T) {
			base := "protocol: " + p.Name + `
nodes: 5
duration: 2s
network: {latency: 10ms}
faults:
  - {kind: crash, node: 1, at: 25ms, for: 100ms}
  - {kind: crash, node: 0, at: 200ms, for: 300ms}
  - {kind: partition, from: [2], to: [0, 1, 3], at: 150ms, for: 600ms}
`
			if p.Serves {
				base += "clients: {count: 2, timeout: 200ms, workload: {think: 40ms, keys: {count: 5}, mix: {get: 1, put: 1}}}\n"
			}
			for _, bug := range append([]declare.Bug{{}}, p.Bugs...) {
				yaml, most := base, uint64(600)
				if bug.Name != "" {
					yaml, most = base+"params: {bug: "+bug.Name+"}\n", 150
				}
				plain, _ := worldOf(t, yaml)
				w, _ := worldOf(t, yaml)
				for range most {
					for id := range sim.NodeID(w.View().Nodes()) {
						inspect(t, w.View(), id)
					}
					if !w.Step() {
						break
					}
				}
				plain.Steps(most)
				require.Equal(t, plain.Digest(), w.Digest(), bug.Name)
			}
		})
	}
}

// At the end of each scenario, the summaries say what the algorithm's description predicts.
func TestSummaries(t *testing.T) {
	const three = "\nnodes: 3\nnetwork: {latency: 10ms}\n"
	for _, c := range []struct {
		name, yaml string
		want       map[sim.NodeID]string
	}{
		{"Paxos adopts an accepted value", "protocol: paxos" + three + `duration: 1s
params: {stagger: 45ms}
faults: [{kind: omit-send, node: 0, peers: [1], p: 1, at: 18ms, for: 4ms}, {kind: crash, node: 0, at: 36ms}]`,
			map[sim.NodeID]string{1: "^had to propose A instead of its own B, because n2 had already accepted A.* A is chosen", 2: "^learned that A"}},
		{"a faulty proposer ignores it", "protocol: paxos" + three + `duration: 1s
params: {stagger: 45ms, bug: own-value}
faults: [{kind: omit-send, node: 0, peers: [1], p: 1, at: 18ms, for: 4ms}, {kind: crash, node: 0, at: 36ms}]`,
			map[sim.NodeID]string{1: "^proposed B although n2 had already accepted A"}},
		{"the higher ballot preempts", "protocol: paxos" + three + "duration: 15ms",
			map[sim.NodeID]string{0: "preempted in ballot 1.0 by n1"}},
		{"two-phase commit blocks", "protocol: two-phase-commit" + three + "duration: 1s\nfaults: [{kind: crash, node: 0, at: 15ms}]",
			map[sim.NodeID]string{1: "^voted yes.*blocked", 2: "^voted yes.*blocked"}},
		{"one no aborts", "protocol: two-phase-commit" + three + "duration: 1s\nparams: {against: [2]}",
			map[sim.NodeID]string{0: "abort because n2 voted no", 1: "^aborted.*coordinator n0", 2: "^voted no"}},
		{"a missing vote aborts", "protocol: two-phase-commit" + three + "duration: 1s\nfaults: [{kind: crash, node: 1, at: 5ms}]",
			map[sim.NodeID]string{0: "abort because no vote arrived in time from n1$"}},
		{"three-phase commit does not block", "protocol: three-phase-commit" + three + "duration: 1s\nfaults: [{kind: crash, node: 0, at: 35ms}]",
			map[sim.NodeID]string{1: "^took over as coordinator and committed", 2: "^committed.*coordinator n1"}},
		{"FloodSet misses a crashed node", "protocol: floodset" + three + "duration: 105ms\nfaults: [{kind: crash, node: 0, at: 45ms, effect: 1}]",
			map[sim.NodeID]string{1: "^started round 2 of 2$", 2: "^started round 2 of 2 without hearing from n0$"}},
		{"FloodSet still decides its value", "protocol: floodset" + three + "duration: 1s\nfaults: [{kind: crash, node: 0, at: 45ms, effect: 1}]",
			map[sim.NodeID]string{1: "^decided 0.* after round 2$", 2: "^decided 0.* after round 2$"}},
		{"split brain", `protocol: primary-backup
params: {failover: naive, fencing: false}
nodes: 2
duration: 3s
network: {latency: 5ms}
clients: {count: 1, timeout: 200ms, workload: {think: 100ms}}
faults: [{kind: partition, from: [0], to: [1], at: 1s}]`,
			map[sim.NodeID]string{0: "^still serves as primary of view 1", 1: "^promoted itself.*n0's heartbeats stopped"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w, end := worldOf(t, c.yaml+"\n")
			require.NoError(t, w.RunUntil(end))
			for id, want := range c.want {
				require.Regexp(t, want, inspect(t, w.View(), id), "%v", id)
			}
		})
	}
}

// A coordinator answers as soon as it has heard from R or W replicas.
func TestQuorumSummaries(t *testing.T) {
	w, end := worldOf(t, `protocol: quorum
params: {replicas: 3, read: 1, write: 2}
nodes: 3
duration: 500ms
network: {latency: 5ms}
clients: {count: 1, timeout: 200ms, workload: {think: 5ms, mix: {get: 1, put: 1}}}
`)
	seen := map[string]bool{}
	for w.Now() < end && w.Step() {
		for id := range sim.NodeID(3) {
			if s := inspect(t, w.View(), id); s != "" {
				require.Regexp(t, `^answered a read.* only n\d \(1 of 3 replicas, R=1\)|^acknowledged.* n\d and n\d \(2 of 3 replicas, W=2\)`, s)
				seen[strings.Fields(s)[0]] = true
			}
		}
	}
	require.Len(t, seen, 2)
}

// explained counts its timeouts only for Inspect if it is quiet, and in its real state otherwise.
type explained struct {
	sim.Process
	quiet   bool
	state   int
	history struct {
		_        sim.InspectOnly
		timeouts int
	}
}

func (*explained) Init(env *sim.Env) { env.After(1, nil) }

func (p *explained) Timeout(*sim.Env, any) {
	p.history.timeouts++
	if !p.quiet {
		p.state++
	}
}

func TestInspectOnlyAddsNoStates(t *testing.T) {
	for _, quiet := range []bool{true, false} {
		w, err := sim.New(sim.Config{Nodes: 1, New: func(sim.NodeID) sim.Process { return &explained{quiet: quiet} }})
		require.NoError(t, err)
		t.Cleanup(w.Close)
		require.True(t, w.Step())
		before, _ := w.Steer().Fingerprint(0)
		require.True(t, w.Step())
		after, _ := w.Steer().Fingerprint(0)
		require.Equal(t, quiet, before == after)
	}
}
