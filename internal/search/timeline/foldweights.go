package timeline

import (
	"slices"

	"lightcone/sim"
	"lightcone/sim/trace"
)

// The weights of the reasons to show a folded step.
const (
	lostProposal = 60 // a new leader has overwritten a proposal; divided by the rank among such steps, counted from the last
	lastChange   = 60 // it changes the state of its group, in a run without progress; divided likewise
	closeCause   = 12 // the failure depends on one of its changes; multiplied by its relevance
)

// weighLastChanges adds to the weight of the last steps that change the state of each group, and of their causes. Without the
// lower layer, a run has few such steps, and they show in which state the groups are stuck.
func (r *Run) weighLastChanges(progress []*handler) {
	const clientDiscount = 8 // a group may serve clients long after it has gone wrong
	type series struct {
		group       int
		isForClient bool
	}
	rank := map[series]float64{}
	for i, h := range slices.Backward(progress) {
		if !h.changesGroup() {
			continue
		}
		s := series{h.group, r.respondsToClient(h)}
		rank[s]++
		weight := lastChange / rank[s]
		if s.isForClient {
			weight /= clientDiscount
		}
		h.weight = max(h.weight, weight)
		if weight >= enough {
			h.weighCauses(progress[:i], weight*fading)
		}
	}
}

// changesGroup reports whether a handler is the first to make some change to the upper layer of its group.
func (h *handler) changesGroup() bool { return h.isLayered && len(h.changes) > 0 && h.originals == nil }

func (r *Run) respondsToClient(h *handler) bool {
	return slices.ContainsFunc(h.sends, func(e *trace.Event) bool { return r.Watcher.isClient(e.To) })
}

// weighCauses gives a weight to the step whose message or proposal has led to a change, and to the step whose value the change replaces.
func (h *handler) weighCauses(earlier []*handler, weight float64) {
	if h.cause != nil {
		h.cause.weight = max(h.cause.weight, weight)
	}
	for _, setter := range slices.Backward(earlier) {
		if setter.changesGroup() && setter.group == h.group && setter.sets(h.changes[0].path) {
			setter.weight = max(setter.weight, weight)
			setter.decisive = append(setter.decisive, h.changes[0].path)
			return
		}
	}
}

// weighFolded adjusts the weights of the folded steps, once all steps have one.
func weighFolded(all []*handler) {
	lost := 0.0
	for _, h := range slices.Backward(all) {
		if h.isLayered && h.share.paths != nil {
			// A state machine may have only one kind of step. The closest causes of the failure then count despite being routine.
			h.weight = max(h.weight, closeCause*h.share.relevance)
			h.decisive = append(h.decisive, h.share.paths...)
		}
		for _, original := range h.originals {
			if len(h.originals) == 1 || slices.ContainsFunc(original.changes, h.isDeciding) {
				original.takeShareOf(h)
			}
		}
		switch {
		case h.marked:
		case len(h.effects) == 1 && h.effects[0].isOverwritten:
			lost++
			h.weight = lostProposal / lost
		case h.originals != nil:
			h.weight = 0
		}
	}
}

// weighDuplicates shows the previous step in which the command of a shown step has taken effect. A retry puts a command into the
// log twice, or into the logs of two groups, and a state machine often fails to notice that.
func weighDuplicates(all []*handler) {
	previous := map[string]*handler{} // by command
	for _, h := range all {
		if !h.changesGroup() {
			continue
		}
		for _, e := range h.applied() {
			earlier := previous[e.command]
			// Equal commands that the timers of two groups propose have nothing to do with each other.
			isUnrelated := earlier != nil && earlier.group != h.group && h.cause != nil && h.cause.Kind == sim.Timeout
			if earlier != nil && !isUnrelated && slices.ContainsFunc(earlier.changes, h.isDeciding) {
				earlier.takeShareOf(h)
			}
			previous[e.command] = h
		}
	}
}

// takeShareOf makes a handler as likely to be shown as another, and with the same variables.
func (h *handler) takeShareOf(other *handler) {
	h.weight = max(h.weight, other.weight)
	h.share.paths = slices.Concat(h.share.paths, other.share.paths)
}
