package site

import (
	"encoding/json"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/web/engine"
	"lightcone/protocols/declare"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

func TestOnlyTheLoopbackIsAnswered(t *testing.T) {
	h := Handler(InMemory([]result.File{{Name: "index.html"}}))
	for host, want := range map[string]int{"localhost:1": 200, "127.0.0.1": 200, "[::1]:1": 200, "example.org": 421} {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest("GET", "http://"+host+"/", nil))
		require.Equal(t, want, w.Code, host)
	}
}

func TestWhatThePageAsksOfItsFirstScenario(t *testing.T) {
	catalog, err := scenario.NewCatalog([]declare.Protocol{raft.Protocol()}, nil)
	require.NoError(t, err)
	run := func(q engine.Question) (answer struct {
		engine.Run
		engine.Refusal
	}) {
		q.Verb, q.Source = "run", string(welcome)+q.Source
		question, _ := json.Marshal(q)
		require.NoError(t, json.Unmarshal(engine.Engine{Catalog: catalog}.Answer(question), &answer))
		return answer
	}
	plain := run(engine.Question{})
	require.Contains(t, plain.Moment.Says, "became leader")
	crash := run(engine.Question{Set: []string{"faults[]={kind: crash, node: leader, at: 3s}"}, At: new(sim.Time(3e9)), Acted: true})
	require.Equal(t, string(welcome)+"faults:\n  - {kind: crash, node: leader, at: 3s}\n", crash.Reading.Source)
	require.Regexp(t, `^Then, at [34]\.\d+s, n\d became leader`, crash.Moment.Says)

	lost := run(engine.Question{Set: []string{`network.drop[]="n0->n1#1"`, `network.drop[]="n0->n2#1"`, `network.drop[]="n0->n3#1"`, `network.drop[]="n0->n4#1"`}})
	require.NotContains(t, []string{"", plain.Digest}, lost.Digest, lost.Error)
	require.Contains(t, run(engine.Question{Set: []string{`network.drop[]="n0->n5#1"`}}).Error, "got node 5, want a node from 0 to 4")
	table := run(engine.Question{Source: "faults: [{kind: crash, trace: a.csv}]\n", Files: []scenario.Attachment{{Name: "a.csv", Text: "node,from,to\r0,x,2s\r"}}})
	require.Contains(t, table.Error, "a.csv:2:")
	require.Zero(t, table.Line, "the mistake is not in the scenario")
	require.Equal(t, 8, run(engine.Question{Source: "nodez: 3\n"}).Line)
	require.Contains(t, run(engine.Question{Set: []string{"clients={count: 5000, timeout: 1s, workload: {}}"}}).Error, "want at most")

	skips := run(engine.Question{Source: "availability: {window: 1s}\nfaults: [{kind: crash, node: 0, at: 3s, for: 4s}]\n"})
	require.Equal(t, []engine.Skip{{At: 1e9, Sum: 3e9 - 1e9}, {At: 2e9, Sum: 7e9 - 2e9}}, skips.Skips, skips.Error)

	late := run(engine.Question{Set: []string{"duration=3d", "faults=[{kind: crash, nodes: [0, 1, 2, 3, 4], at: 1ms}, {kind: slow, node: 0, factor: 2, work: 1ms, at: 60h}]"}, At: new(sim.Time(61 * 3600e9))})
	require.Contains(t, late.Moment.Says, "At 2.5d, n0 began to run 2 times slower", late.Error)

	short := run(engine.Question{Source: "warm-up: 4s\nfaults: [{kind: heal, at: 8s}, {kind: heal, at: 1s}, {kind: heal, at: 9s}]\n", Only: 2e9})
	require.Equal(t, []string{"{kind: heal, at: 1s}"}, short.Reading.Faults)
}
