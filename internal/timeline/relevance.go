package timeline

import (
	"math"
	"slices"

	"lightcone/sim"
)

// weighSlice sets the weights from a slice. A step counts for its relevance, divided by the number of similar steps in the run.
func weighSlice(all []*handler, usual habits) {
	const (
		// A step of full relevance is shown even if the run has that many similar ones.
		mostAlike = 20
		// A slice cannot follow what is missing, so restarts and other losses are always somewhat relevant.
		relevanceOfLoss = 0.4
	)
	alike := map[string]float64{}
	for _, h := range all {
		alike[h.pattern]++
	}
	for i, h := range all {
		hasNoteOrRole := slices.ContainsFunc(h.effects, func(s step) bool { return s.detail == essential })
		hasNews := hasNoteOrRole || h.changes != nil || h.share.keys != nil
		relevance := h.share.relevance
		isLoss := h.Kind == sim.Init || h.interrupted || slices.ContainsFunc(h.changes, usual.isSetback)
		if isLoss && hasNews && !h.concurrent {
			relevance = max(relevance, relevanceOfLoss)
		}
		switch {
		case h.marked && (hasNews || h.remembered || i == len(all)-1):
			h.weight = conflicting
			if h.cause != nil && h.cause.Kind == sim.Deliver {
				h.cause.weight = max(h.cause.weight, mostAlike*enough)
			}
		case h.Kind == sim.Init && h.Time == 0:
		case hasNews || h.Kind == sim.Deliver && !h.marked:
			lateness := float64(len(all)+i) / float64(2*len(all)) // all is new at the start of a run
			similar := alike[h.pattern]
			if h.disturbed { // minimizing has left the fault of its message, which sets it apart
				similar = math.Sqrt(similar)
			}
			h.weight = mostAlike * enough * relevance * lateness / similar
		}
	}
}
