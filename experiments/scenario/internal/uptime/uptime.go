// Package uptime turns the outages of a run into availability metrics and tables.
package uptime

import (
	"math"
	"slices"
	"strconv"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/draw/runreport"
	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/models/reliability"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// Run holds what the metrics need to know about a finished run.
type Run struct {
	Report       *measure.Report
	Seed         uint64
	Probes       float64 // per second
	Exact        float64 // the theoretical availability, or NaN
	ByCause      bool    // the outages are broken down by cause
	RandomFaults bool    // all faults of the scenario recur
	Sampled      bool    // some faults come after a random time
	Memoryless   bool    // the rate of failures does not depend on how long the service has been up

	HasClients bool
	SeesStalls bool // the outages include the stalls of the clients' history
	Requests   []measure.Request

	HasBudget bool
	Excused   fault.Spans // the periods in which more nodes were faulty than the budget allows
}

// Measures returns the availability metrics of a run.
func (p *Run) Measures() []result.Measure {
	r := p.Report
	up, down, open := r.Cycles()
	cycles := reliability.Cycles{Up: result.InSeconds(up), Down: result.InSeconds(down), Open: open}
	none := reliability.Estimate{Value: math.NaN(), Low: math.NaN(), High: math.NaN()}
	u, mttf, mttr, nines := none, none, none, none
	u.Value = r.Unavailability()
	if len(down) > 0 {
		u, mttf = cycles.Unavailability(result.WithinLevel), cycles.MUT(result.WithinLevel)
		if r.Outages[0].Begun { // an outage at the very start is not part of a full up-down cycle
			u.Value, u.Low, u.High = r.Unavailability(), math.NaN(), math.NaN()
		}
	}
	if k := result.Ended(len(down), open); k > 0 {
		mttr = reliability.Cycles{Up: cycles.Up[:k], Down: cycles.Down[:k]}.MDT(result.WithinLevel)
	}
	if r.Down() > 0 {
		nines = u.Nines()
	}
	if len(down) < result.FewestCycles {
		for _, e := range []*reliability.Estimate{&u, &mttf, &mttr, &nines} {
			e.Low, e.High = math.NaN(), math.NaN()
		}
	}
	longest := declare.Duration(result.LongestName, "s", r.Intervals().Longest())
	longest.N = max(1, len(r.Outages))
	n := r.Failures()
	byTime := result.Estimated(result.ByTimeName, "of the time", u.Complement(), n).As(measure.KindTimeShare)
	byTime.Expected = p.Exact
	list := []result.Measure{result.WithSums(byTime, r.Up().Seconds(), r.Length().Seconds()), p.probed(byTime)}
	if p.HasClients {
		list = append(list, result.Requested(r, p.Requests))
	}
	list = append(list,
		declare.Count(result.OutagesName, "outages", len(r.Outages)),
		p.timeToFailure(result.PerEvent(result.Estimated(result.MTTFName, "s", mttf, n), cycles.Up, len(down))),
		p.timeToRepair(result.Estimated(result.MTTRName, "s", mttr, result.Ended(len(down), open))),
		result.WithSums(result.Estimated(result.NinesName, "nines", nines, n), r.Down().Seconds(), r.Length().Seconds()).As(measure.KindNines),
		longest,
		result.WithSums(result.Estimated(result.UnavailabilityName, "of the time", u, n), r.Down().Seconds(), r.Length().Seconds()).As(measure.KindTimeShare))
	if p.ByCause {
		for _, t := range measure.Terms() {
			list = append(list, result.ShareOfTime("downtime by "+t.String(), "of the time", r.Term(t), r.Length(), 1))
		}
	}
	if p.SeesStalls {
		list = append(list, result.ShareOfTime("downtime by "+measure.Stall.String(), "of the time", r.Term(measure.Stall), r.Length(), 1))
	}
	if p.HasBudget {
		list = append(list, result.ShareOfTime(result.ExcusedName, "of the downtime", result.ExcusedTime(r, p.Excused), r.Down(), max(1, len(r.Outages))))
	}
	return list
}

// probed returns the availability as measured by probes. Probes sample the run, and the run samples the outages. The
// two errors are independent, so the confidence interval combines the binomial interval with that of byTime, and there
// is none if byTime has none.
func (p *Run) probed(byTime result.Measure) result.Measure {
	probes := p.probe(p.Report, p.Probes)
	n := probes.Served + probes.Refused
	m := declare.Share(result.ByProbesName, "of probes", float64(probes.Served), float64(n)).As(measure.KindTimeShare)
	m.Expected = byTime.Expected
	if n > 0 && !math.IsNaN(byTime.Low) {
		sampling := reliability.Wilson(probes.Served, n, result.WithinLevel)
		m.Low = max(0, m.Value-math.Hypot(m.Value-sampling.Low, byTime.Value-byTime.Low))
		m.High = min(1, m.Value+math.Hypot(sampling.High-m.Value, byTime.High-byTime.Value))
		m.Level = result.WithinLevel
	}
	return m
}

// Up to followedProbes availability probes are simulated individually. Larger numbers, such as the 315 million in a
// year, are sampled in bulk. Above maxProbes, the probe rate is lowered, since more probes would add no information.
const (
	followedProbes = 1e6
	maxProbes      = 1e9
)

// probe runs random probes against the service's recorded outages.
func (p *Run) probe(r *measure.Report, perSecond float64) measure.Probes {
	expected := r.Length().Seconds() * perSecond
	if expected <= followedProbes {
		return r.Probe(p.Seed, perSecond)
	}
	return r.ProbeAtOnce(p.Seed, min(perSecond, maxProbes/r.Length().Seconds()), func(mean float64, draw *sim.Rand) int {
		return int(dist.Poisson{Mean: mean}.Sample(draw))
	})
}

// RequestsTable returns requests.csv. Each row covers a time bucket, with the outcomes of requests and the share of the
// time in which the service was up.
func (p *Run) RequestsTable() []byte {
	r := p.Report
	rows := [][]string{{"from_s", "to_s", "ok", "failed", "unknown", "by_requests", "by_time"}}
	span := r.Span
	width := sim.Time(result.PieceOf(span))
	for i, n := range measure.RequestsBy(p.Requests, span, time.Duration(width)) {
		from := span.From + sim.Time(i)*width
		piece := measure.Span{From: from, To: min(from+width, span.To)}
		rows = append(rows, []string{runreport.Nanoseconds(piece.From.Sub(0)), runreport.Nanoseconds(piece.To.Sub(0)), strconv.Itoa(n.OK), strconv.Itoa(n.Failed), strconv.Itoa(n.Unknown),
			result.Decimals(n.Availability()), result.Decimals(1 - result.Ratio(r.DownIn(piece), piece.Length()))})
	}
	return result.CSV(rows...)
}

// OutagesTable returns outages.csv, which has one row per outage.
func (p *Run) OutagesTable() []byte {
	r := p.Report
	rows := [][]string{{"from_s", "to_s", "length_s", "begun_before", "open", "blame", "after", "terms", "excused_s"}}
	for i := range r.Outages {
		o := &r.Outages[i]
		rows = append(rows, []string{runreport.Nanoseconds(o.From.Sub(0)), runreport.Nanoseconds(o.To.Sub(0)), runreport.Nanoseconds(o.Length()), strconv.FormatBool(o.Begun), strconv.FormatBool(o.Open),
			runreport.BlameText(o), o.After, runreport.TermsText(o), runreport.Nanoseconds(result.ExcusedOf(o.Span, p.Excused))})
	}
	return result.CSV(rows...)
}

// timeToFailure makes the estimate of the mean time to failure a lower bound if the service was up and never failed.
func (p *Run) timeToFailure(m result.Measure) result.Measure {
	m.Kind = measure.KindTimePerEvent
	m.Unbiased = true
	if p.Sampled {
		m.Lengths = p.upTimes().Lengths()
		m.Lengths.Sampled = true
		m.Lengths.Memoryless = p.Memoryless
	}
	if r := p.Report; r.Failures() == 0 && r.Up() > 0 {
		m.Value = r.Up().Seconds()
		m.Above = true
	}
	return m
}

// upTimes returns the intervals between the outages. The first counts from the start of the measurement, since with rare
// outages it is the only one.
func (p *Run) upTimes() measure.Intervals {
	r := p.Report
	var list measure.Intervals
	from := r.From
	for i := range r.Outages {
		o := &r.Outages[i]
		if !o.Begun {
			list = append(list, measure.Between(from, o.From, r.To))
		}
		from = o.To
	}
	if from < r.To {
		list = append(list, measure.Between(from, sim.Never, r.To))
	}
	return list
}

// timeToRepair returns the mean length of the outages, given the estimate from those that were observed in full. That
// estimate stands if there are no others, or if it comes from many random outages and the others are no longer.
// Otherwise the mean is a lower bound.
func (p *Run) timeToRepair(estimate result.Measure) result.Measure {
	outages := p.Report.Intervals()
	complete := outages.Complete()
	typical := p.RandomFaults && len(complete) >= result.FewestCycles && slices.Max(complete) == outages.Longest().Duration
	m := estimate.As(measure.KindDuration)
	if outages.Mean().AtLeast && !typical {
		m = declare.MeanDuration(estimate.Name, estimate.Unit, outages, p.Report.Span)
	}
	m.Lengths = outages.Lengths()
	m.Lengths.Sampled = p.Sampled
	if !p.RandomFaults {
		return result.WithSums(m, outages.Total().Duration.Seconds(), float64(len(outages)))
	}
	sample := outages.Sample(p.Report.Span)
	m.Unbiased = true
	return result.WithSums(m, sample.Seconds, sample.Ended)
}
