package survival

import (
	"iter"

	"lightcone/sim/measure"
)

// Steps returns the times at which the curve drops, in seconds, and the share of intervals that last longer than each.
// If the longest interval is open, a last step without a drop shows how far the curve is known.
//
// Steps is for plots. It interpolates within the histograms' buckets, as quantiles do, so the buckets do not show as stairs.
func (c *Curve) Steps() (seconds, survival []float64) {
	fine := pool(c.runs, interpolated)
	for _, s := range fine.steps {
		seconds = append(seconds, s.seconds)
		survival = append(survival, s.survival)
	}
	if longest := fine.longest(); fine.all > 0 && fine.at(longest) > 0 {
		seconds = append(seconds, longest)
		survival = append(survival, fine.at(longest))
	}
	return seconds, survival
}

// interpolated is like [measure.Packed.Counts], but yields groups of durations so small that each is a step of less than
// a pixel. A group has the length of its longest member.
func interpolated(p measure.Packed) iter.Seq2[float64, int] {
	const (
		groups     = 500 // the fewest, for a linear axis
		tailGroups = 50  // the fewest for any tail, which a logarithmic axis magnifies
	)
	return func(yield func(float64, int) bool) {
		var s measure.Samples
		s.AddPacked(p)
		for rank := 0; rank < s.N; {
			size := min(s.N/groups, (s.N-rank)/tailGroups)
			if size == 0 || rank == 0 { // the curve begins at the shortest duration
				size = 1
			}
			rank += size
			share := (float64(rank) - 0.5) / float64(s.N) // rounding cannot move this to another rank
			if !yield(s.Quantile(share).Seconds(), size) {
				return
			}
		}
	}
}
