package quorum

import (
	"cmp"
	"slices"

	"lightcone/sim"
)

// begun records, by client, which writes a coordinator has started, so that a retried or duplicated request is not
// executed again. It remembers each client's latest requests and treats all older ones as started. It is immutable.
type begun []begunOf

// begunOf holds one client's started writes: the request numbers in Requests, and every number below Floor.
type begunOf struct {
	Client   sim.NodeID
	Floor    uint64
	Requests []uint64 // ascending
}

// remembered is the number of a client's writes that are remembered individually. A client with more writes than that
// in flight may see a request ignored.
const remembered = 32

// has reports whether a request is considered started.
func (b begun) has(client sim.NodeID, request uint64) bool {
	i, ok := b.find(client)
	if !ok {
		return false
	}
	_, found := slices.BinarySearch(b[i].Requests, request)
	return found || request < b[i].Floor
}

// with returns a copy of b with one more request.
func (b begun) with(client sim.NodeID, request uint64) begun {
	i, ok := b.find(client)
	b = slices.Clone(b)
	if !ok {
		return slices.Insert(b, i, begunOf{Client: client, Requests: []uint64{request}})
	}
	of := b[i]
	at, _ := slices.BinarySearch(of.Requests, request)
	of.Requests = slices.Insert(slices.Clone(of.Requests), at, request)
	if len(of.Requests) > remembered {
		of.Floor, of.Requests = of.Requests[0]+1, of.Requests[1:]
	}
	b[i] = of
	return b
}

func (b begun) find(client sim.NodeID) (int, bool) {
	return slices.BinarySearchFunc(b, client, func(o begunOf, c sim.NodeID) int { return cmp.Compare(o.Client, c) })
}
