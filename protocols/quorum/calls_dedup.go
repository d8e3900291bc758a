package quorum

import (
	"cmp"
	"slices"

	"lightcone/sim"
)

// begun records, by client, which writes a coordinator has started, so that a retried or duplicated request is not
// executed again. It is immutable.
//
// Each request says which earlier operations its client has ended (kv.Request.Window). Only those are forgotten, and a
// forgotten request counts as started. So the record grows with a client's window, and not with the length of the run.
type begun []begunOf

// begunOf holds one client's started writes: the request numbers in Requests, and every number below Floor.
type begunOf struct {
	Client   sim.NodeID
	Floor    uint64
	Requests []uint64 // ascending
}

// minRemembered is the least number of a client's writes that are remembered individually. A delayed write can therefore
// still take effect after its client has given up on it, as in a real store.
const minRemembered = 32

// has reports whether a client's write counts as started: it is listed, or it is below the floor under which requests
// are no longer listed one by one.
func (b begun) has(client sim.NodeID, request uint64) bool {
	i, ok := b.find(client)
	if !ok {
		return false
	}
	_, found := slices.BinarySearch(b[i].Requests, request)
	return found || request < b[i].Floor
}

// with returns a copy of b in which one more write of a client counts as started. The client has ended all operations
// below request-window. While more than minRemembered requests are listed, the oldest ended one is folded into Floor,
// below which every request counts as started.
func (b begun) with(client sim.NodeID, request, window uint64) begun {
	i, ok := b.find(client)
	b = slices.Clone(b)
	if !ok {
		return slices.Insert(b, i, begunOf{Client: client, Requests: []uint64{request}})
	}
	record := b[i]
	at, _ := slices.BinarySearch(record.Requests, request)
	record.Requests = slices.Insert(slices.Clone(record.Requests), at, request)
	oldestPending := request - window
	// A request below the floor counts as started, so the floor must not pass one that is still pending
	// (TestBegunForgetsOnlyWhatTheClientHasEnded).
	for len(record.Requests) > minRemembered && record.Requests[0] < oldestPending {
		// An ABD write is recorded only after its query, when the floor may have passed it. The floor must not fall
		// back then (TestLateWriteDoesNotLowerTheFloor).
		record.Floor = max(record.Floor, record.Requests[0]+1)
		record.Requests = record.Requests[1:]
	}
	b[i] = record
	return b
}

// find returns the index of a client's record, or where to insert it, and whether it exists.
func (b begun) find(client sim.NodeID) (int, bool) {
	return slices.BinarySearchFunc(b, client, func(o begunOf, c sim.NodeID) int { return cmp.Compare(o.Client, c) })
}
