package runs

import (
	"math"
	"slices"
	"sort"

	"lightcone/models/reliability"
	"lightcone/sim/measure"
)

// form says what a comparison of two means is computed from.
type form uint8

const (
	byValue    form = iota // a term for each run; the terms average to the mean
	byRate                 // likewise for the reciprocal of a time per event, which is defined even without events
	byInterval             // the two confidence intervals, since survival analysis and block diagrams have no such terms
)

// sample is a metric at one point, or its average over several, in the form in which it is compared.
type sample struct {
	kind measure.Kind
	form form
	mean Estimate
	runs []observation // in seed order

	size    int  // the number of runs with a term; for an average, that of its smallest point
	certain bool // the runs involve no randomness
	guarded bool // the mean depends on the size of random events, which only enough of them can show
}

// observation is one run of a sample.
type observation struct {
	seed  uint64
	value float64 // the run's own value, or NaN
	bound bool    // value is a lower bound
	term  float64 // NaN if the run does not count toward the mean; for byInterval, the run's influence on it

	nonzero bool // the run had an event
	partial bool // the value is a share below 1, so the run had an exception
}

// formOf returns the form that suits a point. Use commonForm for the points that are compared.
func (t *Table) formOf(point, metric int) form {
	rows := t.At(point)
	ages := func(r Row) bool { return !r.Lengths[metric].Memoryless }
	if t.sampled(point, metric) && slices.ContainsFunc(rows, ages) || t.IsLongRun(point, metric) {
		return byInterval
	}
	lacksSums := func(r Row) bool { return !r.hasSums(metric) && !math.IsNaN(r.Values[metric]) }
	if t.Kind(metric) == measure.KindTimePerEvent && !slices.ContainsFunc(rows, lacksSums) {
		return byRate
	}
	return byValue
}

// commonForm returns the one form in which points of the given forms can be compared.
func commonForm(forms ...form) form {
	switch {
	case slices.Contains(forms, byInterval):
		return byInterval
	case slices.Contains(forms, byValue):
		return byValue
	}
	return byRate
}

func (t *Table) sampleOf(point, metric int, f form) sample {
	s := sample{kind: t.Kind(metric), form: f, certain: t.Certain(point)}
	s.mean = t.Estimate(point, metric, Mean, Confidence)
	terms := t.terms(point, metric, f)
	isLongRun := t.IsLongRun(point, metric)
	for i, r := range t.At(point) {
		o := observation{seed: r.Seed, value: r.Values[metric], bound: r.isBound(metric), term: terms[i]}
		if isLongRun { // the run's own value says little about the mean
			o.value = math.NaN()
		}
		part, whole := o.value, 1.0
		if r.hasSums(metric) {
			part, whole = r.Parts[metric], r.Wholes[metric]
		}
		o.nonzero = math.Abs(part) > 0 && whole > 0
		o.partial = part < float64(whole*(1-rounding))
		s.runs = append(s.runs, o)
	}
	s.size = len(present(terms))

	// Each event adds exactly 1 to a count, and to a share of runs.
	isCoin := s.kind.IsShare() && !t.Ratio(point, metric) && t.coin(metric)
	sizeMatters := f == byValue && !isCoin && s.kind != measure.KindCount && s.kind != measure.KindUtilization
	s.guarded = sizeMatters && t.Random(point)
	return s
}

// terms returns observation.term for each run of a point.
func (t *Table) terms(point, metric int, f form) []float64 {
	rows := t.At(point)
	// place assigns the terms to the runs that count. The terms are nil if the error of the mean is unknown.
	place := func(terms []float64, counts func(*Row, int) bool) []float64 {
		placed := missing(len(rows))
		for i := range rows {
			if len(terms) > 0 && counts(&rows[i], metric) {
				placed[i] = terms[0]
				terms = terms[1:]
			}
		}
		return placed
	}
	switch s := t.sums(point, metric); {
	case f == byInterval:
		var influence []float64
		if t.sampled(point, metric) {
			_, influence = t.meanLength(point, metric, Confidence, reliability.SkewedMean)
		}
		return place(influence, func(*Row, int) bool { return true })
	case f == byRate:
		return place(linearized(s.Whole, s.Part), (*Row).hasSums)
	case t.Pooled(point, metric):
		return place(t.poolOf(point, metric).linearized(), (*Row).hasSamples)
	case t.Ratio(point, metric) && s.Nines:
		return place(centered(s.Pseudo(), s.Value()), (*Row).hasSums)
	case t.Ratio(point, metric):
		return place(linearized(s.Part, s.Whole), (*Row).hasSums)
	}
	return place(t.Values(point, metric), func(r *Row, m int) bool { return !math.IsNaN(r.Values[m]) })
}

// linearized returns one term for each run, by the delta method. The terms' mean is the ratio of the sums, and their
// standard error is the ratio's.
func linearized(parts, wholes []float64) []float64 {
	meanWhole := average(wholes)
	if !(meanWhole > 0) {
		return nil
	}
	ratio := average(parts) / meanWhole
	terms := make([]float64, len(parts))
	for i := range terms {
		terms[i] = ratio + (parts[i]-float64(ratio*wholes[i]))/meanWhole
	}
	return terms
}

// centered shifts xs so that their mean is the given one.
func centered(xs []float64, mean float64) []float64 {
	shift := mean - average(xs)
	for i := range xs {
		xs[i] += shift
	}
	return xs
}

func average(xs []float64) float64 {
	sum := 0.0
	for _, x := range xs {
		sum += x
	}
	return sum / float64(len(xs))
}

// at returns the run with a seed.
func (s *sample) at(seed uint64) (o observation, ok bool) {
	i := sort.Search(len(s.runs), func(i int) bool { return s.runs[i].seed >= seed })
	if i == len(s.runs) || s.runs[i].seed != seed {
		return observation{seed: seed, value: math.NaN(), term: math.NaN()}, false
	}
	return s.runs[i], true
}

// counted returns the seeds whose runs have a term in any of the samples, in ascending order.
func counted(samples ...sample) []uint64 {
	return seedsWhere(samples, func(o observation) bool { return !math.IsNaN(o.term) })
}

func seedsWhere(samples []sample, is func(observation) bool) []uint64 {
	var seeds []uint64
	for _, s := range samples {
		for _, o := range s.runs {
			if is(o) {
				seeds = append(seeds, o.seed)
			}
		}
	}
	slices.Sort(seeds)
	return slices.Compact(seeds)
}

// spread returns a term for each of the seeds, which include all that the sample counts. The terms keep the sample's
// mean and standard error. So one formula compares samples whose seeds are the same, overlap, or are disjoint.
func (s *sample) spread(seeds []uint64) []float64 {
	terms := make([]float64, len(seeds))
	for i, seed := range seeds {
		o, _ := s.at(seed)
		terms[i] = o.term
	}
	own := present(terms)
	if len(own) == len(terms) {
		return terms
	}
	mean := average(own)
	n, all := float64(len(own)), float64(len(terms))
	stretch := math.Sqrt(all * (all - 1) / (n * max(1, n-1)))
	for i, term := range terms {
		terms[i] = mean
		if !math.IsNaN(term) {
			terms[i] += float64(stretch * (term - mean))
		}
	}
	return terms
}
