package txn

import (
	"lightcone/sim/check/jepsen"
)

// Options configures a check.
type Options struct {
	// Models lists the models that the history must satisfy. The default is strict serializability.
	Models []Model

	// WritesFollowReads makes Register assume that a transaction's write to a key is ordered after the version that
	// the transaction read, like Elle's wfr-keys. Read committed and all stronger models imply this, so the option
	// matters only for read uncommitted.
	WritesFollowReads bool

	// StartsEmpty declares that no register had a value before the history began. Otherwise, if the reads of a key return
	// exactly one value that no transaction wrote, and never null, that value may be the key's initial value. Register
	// accepts it as such if it was read from some key before any write to that key had completed. Lists always start
	// empty.
	StartsEmpty bool

	// Initial, unless it is nil, limits such initial values to itself, 0 and the empty string. A read of any other value that no
	// transaction wrote leaves the verdict at best undecided.
	Initial *string

	// ForeignWrites declares that the history lacks some writes, so a read may return a value that no transaction in it
	// wrote. Such a read is only partly checked: it may be stale, for example. Elle assumes this for registers.
	ForeignWrites bool

	// Budget limits the steps of each search. The default is 20 million, plus 1,000 for each transaction. If the budget
	// runs out before an anomaly is found, the verdict is undecided.
	Budget int64
}

// ListAppend checks transactions that read lists and append unique elements to them. The report is named after the
// models. If there are several, its Parts give the verdict on each.
//
// A model holds only if all of it was checked. If there is no anomaly, the verdict is undecided when no transaction
// committed, a transaction is malformed, a value is written twice to one key, the budget ran out, or the model has a
// part that the checker cannot decide.
func ListAppend(h jepsen.History, o Options) jepsen.Report {
	return worst(question{history: h, options: o, write: "append"}.each())
}

// Register checks transactions that read registers and write unique values to them. It reports as [ListAppend] does.
func Register(h jepsen.History, o Options) jepsen.Report {
	return worst(question{history: h, options: o, write: "w"}.each())
}

// analyze looks for the anomalies that a model's rules forbid.
func (q question) analyze(d definition) jepsen.Report {
	o := q.options
	a := &analysis{
		rules:         d.rules,
		write:         q.write,
		budget:        o.Budget,
		keyIDs:        map[any]int32{},
		foreignWrites: o.ForeignWrites,
	}
	a.parse(q.history)
	if a.budget <= 0 {
		a.budget = baseBudget + budgetPerTransaction*int64(len(a.txns))
	}
	a.graph.out = make([][]edge, len(a.txns), 2*len(a.txns))
	if !a.lists() && !o.StartsEmpty && !a.malformed {
		a.inferInitialValues(o.Initial)
	}
	a.checkReads()
	a.markStaleReads()
	if a.lists() {
		a.inferLists()
	} else {
		a.inferRegisters(o.WritesFollowReads || a.rules.forbidsG1())
	}
	a.findLostUpdates()
	a.addProcessOrder()
	if a.rules.order == realtimeOrder {
		a.addRealtimeOrder()
	}
	a.findCycles()
	a.checkVisibility()
	a.searchVersionOrders()
	return a.report(string(d.name))
}

// analysis is the state of one check. Transactions, keys and versions are named by their indices in its slices.
type analysis struct {
	rules  rules
	write  string // the name of the micro-operation that writes
	budget int64

	txns     []transaction
	keys     []key
	keyIDs   map[any]int32
	versions []version
	readers  [][]observation // the external reads of each installed version of a register
	graph    graph

	sources  [][]step       // for each transaction, the writes of others that it saw; see checkSources
	forcedBy map[pair]int32 // the transaction whose read forces the order of two versions

	malformed     bool     // a transaction could not be parsed, and may have written anything
	foreignWrites bool     // see Options.ForeignWrites
	foreignRead   bool     // a read of a foreign write has been noted
	doubt         string   // the first reason why the check is incomplete
	doubtsInitial bool     // that reason is a read that may be of an initial value
	notes         []string // assumptions that the verdict rests on
	anomalies     []anomaly
}

// none stands for no transaction, or for the initial version of a key.
const none = -1

type transaction struct {
	*jepsen.Op
	micro     []microOp // omits reads whose results are unknown
	committed bool      // it is OK, or its outcome is unknown and one of its writes was read
}

type microOp struct {
	write   bool
	key     int32
	version int32   // the version written or read; for a list, its last element
	list    []int32 // the elements of a list that was read
	own     int32   // the transaction's latest earlier write to the key, or none

	mayBeStale bool // the read has no read-write dependencies; see readerSet
}

type key struct {
	name      any
	ids       map[any]int32 // the version for each value
	written   []int32       // all versions that have a writer
	initial   any           // the value of a register before the first write
	unordered []int32       // the installed versions whose order no read shows
	ambiguous bool          // a value does not identify its writer, so the key is ignored
}

// version is a value of a register or an element of a list.
type version struct {
	value    any
	key      int32
	writer   int32 // none if no transaction wrote it
	previous int32 // the writer's previous write to the key, or none
	final    bool  // it is the writer's last write to the key
}

func (a *analysis) lists() bool { return a.write == "append" }

// installer returns the committed transaction that wrote a version, or none.
func (a *analysis) installer(v int32) int32 {
	if w := a.versions[v].writer; w != none && a.txns[w].committed {
		return w
	}
	return none
}

// eachRead visits the reads of OK transactions, except those of ambiguous keys.
func (a *analysis) eachRead(visit func(t int32, m *microOp)) {
	for t := range a.txns {
		for i := range a.txns[t].micro {
			if m := &a.txns[t].micro[i]; !m.write && !a.keys[m.key].ambiguous {
				visit(int32(t), m)
			}
		}
	}
}
