package runs

import (
	"math"
	"slices"
	"strings"

	"gonum.org/v1/gonum/mathext"

	"lightcone/models/reliability"
	"lightcone/sim/measure"
)

const (
	// wideScatter is the coefficient of variation from which runs may be the lower part of a long tail.
	wideScatter = 0.5
	// unlikeDispersion is the least factor between the dispersions of two samples that differ in shape.
	unlikeDispersion = 4
)

// DiffersInShape reports whether the means are not compared because the runs differ in shape. Higher and Lower still
// count the seeds.
func (d *Difference) DiffersInShape() bool { return d.Reason == ReasonShapes }

// withholdForShapes drops a significant difference of means that a long tail of the lower side could close. Most runs of a
// skewed metric lie below its mean, so a few of them look lower than steady runs with the same mean.
//
// A long tail of the higher side could only widen the difference, which therefore stands.
func (d *Difference) withholdForShapes(a, b sample) {
	isPlainMean := a.form == byValue && a.kind != measure.KindNines && !strings.HasPrefix(a.mean.Method, PooledMethod)
	if !isPlainMean || !d.Significant() || d.Above || d.Below {
		return
	}
	lower := a.values()
	higher := b.values()
	isFalling := d.Value < 0
	if nearOne(a, b) { // the long tail is that of the exceptions
		lower = complements(lower)
		higher = complements(higher)
		isFalling = !isFalling
	}
	if isFalling {
		lower, higher = higher, lower
	}
	if !isMoreScattered(lower, higher) {
		return
	}
	burst := burstFactor * slices.Max(lower)
	if a.kind.IsShare() {
		burst = min(burst, 1)
	}
	perRun := reliability.Sums{Part: lower, Whole: slices.Repeat([]float64{1}, len(lower))}
	if perRun.LimitWithBurst(burst, Confidence) < average(higher) {
		return // the gap is too wide for a tail to close
	}
	d.observedP = max(d.P, d.LinearP)
	d.withhold(ReasonShapes)
}

// values returns the values of the runs that have one.
func (s *sample) values() []float64 {
	var values []float64
	for _, o := range s.runs {
		values = append(values, o.value)
	}
	return present(values)
}

// isMoreScattered reports whether the lower values scatter widely, and by more than their being lower explains.
//
// It compares the dispersions, which are the variances over the means. Fewer events of the same kind leave the dispersion
// as it is, and smaller events lower it. Only rarer and larger events raise it.
func isMoreScattered(lower, higher []float64) bool {
	if len(lower) < 2 || len(higher) < 2 || slices.Min(lower) < 0 || slices.Min(higher) < 0 {
		return false
	}
	if !(deviation(lower) > wideScatter*average(lower)) {
		return false
	}
	dispersion := func(xs []float64) float64 { return deviation(xs) * deviation(xs) / average(xs) }
	ratio := dispersion(lower) / dispersion(higher)
	if math.IsNaN(ratio) || ratio < unlikeDispersion {
		return false
	}
	// The dispersions of a few runs differ widely by chance, which the F test allows for.
	m := float64(len(lower) - 1)
	n := float64(len(higher) - 1)
	return mathext.RegIncBeta(n/2, m/2, n/(n+float64(m*ratio))) < 1-Confidence
}
