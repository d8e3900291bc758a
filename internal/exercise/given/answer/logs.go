package answer

import (
	"fmt"
	"slices"

	"lightcone/internal/exercise/given/raftlogs"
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
	i := slices.IndexFunc(t.Events, func(e trace.Event) bool { return e.Value.Type == electedType })
	switch {
	case i >= 0:
		a.Sentences = append(a.Sentences, fmt.Sprintf("In this run, %v is elected first.", t.Events[i].Node))
	case len(q.Electable()) == 0: // a longer run would not help
	case t.Header.LeftAfter == 0 && t.Header.Level != trace.Faults:
		a.Sentences = append(a.Sentences, "This run ends before any server is elected; raise duration to see an election.")
	}
	return a
}
