package adversary

import (
	"slices"
	"time"

	"lightcone/sim"
)

// A magnitude is a group of timers of similar lengths. Nothing tells an election timeout from an unrelated idle timer, so
// each run times its faults by one magnitude, and all magnitudes get about the same number of events.
type magnitude struct{ short, long time.Duration }

const (
	// magnitudeSpan is the largest ratio of two timers in one magnitude. Splitting only at gaps would join 100 ms, 2 s and 30 s.
	magnitudeSpan = 32
	// swampedRatio is the largest ratio of a timer to the long one of its magnitude. Few faults outlast that.
	swampedRatio = 8
)

// magnitudes groups the timers, from the shortest to the longest.
func (c *census) magnitudes() []magnitude {
	var typical []time.Duration        // unlike single lengths, these have no outliers
	for _, lengths := range c.timers { //det:ok they are sorted below
		typical = append(typical, quantile(lengths, 0.1), quantile(lengths, 0.5), quantile(lengths, 0.9))
	}
	slices.Sort(typical)
	rest := c.allTimers()
	slices.Sort(rest)

	var groups []magnitude
	for len(typical) > 0 {
		next, size := splitAt(magnitudeSpan*typical[0], typical, rest)
		// A frequent timer, such as that of a poll, decides the quantiles of its group. Far longer ones need their own.
		if swamped := swampedRatio * quantile(rest[:size], 0.9); typical[0] <= swamped && swamped < typical[next-1] {
			next, size = splitAt(swamped, typical, rest)
		}
		groups = append(groups, magnitude{short: quantile(rest[:size], 0.1), long: quantile(rest[:size], 0.9)})
		typical = typical[next:]
		rest = rest[size:]
	}
	return groups
}

// splitAt returns how many of the typical lengths are within a limit, which is at least the first, and how many of all
// lengths belong with those. Both lists are sorted.
func splitAt(limit time.Duration, typical, all []time.Duration) (ofTypical, ofAll int) {
	ofTypical, _ = slices.BinarySearch(typical, limit+1)
	if ofTypical == len(typical) {
		return ofTypical, len(all)
	}
	last := typical[ofTypical-1]
	border := last + (typical[ofTypical]-last)/8
	ofAll, _ = slices.BinarySearch(all, border+1)
	return ofTypical, ofAll
}

// timedBy returns the profile whose faults are timed by the i-th of some magnitudes.
func (p *Profile) timedBy(all []magnitude, i int) *Profile {
	if len(all) < 2 {
		return p
	}
	q := *p
	q.variants = nil
	q.Short = all[0].short // latencies must stay below every timeout
	q.Long = all[i].long
	q.leastPhase = all[i].short
	if i+1 < len(all) {
		shorter, _ := slices.BinarySearch(p.lengths, all[i+1].short)
		q.lengths = p.lengths[:shorter]
	}
	return &q
}

// forSeed returns the profile that times the faults of a seed. A variant with longer runs gets fewer seeds.
func (p *Profile) forSeed(seed uint64) *Profile {
	r := sim.NewRand(seed, sim.ForStudy, forScale)
	chosen := p
	var total uint64
	for _, variant := range p.variants {
		weight := 100 * busiestRun / variant.longest
		total += weight
		if r.Uint64N(total) < weight {
			chosen = variant
		}
	}
	return chosen
}

// longNear returns the long timer of the last magnitude that does not begin far above a length, but at most p.Long.
func (p *Profile) longNear(all []magnitude, d time.Duration) time.Duration {
	long := p.Long
	for i, m := range all {
		if i == 0 || m.short <= 2*d {
			long = m.long
		}
	}
	return min(long, p.Long)
}

// Scales returns the lengths by which the runs time their faults.
func (p *Profile) Scales() []time.Duration {
	if p.variants == nil {
		return []time.Duration{p.Long}
	}
	var all []time.Duration
	for _, variant := range p.variants {
		all = append(all, variant.Long)
	}
	return all
}
