package sim

// Cut starts a partition.
func (c *Control) Cut(cut Cut) {
	if handledByFaultScreener(c, cut) {
		return
	}
	w := c.w
	w.net.cuts = append(w.net.cuts, activeCut{name: cut.Name, from: w.setOf(cut.From), to: w.setOf(cut.To), oneWay: cut.OneWay})
	w.updateSlowPaths()
	w.recordDigest(CutMade, Nobody, noDetail)
	if w.hasSubscriber(CutMade) { // only then is the cut copied to the heap
		w.notify(Event{Kind: CutMade, Node: Nobody, Text: cut.Name, Cut: new(cut)})
	}
}

// activeCut is an active Cut, with its sides as sets. Those are immutable, so forks share them.
type activeCut struct {
	name     string
	from, to nodeSet
	oneWay   bool
}

// isPartitioned reports whether a cut blocks messages from a to b.
func (w *World) isPartitioned(a, b NodeID) bool {
	for i := range w.net.cuts {
		c := &w.net.cuts[i]
		if c.from.has(a) && c.to.has(b) || !c.oneWay && c.from.has(b) && c.to.has(a) {
			return true
		}
	}
	return false
}
