package findings

import (
	"math"
	"time"

	"lightcone/internal/services/model"
)

// Analysis explains one run. Its methods return what the functions with the same names do. They share the sums over
// the record, which take most of the time, so use it if you need more than one result.
type Analysis struct{ c *analysis }

// analysis divides a run into short time windows, called moments, and compares them with a baseline taken before the
// first fault.
type analysis struct {
	*run
	moments  []period      // the whole run, in time windows with enough requests to evaluate
	inFlight []int         // by window: operations in flight at its start
	calm     int           // number of windows that ended before the first fault; 0 without faults
	usual    period        // the baseline: the sum of the windows before the first fault
	piles    []float64     // by service: the highest mean queue length in any baseline window
	slow     time.Duration // latency that counts as slow: twice the baseline p99; more with few samples; forever with none
}

// enough is the number of requests needed to evaluate a time window.
const enough = 20

// inWindows divides the run into time windows and finds the baseline.
func (r *run) inWindows() *analysis {
	c := &analysis{run: r, moments: r.inMoments(), slow: forever, piles: make([]float64, len(r.order))}
	if len(r.faults) > 0 {
		c.calm = over(c.moments, r.faults[0].Time)
	}
	c.usual = r.sum(c.moments[:c.calm])
	if usual := &c.usual.Users.Latency; usual.N > 0 {
		// A small baseline says little about the tail, so the margin widens as the baseline shrinks.
		c.slow = 2 * usual.Quantile(0.99)
		if usual.N < enough {
			c.slow = c.slow / time.Duration(usual.N) * enough
		}
	}
	for s := range c.piles {
		_, c.piles[s] = greatest(c.calm, func(i int) float64 { return pile(&c.moments[i], s) })
	}
	n := 0
	for i := range c.moments {
		c.inFlight = append(c.inFlight, n)
		n += c.moments[i].Users.Asked - c.moments[i].Users.Ended.All()
	}
	return c
}

// inMoments groups the run's periods into time windows, merging periods that are short or have few requests. It returns
// at least one window.
func (r *run) inMoments() (moments []period) {
	width := min(per(enough, rate(max(r.total.Users.Asked, 1), &r.total))*1e9, float64(r.end())/50)
	if n := len(r.Periods); n > 0 {
		width = max(width, 0.9*float64(r.end())/float64(n))
	}
	first := 0
	for i := range r.Periods {
		if to := r.Periods[i].To; float64(to-r.Periods[first].From) >= width && float64(r.end()-to) >= width && to < r.end() {
			moments, first = append(moments, services.Sum(r.Periods[first:i+1])), i+1
		}
	}
	return append(moments, r.sum(r.Periods[first:]))
}

// exceeds reports whether the share k/n exceeds the baseline share (usual) by five percentage points plus three
// standard deviations.
func exceeds(k, n int, usual float64) bool {
	mean := float64(usual * float64(n))
	return float64(k) > mean+float64(n)/20+float64(3*math.Sqrt(mean*max(0, 1-usual)))
}

// degradation is a way in which users get worse service than in the baseline.
type degradation string

const (
	healthy   degradation = ""
	failing   degradation = "users see errors"
	degrading degradation = "users get degraded responses"
	slowing   degradation = "users wait longer"
)

// degradationIn returns the worst degradation in a period, given the number of operations in flight at its start.
func (c *analysis) degradationIn(p *period, inFlight int) degradation {
	for _, d := range [...]degradation{failing, degrading, slowing} {
		if c.shows(p, inFlight, d) {
			return d
		}
	}
	return healthy
}

// shows reports whether a period has one kind of degradation, whatever others it has.
func (c *analysis) shows(p *period, inFlight int, d degradation) bool {
	now, usual := &p.Users, &c.usual.Users
	n := now.Ended.All()
	switch d {
	case failing:
		return exceeds(errorsOf(&now.Ended), n, per(errorsOf(&usual.Ended), usual.Ended.All()))
	case degrading:
		return exceeds(now.Ended[services.Degraded], n, per(usual.Ended[services.Degraded], usual.Ended.All()))
	}
	swing := 4 * math.Sqrt(float64(now.Asked+n)) // random variation in the number in flight
	if c.slow < forever {
		swing = min(swing, 4*math.Sqrt(1+float64(c.slow.Seconds()*rate(usual.Asked, &c.usual))))
	}
	late := exceeds(now.Latency.N-int(now.Latency.Within(c.slow)), now.Latency.N, 0.01)
	accumulating := p.From > 0 && float64(now.Asked-n) > float64(swing)+float64(n)/20
	stalled := n == 0 && inFlight > 0 && rate(usual.Ended.All(), &c.usual)*length(p).Seconds() >= enough/2
	return late || accumulating || stalled
}

// piled reports whether a service's queue is far longer than it ever was before the first fault.
func (c *analysis) piled(p *period, service int) bool {
	usual := c.piles[service]
	if c.calm == 0 && c.System.Services[service].Messages != nil { // a backlog includes messages that are being processed
		for _, e := range c.out[service] {
			usual += level(p.Services[c.Edges[e].To].Busy, p)
		}
	}
	return pile(p, service) > float64(3*usual)+5
}
