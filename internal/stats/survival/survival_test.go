package survival

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/models/reliability"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// run returns the lengths of a run, given in seconds. A negative length stands for an open interval.
func run(seconds ...float64) *measure.Lengths {
	var list measure.Intervals
	for _, s := range seconds {
		to := sim.Time(math.Abs(s) * float64(time.Second))
		list = append(list, measure.Interval{Span: measure.Span{To: to}, Open: s < 0})
	}
	lengths := list.Lengths()
	return &lengths
}

func oneEach(seconds ...float64) []*measure.Lengths {
	var runs []*measure.Lengths
	for _, s := range seconds {
		runs = append(runs, run(s))
	}
	return runs
}

// The small example in Kaplan and Meier's paper.
func TestThePublishedExample(t *testing.T) {
	c := Pool(oneEach(0.8, 3.1, 5.4, 9.2, -1.0, -2.7, -7.0, -12.1))
	times, survival := c.Steps()
	assert.InDeltaSlice(t, []float64{0.8, 3.1, 5.4, 9.2, 12.1}, times, 1e-8)
	assert.InDeltaSlice(t, []float64{7.0 / 8, 7.0 / 10, 21.0 / 40, 21.0 / 80, 21.0 / 80}, survival, 1e-12)
	assert.InDelta(t, 0.8+2.3*7/8+2.3*7/10+3.8*21/40+2.9*21/80, c.restrictedMean(), 1e-8)
}

func TestWithoutOpenIntervalsItIsThePlainMean(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var runs []*measure.Lengths
	var means reliability.Tally
	for range 20 {
		lengths := make([]float64, 500) // so many share the buckets of a histogram
		for i := range lengths {
			lengths[i] = r.ExpFloat64()
		}
		runs = append(runs, run(lengths...))
		means.Add(reliability.Student(lengths, 0.95).Value)
	}
	m := Pool(runs).Mean(0.95, reliability.Student)
	assert.InEpsilon(t, means.Mean(), m.Value, 1e-8)
	assert.InEpsilon(t, means.StandardError(), m.Error, 0.02)
}

func TestInfluenceMatchesTheJackknife(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	var runs []*measure.Lengths
	for range 300 {
		life, watched := r.ExpFloat64(), min(2, 4*r.Float64())
		if life > watched {
			life = -watched
		}
		runs = append(runs, run(life))
	}
	c := Pool(runs)
	for i, influence := range c.influence()[:20] {
		others := append(append([]*measure.Lengths{}, runs[:i]...), runs[i+1:]...)
		assert.InDelta(t, c.restrictedMean()-Pool(others).restrictedMean(), influence, 1e-4)
	}
}

func TestAnIntervalThatMayNeverEndMakesABound(t *testing.T) {
	var runs []*measure.Lengths
	for i := range 1000 {
		runs = append(runs, run(1, 1+float64(i)/1000))
	}
	require.False(t, Pool(runs).Mean(0.95, reliability.Student).TooShort)
	assert.True(t, Pool(append(runs, run(-30))).Mean(0.95, reliability.Student).TooShort)
}

func TestNoEventWithAConstantHazard(t *testing.T) {
	runs := oneEach(-10, -10, -10)
	m := Pool(runs).Mean(0.95, reliability.Student)
	assert.InDelta(t, 10*math.Cbrt(0.025), m.Value, 1e-9, "three runs in a row last this long")
	for _, lengths := range runs {
		lengths.Memoryless = true
	}
	m = Pool(runs).Mean(0.95, reliability.Student)
	assert.True(t, m.TooShort)
	assert.InDelta(t, 30/-math.Log(0.025), m.Value, 1e-6)
}
