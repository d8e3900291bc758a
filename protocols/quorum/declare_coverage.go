package quorum

import (
	"fmt"
	"slices"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// operationMix holds the shares of the operations that need a read quorum, a write quorum, or both.
type operationMix struct{ gets, puts, deletes float64 }

// readsAndWrites returns the demand that is assumed without clients.
func readsAndWrites() []declare.Demand {
	return []declare.Demand{{Operation: "get", Share: 0.5}, {Operation: "put", Share: 0.5}}
}

// add adds a share of the demand to its kind of operation.
func (m *operationMix) add(operation string, share float64) {
	switch operation {
	case "get":
		m.gets += share
	case "delete": // it reads first, to report whether the key existed
		m.deletes += share
	default:
		m.puts += share
	}
}

// unserved returns the share of the operations that lack a quorum.
func (m operationMix) unserved(canRead, canWrite bool) float64 {
	share := 0.0
	if !canRead {
		share += m.gets
	}
	if !canWrite {
		share += m.puts
	}
	if !canRead || !canWrite {
		share += m.deletes
	}
	return share
}

// Covers implements declare.Instance.Covers. demand lists the clients' operations with their keys and shares. The
// result gives the share of those operations for which a server lacks a quorum. Without clients, it assumes reads and
// writes of every key. Unequal votes on a ring with more servers than replicas are the exception: they describe a single
// replicated item (Gifford 1979), and over all keys every server would hold the most votes for some key.
func (c Config) Covers(demand []declare.Demand) declare.Coverage {
	r := c.withDefaults().ring()
	byRange := make([]operationMix, r.ranges)
	note := ""
	switch {
	case len(demand) > 0:
		addDemand(demand, r, byRange)
	case c.hasUnequalVotes() && r.replicas < r.servers:
		byRange[0] = operationMix{gets: 0.5, puts: 0.5}
		note = fmt.Sprintf("without clients, availability is that of reads and writes of one key, whose votes belong to n0 to n%d in order", r.replicas-1)
	default:
		addDemand(readsAndWrites(), r, byRange)
	}
	unserved := func(v sim.View, id sim.NodeID) float64 {
		share := 0.0
		for keyRange, m := range byRange {
			if m != (operationMix{}) {
				share += m.unserved(c.quorumsOf(v, r, keyRange, id))
			}
		}
		return share
	}
	return declare.Coverage{Unserved: unserved, Note: note, Passive: true} // Passive: only faults change the result
}

// addDemand adds each part of the demand to the range of its key. A part without a key is spread evenly over all
// ranges.
func addDemand(demand []declare.Demand, r ring, byRange []operationMix) {
	for _, d := range demand {
		if d.Key != "" {
			byRange[r.place(d.Key).keyRange].add(d.Operation, d.Share)
			continue
		}
		for keyRange := range byRange {
			byRange[keyRange].add(d.Operation, d.Share/float64(r.ranges))
		}
	}
}

// hasUnequalVotes reports whether the quorums are weighted, and some replicas have more votes than others.
func (c Config) hasUnequalVotes() bool {
	w, ok := c.Quorums.(Weighted)
	return ok && slices.Min(w.Votes) != slices.Max(w.Votes)
}

// Covers implements declare.Instance.Covers. demand lists the clients' operations with their shares. The result gives
// the share of those operations for which a server lacks a quorum. Every server stores every key, so only the kinds of
// operations matter. Only faults change the result, so it is Passive.
func (c ABDConfig) Covers(demand []declare.Demand) declare.Coverage {
	c = c.withDefaults()
	if len(demand) == 0 {
		demand = readsAndWrites()
	}
	var m operationMix
	for _, d := range demand {
		m.add(d.Operation, d.Share)
	}
	writesBack := c.WriteBack && m.puts > 0 // a read of a key that was never written has nothing to write back
	return declare.Coverage{Passive: true, Unserved: func(v sim.View, id sim.NodeID) float64 {
		reads, writes := c.quorumsOf(v, id)
		canGet := reads && (writes || !writesBack)
		return m.unserved(canGet, c.canPutAt(v, id))
	}}
}

// canPutAt reports whether a put that is sent to a server would succeed.
func (c ABDConfig) canPutAt(v sim.View, id sim.NodeID) bool {
	if c.SingleWriter { // the writer knows the last timestamp, so it needs no read quorum
		_, writes := c.quorumsOf(v, id)
		return id == singleWriter && writes
	}
	return c.ServesAt(v, id)
}

// quorumsOf reports whether a server reaches a read quorum and a write quorum.
func (c ABDConfig) quorumsOf(v sim.View, id sim.NodeID) (reads, writes bool) {
	var reached, writable Set
	for other := range sim.NodeID(c.Servers) {
		if !v.Reaches(id, other) {
			continue
		}
		reached = reached.With(int(other))
		if v.CanWrite(other) {
			writable = writable.With(int(other))
		}
	}
	return c.Quorums.Read(reached), c.Quorums.Write(writable)
}
