package scenario

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

const replayedRequests = `
protocol: kv
nodes: 1
duration: 10s
clients:
  count: 2
  timeout: 1s
  workload: {}
  trace: |
    time,client,operation,key,value
    1.5,ann,put,color,blue
    2,bob,get,color,
    2.25,ann,get,color,
    8,bob,delete,color,
    11,bob,get,color,
`

// invoked returns each client's requests with their times.
func invoked(t *testing.T, sets ...string) (at []sim.Time, who []sim.NodeID, what []kv.Op) {
	t.Helper()
	s, err := known.Read("a.yaml", []byte(replayedRequests), sets...)
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	p.Config.Observers = append(p.Config.Observers, observing(func(e *sim.Event) {
		if i, ok := e.Value.(kv.Invoked); ok {
			at, who, what = append(at, e.Time), append(who, e.Node), append(what, i.Op)
		}
	}))
	o := executed(t, p)
	require.Equal(t, sim.Pass, o.Overall())
	return at, who, what
}

type observing func(*sim.Event)

func (f observing) Observe(e *sim.Event) { f(e) }

// Each client issues its own requests at their recorded times. Written values start with the recorded ones.
func TestReplayedRequests(t *testing.T) {
	at, who, what := invoked(t)
	require.Equal(t, []sim.Time{1.5e9, 2e9, 2.25e9, 8e9}, at, "the run ends before the last")
	require.Equal(t, []sim.NodeID{1, 2, 1, 2}, who)
	require.Equal(t, kv.Put, what[0].Kind)
	require.Regexp(t, "^blue c1", what[0].Value)
	require.Equal(t, []kv.Op{{Kind: kv.Get, Key: "color"}, {Kind: kv.Get, Key: "color"}, {Kind: kv.Delete, Key: "color"}}, what[1:])
}

// After a restart, a client continues with the requests that are due next. It skips those that were due while it was
// down, and the other clients are unaffected.
func TestReplayAfterACrash(t *testing.T) {
	at, who, _ := invoked(t, "faults=[{kind: crash, node: 2, at: 1s, for: 5s}]")
	require.Equal(t, []sim.Time{1.5e9, 2.25e9, 8e9}, at)
	require.Equal(t, []sim.NodeID{1, 1, 2}, who)
}

// The requests of node 1 are due at 1.5s and 2.25s, and those of node 2 at 2s, 8s and, after the end, 11s.
func TestRequestsDueWhileDownAreReported(t *testing.T) {
	for faults, want := range map[string]string{
		"[]": "",
		"[{kind: crash, node: 2, at: 3s, for: 1s}]":                                 "",
		"[{kind: pause, node: 2, at: 1s}]":                                          "",
		"[{kind: crash, node: 2, at: 1s, for: 5s}]":                                 "1 request",
		"[{kind: crash, node: 2, at: 3s}]":                                          "1 request",
		"[{kind: crash, nodes: [1, 2], at: 1s, for: 8s}]":                           "4 requests",
		"[{kind: crash, node: 2, at: 1s, for: 2s}, {kind: crash, node: 2, at: 7s}]": "2 requests",
	} {
		s, err := known.Read("a.yaml", []byte(replayedRequests), "faults="+faults)
		require.NoError(t, err)
		p, err := s.Plan(1)
		require.NoError(t, err)
		got := ""
		for _, note := range executed(t, p).Notes() {
			if count, ok := strings.CutSuffix(note, " of clients.trace could not be sent: due while the client was down"); ok {
				got = count
			}
		}
		require.Equal(t, want, got, faults)
	}
}

func TestRequestsThatCannotBe(t *testing.T) {
	for set, want := range map[string]string{
		"duration=1s":                                        "got no row that lies within the run, which lasts 1s: the first request is at 1.5s, want times since the start",
		"clients.workload.rate=5/s":                          "$.clients.workload.rate: got rate together with a trace",
		"clients.trace=none":                                 `$.clients.trace: got "none", want the name of a CSV file`,
		"clients.trace=none.csv":                             "$.clients.trace: got none.csv, but no files can be read here",
		`clients.trace="time\n"`:                             "got a trace without requests",
		`clients.trace="time,op\n2026-01-05 10:00:01,get\n"`: "want the moment at which the run starts, such as zero: 2026-01-05 10:00:00",
		`clients={count: 1, timeout: 1s, zero: "2026-01-05", workload: {}}`: "$.clients.zero: got zero without a trace",
	} {
		_, err := known.Read("a.yaml", []byte(replayedRequests), set)
		require.ErrorContains(t, err, want, set)
	}
	s, err := known.Read("a.yaml", []byte(replayedRequests), `clients.trace="time,op\n2026-01-05 10:00:01,get\n2026-01-05 09:59:59,get\n"`, "clients.zero=2026-01-05 10:00:00")
	require.NoError(t, err)
	require.Equal(t, time.Second, s.Clients.requests[0][0].At)
	require.Empty(t, s.Clients.requests[1])
}
