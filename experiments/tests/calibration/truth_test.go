package calibration

import (
	"math"
	"testing"

	"github.com/stretchr/testify/assert"

	"lightcone/models/dist"
)

// node is a component that alternates between up and down times, in seconds. It is never repaired if down is nil.
type node struct{ up, down dist.Dist }

// gridSteps is the number of steps in which the renewal equations are solved.
const gridSteps = 2500

// masses returns the probability that a time rounds to each step.
func masses(d dist.Dist, step float64) []float64 {
	list := make([]float64, gridSteps+1)
	for i := range list {
		list[i] = d.CDF((float64(i)+0.5)*step) - d.CDF((float64(i)-0.5)*step)
	}
	return list
}

func convolve(a, b []float64) []float64 {
	sum := make([]float64, len(a))
	for i := range sum {
		for j := 0; j <= i; j++ {
			sum[i] += a[j] * b[i-j]
		}
	}
	return sum
}

// renew solves the renewal equation x = first + cycle * x, and returns x at the last step.
func renew(first, cycle []float64) float64 {
	x := make([]float64, len(first))
	for i := range x {
		x[i] = first[i]
		for j := 1; j <= i; j++ {
			x[i] += cycle[j] * x[i-j]
		}
		x[i] /= 1 - cycle[0]
	}
	return x[len(x)-1]
}

// expected returns the mean number of failures and the mean downtime in a run that starts with a new node.
func (n node) expected(seconds float64) (failures, downtime float64) {
	if _, variance := n.up.Moments(); variance == 0 {
		return n.scheduled(seconds)
	}
	step := seconds / gridSteps
	failed := make([]float64, gridSteps+1) // the chance that the first failure has come
	outage := make([]float64, gridSteps+1) // the mean downtime within this long of a failure
	for i := 1; i <= gridSteps; i++ {
		failed[i] = n.up.CDF(float64(i) * step)
		stillDown := 1.0
		if n.down != nil {
			stillDown = 1 - n.down.CDF((float64(i)-0.5)*step)
		}
		outage[i] = outage[i-1] + step*stillDown
	}
	up := masses(n.up, step)
	cycle := make([]float64, gridSteps+1)
	if n.down != nil {
		cycle = convolve(up, masses(n.down, step))
	}
	return renew(failed, cycle), renew(convolve(up, outage), cycle)
}

// scheduled is like expected, for constant times, which need not fall on the grid.
func (n node) scheduled(seconds float64) (failures, downtime float64) {
	up, _ := n.up.Moments()
	down := math.Inf(1)
	if n.down != nil {
		down, _ = n.down.Moments()
	}
	for at := up; at < seconds; at += down + up {
		failures++
		downtime += min(down, seconds-at)
	}
	return failures, downtime
}

// durationFor returns the length of a run that has the given mean number of failures.
func (n node) durationFor(failures float64) float64 {
	if failures < 1 { // nearly all are first failures
		return n.up.Quantile(failures)
	}
	mean, _ := n.up.Moments()
	return failures * mean
}

func TestRenewalEquationsMatchTheTwoStateChain(t *testing.T) {
	const lambda, mu = 0.1, 2.0
	n := node{up: dist.Exponential{Mean: 1 / lambda}, down: dist.Exponential{Mean: 1 / mu}}
	for _, seconds := range []float64{0.01, 1, 100} {
		want := lambda / (lambda + mu) * (seconds + math.Expm1(-(lambda+mu)*seconds)/(lambda+mu))
		failures, downtime := n.expected(seconds)
		assert.InEpsilon(t, want, downtime, 0.001)
		assert.InEpsilon(t, lambda*(seconds-want), failures, 0.001)
	}
}
