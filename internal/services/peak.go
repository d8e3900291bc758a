package services

import (
	"math"
	"slices"
	"time"

	"lightcone/experiments/scenario"
	model "lightcone/internal/services/model"
	"lightcone/models/workload"
	"lightcone/sim"
)

// fewestOperations is the number of operations needed to estimate a run's load to about 10%.
const fewestOperations = 100

// peak is the highest sustained load of a run.
type peak struct {
	rate    float64        // operations per second; 0 if there are too few to tell
	periods []model.Period // the periods in which that load was offered
	// arrivals returns the arrival process of one client in a load test, for a mean rate.
	arrivals func(rate float64) workload.Arrivals
	cycle    time.Duration // how long a load test must run to see enough bursts
}

// peakOf finds the peak load of a run. Random variation of a steady rate does not count as a peak.
func peakOf(c *scenario.Clients, w workload.Workload, r *model.Record) peak {
	periods := r.Periods[min(r.First, len(r.Periods)-1):]
	if w.Ops > 0 || c.Requests() != nil { // the load may end before the run
		for len(periods) > 1 && periods[len(periods)-1].Users.Asked == 0 {
			periods = periods[:len(periods)-1]
		}
	}
	p := peak{periods: periods, arrivals: func(rate float64) workload.Arrivals { return workload.Poisson(rate) }}
	asked, from, to := askedIn(periods), periods[0].From, periods[len(periods)-1].To
	if asked < fewestOperations {
		return p
	}
	if _, even := w.Arrivals.(workload.Constant); even {
		p.arrivals = func(rate float64) workload.Arrivals { return workload.Constant(rate) }
	}
	if curve, ok := r.System.Users.Curve.(*workload.Curve); ok {
		begin, end := busiestSteps(curve, time.Duration(from), time.Duration(to))
		p.rate, p.periods = curve.Mean(begin, end), overlapping(periods, sim.Time(begin), sim.Time(end))
		return p
	}
	_, bursts := w.Arrivals.(workload.Bursts)
	steady := !bursts && len(r.System.Users.Surges) == 0
	// Clients that are down send nothing, so the mean over the run would understate their rate.
	interrupted := slices.ContainsFunc(r.Marks, func(m model.Mark) bool { return m.Kind == model.FaultBegins && m.Service == model.TheUsers })
	if w.Arrivals == nil || c.Requests() != nil || steady && interrupted {
		p.periods = busiestStretch(periods)
		p.rate = rateIn(p.periods)
		return p
	}
	// The peak is the measured rate without surges, times the largest surge factor.
	weighted, covered, factor := to.Sub(from).Seconds(), sim.Time(0), 0.0
	for _, s := range r.System.Users.Surges {
		begin, end := max(from, sim.Time(s.At)), min(to, sim.Time(s.At+s.For))
		if end <= begin {
			continue
		}
		weighted, covered = weighted+float64((s.Factor-1)*end.Sub(begin).Seconds()), covered+end-begin
		if s.Factor > max(factor, 1) {
			p.periods = overlapping(periods, begin, end)
		}
		factor = max(factor, s.Factor)
	}
	if covered < to-from {
		factor = max(factor, 1)
	}
	p.rate = float64(asked) / weighted * factor
	if a, ok := w.Arrivals.(workload.Bursts); ok {
		if c.Count == 1 && a.On >= to.Sub(from)/50 { // a long burst counts as the peak load
			p.rate = float64(a.Peak * factor)
			return p
		}
		p.rate, p.cycle = float64(a.Rate()*float64(c.Count))*factor, 400*(a.On+a.Off)/time.Duration(c.Count)
		p.arrivals = func(rate float64) workload.Arrivals {
			return workload.Bursts{Peak: float64(a.Peak*rate) / a.Rate(), On: a.On, Off: a.Off}
		}
	}
	return p
}

// overlapping returns the periods that overlap an interval.
func overlapping(periods []model.Period, begin, end sim.Time) []model.Period {
	return slices.DeleteFunc(slices.Clone(periods), func(q model.Period) bool { return q.To <= begin || q.From >= end })
}

// PeakOfCurve returns the highest sustained rate of a scenario's load curve, with its surges. It returns 0 if the
// scenario has no curve.
func PeakOfCurve(s *scenario.Scenario) float64 {
	curve, ok := curveOf(s.Clients).(*workload.Curve)
	if !ok {
		return 0
	}
	return curve.Mean(busiestSteps(curve, time.Duration(s.WarmUp), time.Duration(s.Duration)))
}

// busiestSteps returns the interval between from and to in which a curve has its highest sustained rate. A step is
// sustained if it holds fewestOperations or lasts a hundredth of the time. A shorter one is averaged with what follows.
func busiestSteps(c *workload.Curve, from, to time.Duration) (begin, end time.Duration) {
	steps, highest := append(c.Steps(), workload.Step{At: to}), -1.0
	enough := time.Duration(min(fewestOperations*1e9/c.Base(), float64(workload.Never)))
	for i, s := range steps[:len(steps)-1] {
		a, b := max(s.At, from), min(steps[i+1].At, to)
		if b <= a {
			continue
		}
		if shortest := min(c.Stretch(a, enough), (to-from)/100); b-a < shortest {
			b = min(a+shortest, to)
			a = b - shortest
		}
		if rate := c.Mean(a, b); rate > highest || rate == highest && b-a > end-begin {
			begin, end, highest = a, b, rate
		}
	}
	return begin, end
}

func askedIn(periods []model.Period) (n int) {
	for i := range periods {
		n += periods[i].Users.Asked
	}
	return n
}

func rateIn(periods []model.Period) float64 {
	return float64(askedIn(periods)) / periods[len(periods)-1].To.Sub(periods[0].From).Seconds()
}

// busiestStretch returns the consecutive periods whose rate has the highest lower confidence bound, or all periods if
// the rate is steady.
func busiestStretch(periods []model.Period) []model.Period {
	best, highest := periods, 0.0
	for i := range periods {
		n := 0.0
		for j := i; j < len(periods); j++ {
			n += float64(periods[j].Users.Asked)
			length := periods[j].To.Sub(periods[i].From).Seconds()
			if bound := (n - float64(4*math.Sqrt(n))) / length; length > 0 && bound > highest {
				best, highest = periods[i:j+1], bound
			}
		}
	}
	if rateIn(best) < 1.05*rateIn(periods) {
		return periods
	}
	return best
}

// overloaded reports whether requests were shed or a queue grew at the peak, and returns the period in which that was worst.
func (p *peak) overloaded(r *model.Record) (worst *model.Period, is bool) {
	total := model.Sum(p.periods)
	for e := range total.Edges {
		c := &total.Edges[e]
		l := lossOf(c)
		is = is || l.shed+l.bulkhead >= 10 && float64(l.shed+l.bulkhead) > tolerated*float64(l.of) || significant(float64(unsent(c)), c.Calls)
	}
	queued := func(i, s int) float64 {
		return p.periods[i].Services[s].Queued / max(1, float64(p.periods[i].To-p.periods[i].From))
	}
	for s := range r.System.Services {
		for i := range p.periods {
			is = is || significant(queued(i, s)-queued(0, s), total.Services[s].Arrived)
		}
	}
	most := math.Inf(-1)
	for i := range p.periods {
		excess := 0
		for _, c := range p.periods[i].Services {
			excess += c.Arrived - c.Served
		}
		for e := range p.periods[i].Edges {
			excess += unsent(&p.periods[i].Edges[e])
		}
		if float64(excess) > most {
			worst, most = &p.periods[i], float64(excess)
		}
	}
	return worst, is
}
