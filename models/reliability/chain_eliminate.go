package reliability

import (
	"container/heap"
	"fmt"
	"slices"
)

// elimination removes states from a chain one at a time and reroutes their transitions to the remaining states
// (Grassmann, Taksar and Heyman 1985). It only adds, multiplies and divides positive numbers, so even tiny results have
// nearly full float64 precision (O'Cinneide 1993).
//
// The state that creates the fewest new transitions is removed first.
type elimination struct {
	out    [][]rate  // outgoing transitions; frozen when the state is removed
	in     [][]rate  // incoming transitions; their rates are set only when the state is removed
	total  []float64 // total outgoing rate at removal
	weight []float64 // reward per unit of time in each state, or nil
	order  []int     // the removed states, in order
	rates  int       // net number of transitions added
	queue  candidates
}

// eliminate removes the states marked in gone, keeping the transitions among the others. It modifies weight, if not
// nil.
func (c *Chain) eliminate(gone []bool, weight []float64) (*elimination, error) {
	n := len(c.out)
	e := &elimination{out: make([][]rate, n), in: make([][]rate, n), total: make([]float64, n), weight: weight}
	for from, rates := range c.out {
		e.out[from] = slices.Clone(rates)
		for _, r := range rates {
			e.in[r.to] = append(e.in[r.to], rate{to: from})
		}
	}
	for s, g := range gone {
		if g {
			e.queue = append(e.queue, candidate{e.cost(s), s})
		}
	}
	heap.Init(&e.queue)
	for e.queue.Len() > 0 {
		next := heap.Pop(&e.queue).(candidate)
		if now := e.cost(next.state); now != next.cost {
			heap.Push(&e.queue, candidate{now, next.state})
			continue
		}
		e.take(next.state)
		if e.rates > maxAdded {
			return nil, fmt.Errorf("reliability: Chain: %d states are too many: eliminating them adds more than %d rates", n, maxAdded)
		}
	}
	return e, nil
}

func (e *elimination) cost(s int) int { return len(e.in[s]) * len(e.out[s]) }

// take eliminates state s.
func (e *elimination) take(s int) {
	sum := 0.
	for _, r := range e.out[s] {
		sum += r.per
	}
	e.total[s] = sum
	e.order = append(e.order, s)
	for k := range e.in[s] {
		from := e.in[s][k].to
		i := index(e.out[from], s)
		per := e.out[from][i].per
		e.in[s][k].per = per
		e.out[from] = slices.Delete(e.out[from], i, i+1)
		e.rates -= len(e.out[from])
		e.out[from] = e.through(from, e.out[from], e.out[s], per/sum)
		e.rates += len(e.out[from])
		if e.weight != nil {
			e.weight[from] += float64(per / sum * e.weight[s])
		}
	}
	for _, r := range e.out[s] {
		i := index(e.in[r.to], s)
		e.in[r.to] = slices.Delete(e.in[r.to], i, i+1)
	}
}

// through reroutes transitions around an eliminated state. It adds that state's outgoing rates b, scaled by share, to
// the outgoing rates a of its predecessor from, and drops self-loops.
func (e *elimination) through(from int, a, b []rate, share float64) []rate {
	merged := make([]rate, 0, len(a)+len(b))
	for len(a) > 0 || len(b) > 0 {
		switch {
		case len(b) == 0 || len(a) > 0 && a[0].to < b[0].to:
			merged, a = append(merged, a[0]), a[1:]
		case len(a) > 0 && a[0].to == b[0].to:
			merged = append(merged, rate{a[0].to, a[0].per + float64(share*b[0].per)})
			a, b = a[1:], b[1:]
		default:
			if to := b[0].to; to != from {
				merged = append(merged, rate{to, float64(share * b[0].per)})
				e.in[to] = add(e.in[to], from, 0)
			}
			b = b[1:]
		}
	}
	return merged
}

func index(rates []rate, to int) int {
	i, _ := slices.BinarySearchFunc(rates, to, func(r rate, to int) int { return r.to - to })
	return i
}

// candidate is a state to eliminate. Its cost is the number of transitions that eliminating it may create.
type candidate struct{ cost, state int }

type candidates []candidate

func (q candidates) Len() int      { return len(q) }
func (q candidates) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *candidates) Push(x any)   { *q = append(*q, x.(candidate)) }
func (q candidates) Less(i, j int) bool {
	return q[i].cost < q[j].cost || q[i].cost == q[j].cost && q[i].state < q[j].state
}
func (q *candidates) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}
