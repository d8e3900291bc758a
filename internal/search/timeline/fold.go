package timeline

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// fold removes the messages, writes, notes and badges of lower layers, and then the handlers that have nothing left. The
// Watcher has not read the variables of those layers.
func (r *Run) fold(all []*handler) []*handler {
	l := &r.Watcher.layers
	for _, h := range all {
		if l.lower[h.Node] != "" {
			l.strip(h)
			l.divideChanges(h)
		}
	}
	linkProposers(all)
	last := all[len(all)-1]
	all = slices.DeleteFunc(separateOverwritten(all), func(h *handler) bool {
		showsFailure := h == last && r.Last > 0
		return h.isFromBelow && h.isSilent() && !showsFailure
	})
	findRepetitions(all)
	return nilIfEmpty(all)
}

// strip leaves a handler only the effects of its upper layer.
func (l *layers) strip(h *handler) {
	h.isLayered = true
	h.group = l.groups[h.Node]
	h.sends = nilIfEmpty(slices.DeleteFunc(h.sends, l.isLower))
	h.effects = nilIfEmpty(slices.DeleteFunc(h.effects, l.isLowerEffect))
	for i, s := range h.effects {
		if note := l.proposals[s.ID]; note != nil {
			index, command, isApplied, isLost := note.Proposal()
			h.effects[i].entry = &entry{group: h.group, index: index, command: fmt.Sprintf("%T %[1]v", command)}
			h.effects[i].isApplied = isApplied
			h.effects[i].isOverwritten = isLost
		}
	}
	if l.isLower(h.Event) {
		h.isFromBelow = true
		h.disturbed = false
		h.cause = nil
	}
}

// divideChanges gives each command that a handler applies its own changes.
func (l *layers) divideChanges(h *handler) {
	after := h.changes
	for i, s := range slices.Backward(h.effects) {
		if s.isApplied {
			before := l.before[s.ID]
			h.effects[i].changes = slices.DeleteFunc(slices.Clone(after), func(c change) bool { return slices.Contains(before, c) })
			after = before
		}
	}
}

// linkProposers makes the step that has proposed a command the cause of the steps that apply it. In a batch, the last command
// that changes a variable counts, or else the last of all.
func linkProposers(all []*handler) {
	proposers := map[entry]*handler{}
	for _, h := range all {
		hasChanged := false
		for i, s := range h.effects {
			switch {
			case s.isProposal():
				proposers[*s.entry] = h
			case s.isApplied && h.isFromBelow && proposers[*s.entry] != h:
				h.effects[i].proposer = proposers[*s.entry]
				if len(s.changes) > 0 || !hasChanged {
					h.cause = proposers[*s.entry]
				}
				hasChanged = hasChanged || len(s.changes) > 0
			}
		}
	}
}

// proposerOf returns the step that has proposed the command behind the effect of a goal. It may return nil.
func (w *Watcher) proposerOf(g goal) *handler {
	for _, s := range slices.Backward(g.effects) {
		sets := g.path != "" && slices.ContainsFunc(s.changes, func(c change) bool { return overlaps(c.path, g.path) })
		sends := g.receiver != nil && s.ID <= w.calls[g.receiver.Link]
		if s.isApplied && (sets || sends) {
			return s.proposer
		}
	}
	return g.cause
}

func (s step) isProposal() bool { return s.entry != nil && !s.isApplied && !s.isOverwritten }

func (h *handler) isSilent() bool { return h.sends == nil && !h.changesState() }

func nilIfEmpty[T any](list []T) []T {
	if len(list) == 0 {
		return nil
	}
	return list
}

// isLower reports whether the value of an event belongs to the lower layer of its node.
func (l *layers) isLower(e *trace.Event) bool {
	return l.packages[e.ID] == l.lower[e.Node] && l.proposals[e.ID] == nil
}

func (l *layers) isLowerEffect(s step) bool { return s.Kind == sim.BadgeSet || l.isLower(s.Event) }

// entry is a command in the log of a group.
type entry struct {
	group   int
	index   uint64
	command string // with its type
}

// applied returns the entries that a handler applies.
func (h *handler) applied() (entries []entry) {
	for _, s := range h.effects {
		if s.isApplied {
			entries = append(entries, *s.entry)
		}
	}
	return entries
}

// separateOverwritten gives each overwritten proposal a step of its own, on the first replica that loses it. It leaves out a
// proposal that its group applies after all, as after a retry.
func separateOverwritten(all []*handler) (separated []*handler) {
	type proposal struct {
		group   int
		command string
	}
	lastApplied := map[proposal]uint64{} // the index
	for _, h := range all {
		for _, e := range h.applied() {
			p := proposal{e.group, e.command}
			lastApplied[p] = max(lastApplied[p], e.index)
		}
	}
	isShown := map[proposal]bool{}
	for _, h := range all {
		for _, s := range h.effects {
			if !s.isOverwritten {
				continue
			}
			if p := (proposal{s.entry.group, s.entry.command}); !isShown[p] && lastApplied[p] < s.entry.index {
				isShown[p] = true
				separated = append(separated, &handler{Event: h.Event, effects: []step{s}, isFromBelow: true})
			}
		}
		h.effects = nilIfEmpty(slices.DeleteFunc(h.effects, func(s step) bool { return s.isOverwritten }))
		separated = append(separated, h)
	}
	return separated
}

// findRepetitions finds the steps in which a replica only does what its group has done before. A replica that diverges gives
// a variable another value, so its step is no repetition.
func findRepetitions(all []*handler) {
	firstToApply := map[entry]*handler{}
	for _, h := range all {
		var originals []*handler
		for _, e := range h.applied() {
			if firstToApply[e] == nil {
				firstToApply[e] = h
			}
			originals = append(originals, firstToApply[e])
		}
		isNew := func(c change) bool {
			return !slices.ContainsFunc(originals, func(original *handler) bool { return original.makes(c) })
		}
		if h.isFromBelow && h.sends == nil && !slices.Contains(originals, h) && !slices.ContainsFunc(h.changes, isNew) {
			h.originals = originals
		}
	}
}

// makes reports whether a handler gives a variable the value that a change gives it.
func (h *handler) makes(c change) bool {
	return slices.ContainsFunc(h.changes, func(own change) bool { return own.path == c.path && own.value == c.value })
}

// foldLines says what a summary leaves out, and which nodes are replicas of each other.
func (r *Run) foldLines() []string {
	if !r.Watcher.HasFolded() {
		return nil
	}
	lines := []string{"the steps leave out the lower layer, and show a command only on the first replica that applies it"}
	groupOf := r.Watcher.layers.groups
	members := map[int][]sim.NodeID{}
	for _, id := range slices.Sorted(maps.Keys(groupOf)) {
		members[groupOf[id]] = append(members[groupOf[id]], id)
	}
	if len(members) < 2 {
		return lines
	}
	var groups []string
	for _, group := range slices.Sorted(maps.Keys(members)) {
		groups = append(groups, teller.Nodes(members[group]))
	}
	text := r.rename("replicated groups: " + strings.Join(groups, "; "))
	return append(lines, prose.Wrap(text, "  ", prose.AtMost(Width))...)
}
