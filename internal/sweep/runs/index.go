package runs

import (
	"slices"
	"sync"

	"lightcone/sim/measure"
)

// index has what a table would otherwise find again for each of its cells, by a scan of all rows, metrics or samples.
type index struct {
	positive, coin []bool // by metric
	certain        []bool // by point
	kinds          []measure.Kind
	byName         map[string]int
	verdicts       []string

	mu    sync.Mutex // guards pools
	pools map[pooledCell]Estimate
}

type pooledCell struct {
	point, metric int
	level         float64
}

// Index speeds up the questions about a table, which must not change until the caller calls drop.
func (t *Table) Index() (drop func()) {
	x := &index{byName: map[string]int{}, verdicts: t.allVerdicts(), pools: map[pooledCell]Estimate{}}
	for m := range t.Measures {
		x.positive = append(x.positive, t.positive(m))
		x.coin = append(x.coin, t.coin(m))
		x.kinds = append(x.kinds, t.Kind(m))
	}
	for m, metric := range slices.Backward(t.Measures) { // the first of a name wins
		x.byName[metric.Name] = m
	}
	for point := range t.Points {
		x.certain = append(x.certain, t.Certain(point))
	}
	former := t.index
	t.index = x
	return func() { t.index = former }
}

// allVerdicts lists the verdicts of all runs, in the order of their first occurrence.
func (t *Table) allVerdicts() (verdicts []string) {
	if t.index != nil {
		return t.index.verdicts
	}
	for i := range t.Rows {
		if v := t.Rows[i].Verdict; !slices.Contains(verdicts, v) {
			verdicts = append(verdicts, v)
		}
	}
	return verdicts
}

// pooledPercentile estimates a percentile from the samples of all runs of a point.
func (t *Table) pooledPercentile(point, metric int, level float64) Estimate {
	if t.index == nil {
		return t.poolOf(point, metric).estimate(level)
	}
	cell := pooledCell{point, metric, level}
	t.index.mu.Lock()
	e, isKnown := t.index.pools[cell]
	t.index.mu.Unlock()
	if !isKnown {
		e = t.poolOf(point, metric).estimate(level)
		t.index.mu.Lock()
		t.index.pools[cell] = e
		t.index.mu.Unlock()
	}
	return e
}
