package sim

// Inspector is a process that shows its state in the web page's state view, and in failure summaries:
//
//	func (p *Process) Inspect() sim.State {
//		return sim.State{Fields: []sim.Field{{Name: "term", Value: p.term}, {Name: "voted for", Value: p.vote}}}
//	}
//
// The page calls Inspect between handlers, and uses the result before the next handler runs. So does the run that is repeated
// for a failure summary. Inspect must not change the process. Other runs never call it.
type Inspector interface{ Inspect() State }

// State is what an [Inspector] shows of itself, in addition to its role (see [StatusReporter]).
type State struct {
	Fields []Field // the few variables that explain the node's behavior, most important first
	Log    *Log    // nil if the node has no replicated log

	// Summary says what the node has just achieved or why it is waiting, if a reader should be told; otherwise it is empty.
	// The page puts the names of all nodes with the same summary before it, so write it in the past tense or with a verb
	// such as "cannot": "voted yes and cannot decide without the coordinator".
	Summary string
}

// Field is a named value. The page prints the value with fmt.Sprint.
type Field struct {
	Name  string
	Value any
}

// Log is one node's copy of a replicated log. The page draws the logs of all nodes as one table.
type Log struct {
	First, Last uint64                      // the indexes that the node holds; Last is First-1 if it holds none
	Commit      uint64                      // the node knows that the entries up to this index are committed
	Entry       func(index uint64) LogEntry // called only for indexes from First to Last
	TermName    string                      // the protocol's word for a term, such as "view" or "ballot"; "" means "term"
}

// LogEntry is an entry of a [Log]. The zero LogEntry is a gap in the log.
type LogEntry struct {
	Term uint64
	Text string // the command in a few characters, such as "x=1" or "no-op"
}

// InspectOnly, as the first field of a struct, marks what a process remembers only to explain itself in Inspect:
//
//	type history struct {
//		_        sim.InspectOnly
//		reporter sim.NodeID
//	}
//
// The model checker ignores such a struct when it compares states, so it adds none. Handlers must never act on its contents.
// The tag `explore:"-"` has the same effect on a single field of a process, such as a statistic or a cache.
type InspectOnly struct{}
