package check

import (
	"fmt"
	"html"
	"slices"

	"github.com/anishathalye/porcupine"

	"lightcone/sim"
)

// register is the state of a key in the porcupine model.
type register struct {
	value string
	found bool
}

// porcupineModel returns the store as a porcupine model. It shares no code with the search, so the two can be tested
// against each other.
func porcupineModel() porcupine.Model {
	return porcupine.Model{
		Partition: func(history []porcupine.Operation) [][]porcupine.Operation {
			place := map[string]int{}
			var parts [][]porcupine.Operation
			for _, o := range history {
				key := o.Input.(Operation).Op.Key
				n, ok := place[key]
				if !ok {
					n = len(parts)
					place[key] = n
					parts = append(parts, nil)
				}
				parts[n] = append(parts[n], o)
			}
			return parts
		},
		Init: func() any { return register{} },
		Step: func(state, input, _ any) (bool, any) {
			o := input.(Operation)
			return stepRegister(state.(register), &o)
		},
		DescribeOperation: func(input, _ any) string {
			o := input.(Operation)
			return clientName(o.Client) + " " + o.Label()
		},
		DescribeState: func(state any) string {
			s := state.(register)
			return html.EscapeString(Result{Value: s.value, Found: s.found}.read()) // the page treats it as HTML
		},
	}
}

func stepRegister(s register, o *Operation) (bool, any) {
	unknown := o.Outcome == Unknown
	switch o.Op.Kind {
	case Get:
		return unknown || s == register{o.Result.Value, o.Result.Found}, s
	case Put:
		return true, register{o.Op.Value, true}
	case Append:
		return true, register{s.value + o.Op.Value, true}
	case CompareAndSwap:
		swaps := s == register{o.Op.Expect, true}
		if swaps {
			s = register{o.Op.Value, true}
		}
		return unknown || swaps == o.Result.Swapped, s
	case Delete:
		return unknown || s.found == o.Result.Found, register{}
	}
	panic(fmt.Sprintf("check: kind %v", o.Op.Kind))
}

// porcupineOps converts the operations that may have taken effect.
func porcupineOps(h History) []porcupine.Operation {
	row, end := h.rows(), h.last()+1
	var ops []porcupine.Operation
	for i := range h {
		o := &h[i]
		if o.Outcome == Failed {
			continue
		}
		ops = append(ops, porcupine.Operation{ClientId: row[i], Input: *o, Call: int64(o.Invoke), Return: int64(min(o.Return, end))})
	}
	return ops
}

// rows assigns each operation to a row of porcupine's page. A client gets an extra row when its row is busy, for
// example after an unanswered operation.
func (h History) rows() []int {
	type row struct {
		number int
		until  sim.Time
	}
	of, next := map[int][]row{}, 0
	all := make([]int, len(h))
	for i := range h {
		o := &h[i]
		rows := of[o.Client]
		at := slices.IndexFunc(rows, func(r row) bool { return r.until < o.Invoke })
		if at < 0 {
			at = len(rows)
			rows = append(rows, row{number: next})
			next++
		}
		all[i], rows[at].until = rows[at].number, o.Return
		if o.Return == sim.Never { // the row is never free again
			rows = slices.Delete(rows, at, at+1)
		}
		of[o.Client] = rows
	}
	return all
}
