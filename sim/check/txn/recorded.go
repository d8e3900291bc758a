package txn

import (
	"maps"
	"slices"

	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/check/jepsen"
)

// recorded holds the transactions of all the Logs of one world, with their true times.
type recorded struct {
	txns     []recordedTxn
	indexes  map[txnName]int
	latestOf map[sim.NodeID]int // the index of each node's latest transaction
	now      sim.Time           // the time given to the latest invocation or response

	changes   int // the notes so far
	responses int // the transactions that have committed or failed

	hasRead, hasWritten bool    // in a transaction that has committed
	repeated            txnName // a name that two Logs have used; its number is 0 if there is none
}

type recordedTxn struct {
	txnName
	jepsen.Op // without its Value and Result
	accesses  []accessed
	hasEnded  bool
}

type recordedKey struct{}

func recordedIn(v sim.View) *recorded {
	return v.Shared(recordedKey{}, func() any {
		return &recorded{indexes: map[txnName]int{}, latestOf: map[sim.NodeID]int{}, now: -1}
	}).(*recorded)
}

// CloneShared is called by sim.World.Fork.
func (r *recorded) CloneShared() any {
	c := *r
	c.txns = slices.Clone(r.txns)
	for i := range c.txns {
		c.txns[i].accesses = slices.Clone(r.txns[i].accesses)
	}
	c.indexes = maps.Clone(r.indexes)
	c.latestOf = maps.Clone(r.latestOf)
	return &c
}

// distinct returns a later time than the last. That keeps the order of simultaneous steps, which a checker may need in order
// to decide.
func (r *recorded) distinct(now sim.Time) sim.Time {
	r.now = max(now, r.now+1)
	return r.now
}

func (r *recorded) begin(name txnName, now sim.Time) {
	r.changes++
	if _, isUsed := r.indexes[name]; isUsed {
		r.repeated = name
		return
	}
	index := len(r.txns)
	op := jepsen.Op{Index: index, Process: index, F: "txn", Outcome: check.Unknown, Invoke: r.distinct(now), Return: sim.Never}
	// A session has one transaction in flight at a time, so it ends with an unknown outcome. It also ends with a restart.
	if i, hasPrevious := r.latestOf[name.node]; hasPrevious {
		if previous := &r.txns[i]; previous.Outcome != check.Unknown && previous.incarnation == name.incarnation {
			op.Process = previous.Process
		}
	}
	r.txns = append(r.txns, recordedTxn{txnName: name, Op: op})
	r.indexes[name] = index
	r.latestOf[name.node] = index
}

// open returns nil if a transaction has ended or never began. A Log that was restored from a disk may still take it for open.
func (r *recorded) open(name txnName) *recordedTxn {
	i, hasBegun := r.indexes[name]
	if !hasBegun || r.txns[i].hasEnded {
		return nil
	}
	return &r.txns[i]
}

func (r *recorded) access(a accessed) {
	r.changes++
	if t := r.open(a.txnName); t != nil {
		t.add(a)
	}
}

// add appends an access. A repeated write moves to the end, since the reads before it may have become known only now. If the
// transaction has read that value in between, the write had happened, and the repeat is a retry.
func (t *recordedTxn) add(a accessed) {
	first := -1
	if a.isWrite {
		first = slices.Index(t.accesses, a)
	}
	if first < 0 {
		t.accesses = append(t.accesses, a)
		return
	}
	since := t.accesses[first+1:]
	wasRead := slices.ContainsFunc(since, func(b accessed) bool { return !b.isWrite && b.key == a.key && b.value == a.value })
	wasReplaced := slices.ContainsFunc(since, func(b accessed) bool { return b.isWrite && b.key == a.key })
	switch {
	case !wasRead:
		t.accesses = append(slices.Delete(t.accesses, first, first+1), a)
	case wasReplaced: // the value is really written twice, which Register reports
		t.accesses = append(t.accesses, a)
	}
}

func (r *recorded) end(e ended, now sim.Time) {
	r.changes++
	t := r.open(e.txnName)
	if t == nil {
		return
	}
	t.hasEnded = true
	if e.outcome == check.Unknown {
		return
	}
	t.Outcome = e.outcome
	t.Return = r.distinct(now)
	r.responses++
	if e.outcome == check.OK {
		for _, a := range t.accesses {
			r.hasRead = r.hasRead || !a.isWrite
			r.hasWritten = r.hasWritten || a.isWrite
		}
	}
}

// history returns the transactions in the form that Register takes.
func (r *recorded) history() jepsen.History {
	history := make(jepsen.History, len(r.txns))
	for i, t := range r.txns {
		request := make([]any, len(t.accesses))
		result := make([]any, len(t.accesses))
		for k, a := range t.accesses {
			if a.isWrite {
				request[k] = []any{"w", a.key, a.value}
				result[k] = request[k]
			} else {
				request[k] = []any{"r", a.key, nil}
				result[k] = []any{"r", a.key, a.value}
			}
		}
		history[i] = t.Op
		history[i].Value = request
		if t.Outcome == check.OK {
			history[i].Result = result
		}
	}
	return history
}
