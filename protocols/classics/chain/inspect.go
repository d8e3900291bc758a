package chain

import (
	"fmt"
	"slices"

	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/brief"
)

// history is what a server remembers for Inspect.
type history struct {
	_        sim.InspectOnly
	commands []kv.Command // the latest updates
	became   string       // "head" or "tail", if the server has taken over that position
	replaced sim.NodeID
}

// shown is the least number of updates that a history keeps.
const shown = 32

func (h *history) add(c kv.Command) {
	if len(h.commands) == 2*shown {
		h.commands = slices.Delete(h.commands, 0, shown)
	}
	h.commands = append(h.commands, c)
}

func (h *history) repaired(old, next Chain, id sim.NodeID) {
	if tail := old[len(old)-1]; tail != id && next[len(next)-1] == id {
		h.became, h.replaced = "tail", tail
	} else if old[0] != id && next[0] == id {
		h.became, h.replaced = "head", old[0]
	}
}

// Inspect shows the chain as the server knows it, and the latest updates. Those that the tail has acknowledged are committed.
func (s *Server) Inspect() sim.State {
	state := sim.State{Fields: brief.Fields("chain", brief.List(s.Chain))}
	if s.Chain == nil {
		state.Summary = "restarted with no data and cannot rejoin the chain"
		return state
	}
	h, last := &s.history, uint64(len(s.Hist))
	first := last + 1 - uint64(len(h.commands))
	state.Fields = slices.Concat(state.Fields, brief.Fields("unacknowledged", len(s.Sent)), s.store.Fields(2))
	state.Log = &sim.Log{First: first, Last: last, Commit: last - uint64(len(s.Sent)), Entry: func(i uint64) sim.LogEntry {
		return sim.LogEntry{Text: h.commands[i-first].Brief()}
	}}
	if h.became != "" {
		state.Summary = fmt.Sprintf("became the %s when the master removed %v", h.became, h.replaced)
	}
	return state
}

// Inspect shows the chain, and the servers that the master has removed from it.
func (p *Master) Inspect() sim.State {
	var removed []sim.NodeID
	for id := range sim.NodeID(len(p.silence)) {
		if !slices.Contains(p.Chain, id) {
			removed = append(removed, id)
		}
	}
	s := sim.State{Fields: brief.Fields("chain", brief.List(p.Chain), "removed", brief.List(removed))}
	if removed != nil {
		s.Summary = fmt.Sprintf("removed %s from the chain after missing a heartbeat", brief.Names(removed))
	}
	return s
}
