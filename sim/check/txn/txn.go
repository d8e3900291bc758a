package txn

import (
	"lightcone/sim/check"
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
	// exactly one value that no transaction wrote, and never null, Register takes that value as the key's initial value.
	// Lists always start empty.
	StartsEmpty bool

	// ForeignWrites declares that the history lacks some writes, so a read may return a value that no transaction in it
	// wrote. Such a read is only partly checked: it may be stale, for example. Elle assumes this for registers. Register
	// then takes a value as initial only if it was first read before any write to its key had completed.
	ForeignWrites bool

	// Budget limits the steps of each search for an order of the writes. The default is 20 million, plus 1,000 for each
	// transaction. If the budget runs out, the verdict rests on the inferred orders, and the report says so.
	Budget int64
}

// ListAppend checks transactions that read lists and append unique elements to them.
//
// The report is named after the models. If there is no anomaly, the verdict is undecided when no transaction
// committed, a transaction is malformed, or a value is written twice to one key.
func ListAppend(h jepsen.History, o Options) jepsen.Report {
	return run(h, o, "append", (*analysis).inferLists)
}

// Register checks transactions that read registers and write unique values to them. It reports as [ListAppend] does.
func Register(h jepsen.History, o Options) jepsen.Report {
	return run(h, o, "w", func(a *analysis) { a.inferRegisters(o.WritesFollowReads || a.rules.forbidsG1()) })
}

func run(h jepsen.History, o Options, write string, infer func(*analysis)) jepsen.Report {
	r, name, err := rulesOf(o.Models)
	if err != nil {
		return jepsen.Report{Name: name, Verdict: check.Undecided, Detail: err.Error()}
	}
	a := &analysis{rules: r, write: write, keyIDs: map[any]int32{}, unknownWrites: o.ForeignWrites}
	a.parse(h)
	a.graph.out = make([][]edge, len(a.txns), 2*len(a.txns))
	if !a.lists() && !o.StartsEmpty && a.doubt == "" && o.ForeignWrites {
		a.inferInitialValues(a.readBeforeWritten())
	} else if !a.lists() && !o.StartsEmpty && !a.unknownWrites {
		a.inferInitialValues(func(int32) bool { return true })
	}
	a.checkReads()
	infer(a)
	a.findLostUpdates()
	a.findFracturedReads()
	a.addProcessOrder()
	if r.cycles[realtimeOrder] != noCycles {
		a.addRealtimeOrder()
	}
	a.findCycles()
	a.searchVersionOrders(o.Budget)
	return a.report(name)
}

// analysis is the state of one check. Transactions, keys and versions are named by their indices in its slices.
type analysis struct {
	rules rules
	write string // the name of the micro-operation that writes

	txns     []transaction
	keys     []key
	keyIDs   map[any]int32
	versions []version
	readers  [][]observation // the external reads of each installed version of a register
	graph    graph

	unknownWrites bool     // a malformed transaction, or one outside the history, may have written anything
	foreignRead   bool     // a read of such a write has been noted
	doubt         string   // the first reason why the check is incomplete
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
