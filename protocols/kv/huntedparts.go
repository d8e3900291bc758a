package kv

import (
	"slices"

	"lightcone/sim"
	"lightcone/sim/check"
)

// A hunt checks a long history in parts. The functions here remove operations, or make their outcomes unknown, in ways that cannot
// turn a correct history into a wrong one. So a violation in a part is a violation of the whole history.

// linearizableFrom returns the part that has one key's operations from the index start on. ofKey has the indexes of all of them.
//
// The part begins at an anchor: an earlier operation after which the key has a known value. An operation that overlaps the anchor
// may take effect before it, in a state that the part lacks. So such a write gets an unknown outcome, and such a get is left out.
func linearizableFrom(history check.History, ofKey []int, start int) (part check.History) {
	anchor := anchorBefore(history, ofKey, start)
	for _, i := range ofKey {
		op := &history[i]
		switch {
		case anchor == nil || op.Invoke > anchor.Return:
			part = append(part, *op)
		case op == anchor:
			part = append(part, asWrite(*op))
		case op.Return > anchor.Invoke && op.Op.Kind.Writes() && op.Outcome != check.Failed:
			part = append(part, check.Operation{Client: op.Client, Op: op.Op, Outcome: check.Unknown, Invoke: op.Invoke, Return: sim.Never})
		}
	}
	return part
}

// anchorBefore returns one of a key's last successful puts or gets before the index start, or nil. It prefers a put, which a
// counterexample can show as it was.
func anchorBefore(history check.History, ofKey []int, start int) *check.Operation {
	end, _ := slices.BinarySearch(ofKey, start)
	recent := ofKey[max(end-shortHistory, 0):end]
	for _, kind := range []Kind{Put, Get} {
		for _, i := range slices.Backward(recent) {
			if op := &history[i]; op.Op.Kind == kind && op.Outcome == check.OK {
				return op
			}
		}
	}
	return nil
}

// asWrite turns a get that has found a value into a put of that value. Any other operation stays as it is.
func asWrite(op check.Operation) check.Operation {
	if op.Op.Kind == Get && op.Result.Found {
		op.Op = Op{Kind: Put, Key: op.Op.Key, Value: op.Result.Value}
		op.Result = check.Result{}
	}
	return op
}

// weaklyFrom returns the operations from the given index on, with the earlier writes on which they may depend. It serves the
// models that are weaker than linearizability, in which a get may return a value of any age.
func weaklyFrom(history check.History, start int) (part check.History) {
	later := history[start:]
	isRead := map[Op]bool{} // by the put that wrote the value
	for _, op := range later {
		isRead[asWrite(op).Op] = true
	}
	needsAllWrites := !hasOnlyGetsAndPuts(history) // an append or a swap builds on a value that no get need have returned
	for _, op := range history[:start] {
		if op.Op.Kind.Writes() && (needsAllWrites || isRead[op.Op]) {
			part = append(part, op)
		}
	}
	return append(part, later...)
}

func hasOnlyGetsAndPuts(history check.History) bool {
	return !slices.ContainsFunc(history, func(op check.Operation) bool { return op.Op.Kind != Get && op.Op.Kind != Put })
}
