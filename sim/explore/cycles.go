package explore

import (
	"slices"

	"lightcone/internal/stats"
)

// waiting is the graph of the visits in which a liveness property has not yet held. A run that stays on one of its cycles never
// ends, so the check at the end of a run would not see it.
type waiting struct {
	visits []waitingVisit
	out    [][]waitingStep // by visit
}

type waitingVisit struct {
	awaited set      // the liveness properties
	pending []uint64 // the contents of the events
}

type waitingStep struct {
	to    int
	ended []uint64 // the contents of the events that the step handles or cancels
}

// notWaiting is the vertex of a visit that is not in the graph.
const notWaiting = -1

// addWaiting returns a new vertex for a visit to a state, or notWaiting. Pauses and partitions are assumed to end.
func (s *search) addWaiting(st *state) int {
	awaited := s.eventually &^ st.held
	if awaited == 0 || st.paused|st.isolated != 0 {
		return notWaiting
	}
	v := waitingVisit{awaited: awaited}
	for _, e := range st.events {
		v.pending = append(v.pending, e.content)
	}
	s.waiting.visits = append(s.waiting.visits, v)
	s.waiting.out = append(s.waiting.out, nil)
	s.bytes += int64(56 + 8*len(v.pending))
	return len(s.waiting.visits) - 1
}

// linkWaiting records a step from the state of one visit to a state that another visit covers.
func (s *search) linkWaiting(from, to *visit, before, after *state) {
	isFault := before.left != after.left // it cannot repeat forever
	if from.vertex == notWaiting || to.vertex == notWaiting || isFault {
		return
	}
	step := waitingStep{to: to.vertex}
	for _, e := range before.events {
		isSame := func(other event) bool { return other.link == e.link && other.copy == e.copy && other.kind == e.kind }
		if !slices.ContainsFunc(after.events, isSame) {
			step.ended = append(step.ended, e.content)
		}
	}
	s.waiting.out[from.vertex] = append(s.waiting.out[from.vertex], step)
	s.bytes += int64(32 + 8*len(step.ended))
}

// awaitedForever returns the properties that do not hold on some fair cycle. A cycle is unfair if it keeps an event waiting, as
// when a timer fires forever while a message is on its way. The method destroys the graph.
func (w *waiting) awaitedForever() (awaited set) {
	for isTrimmed := true; isTrimmed; {
		isTrimmed = false
		components := stats.Components(w.out, func(step waitingStep) int { return step.to })
		componentOf := make([]int, len(w.out))
		for i, component := range components {
			for _, v := range component {
				componentOf[v] = i
			}
		}
		for i, component := range components {
			for _, v := range component {
				w.out[v] = slices.DeleteFunc(w.out[v], func(step waitingStep) bool { return componentOf[step.to] != i })
			}
			switch {
			case len(w.out[component[0]]) == 0: // no cycle
			case w.trimUnfair(component):
				isTrimmed = true
			default:
				awaited |= w.visits[component[0]].awaited
			}
		}
	}
	return awaited
}

// trimUnfair removes the visits with an event that no step of their component ends, and reports whether there were any.
func (w *waiting) trimUnfair(component []int) (isTrimmed bool) {
	isEnded := map[uint64]bool{}
	for _, v := range component {
		for _, step := range w.out[v] {
			for _, content := range step.ended {
				isEnded[content] = true
			}
		}
	}
	for _, v := range component {
		if slices.ContainsFunc(w.visits[v].pending, func(content uint64) bool { return !isEnded[content] }) {
			w.out[v] = nil
			isTrimmed = true
		}
	}
	return isTrimmed
}
