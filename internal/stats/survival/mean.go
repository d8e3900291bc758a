package survival

import (
	"math"
	"slices"

	"lightcone/models/reliability"
	"lightcone/sim/measure"
)

// Mean is the estimated mean length of some intervals, in seconds.
type Mean struct {
	reliability.Estimate // N counts the runs that have an interval

	Error     float64   // the standard error, or NaN
	Influence []float64 // each run's contribution to the error
	Ended     int       // the number of intervals that ended
	Longest   float64   // the longest interval, if some are open and the estimate assumes no distribution; otherwise 0

	Rare     bool    // too few intervals ended for a confidence interval
	TooShort bool    // the runs do not show the tail, and Value is a lower confidence bound
	Guess    float64 // if TooShort: the mean of the exponential distribution that fits best
}

// Interval computes a confidence interval for the mean of independent values, as reliability.SkewedMean does.
type Interval func(values []float64, level float64) reliability.Estimate

const (
	// fewestEnded is the number of intervals that must end before their spread can be trusted. Fewer miss the tail of a
	// lognormal distribution too often.
	fewestEnded = 10
	// A sample that misses the tail has a low mean, and looks precise too. The upper side of an interval from n lengths
	// is therefore longer by missedTail/n, which is calibrated on Weibull times of shape 0.7.
	missedTail = 8.0
)

// Mean returns the mean length with its confidence interval. It is NaN if there are no intervals.
func (c *Curve) Mean(level float64, interval Interval) Mean {
	m := Mean{Error: math.NaN(), Ended: int(c.ended)}
	m.Estimate = reliability.Estimate{Value: math.NaN(), Low: math.NaN(), High: math.NaN(), Level: level, Method: "none"}
	if c.all == 0 {
		return m
	}
	if !slices.ContainsFunc(c.runs, func(l *measure.Lengths) bool { return !l.Memoryless }) {
		return c.exponentialMean(m)
	}
	m.Value = c.restrictedMean()
	m.Influence = c.influence()
	m.Method = "Kaplan-Meier"
	if c.ended < c.all {
		m.Longest = c.longest()
	}
	c.spread(&m, interval)
	if m.Error > 0 {
		m.High = m.Value * math.Pow(m.High/m.Value, 1+missedTail/max(fewestEnded, c.ended))
	}

	tail := c.unseenTail()
	switch {
	case c.stuck() || tail > m.Value || tail > minorTail*m.Value && tail > maxTailErrors*m.Error:
		// Had a few more runs been made, one of them might have had only short intervals.
		unseen := float64(m.Value * math.Pow((1-level)/2, 1/float64(m.N)))
		if m.Low < unseen {
			unseen = m.Low
		}
		m.bound(unseen, c.seconds()/max(1, c.ended), "Kaplan-Meier, no interval: the runs are too short")
	case c.ended < fewestEnded && !(m.Error == 0 && c.ended >= fewestEqual):
		m.Rare = true
		m.dropInterval("Kaplan-Meier, no interval: too few events")
	case m.N < 2:
		m.dropInterval("Kaplan-Meier, no interval: too few runs")
	case tail > 0:
		m.High += tail
		m.Method += ", longer for open intervals"
	}
	return m
}

// exponentialMean returns the total time per interval that ended. The exact Poisson interval is widened if the runs
// show that the events come in clusters.
func (c *Curve) exponentialMean(m Mean) Mean {
	total := c.seconds()
	m.Value = total / max(1, c.ended)
	m.Influence = make([]float64, len(c.runs))
	for run, lengths := range c.runs {
		m.Influence[run] = lengths.Seconds / max(1, c.ended)
	}
	for _, o := range c.observations {
		if !o.open {
			m.Influence[o.run] -= m.Value * o.count / c.ended
		}
	}
	// The logarithm has already removed the skew of a count.
	c.spread(&m, reliability.Student)
	if total == 0 {
		return m
	}
	rate := reliability.Rate(m.Ended, total, m.Level)
	if m.Ended == 0 {
		m.bound(1/rate.High, total, "constant hazard, no interval: no event")
		return m
	}
	m.Method = "constant hazard, Poisson"
	if m.N < 2 {
		m.Low, m.High, m.Error = m.Value, m.Value, m.Value/math.Sqrt(c.ended)
	}
	m.Low = min(m.Low, 1/rate.High)
	m.High = max(m.High, 1/rate.Low)
	return m
}

// spread sets the standard error and the confidence interval from the runs' influence, on the logarithmic scale.
func (c *Curve) spread(m *Mean, interval Interval) {
	observed := make([]bool, len(c.runs))
	for _, o := range c.observations {
		observed[o.run] = true
	}
	var relative []float64
	for run, influence := range m.Influence {
		if observed[run] {
			relative = append(relative, influence/m.Value)
		}
	}
	m.N = len(relative)
	if m.N < 2 {
		return
	}
	var tally reliability.Tally
	for i := range relative {
		relative[i] *= float64(m.N)
		tally.Add(relative[i])
	}
	const noise = 1e-12
	if !(tally.StandardError() > noise) {
		m.Low, m.High, m.Error = m.Value, m.Value, 0
		return
	}
	e := interval(relative, m.Level)
	m.Error = m.Value * tally.StandardError()
	m.Low = m.Value * math.Exp(e.Low-e.Value)
	m.High = m.Value * math.Exp(e.High-e.Value)
}

func (m *Mean) bound(value, guess float64, method string) {
	m.Value = value
	m.TooShort = true
	m.Guess = guess
	m.dropInterval(method)
}

func (m *Mean) dropInterval(method string) {
	m.Low, m.High, m.Error = math.NaN(), math.NaN(), math.NaN()
	m.Method = method
}
