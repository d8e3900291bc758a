package answer

import (
	"fmt"

	"lightcone/internal/given/raftlogs"
	"lightcone/sim/trace"
)

// electedType is the note of a server that wins an election.
const electedType = "raft.Elected"

// ofLogs returns the answer for given logs. The trace may be nil.
func ofLogs(q *raftlogs.Question, t *trace.Trace) Answer {
	a := Answer{Heading: "The given logs", Columns: raftlogs.Columns(), Rows: q.Rows(), Sentences: q.Sentences()}
	if t == nil || t.Header.LeftBefore > 0 {
		return a
	}
	for i := range t.Events {
		if e := &t.Events[i]; e.Value.Type == electedType {
			a.Sentences = append(a.Sentences, fmt.Sprintf("In this run, %v is elected first.", e.Node))
			break
		}
	}
	return a
}
