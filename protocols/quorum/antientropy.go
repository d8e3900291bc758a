package quorum

import (
	"slices"

	"lightcone/sim"
)

// beginSync starts a Merkle tree comparison with a random server by sending the roots of all ranges that both store.
func (p *Dynamo) beginSync(env *sim.Env) {
	env.After(p.cfg.SyncEvery, compare{})
	if p.servers == 1 {
		return
	}
	peer := sim.NodeID(env.Rand().IntN(p.servers - 1))
	if peer >= p.id {
		peer++
	}
	var roots []Node
	for span := range p.ranges {
		if p.keeps(span, p.id) && p.keeps(span, peer) {
			roots = append(roots, Node{span, 1, p.trees[span][1]})
		}
	}
	p.Syncs++
	p.sendNodes(env, peer, roots)
}

// keeps reports whether a server is a replica for a key range.
func (p *Dynamo) keeps(span int, id sim.NodeID) bool {
	return p.position(span, id) < p.cfg.Quorums.Size()
}

func (p *Dynamo) sendNodes(env *sim.Env, to sim.NodeID, nodes []Node) {
	if len(nodes) > 0 {
		p.Compared += len(nodes)
		env.Send(to, Compare{nodes})
	}
}

// onCompare descends one level where the trees differ. Where a node is small enough, it sends the entries.
func (p *Dynamo) onCompare(env *sim.Env, from sim.NodeID, m Compare) {
	var children, leaves []Node
	for _, n := range m.Nodes {
		switch {
		case p.node(n.Range, n.Index) == n:
		case p.sentWhole(n):
			leaves = append(leaves, n)
		default:
			children = append(children, p.node(n.Range, 2*n.Index), p.node(n.Range, 2*n.Index+1))
		}
	}
	p.sendNodes(env, from, children)
	if len(leaves) > 0 {
		p.sendEntries(env, from, Fill{Leaves: leaves, Entries: p.entriesOf(leaves), Answer: true})
	}
}

// smallLeaf is the most entries that a leaf may have and still be sent whole.
const smallLeaf = 16

// sentWhole reports whether the descent ends at a node that differs. A large leaf is split until the keys that differ
// stand alone. Otherwise every write in flight would cost a fixed share of the store.
func (p *Dynamo) sentWhole(n Node) bool {
	switch depth := p.belowLeaf(n.Index); {
	case depth < 0:
		return false
	case depth == 0:
		return len(p.entriesUnder(n.Range, n.Index)) <= smallLeaf
	}
	return len(p.entriesUnder(n.Range, n.Index)) <= 1
}

func (p *Dynamo) entriesOf(leaves []Node) []Entry {
	var entries []Entry
	for _, n := range leaves {
		entries = append(entries, p.entriesUnder(n.Range, n.Index)...)
	}
	return entries
}

func (p *Dynamo) sendEntries(env *sim.Env, to sim.NodeID, m Fill) {
	p.Exchanged += len(m.Entries)
	env.Send(to, m)
}

// onFill stores the received entries that are newer, and sends back the local ones that are newer.
func (p *Dynamo) onFill(env *sim.Env, from sim.NodeID, m Fill) {
	for _, e := range m.Entries {
		p.see(e.Versions)
		if p.store(p.page(p.place(e.Key)), e.Key, e.Versions) {
			p.Mended++
			p.record(event{what: mended})
		}
	}
	if !m.Answer {
		return
	}
	newer := slices.DeleteFunc(p.entriesOf(m.Leaves), func(mine Entry) bool {
		i := slices.IndexFunc(m.Entries, func(theirs Entry) bool { return theirs.Key == mine.Key })
		return i >= 0 && equal(m.Entries[i].Versions, mine.Versions)
	})
	if len(newer) > 0 {
		p.sendEntries(env, from, Fill{Entries: newer})
	}
}
