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

// unserved returns the share of the operations that would fail.
func (m operationMix) unserved(c chances) float64 {
	return float64(m.gets*(1-c.get)) + float64(m.puts*(1-c.put)) + float64(m.deletes*(1-c.delete))
}

// placedDemand is the clients' demand by the place of its keys on a ring.
type placedDemand struct {
	ring    ring
	byRange []operationMix
	byPage  []operationMix
}

func newPlacedDemand(r ring) placedDemand {
	return placedDemand{ring: r, byRange: make([]operationMix, r.ranges), byPage: make([]operationMix, r.dataPages())}
}

// add adds each part of the demand to the place of its key. A part without a key is spread evenly over the first ranges.
func (p placedDemand) add(demand []declare.Demand, ranges int) {
	for _, d := range demand {
		if d.Key != "" {
			at := p.ring.place(d.Key)
			p.byRange[at.keyRange].add(d.Operation, d.Share)
			p.byPage[p.ring.page(at)].add(d.Operation, d.Share)
			continue
		}
		for keyRange := range ranges {
			p.byRange[keyRange].add(d.Operation, d.Share/float64(ranges))
		}
		pages := ranges * p.ring.leaves
		for page := range pages {
			p.byPage[page].add(d.Operation, d.Share/float64(pages))
		}
	}
}

// unserved returns the share of the demand that would fail, given the chances at each place.
func (p placedDemand) unserved(v sim.View, chancesAt func(place) chances) float64 {
	leaves := p.ring.distinctLeaves(v)
	mixes := p.byPage
	if leaves == 1 {
		mixes = p.byRange
	}
	share := 0.0
	for i, m := range mixes {
		if m != (operationMix{}) {
			share += m.unserved(chancesAt(place{keyRange: i / leaves, leaf: i % leaves}))
		}
	}
	return share
}

// Covers implements declare.Instance.Covers. demand lists the clients' operations with their keys and shares. The
// result gives the share of those operations that would fail at a server. Without clients, it assumes reads and
// writes of every key. Unequal votes on a ring with more servers than replicas are the exception: they describe a single
// replicated item (Gifford 1979), and over all keys every server would hold the most votes for some key.
func (c Config) Covers(demand []declare.Demand) declare.Coverage {
	c = c.withDefaults()
	r := c.ring()
	placed := newPlacedDemand(r)
	note := ""
	switch {
	case len(demand) > 0:
		placed.add(demand, r.ranges)
	case c.hasUnequalVotes() && r.replicas < r.servers:
		placed.add(readsAndWrites(), 1)
		note = fmt.Sprintf("without clients, availability is that of reads and writes of one key, whose votes belong to n0 to n%d in order", r.replicas-1)
	default:
		placed.add(readsAndWrites(), r.ranges)
	}
	unserved := func(v sim.View, id sim.NodeID) float64 {
		o := c.outlookAt(v, id)
		return placed.unserved(v, func(at place) chances {
			o.at = at
			return o.chances()
		})
	}
	return declare.Coverage{Unserved: unserved, Note: note, Passive: true}
}

// hasUnequalVotes reports whether the quorums are weighted, and some replicas have more votes than others.
func (c Config) hasUnequalVotes() bool {
	w, ok := c.Quorums.(Weighted)
	return ok && slices.Min(w.Votes) != slices.Max(w.Votes)
}

// Covers implements declare.Instance.Covers. demand lists the clients' operations with their shares. The result gives
// the share of those operations that would fail at a server. Every server stores every key, so the keys matter only
// on a full disk.
func (c ABDConfig) Covers(demand []declare.Demand) declare.Coverage {
	c = c.withDefaults()
	if len(demand) == 0 {
		demand = readsAndWrites()
	}
	placed := newPlacedDemand(c.ring())
	placed.add(demand, 1)
	isWritten := placed.byRange[0].puts > 0 // a read of a key that was never written has nothing to write back
	return declare.Coverage{Passive: true, Unserved: func(v sim.View, id sim.NodeID) float64 {
		return placed.unserved(v, func(at place) chances { return c.chances(v, id, at.leaf, isWritten) })
	}}
}
