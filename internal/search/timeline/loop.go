package timeline

import (
	"fmt"
	"slices"

	"lightcone/internal/search"
	"lightcone/sim"
)

// loop is what a run without progress keeps doing.
type loop struct {
	isRoutine map[activity]bool
	starts    []*handler // of its turns; nil if the run ends in no loop
	turn      []*handler // the last whole one
}

// activity is equal for the handlers of one node that differ only in their numbers.
type activity struct {
	node    sim.NodeID
	pattern string
}

func (h *handler) activity() activity { return activity{h.Node, h.pattern} }

// isIdle reports whether a handler is a tick without any effect.
func (h *handler) isIdle() bool { return h.Kind == sim.Timeout && h.sends == nil && !h.changesState() }

// loopOf finds the activities that recur in the second half of the time after the last fault.
func (r *Run) loopOf(all []*handler) loop {
	const fewestTurns = 3
	var calm sim.Time
	if len(r.Faults) > 0 {
		calm = r.Faults[len(r.Faults)-1].Time
	}
	calm = max(calm, all[0].Time)
	half := calm + (max(r.End, all[len(all)-1].Time)-calm)/2
	late := map[activity]int{}
	l := loop{isRoutine: map[activity]bool{}}
	for _, h := range all {
		if h.Time >= half {
			late[h.activity()]++
			l.isRoutine[h.activity()] = late[h.activity()] >= fewestTurns
		}
	}
	// A turn of the slowest timer includes the faster ones. Without a timer, messages go in circles.
	var first *handler
	for _, kind := range []sim.Kind{sim.Timeout, sim.Deliver} {
		for _, h := range all {
			isCandidate := h.Kind == kind && l.isRoutine[h.activity()] && !h.isIdle()
			if isCandidate && (first == nil || first.Kind == kind && late[h.activity()] < late[first.activity()]) {
				first = h
			}
		}
	}
	previous := 0
	for i, h := range all {
		if first != nil && h.Time >= calm && h.activity() == first.activity() {
			l.starts = append(l.starts, h)
			l.turn = all[previous:i]
			previous = i
		}
	}
	return l
}

// progress returns the handlers that are not turns of the loop. The first of each activity may be what has begun the loop.
func (l loop) progress(all []*handler) []*handler {
	seen := map[activity]bool{}
	return slices.DeleteFunc(slices.Clone(all), func(h *handler) bool {
		isRepeat := seen[h.activity()] && l.isRoutine[h.activity()]
		seen[h.activity()] = true
		return isRepeat
	})
}

// markStuck marks the last progress of the nodes that the failure names, or else of any nodes. If the failure also has a word
// of some change, such as the name of a variable, that change counts.
func (r *Run) markStuck(progress []*handler, l loop) {
	const maxNodes = 3
	named := r.named()
	failure := slices.DeleteFunc(wordsOf(r.Failure), hasDigit)
	isMarked := map[sim.NodeID]bool{}
	for _, mustBeMentioned := range []bool{true, false} {
		for _, h := range slices.Backward(progress) {
			switch {
			case isMarked[h.Node] || len(isMarked) == maxNodes || r.Watcher.down[h.Node]:
			case named != nil && !slices.Contains(named, h.Node):
			case named == nil && h.originals != nil: // another replica has made this progress first
			case l.isRoutine[h.activity()] || !h.changesState() && (h.Kind != sim.Init || h.Time == 0):
			case !mustBeMentioned || len(common(h.words(), failure)) > 0:
				h.marked = true
				isMarked[h.Node] = true
			}
		}
		if named == nil && len(isMarked) > 0 {
			return
		}
	}
}

// loopLines tells one turn of a loop. Handlers that do the same have one line.
func (r *Run) loopLines(l loop, usual habits) []string {
	const maxKinds = 8
	if l.starts == nil {
		return nil
	}
	last := l.starts[len(l.starts)-1]
	lines := []string{fmt.Sprintf("loop, %d times from %v to %v:", len(l.starts), search.Briefly(l.starts[0].Time), search.Briefly(last.Time))}
	alike := map[string]int{}
	var kinds []*handler
	for _, h := range l.turn {
		alike[h.pattern]++
		if alike[h.pattern] == 1 && !h.isIdle() {
			kinds = append(kinds, h)
		}
	}
	for _, h := range kinds[:min(len(kinds), maxKinds)] {
		text := r.stepText(h, nil, usual)
		if h.sends == nil && !h.changesState() && len(h.ticks) == 0 {
			text += ": no visible change" // snapshots leave some variables out
		}
		if count := alike[h.pattern]; count > 1 {
			text += fmt.Sprintf(" (×%d)", count)
		}
		own := format(search.Line{At: h.Time, Text: text}, false)
		r.shownTurn = append(r.shownTurn, shownStep{h, text, own})
		lines = append(lines, own...)
	}
	if len(kinds) > maxKinds {
		lines = append(lines, fmt.Sprintf("  (the turn has %d kinds of steps in all)", len(kinds)))
	}
	return lines
}
