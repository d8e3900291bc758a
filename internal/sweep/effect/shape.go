package effect

import (
	"math"
	"slices"

	"lightcone/internal/sweep/runs"
	"lightcone/sim/measure"
)

const (
	// flatWithin is how far the means on a plateau may differ, as a share of their value and of the whole change.
	flatWithin = 0.05
	// plausibleSlope is the share of the whole change that the confidence interval may allow along a plateau.
	plausibleSlope = 0.25
	// shortestPlateau is the least length of a plateau, as a share of the rest of the factor's range. Every straight line
	// is nearly flat between levels that are close enough.
	shortestPlateau = 0.2
)

// FlatFrom returns the index of the level at which a numeric curve levels off, or -1 if it does not.
func (c *Curve) FlatFrom() int { return c.plateau(len(c.Levels)-1, -1) }

// FlatUntil returns the index of the last level before a numeric curve begins to change, or -1 if it changes at once.
func (c *Curve) FlatUntil() int { return c.plateau(0, 1) }

// plateau walks inward from one end of the curve, and returns the last level whose mean is still about the same.
func (c *Curve) plateau(end, step int) int {
	if !c.Numeric || c.Main().Claim == Nothing {
		return -1
	}
	far := len(c.Levels) - 1 - end
	level := c.Means[end].Value
	whole := c.Range()
	size := math.Abs(level)
	if c.metric.table.Kind(c.metric.index).IsShare() && level > 0.5 && !c.isUtilization() {
		size = 1 - level // 99.99 % is far from 99.9 %
	}
	isNear := func(i int) bool {
		e := c.Means[i]
		switch {
		case e.Above || e.Partial:
			return false
		case c.Same(i, end):
			return true
		}
		// One noisy mean must not end a plateau, and means that are too noisy to show a slope must not extend one.
		d := c.groups.Difference(i, end)
		isClose := math.Abs(e.Value-level) <= flatWithin*min(size, whole)
		isNoise := !d.Significant() && math.Abs(e.Value-level) <= 2*flatWithin*min(size, whole)
		return (isClose || isNoise) && max(-d.Low, d.High) <= plausibleSlope*whole
	}
	edge := end
	for isNear(end) && edge+step != far && isNear(edge+step) {
		edge += step
	}
	length := math.Abs(c.Levels[end].Value - c.Levels[edge].Value)
	rest := math.Abs(c.Levels[edge].Value - c.Levels[far].Value)
	if edge == end || length < shortestPlateau*rest && !c.Same(edge, end) {
		return -1
	}
	return edge
}

func (c *Curve) isUtilization() bool {
	return c.metric.table.Kind(c.metric.index) == measure.KindUtilization
}

// Collapse is a point at which a throughput collapses in some runs.
type Collapse struct{ Point, Runs int }

const (
	// collapsedShare is the share of its normal value below which a throughput has collapsed.
	collapsedShare = 0.1
	// minRise is the factor by which a throughput must first have grown with a setting. A setting that lowers it from
	// the start, such as the network's latency, is no overload.
	minRise = 1.2
	// fewestOperations is the number of operations that a normal run must complete. Among fewer, a healthy run may by
	// chance have none.
	fewestOperations = 30
)

// Collapses returns the points at which some runs have a fraction of the throughput of other runs, or of the throughput
// to which a numeric factor had raised it. It returns nil for other kinds of metrics.
func Collapses(t *runs.Table, metric int, effects []Effect) []Collapse {
	if t.Kind(metric) != measure.KindThroughput {
		return nil
	}
	normal := make([]float64, len(t.Points))
	for _, e := range effects {
		for _, c := range e.Series {
			peak := 0.0
			for i, points := range c.Points {
				if c.Numeric && peak > minRise*c.Means[0].Value {
					normal[points[0]] = max(normal[points[0]], peak)
				}
				peak = max(peak, c.Means[i].Value)
			}
		}
	}
	var list []Collapse
	for point := range t.Points {
		values := t.Values(point, metric)
		usual := slices.Max(append(values, normal[point]))
		collapsed := slices.DeleteFunc(values, func(x float64) bool { return x >= collapsedShare*usual })
		first := t.At(point)[0]
		tooFew := first.Wholes != nil && usual*first.Wholes[metric] < fewestOperations
		if len(collapsed) > 0 && !tooFew {
			list = append(list, Collapse{point, len(collapsed)})
		}
	}
	return list
}
