package timeline

import (
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"

	"lightcone/internal/prose"
	"lightcone/internal/search"
	"lightcone/sim"
	"lightcone/sim/spell"
	"lightcone/sim/trace"
)

// handler is one call of Init, Receive or Timeout, with its effects.
type handler struct {
	*trace.Event
	cause       *handler // has sent the message; may be nil
	concurrent  bool     // see step
	interrupted bool     // its node has crashed at the same instant

	effects []step // its notes, its new badge, and the writes that change a value
	sends   []*trace.Event
	changes []change

	pattern string // equal for handlers that differ only in their numbers
	weight  float64
}

// handlers returns the handlers of the run, in order.
func (r *Run) handlers() (all []*handler) {
	effects := map[*trace.Event]step{}
	for _, s := range r.stepsWithin(nil, r.everything()) {
		effects[s.Event] = s
	}
	lastKnown := r.past()
	latest := map[sim.NodeID]*handler{}
	senders := map[uint64]*handler{}
	writers := map[uint64]*handler{}
	synced := map[sim.NodeID]*trace.Event{} // the latest write that has become durable
	for i := range r.Trace.Events {
		e := &r.Trace.Events[i]
		h := latest[e.Node]
		switch write := synced[e.Node]; {
		case e.Kind == sim.Persist:
			writers[e.ID] = h
		case e.Kind == sim.Durable:
			synced[e.Node] = e
		case e.Kind == sim.Send && h != nil && h.Time < e.Time && write != nil && write.Time == e.Time:
			h = writers[write.Link] // the message has waited for that write, while other handlers ran
		}
		switch s, isEffect := effects[e]; {
		case e.Kind.Handler():
			h = &handler{Event: e, cause: senders[e.Link], concurrent: i > lastKnown[e.Node], changes: r.Watcher.changes[e.ID]}
			latest[e.Node] = h
			all = append(all, h)
		case h == nil:
		case e.Kind == sim.Send && followsRequest(r.Trace.Events, i):
		case e.Kind == sim.Send:
			h.sends = append(h.sends, e)
			senders[e.ID] = h
		case e.Kind == sim.Crashed:
			h.interrupted = e.Time == h.Time
		case isEffect:
			h.effects = append(h.effects, s)
		}
	}
	dropCounters(all)
	for _, h := range all {
		h.pattern = r.patternOf(h)
	}
	return all
}

// followsRequest reports whether the i-th event is the message with which an operator's request reaches its node. No handler
// has sent that message.
func followsRequest(events []trace.Event, i int) bool {
	e := &events[i]
	if i == 0 || e.From != e.To {
		return false
	}
	previous := &events[i-1]
	return previous.Kind == sim.Custom && previous.Node == e.From && previous.Time == e.Time
}

// dropCounters removes the changes of variables that only count ticks. A heartbeat that resets one changes no state.
func dropCounters(all []*handler) {
	const often = 3
	ticks := map[string]int{}
	for _, h := range all {
		for _, c := range h.changes {
			if h.Kind == sim.Timeout && h.sends == nil && h.effects == nil {
				ticks[c.path]++
			}
		}
	}
	for _, h := range all[:max(0, len(all)-1)] { // the property may be about such a counter
		h.changes = slices.DeleteFunc(slices.Clone(h.changes), func(c change) bool { return ticks[c.path] >= often })
	}
}

func (h *handler) changesState() bool { return len(h.effects)+len(h.changes) > 0 }

func (r *Run) patternOf(h *handler) string {
	parts := h.outcomes()
	for _, e := range h.sends {
		parts = append(parts, r.typeOf(e))
	}
	return fmt.Sprint(h.Kind, r.typeOf(h.Event), distinct(parts))
}

// outcomes names the ways in which a handler has changed its node, without their values.
func (h *handler) outcomes() (names []string) {
	for _, s := range h.effects {
		if s.detail == essential {
			names = append(names, s.Role+search.CauseOf(s.Value.Text))
		}
	}
	for _, c := range h.changes {
		names = append(names, c.outcome())
	}
	return distinct(names)
}

func (c change) outcome() string { return fmt.Sprint(c.field(), c.undoes()) }

// trigger returns what follows the node's name in the line of a handler.
func (h *handler) trigger() string {
	switch {
	case h.Kind == sim.Init && h.Time == 0:
		return "starts"
	case h.Kind == sim.Init:
		return "restarts"
	case h.Kind == sim.Timeout:
		return strings.TrimSpace("has timeout " + spell.Line(h.Value.Text, 30))
	}
	return fmt.Sprintf("gets %s from %v", content(h.Event), h.From)
}

// result says what a handler has done. The protocol's own words come before its variables, of which the rarest changes come
// first. counts has the number of handlers with each outcome.
func (r *Run) result(h *handler, counts map[string]int) string {
	const mostNotes, mostChanges, mostTypes = 3, 4, 2
	var said, written, changed, sent []string
	for _, s := range h.effects {
		text := strings.TrimLeft(s.predicate(false), ": ")
		if s.detail == write {
			written = append(written, spell.Line(text, 60))
		} else {
			said = append(said, text)
		}
	}
	changes := slices.Clone(h.changes)
	sort.SliceStable(changes, func(i, k int) bool { return changes[i].rank(counts) < changes[k].rank(counts) })
	for i, c := range changes {
		if !slices.ContainsFunc(changes[:i], c.repeats) {
			changed = append(changed, c.String())
		}
	}
	if changed == nil {
		changed = written
	}
	for _, e := range h.sends {
		sent = append(sent, r.typeOf(e))
	}

	parts := said[max(0, len(said)-mostNotes):]
	if changed != nil {
		parts = append(parts, strings.Join(changed[:min(len(changed), mostChanges)], ", "))
	}
	if len(h.sends) == 1 {
		parts = append(parts, "sends "+content(h.sends[0]))
	} else if sent != nil {
		parts = append(parts, "sends "+prose.First(distinct(sent), mostTypes))
	}
	return strings.Join(parts, "; ")
}

// rank orders the changes in a line. The entries of maps, such as a leader's view of each follower, come last.
func (c change) rank(counts map[string]int) int {
	const last = 1 << 30
	if c.after.key != "" || c.after.field == "" {
		return last + counts[c.outcome()]
	}
	return counts[c.outcome()]
}

// handlerLines returns at most some number of lines for the handlers that best explain the failure, and how many others
// have changed a node's state.
func (r *Run) handlerLines(most int) (lines []search.Line, skipped int) {
	all := r.handlers()
	counts := map[string]int{}
	for _, h := range all {
		for _, name := range h.outcomes() {
			counts[name]++
		}
	}
	r.weigh(all, counts)
	chosen := choose(all, most)
	for _, h := range all {
		if !chosen[h] {
			if h.changesState() && h.weight > 0 {
				skipped++
			}
			continue
		}
		text := fmt.Sprintf("%v %s: %s", h.Node, h.trigger(), r.result(h, counts))
		lines = append(lines, search.Line{At: h.Time, Text: strings.TrimSuffix(text, ": ")})
	}
	return lines, skipped
}

// traffic names the messages that fill the end of a run, such as "500 Append from n0 to n1". It returns "" if there are few.
func (r *Run) traffic() string {
	const window, mostKinds = 1000, 4
	delivered := r.events(func(e *trace.Event) bool { return e.Kind == sim.Deliver })
	if len(delivered) < window {
		return ""
	}
	delivered = delivered[len(delivered)-window:]
	byType := map[string][]*trace.Event{}
	for _, e := range delivered {
		byType[r.typeOf(e)] = append(byType[r.typeOf(e)], e)
	}
	types := slices.Sorted(maps.Keys(byType))
	sort.SliceStable(types, func(i, k int) bool { return len(byType[types[i]]) > len(byType[types[k]]) })
	var parts []string
	for _, name := range types[:min(len(types), mostKinds)] {
		parts = append(parts, fmt.Sprintf("%d %s %s", len(byType[name]), name, linksOf(byType[name])))
	}
	took := search.Briefly(delivered[window-1].Time - delivered[0].Time)
	return fmt.Sprintf("the last %d messages, within %v: %s", window, took, strings.Join(parts, "; "))
}
