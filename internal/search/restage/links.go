package restage

import (
	"slices"
	"strconv"

	"lightcone/internal/input/actions"
	"lightcone/sim"
)

// This file has the functions that read and change single faults.

// links returns the fields that a Cut, a Block and a Hold have in common.
func links(a sim.Action) (b sim.Block, ok bool) {
	switch a := a.(type) {
	case sim.Block:
		return a, true
	case sim.Cut:
		return sim.Block{Name: a.Name, From: a.From, To: a.To, OneWay: a.OneWay}, true
	case sim.Hold:
		return sim.Block{Name: a.Name, Type: a.Type, From: a.From, To: a.To, OneWay: a.OneWay}, true
	}
	return b, false
}

// withLinks returns a fault of links with other links. A Cut becomes a Block if it cannot have them.
func withLinks(a sim.Action, b sim.Block) sim.Action {
	switch a := a.(type) {
	case sim.Hold:
		return sim.Hold{Name: b.Name, Type: b.Type, From: b.From, To: b.To, OneWay: b.OneWay, For: a.For}
	case sim.Cut:
		if cut, ok := asCut(b); ok {
			return cut
		}
	}
	return b
}

// asCut returns the Cut with the effect of a Block, if there is one.
func asCut(a sim.Action) (cut sim.Cut, ok bool) {
	b, isBlock := a.(sim.Block)
	if !isBlock || b.Type != "" || len(b.From) == 0 || len(b.To) == 0 || overlaps(b) {
		return cut, false
	}
	return sim.Cut{Name: b.Name, From: b.From, To: b.To, OneWay: b.OneWay}, true
}

func overlaps(b sim.Block) bool {
	return slices.ContainsFunc(b.From, func(id sim.NodeID) bool { return slices.Contains(b.To, id) })
}

// withoutClients returns a fault of links that hits only servers. It returns false if that changes nothing, or leaves nothing.
func withoutClients(a sim.Action, servers int) (sim.Action, bool) {
	b, ok := links(a)
	isClient := func(id sim.NodeID) bool { return int(id) >= servers }
	if !ok || !slices.ContainsFunc(slices.Concat(b.From, b.To), isClient) {
		return nil, false
	}
	b.From = slices.DeleteFunc(slices.Clone(b.From), isClient)
	b.To = slices.DeleteFunc(slices.Clone(b.To), isClient)
	return withLinks(a, b), len(b.From) > 0 && len(b.To) > 0
}

// joined returns links that include those of two faults.
func joined(b, other sim.Block) sim.Block {
	if b.Type != other.Type {
		b.Type = ""
	}
	if slices.Equal(b.From, other.To) && slices.Equal(b.To, other.From) {
		b.OneWay = false
		return b
	}
	b.From = union(b.From, other.From)
	b.To = union(b.To, other.To)
	return b
}

// union joins two sides of a Block. An empty one means all nodes, and widens nothing, since that would take in the clients.
func union(side, other []sim.NodeID) []sim.NodeID {
	if len(side) == 0 || len(other) == 0 {
		return side
	}
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(side, other))))
}

// target returns the node at which a fault is aimed, or sim.Nobody. For links, that is the first of the smaller side.
func target(a sim.Action) sim.NodeID {
	if id, ok := sim.Subject(a); ok {
		return id
	}
	switch b, _ := links(a); {
	case len(b.From) > 0 && (len(b.From) <= len(b.To) || len(b.To) == 0):
		return b.From[0]
	case len(b.To) > 0:
		return b.To[0]
	}
	return sim.Nobody
}

// aimed returns a fault in which its target and a server have changed places.
func aimed(a sim.Action, server sim.NodeID) sim.Action {
	old := target(a)
	return actions.Renumbered(a, func(id sim.NodeID) sim.NodeID {
		switch id {
		case old:
			return server
		case server:
			return old
		}
		return id
	})
}

// numbered returns a fault or a repair with the name of the i-th outage of a candidate.
func numbered(a sim.Action, i int) sim.Action {
	return actions.Renamed(a, func(string) string { return "r" + strconv.Itoa(i+1) })
}
