package reliability

import (
	"fmt"
	"math"
	"slices"
	"sort"

	"gonum.org/v1/gonum/mathext"

	"lightcone/internal/stats"
)

// Wilson estimates a proportion from k successes in n independent trials, with Wilson's score interval (JASA 22, 1927;
// Brown, Cai, DasGupta, Statistical Science 16(2), 2001). Its coverage is close to level on average over p, and
// slightly above or below it for any one p.
//
// The trials must be independent. Requests to one service are not, because all requests during an outage fail together.
// The interval is then too narrow by a factor of the square root of the number of requests per outage. Use Ratio on
// outage cycles instead.
func Wilson(k, n int, level float64) Estimate {
	checkCount("Wilson", k, n)
	checkLevel("Wilson", level)
	if n == 0 {
		return Estimate{Value: math.NaN(), Low: 0, High: 1, Level: level, Method: "Wilson"}
	}
	z, trials := normalQuantile(level), float64(n)
	p := float64(k) / trials
	shrink := 1 + float64(z*z)/trials
	middle := (p + float64(z*z)/(2*trials)) / shrink
	half := float64(z / shrink * math.Sqrt(float64(p*(1-p))/trials+float64(z*z)/float64(4*trials*trials)))
	e := Estimate{Value: p, Low: max(0, middle-half), High: min(1, middle+half), Level: level, N: n, Method: "Wilson"}
	if k == 0 {
		e.Low = 0
	}
	if k == n {
		e.High = 1
	}
	return e
}

// ClopperPearson estimates a proportion from k successes in n independent trials, with the exact interval (Clopper,
// Pearson, Biometrika 26, 1934). Its coverage is at least level for every p and n, and usually higher. The trials must
// be independent, as for [Wilson].
func ClopperPearson(k, n int, level float64) Estimate {
	checkCount("ClopperPearson", k, n)
	checkLevel("ClopperPearson", level)
	e := Estimate{Value: float64(k) / float64(n), Low: 0, High: 1, Level: level, N: n, Method: "Clopper-Pearson"}
	tail := (1 - level) / 2
	if k > 0 {
		e.Low = mathext.InvRegIncBeta(float64(k), float64(n-k+1), tail)
	}
	if k < n {
		e.High = mathext.InvRegIncBeta(float64(k+1), float64(n-k), 1-tail)
	}
	return e
}

// Rate estimates the rate of a Poisson process from the number of events in an exposure, the total time observed over
// all components. It uses the exact chi-square interval (Garwood, Biometrika 28, 1936), whose coverage is at least
// level. With no events the interval starts at 0. With k events it ends at about k + 2 sqrt(k) + 3 events.
func Rate(events int, exposure, level float64) Estimate {
	checkLevel("Rate", level)
	if events < 0 || !(exposure > 0) {
		panic(fmt.Sprintf("reliability: Rate: %d events in an exposure of %v, want 0 or more in more than 0", events, exposure))
	}
	tail := (1 - level) / 2
	e := Estimate{Value: float64(events), Level: level, N: events, Method: "exact Poisson"}
	if events > 0 {
		e.Low = mathext.GammaIncRegInv(float64(events), tail)
	}
	e.High = mathext.GammaIncRegCompInv(float64(events+1), tail)
	return e.scaled(1 / exposure)
}

// Student estimates the mean of independent values with Student's t interval. It is exact for normal values, and good
// for many values that are not too skewed.
func Student(xs []float64, level float64) Estimate {
	var t Tally
	for _, x := range xs {
		t.Add(x)
	}
	return t.Student(level)
}

// Tally accumulates the mean and variance of independent values by Welford's method (Technometrics 4, 1962). The zero
// Tally is empty.
type Tally struct {
	n             int
	mean, squares float64 // squares is the sum of squared deviations from the mean
}

// Add adds one value.
func (t *Tally) Add(x float64) {
	t.n++
	off := x - t.mean
	t.mean += off / float64(t.n)
	t.squares += float64(off * (x - t.mean))
}

// N returns the number of values.
func (t *Tally) N() int { return t.n }

// Mean returns the mean, or NaN if there are no values.
func (t *Tally) Mean() float64 {
	if t.n == 0 {
		return math.NaN()
	}
	return t.mean
}

// Variance returns the unbiased sample variance, or NaN for fewer than two values.
func (t *Tally) Variance() float64 {
	if t.n < 2 {
		return math.NaN()
	}
	return t.squares / float64(t.n-1)
}

// StandardError returns the standard error of the mean, or NaN for fewer than two values.
func (t *Tally) StandardError() float64 { return math.Sqrt(t.Variance() / float64(t.n)) }

// Student returns the mean with Student's t interval.
func (t *Tally) Student(level float64) Estimate {
	checkLevel("Student", level)
	if t.n < 2 {
		return none(t.Mean(), level, t.n, "Student")
	}
	return about(t.mean, float64(studentQuantile(level, t.n-1)*t.StandardError()), level, t.n, "Student")
}

// OrderStatistics estimates the p-quantile of independent values, with a confidence interval between two of the values.
// Its coverage is at least level for any continuous distribution (David, Nagaraja, Order Statistics, 3rd ed. 2003,
// section 7.1). An end is infinite if there are too few values: the 99th percentile needs 368 values for a finite upper
// end.
func OrderStatistics(xs []float64, p, level float64) Estimate {
	checkLevel("OrderStatistics", level)
	if !(p > 0 && p < 1) {
		panic(fmt.Sprintf("reliability: OrderStatistics: p is %v, want between 0 and 1", p))
	}
	n, method := len(xs), "order statistics"
	if n == 0 {
		return none(math.NaN(), level, 0, method)
	}
	sorted := slices.Clone(xs)
	slices.Sort(sorted)
	at := func(rank int) float64 { // rank 1 is the smallest
		switch {
		case rank < 1:
			return math.Inf(-1)
		case rank > n:
			return math.Inf(1)
		}
		return sorted[rank-1]
	}
	low, high := quantileRanks(n, p, level)
	return Estimate{Value: stats.Quantile(sorted, p), Low: at(low), High: at(high), Level: level, N: n, Method: method}
}

// quantileRanks returns the ranks of the interval's ends; 0 and n+1 mean unbounded. The number of observations below
// the quantile is binomial, and the observation of rank r is above the quantile if that number is less than r.
func quantileRanks(n int, p, level float64) (low, high int) {
	tail := (1 - level) / 2
	atMost := func(k int) float64 { return mathext.RegIncBeta(float64(n-k), float64(k+1), 1-p) } // for k < n
	low = sort.Search(n, func(rank int) bool { return atMost(rank) > tail })
	high = 1 + sort.Search(n, func(rank int) bool { return atMost(rank) >= 1-tail })
	return low, high
}
