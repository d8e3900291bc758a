package check

import (
	"fmt"
	"slices"

	"lightcone/internal/text/prose"
)

// These sentinels replace the index of a write when a read returned a value that no write in the history produced.
const (
	fromStart   int32 = -2 // the initial value
	fromNowhere int32 = -3 // a value that was never written
)

// dataflow is the reads-from relation. It is known for keys whose values are each written once, by Put or
// CompareAndSwap. A successful swap reads its expected value and writes a new one. A failed swap is ignored.
type dataflow struct {
	h     History
	in    []bool  // the operation took effect
	reads []int32 // the write that each operation read from; noOp if none or unknown
	write []bool  // the operation wrote a register value
	key   []int32 // the key of each operation
	keys  []string
	other []string // keys whose dataflow is unknown
}

// newDataflow computes the reads-from relation of h.
func newDataflow(h History) *dataflow {
	d := &dataflow{h: h, in: make([]bool, len(h)), reads: make([]int32, len(h)), write: make([]bool, len(h)), key: make([]int32, len(h))}
	p := partition(h)
	d.keys = p.keys
	for n := range p.keys {
		for _, i := range p.of(n) {
			d.key[i], d.reads[i], d.in[i] = int32(n), noOp, h[i].Outcome == OK
		}
		if !d.register(p.of(n)) {
			d.other = append(d.other, p.keys[n])
		}
	}
	return d
}

// register matches the reads of one key to its writes, and reports whether that is possible.
func (d *dataflow) register(ops []int32) bool {
	writer := map[string]int32{}
	for _, i := range ops {
		o := &d.h[i]
		switch k := o.Op.Kind; {
		case o.Outcome == Failed || k == Get || o.swapFailed():
		case k == Append || k == Delete:
			return false
		default:
			if _, twice := writer[o.Op.Value]; twice {
				return false
			}
			writer[o.Op.Value] = i
		}
	}
	var unheard []int32 // swaps with an unknown outcome that took effect
	from := func(i int32, v string) {
		w, ok := writer[v]
		if !ok {
			d.reads[i] = fromNowhere
			return
		}
		d.reads[i] = w
		if !d.in[w] {
			d.in[w] = true
			if d.h[w].Op.Kind == CompareAndSwap {
				unheard = append(unheard, w)
			}
		}
	}
	for _, i := range ops {
		switch o := &d.h[i]; {
		case o.Outcome != OK:
		case o.Op.Kind == Get && o.Result.Found:
			from(i, o.Result.Value)
		case o.Op.Kind == Get:
			d.reads[i] = fromStart
		case o.Op.Kind == CompareAndSwap && o.Result.Swapped:
			from(i, o.Op.Expect)
		}
	}
	for ; len(unheard) > 0; unheard = unheard[1:] {
		from(unheard[0], d.h[unheard[0]].Op.Expect)
	}
	for _, i := range ops {
		d.write[i] = d.in[i] && d.h[i].Op.Kind.Writes() && !d.h[i].swapFailed()
	}
	return true
}

// swapFailed reports whether o is a compare-and-swap that found a different value.
func (o *Operation) swapFailed() bool {
	return o.Op.Kind == CompareAndSwap && o.Outcome == OK && !o.Result.Swapped
}

// unlessSkipped downgrades Holds to Undecided if the check did not examine what some swap found. A linearizable history
// still passes, because it satisfies the weaker guarantees too.
func (r Report) unlessSkipped(h History, o Options, skipped func(*Operation) bool) Report {
	i := slices.IndexFunc(h, func(op Operation) bool { return skipped(&op) })
	if r.Verdict != Holds || i < 0 || Linearizable(h, o).Verdict == Holds {
		return r
	}
	r.Verdict = Undecided
	r.Detail = fmt.Sprintf("no read violates it, but this check cannot tell whether a compare-and-swap saw a stale value, "+
		"such as that of %s on %s at %s", clientName(h[i].Client), word(h[i].Op.Key), when(&h[i]))
	return r
}

// withWriters extends ops with the writes that they read from, transitively.
func (d *dataflow) withWriters(ops []int32) []int32 {
	for n := 0; n < len(ops); n++ {
		if from := d.reads[ops[n]]; from >= 0 && !slices.Contains(ops, from) {
			ops = append(ops, from)
		}
	}
	return sorted(ops)
}

// thin returns an operation that read a value out of thin air, or noOp if there is none.
func (d *dataflow) thin() int32 {
	return int32(slices.Index(d.reads, fromNowhere))
}

// scope describes the keys that could not be checked, or returns "" if there are none.
func (d *dataflow) scope() string {
	if len(d.other) == 0 {
		return ""
	}
	return "key " + word(d.other[0]) + " (" + prose.Count(len(d.other), "such key") + ") was appended to or deleted, or had a value written twice: reads cannot be matched to writes"
}
