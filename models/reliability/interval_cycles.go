package reliability

import (
	"fmt"
	"math"
)

// Cycles is a system's sequence of up and down periods: up for Up[0], then down for Down[0], and so on. Any consistent
// unit of time works.
type Cycles struct {
	Up   []float64 // has the same length as Down, or one more if the system is up at the end
	Down []float64
	Open bool // the last outage has not ended, and its Down is its length so far
}

// Validate reports the first problem with the lists.
func (c Cycles) Validate() error {
	if n := len(c.Up) - len(c.Down); n != 0 && (n != 1 || c.Open) {
		return fmt.Errorf("reliability: Cycles has %d times up and %d down, open: %v; want as many, or one more up and not open", len(c.Up), len(c.Down), c.Open)
	}
	for i, x := range c.Up {
		if !(x >= 0) {
			return fmt.Errorf("reliability: Cycles.Up[%d] is %v, want 0 or more", i, x)
		}
	}
	for i, x := range c.Down {
		if !(x >= 0) {
			return fmt.Errorf("reliability: Cycles.Down[%d] is %v, want 0 or more", i, x)
		}
	}
	return nil
}

// Tally accumulates the cycles. An incomplete last cycle is counted as by [CycleTally.Rest]. Tally panics if Validate
// returns an error.
func (c Cycles) Tally() *CycleTally {
	if err := c.Validate(); err != nil {
		panic(err)
	}
	var t CycleTally
	complete := len(c.Down)
	if c.Open {
		complete--
	}
	for i := range complete {
		t.Add(c.Up[i], c.Down[i])
	}
	switch {
	case c.Open:
		t.Rest(c.Up[complete], c.Down[complete], true)
	case len(c.Up) > complete:
		t.Rest(c.Up[complete], 0, false)
	}
	return &t
}

// Unavailability returns the fraction of time down. This method and the following ones are shorthand for the methods of
// [CycleTally].
func (c Cycles) Unavailability(level float64) Estimate { return c.Tally().Unavailability(level) }

// Availability returns the fraction of time up.
func (c Cycles) Availability(level float64) Estimate { return c.Tally().Availability(level) }

// MUT returns the mean up time between outages.
func (c Cycles) MUT(level float64) Estimate { return c.Tally().MUT(level) }

// MDT returns the mean duration of an outage.
func (c Cycles) MDT(level float64) Estimate { return c.Tally().MDT(level) }

// Frequency returns the number of outages per unit of time.
func (c Cycles) Frequency(level float64) Estimate { return c.Tally().Frequency(level) }

// Ratio estimates the unavailability of a system that was up for up[i] and then down for down[i]. It is shorthand for
// [Cycles.Unavailability].
func Ratio(up, down []float64, level float64) Estimate {
	return Cycles{Up: up, Down: down}.Unavailability(level)
}

// CycleTally accumulates outage cycles and gives confidence intervals by the regenerative method (Crane, Iglehart, JACM
// 21(1), 1974). It works on the log scale, or the log-odds scale for fractions. That keeps fractions within (0,1) and
// needs far fewer cycles than the linear scale to reach the nominal coverage. The cycles must be independent, which
// nearly holds from repair to repair if the components are memoryless.
//
// Coverage at level 0.95, with exponential times, is 0.93 for 10 cycles and 0.94 to 0.96 for 20 or more. With
// long-tailed repairs (lognormal, sigma 1.4), it is 0.91 for 100 cycles and 0.935 for 1000. The zero CycleTally is
// empty.
type CycleTally struct {
	n                      int
	up, down               float64 // means over the complete cycles
	upUp, upDown, downDown float64 // sums of products of deviations from the means
	restUp, restDown       float64 // time in incomplete cycles
	openOutages            int     // outages that have not ended
}

// Add adds a complete cycle.
func (t *CycleTally) Add(up, down float64) {
	t.n++
	n := float64(t.n)
	offUp, offDown := up-t.up, down-t.down
	t.up += offUp / n
	t.down += offDown / n
	t.upUp += float64(offUp * (up - t.up))
	t.downDown += float64(offDown * (down - t.down))
	t.upDown += float64(offUp * (down - t.down))
}

// Rest adds the incomplete cycle at the end of a run. open says whether the run ends during an outage. The cycle's time
// counts toward every estimate. Dropping it would overstate availability, because a long outage is more likely to be
// cut off.
//
// The remainder of an open outage is not extrapolated. The mean down time is the total downtime divided by the number
// of finished outages, which is the maximum likelihood estimate for exponential repairs and within 1/N of the true
// value otherwise. Interval widths come from the complete cycles only.
func (t *CycleTally) Rest(up, down float64, open bool) {
	t.restUp += up
	t.restDown += down
	if open {
		t.openOutages++
	}
}

// Merge adds the cycles of another run.
func (t *CycleTally) Merge(o *CycleTally) {
	if o.n > 0 {
		n, m := float64(t.n), float64(o.n)
		offUp, offDown := o.up-t.up, o.down-t.down
		both := n + m
		t.n += o.n
		t.up += offUp * m / both
		t.down += offDown * m / both
		t.upUp += o.upUp + offUp*offUp*n*m/both
		t.downDown += o.downDown + offDown*offDown*n*m/both
		t.upDown += o.upDown + offUp*offDown*n*m/both
	}
	t.restUp += o.restUp
	t.restDown += o.restDown
	t.openOutages += o.openOutages
}

// N returns the number of complete cycles.
func (t *CycleTally) N() int { return t.n }

// Time returns the total uptime and downtime.
func (t *CycleTally) Time() (up, down float64) {
	n := float64(t.n)
	return float64(n*t.up) + t.restUp, float64(n*t.down) + t.restDown
}

const cycleMethod = "ratio on outage cycles"

// Unavailability returns the fraction of time down. It has no interval with fewer than two complete cycles.
func (t *CycleTally) Unavailability(level float64) Estimate {
	checkLevel("CycleTally", level)
	up, down := t.Time()
	if !t.enough(down) || up == 0 {
		return none(down/(up+down), level, t.n, cycleMethod)
	}
	return aboutLogit(down/up, t.half(t.logRatio(), level), level, t.n, cycleMethod)
}

// logRatio returns the sum of squared differences between the relative deviations of uptime and downtime.
func (t *CycleTally) logRatio() float64 {
	return t.upUp/(t.up*t.up) + t.downDown/(t.down*t.down) - 2*t.upDown/(t.up*t.down)
}

// Availability returns the fraction of time up. Unavailability has more significant digits.
func (t *CycleTally) Availability(level float64) Estimate {
	return t.Unavailability(level).Complement()
}

// MUT returns the mean up time between outages: the total uptime divided by the number of outages that began.
func (t *CycleTally) MUT(level float64) Estimate {
	up, _ := t.Time()
	return t.mean(up, t.n+t.openOutages, t.upUp/(t.up*t.up), level)
}

// MDT returns the mean duration of an outage: the total downtime divided by the number of outages that ended.
func (t *CycleTally) MDT(level float64) Estimate {
	_, down := t.Time()
	return t.mean(down, t.n, t.downDown/(t.down*t.down), level)
}

// Frequency returns the number of outages that began per unit of time.
func (t *CycleTally) Frequency(level float64) Estimate {
	up, down := t.Time()
	cycle := t.up + t.down
	e := t.mean(up+down, t.n+t.openOutages, (t.upUp+float64(2*t.upDown)+t.downDown)/(cycle*cycle), level)
	e.Value, e.Low, e.High = 1/e.Value, 1/e.High, 1/e.Low
	return e
}

// mean estimates total/count. relative is the sum of the complete cycles' squared relative deviations from their mean.
func (t *CycleTally) mean(total float64, count int, relative, level float64) Estimate {
	checkLevel("CycleTally", level)
	value := total / float64(count)
	if !t.enough(total) {
		return none(value, level, t.n, cycleMethod)
	}
	return aboutLog(value, t.half(relative, level), level, t.n, cycleMethod)
}

func (t *CycleTally) enough(total float64) bool { return t.n >= 2 && total > 0 }

// half returns the half-width of a confidence interval on the log scale, given the cycles' sum of squared relative
// deviations.
func (t *CycleTally) half(relative, level float64) float64 {
	n := float64(t.n)
	return float64(studentQuantile(level, t.n-1) * math.Sqrt(max(0, relative)/(n-1)/n))
}
