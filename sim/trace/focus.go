package trace

import (
	"cmp"
	"slices"
	"strings"

	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// Limits on the diagram of a failure.
const (
	focusEvents  = 120
	focusAfter   = 12
	maxFocus     = 400 // for a longer span, only the end is shown
	focusCaption = 400 // characters
)

// Focus locates a failure in a run: its time span, and the events that a diagram should mark.
type Focus struct {
	From, To sim.Time // From is 0 if the start is unknown
	After    int      // the number of events to show after To
	Marks    func(t *Trace) []Mark
}

// Show sets o so that one page of the diagram shows the failure, the events before it and a few events after it.
func (f *Focus) Show(t *Trace, o *Options) {
	events := t.Whole()
	if len(events) == 0 {
		return
	}
	at := func(t sim.Time) int {
		i, _ := slices.BinarySearchFunc(events, t, func(e Event, t sim.Time) int { return cmp.Compare(e.Time, t) })
		return i
	}
	last := max(min(at(f.To+1)+f.After, len(events))-1, 0)
	first := max(0, last-focusEvents)
	if f.From > 0 {
		first = min(max(at(f.From)-focusAfter, last-maxFocus, 0), last)
	}
	o.From, o.To = events[first].Time, events[last].Time+1
	o.Marks = f.Marks(t)
}

// At returns the focus for a failure at one event.
func At(at sim.Time, id uint64, caption string) *Focus {
	return &Focus{To: at, After: focusAfter, Marks: func(t *Trace) []Mark {
		if _, ok := t.Index(id); !ok {
			return nil
		}
		return []Mark{{Events: []uint64{id}, Caption: Caption(caption)}}
	}}
}

// During returns the focus for a failure that spans a period of time.
func During(from, to sim.Time, marks func(t *Trace) []Mark) *Focus {
	return &Focus{From: from, To: to, After: focusAfter, Marks: marks}
}

// Since returns the focus for a failure that began at the given time. It marks the first event on any node from that
// time on.
func Since(at sim.Time, caption string) *Focus {
	return &Focus{From: at, To: at, After: focusEvents / 2, Marks: func(t *Trace) []Mark {
		events := t.Whole()
		i := slices.IndexFunc(events, func(e Event) bool { return e.Time >= at && e.Node != sim.Nobody })
		return pointOut(events, i, caption)
	}}
}

// Until returns the focus for a failure that is detected at the end of a run. It marks the last event on nodes 0 to
// nodes-1.
func Until(end sim.Time, nodes int, caption string) *Focus {
	return &Focus{To: end, Marks: func(t *Trace) []Mark {
		events := t.Whole()
		i := len(events) - 1
		for i >= 0 && (events[i].Node == sim.Nobody || int(events[i].Node) >= nodes) {
			i--
		}
		return pointOut(events, i, caption)
	}}
}

// pointOut marks event i, unless i is negative.
func pointOut(events []Event, i int, caption string) []Mark {
	if i < 0 {
		return nil
	}
	return []Mark{{Events: []uint64{events[i].ID}, Caption: Caption(caption)}}
}

// Caption shortens a sentence for use as a caption. Very long words, such as register values, keep only their start and
// end.
func Caption(sentence string) string {
	const limit, end = 50, 20
	words := strings.Fields(sentence)
	for i, w := range words {
		if r := []rune(w); len(r) > limit {
			words[i] = string(r[:end]) + ellipsis + string(r[len(r)-end:])
		}
	}
	return spell.Line(strings.Join(words, " "), focusCaption)
}
