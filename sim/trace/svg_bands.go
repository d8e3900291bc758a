package trace

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"lightcone/sim"
)

// bundle is a band of routine messages: those of one lane and period.
type bundle struct {
	row     int
	sends   []int // the Sends from the lane, in order
	replies []int
	times   int // the number of distinct times in sends
	lost    int
	unheard int // the number of lost replies
	kinds   []tally
	x0, x1  float64
}

// tally is the number of messages of one kind.
type tally struct {
	kind string
	n    int
}

// bandSamples is the number of moments that a band takes on an axis of event order.
const bandSamples = 4

// foldRoutine hides the routine events in the window, and collects their messages into bundles.
func (l *layout) foldRoutine() {
	s := l.sel
	r, from := s.routine, s.foldFrom()
	lost := make([]bool, len(s.shown))
	for i, shown := range s.shown {
		if send := s.trace.Cause(i); shown && l.event(i).Kind == sim.Drop && l.event(i).Copy == 0 && send >= 0 {
			lost[send] = true
		}
	}
	index := map[[2]int]int{}
	var all []bundle
	folded := make([]bool, len(s.shown))
	for i, shown := range s.shown {
		e := l.event(i)
		if !shown || r.weight[i] < from || e.Kind != sim.Send {
			continue
		}
		if folded[i] = r.period[i] == 0; folded[i] || l.row[r.hub[i]] < 0 {
			continue
		}
		key := [2]int{l.row[r.hub[i]], int(r.period[i])}
		if _, ok := index[key]; !ok {
			index[key], all = len(all), append(all, bundle{row: key[0]})
		}
		if b := &all[index[key]]; r.hub[i] == int32(e.From) {
			b.add(s.trace, i, lost[i])
		} else {
			b.replies, b.unheard = append(b.replies, i), b.unheard+int(one(lost[i]))
		}
	}
	for _, b := range all {
		if b.times >= minBand || from == steady && len(b.sends) >= minBand {
			l.bundles = append(l.bundles, b)
			for _, i := range slices.Concat(b.sends, b.replies) {
				folded[i] = true
			}
		}
	}
	for i := range s.shown {
		switch send := s.trace.Cause(i); {
		case !s.shown[i] || r.weight[i] < from:
		case !l.event(i).Message():
			s.shown[i] = false
		case send >= 0:
			s.shown[i] = !folded[send]
		default:
			s.shown[i] = !folded[i]
		}
	}
}

// foldFrom returns the least weight that is folded. Steady traffic is folded only if there is much of it in the window.
func (s *selection) foldFrom() weight {
	n := 0
	for i, shown := range s.shown {
		if k := s.trace.Events[i].Kind; shown && s.routine.weight[i] == steady && (k == sim.Send || k == sim.Note || k == sim.Persist) {
			n++
		}
	}
	if n > s.routine.busy {
		return steady
	}
	return repeated
}

func (b *bundle) add(t *Trace, send int, lost bool) {
	e := &t.Events[send]
	if len(b.sends) == 0 || t.Events[b.sends[len(b.sends)-1]].Time != e.Time {
		b.times++
	}
	b.sends, b.lost = append(b.sends, send), b.lost+int(one(lost))
	kind := kindOf(e.Value)
	at := slices.IndexFunc(b.kinds, func(k tally) bool { return k.kind == kind })
	if at < 0 {
		at, b.kinds = len(b.kinds), append(b.kinds, tally{kind: kind})
	}
	b.kinds[at].n++
}

// placeBundles lays out the axis with room for each bundle, and places the bundles on it.
func (l *layout) placeBundles() {
	sample := func(shown bool) {
		for _, b := range l.bundles {
			for k := range bandSamples {
				l.sel.shown[b.sends[k*(len(b.sends)-1)/(bandSamples-1)]] = shown
			}
		}
	}
	sample(true)
	l.axis = newAxis(l.sel, l.o.Mapping)
	sample(false)
	for i := range l.bundles {
		b := &l.bundles[i]
		b.x0, b.x1 = l.axis.at(b.sends[0]), l.axis.at(b.sends[len(b.sends)-1])
	}
}

// lossy reports whether most of a bundle's messages were lost.
func (b *bundle) lossy() bool { return 2*b.lost > len(b.sends) }

// labels returns the labels of a bundle, longest first, such as "38 × AppendEntries, 12 lost".
func (b *bundle) labels() []string {
	slices.SortStableFunc(b.kinds, func(x, y tally) int { return cmp.Compare(y.n, x.n) })
	var kinds []string
	for _, k := range b.kinds[:min(len(b.kinds), 3)] {
		kinds = append(kinds, strconv.Itoa(k.n)+" × "+k.kind)
	}
	more, lost, all := "", "", strconv.Itoa(len(b.sends))
	if len(b.kinds) > 3 {
		more = " and more"
	}
	if b.lost == len(b.sends) {
		lost = ", all lost"
	} else if b.lost > 0 {
		lost = ", " + strconv.Itoa(b.lost) + " lost"
	}
	if b.unheard == 1 {
		lost += ", 1 reply lost"
	} else if b.unheard > 1 {
		lost += ", " + strconv.Itoa(b.unheard) + " replies lost"
	}
	least := all + " ×"
	if b.lost > 0 {
		least = strconv.Itoa(b.lost) + " lost"
	}
	return []string{strings.Join(kinds, ", ") + more + lost, all + " messages" + lost, all + " sent" + lost, least}
}

// drawBundles draws each bundle as a strip below its lane.
func (p *drawing) drawBundles() {
	for i := range p.bundles {
		b := &p.bundles[i]
		at, class, text, priority := p.at(b.row, b.x0), "routine", "label onroutine", forBand
		if b.lossy() {
			class, text, priority = "lossy", "label losttext onlossy", forLossyBand
		}
		w, labels := max(p.x(b.x1)-at.x, 6), b.labels()
		p.open("messages", labels[0]+". Replies: "+strconv.Itoa(len(b.replies))+".")
		p.rect(class, point{at.x, at.y + 8}, w, 16)
		p.close()
		p.later(priority, w, func() {
			for _, s := range labels {
				if room := w - textWidth(s); room >= 0 &&
					p.fit(text, s, point{at.x + room/2, at.y + 20}, point{at.x + room/8, at.y + 20}, point{at.x + room - room/8, at.y + 20}) {
					return
				}
			}
		})
		p.later(forLoss, 0, func() { p.take(at.x, at.y+8, w, 15) }) // keeps lesser labels off the strip
	}
}
