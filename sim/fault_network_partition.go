package sim

// Cut starts a partition.
func (c *Control) Cut(cut Cut) {
	if handledByFaultScreener(c, cut) {
		return
	}
	w := c.w
	a := &activeCut{cut: cut, from: w.setOf(cut.From), to: w.setOf(cut.To)}
	w.net.cuts = append(w.net.cuts, a)
	w.updateSlowPaths()
	w.recordEvent(Event{Kind: CutMade, Node: Nobody, Text: cut.Name, Cut: &a.cut})
}

// activeCut is an active Cut, with its sides as sets. It is immutable, so forks share it.
type activeCut struct {
	cut      Cut
	from, to nodeSet
}

// isPartitioned reports whether a cut blocks messages from a to b.
func (w *World) isPartitioned(a, b NodeID) bool {
	for _, c := range w.net.cuts {
		if c.from.has(a) && c.to.has(b) || !c.cut.OneWay && c.from.has(b) && c.to.has(a) {
			return true
		}
	}
	return false
}
