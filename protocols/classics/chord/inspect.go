package chord

import (
	"fmt"
	"slices"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// record is what a process remembers for Inspect, the metrics and the properties. No decision depends on it.
type record struct {
	_ sim.InspectOnly

	responder Peer  // the last member that sent its state
	suspect   Peer  // the last member that timed out
	found     Found // the last lookup that completed

	joined           bool // the node became a member by joining
	rounds           int  // completed rounds of stabilization
	failedSuccessors int  // entries dropped from the head of the successor list
	started          int  // lookups of the load that were started
	lookups          int  // those that completed
	hops             int  // the sum of their hops
	detours          int  // the completed lookups that met a failed member
}

// Inspect shows the node's identifier and its pointers. Most fingers repeat, so each is listed once.
func (p *Process) Inspect() sim.State {
	if !p.Member() {
		s := sim.State{Fields: brief.Fields("identifier", p.Self.ID, "successors", brief.None)}
		if p.calls > 0 {
			s.Summary = "started to join and cannot respond to queries yet"
		}
		return s
	}
	var fingers []Peer
	for _, finger := range p.Finger {
		if finger != nobody() && !slices.Contains(fingers, finger) {
			fingers = append(fingers, finger)
		}
	}
	s := sim.State{Fields: brief.Fields(
		"identifier", p.Self.ID,
		"predecessor", p.Predecessor,
		"successors", brief.List(p.Successors),
		"fingers", brief.List(fingers),
	)}
	if f := p.log.found; f.Number > 0 {
		s.Summary = fmt.Sprintf("found key %d at %v in %s", f.Key, f.Successor, brief.Count(f.Hops, "hop"))
	} else if p.log.joined {
		s.Summary = "joined the ring"
	}
	return s
}

// Badge shows the identifier and a member's successor. It avoids the paper's notation N8, which reads like the node n8.
func (p *Process) Badge() (role, text string) {
	if !p.Member() {
		return "joining", fmt.Sprintf("id %d", p.Self.ID)
	}
	return "member", fmt.Sprintf("id %d, successor %v", p.Self.ID, p.Successors[0])
}

// Version is a hash of the pointers that the properties read, so that they are checked only when one has changed.
func (p *Process) Version() uint64 {
	const prime = 1099511628211
	var hash uint64
	add := func(peer Peer) {
		hash = (hash + uint64(peer.Node) + 1) * prime
		hash = (hash + uint64(peer.Incarnation)) * prime
	}
	add(p.Predecessor)
	for _, s := range p.Successors {
		add(s)
	}
	return hash
}
