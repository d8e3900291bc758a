package workload

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// arrivalsPerSecond follows a curve, and counts the arrivals in each second.
func arrivalsPerSecond(c *Curve, a Arrivals, r *sim.Rand, seconds int) []float64 {
	counts := make([]float64, seconds)
	for now := c.Stretch(0, a.First(r)); now < time.Duration(seconds)*time.Second; now += c.Stretch(now, a.Gap(r)) {
		counts[now/time.Second]++
	}
	return counts
}

// The count in an interval is Poisson, with the integral of the rate as its mean and variance.
func TestCountsFollowTheIntegralOfTheRate(t *testing.T) {
	const ms, runs = time.Millisecond, 2000
	c, err := NewCurve([]Step{{500 * ms, 4}, {1500 * ms, 40}, {2000 * ms, 0}, {3250 * ms, 8}, {5000 * ms, 2}, {7000 * ms, 0}})
	require.NoError(t, err)
	c = c.Times([]Step{{4500 * ms, 3}, {6000 * ms, 1}})
	want := []float64{4, 0.5*4 + 0.5*40, 0, 0.75 * 8, 0.5*8 + 0.5*24, 3 * 2, 2, 0}
	sums, squares := make([]float64, len(want)), make([]float64, len(want))
	for seed := range uint64(runs) {
		r := sim.NewRand(seed)
		for i, n := range arrivalsPerSecond(c, Poisson(c.Base()), &r, len(want)) {
			sums[i], squares[i] = sums[i]+n, squares[i]+(n-want[i])*(n-want[i])
		}
		require.Equal(t, want, arrivalsPerSecond(c, Constant(c.Base()), &r, len(want)))
	}
	for i, mean := range want {
		require.InDelta(t, mean, sums[i]/runs, 4*math.Sqrt(mean/runs), i)
		require.InDelta(t, mean, squares[i]/runs, 4*math.Sqrt((mean+2*mean*mean)/runs), i)
		require.InDelta(t, mean, c.Mean(time.Duration(i)*time.Second, time.Duration(i+1)*time.Second), 1e-9, i)
	}
	require.False(t, c.Varies(0, 1500*ms))
	require.True(t, c.Varies(0, 1501*ms))
}

func TestStretchAgreesWithAWalkThroughTheSteps(t *testing.T) {
	r := sim.NewRand(1)
	steps := []Step{{0, 10}}
	for range 300 {
		at := steps[len(steps)-1].At + time.Duration(1+r.IntN(1000))*time.Duration(1+999*r.IntN(2))*time.Microsecond
		steps = append(steps, Step{at, float64(r.IntN(4) * r.IntN(4))})
	}
	steps = append(steps, Step{time.Hour, 1}, Step{Never, 1})
	c, err := NewCurve(steps)
	require.NoError(t, err)
	for range 2000 {
		now, gap := r.Duration(0, 2*time.Minute), r.Duration(1, time.Second)
		at, left := now, float64(gap)*10
		for i := 0; left > 0; i++ {
			if room := float64(steps[i+1].At-at) * steps[i].Rate; room >= left {
				at, left = at+time.Duration(left/steps[i].Rate), 0
			} else if steps[i+1].At > at {
				at, left = steps[i+1].At, left-room
			}
		}
		require.InDelta(t, float64(at-now), float64(c.Stretch(now, gap)), 2)
	}
}

func BenchmarkStretch(b *testing.B) {
	for _, n := range []int{10, 1000, 100_000, 1_000_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			steps := make([]Step, n)
			for i := range steps {
				steps[i] = Step{day / time.Duration(n) * time.Duration(i), float64(100 + i%7*50)}
			}
			c, _ := NewCurve(steps)
			var now time.Duration
			for b.Loop() {
				if now += c.Stretch(now, time.Millisecond); now > day {
					now = 0
				}
			}
		})
	}
}
