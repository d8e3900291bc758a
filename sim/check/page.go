package check

import (
	"bytes"
	"cmp"
	"fmt"
	"html"
	"io"
	"slices"

	"github.com/anishathalye/porcupine"

	"lightcone/sim"
)

// WriteHTML writes porcupine's visualization of the operations, which shows their linearization or the longest partial
// ones. For objects other than registers it shows only the intervals. It runs an exhaustive search without a budget, so
// use it only on small counterexamples. Unlike the rest of this package, its output is not deterministic.
func (w *Witness) WriteHTML(out io.Writer) error {
	untied, _ := untie(w.Ops)
	drawn := w.Ops.near(untied)
	model, info := porcupineModel(), porcupine.LinearizationInfo{}
	if w.Labels != nil {
		info.AddAnnotations(w.annotations(drawn))
	} else {
		ops := porcupineOps(drawn)
		told := slices.DeleteFunc(slices.Clone(w.Ops), func(o Operation) bool { return o.Outcome == Failed })
		for i := range ops {
			ops[i].Metadata = html.EscapeString(told[i].sentence())
		}
		_, info = porcupine.CheckOperationsVerbose(model, ops, 0)
	}
	var page bytes.Buffer
	if err := porcupine.Visualize(model, info, &page); err != nil {
		return fmt.Errorf("check: porcupine's visualization: %w", err)
	}
	_, err := out.Write(page.Bytes())
	return err
}

// annotations returns the operations as annotations, which porcupine draws without checking.
func (w *Witness) annotations(drawn History) []porcupine.Annotation {
	row, end := drawn.rows(), drawn.last()+1
	first := map[int]int{} // first row of each client
	var all []porcupine.Annotation
	for i := range drawn {
		o := &drawn[i]
		name := clientName(o.Client)
		if own, ok := first[o.Client]; !ok {
			first[o.Client] = row[i]
		} else if own != row[i] {
			name += fmt.Sprintf(" (row %d)", row[i])
		}
		all = append(all, porcupine.Annotation{ClientId: -1, Tag: name, Start: int64(o.Invoke), End: int64(min(o.Return, end)),
			Description: w.Label(i), Details: w.sentence(i)})
	}
	return all
}

// near returns h with its events in the same order as in ordered. It keeps the original times, adding as few
// nanoseconds as needed to separate ordered events.
func (h History) near(ordered History) History {
	if len(h) == 0 || &h[0] == &ordered[0] { // same history
		return h
	}
	type moment struct{ order, own sim.Time }
	var all []moment
	for i := range h {
		all = append(all, moment{ordered[i].Invoke, h[i].Invoke})
		if h[i].Return != sim.Never {
			all = append(all, moment{ordered[i].Return, h[i].Return})
		}
	}
	slices.SortFunc(all, func(a, b moment) int { return cmp.Or(cmp.Compare(a.order, b.order), cmp.Compare(a.own, b.own)) }) //det:ok a total order
	at, now := map[sim.Time]sim.Time{sim.Never: sim.Never}, beginning
	for _, m := range all {
		if _, known := at[m.order]; !known {
			now = max(m.own, now+1)
			at[m.order] = now
		}
	}
	near := slices.Clone(h)
	for i := range near {
		near[i].Invoke, near[i].Return = at[ordered[i].Invoke], at[ordered[i].Return]
	}
	return near
}
