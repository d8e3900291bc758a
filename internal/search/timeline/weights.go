package timeline

import (
	"math"
	"slices"

	"lightcone/sim"
	"lightcone/sim/trace"
)

// The weights of the reasons to show a handler. They add up, and a handler is shown if they are enough.
const (
	enough = 6

	conflicting = 1000 // it is marked
	leadingUp   = 12   // it has sent the message of a marked handler; halves with each further hop
	restarting  = 12   // minimizing has left the crash
	quoted      = 12   // the failure's message recalls a value that it has set
	needed      = 8    // minimizing has left its crash, or its message's fault and few others
	empowering  = 6    // it gives a node the role in which that takes a marked step, or causes one
	undoing     = 8    // it takes back what usually only grows, such as a log
	overwritten = 8    // such a handler or a restart replaces what it has set
	disturbed   = 5    // its message was delayed or duplicated, or a crash has ended it
	announced   = 10   // it makes a note or takes a new role, divided by the root of how often that occurs
	unusual     = 4    // its rarest outcome, divided by how often that occurs
	recent      = 4    // it is the last change of a node that the failure involves; less for the earlier ones
)

// weigh sets the weight of each handler, once some are marked.
func (r *Run) weigh(all []*handler, usual habits) {
	involved := r.involved()
	later := map[sim.NodeID]float64{} // the node's changes after the handler
	for i, h := range slices.Backward(all) {
		switch {
		case h.Kind == sim.Init && h.Time == 0:
		case h.Kind == sim.Init:
			h.weight = restarting
		case h.changesState():
			h.weight = h.ownWeight(usual)
			if slices.Contains(involved, h.Node) && !h.marked { // a liveness failure involves none, since its cause is long past
				later[h.Node]++
				h.weight += recent / later[h.Node]
			}
		}
		if h.interrupted && h.changesState() {
			h.weight += needed
		}
		if r.Last > 0 { // all is new at the start of a run
			h.weight = h.weight * float64(len(all)+i) / float64(2*len(all))
		}
		if (h.interrupted || h.disturbed) && (h.changesState() || h.sends != nil) {
			h.weight += disturbed
		}
		if h.disturbed && h.changesState() && len(r.MessageFaults) <= maxMessageFaults && slices.Contains(r.MessageFaults, h.Name()) {
			h.weight += needed
		}
		if h.concurrent {
			h.weight /= 2
		}
		if h.quoted {
			h.weight += quoted
		}
	}
	weighOverwritten(all, usual)
	weighRoles(all)
	for _, h := range slices.Backward(all) {
		if h.cause != nil && h.cause.changesState() && h.cause.Time > 0 {
			h.cause.weight = max(h.cause.weight, h.weight*2/3)
		}
	}
	for _, h := range all {
		if h.marked {
			h.stress(usual)
		}
	}
}

func (h *handler) ownWeight(usual habits) float64 {
	rarity := 0.0
	for _, name := range h.outcomes {
		rarity = max(rarity, unusual/float64(usual.counts[name]))
	}
	news := 0.0
	for _, s := range h.effects {
		if s.detail == essential {
			news = max(news, announced/math.Sqrt(float64(usual.counts[s.outcome()])))
		}
	}
	if slices.ContainsFunc(h.changes, usual.isSetback) {
		return rarity + news + undoing
	}
	return rarity + news
}

// weighOverwritten adds to the weight of the handlers whose work is lost. A loss means little without what was lost.
func weighOverwritten(all []*handler, usual habits) {
	setters := map[nodeVariable]*handler{}
	for _, h := range all {
		var newest *handler
		for _, c := range h.changes {
			v := nodeVariable{h.Node, c.path}
			isLoss := usual.isSetback(c) || c.undoes && h.Kind == sim.Init && usual.grows(c)
			if setter := setters[v]; setter != nil && isLoss && (newest == nil || setter.ID >= newest.ID) {
				newest = setter
				setter.decisive = append(setter.decisive, c.path)
			}
			setters[v] = h
		}
		if newest != nil {
			newest.weight += overwritten
		}
	}
}

// weighRoles adds to the weight of the handlers that explain why a node could act, such as the election of a leader.
func weighRoles(all []*handler) {
	isDecisive := map[*handler]bool{}
	acts := map[sim.NodeID]bool{} // later on, in its current role
	for _, h := range slices.Backward(all) {
		if h.marked {
			isDecisive[h.cause] = true
		}
		acts[h.Node] = acts[h.Node] || h.marked || isDecisive[h]
		takesRole := slices.ContainsFunc(h.effects, func(s step) bool { return s.detail == essential && s.Role != "" })
		if takesRole && acts[h.Node] && h.Time > 0 {
			h.weight += empowering
			acts[h.Node] = false
		}
	}
}

// stress adds to the weight of a marked handler, and of the chain of messages that has led to it.
func (h *handler) stress(usual habits) {
	h.weight += conflicting
	share := float64(leadingUp)
	for cause := h.cause; cause != nil; cause = cause.cause {
		if slices.ContainsFunc(cause.outcomes, func(name string) bool { return usual.counts[name] == 1 }) {
			cause.weight = max(cause.weight, enough) // what happens only once matters at any distance
		}
		if cause.changesState() || cause.Kind == sim.Deliver || cause == h.cause { // the next line has a mere timer's message
			cause.weight += share
		}
		share /= 2
	}
}

func (r *Run) disturbedMessages() map[sim.MessageName]bool {
	names := map[sim.MessageName]bool{}
	for _, name := range r.MessageFaults {
		names[name] = true
	}
	for _, e := range r.events(func(e *trace.Event) bool { return e.Kind == sim.Held }) {
		names[e.Name()] = true
	}
	return names
}

// choose returns the handlers with enough weight, in order, but at most some number. A handler counts for less once another
// with its pattern has been chosen, so repetition is left out first.
func choose(all []*handler, most int) []*handler {
	chosen := map[*handler]bool{}
	repeats := map[string]float64{}
	for len(chosen) < most {
		var best *handler
		greatest := float64(enough)
		for _, h := range all {
			weight := h.weight / (1 + repeats[h.pattern]/4)
			if h.decisive != nil { // its values matter, and not its pattern
				weight = max(weight, min(h.weight, enough))
			}
			if weight >= greatest && !chosen[h] {
				best = h
				greatest = weight
			}
		}
		if best == nil {
			break
		}
		chosen[best] = true
		repeats[best.pattern]++
	}
	return slices.DeleteFunc(slices.Clone(all), func(h *handler) bool { return !chosen[h] })
}
