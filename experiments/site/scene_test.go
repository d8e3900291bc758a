package site

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/page"
	"lightcone/experiments/scenario"
	"lightcone/protocols/declare"
	"lightcone/protocols/quorum"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// shownRun is the part of the engine's answer that the state view and the narration use.
type shownRun struct {
	Error, Headline, Digest string
	Reading                 page.Reading
	Moment                  page.Moment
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

func show(t *testing.T, q page.Question) (r shownRun) {
	t.Helper()
	catalog, err := scenario.NewCatalog([]declare.Protocol{raft.Protocol(), quorum.Protocol()}, nil)
	require.NoError(t, err)
	q.Verb, q.Seed = "run", 1
	question, _ := json.Marshal(q)
	require.NoError(t, json.Unmarshal(page.Engine{Catalog: catalog}.Answer(question), &r))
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
	return show(t, page.Question{Source: r.Reading.Source, Set: []string{set}, At: &at, Acted: true, Request: strings.HasPrefix(set, "clients.requests")})
}

func TestNarrationOfAnOverwrittenEntry(t *testing.T) {
	r := show(t, page.Question{Source: string(welcome) + "clients: {count: 1, timeout: 1s, workload: {loop: none}}\n"})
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
	require.Contains(t, r.Headline, "2 of 3 client operations succeeded; 1 got no response.")
}

func TestNarrationWithoutAMajority(t *testing.T) {
	const source = "protocol: raft\nnodes: 3\nduration: 3s\nfaults: [{kind: crash, nodes: [0, 1], at: 1ms, for: 2s}]\n"
	require.Contains(t, show(t, page.Question{Source: source, At: new(sim.Time(1e9))}).narration(), "no majority")
	r := show(t, page.Question{Source: source, At: new(sim.Time(2.9e9))})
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
	r := show(t, page.Question{Source: fmt.Sprintf(source, 1)})
	require.Contains(t, r.narration(), "the read of x returned A, which is stale: the write x=B had already succeeded")
	require.Contains(t, r.Headline, "3 of 3 client operations succeeded; 1 returned stale data.")
	require.NotContains(t, show(t, page.Question{Source: fmt.Sprintf(source, 2)}).Headline, "stale")
}
