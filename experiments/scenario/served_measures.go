package scenario

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"lightcone/experiments/document"
	"lightcone/experiments/result"
	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/models/reliability"
	"lightcone/protocols/declare"
	"lightcone/protocols/meter"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// servedMeasures returns the availability metrics of a run.
func (p *Plan) servedMeasures(r *measure.Report, asked []measure.Request) []result.Measure {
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
	n := r.Failures()
	byTime := result.Estimated(result.ByTimeName, "of the time", u.Complement(), n)
	byTime.Expected = p.exact()
	list := []result.Measure{result.WithSums(byTime, r.Up().Seconds(), r.Length().Seconds()), p.probed(r)}
	if p.Scenario.keepsHistory() {
		list = append(list, result.Requested(r, asked))
	}
	list = append(list,
		result.PlainMeasure(result.OutagesName, "outages", float64(len(r.Outages)), 1),
		result.PerEvent(result.Estimated(result.MTTFName, "s", mttf, n), cycles.Up, len(down)),
		p.repairs(result.Estimated(result.MTTRName, "s", mttr, result.Ended(len(down), open)), r),
		result.WithSums(result.Estimated(result.NinesName, "nines", nines, n), r.Down().Seconds(), r.Length().Seconds()),
		result.PlainMeasure(result.LongestName, "s", r.Longest().Seconds(), max(1, len(r.Outages))))
	if p.Instance.Majority > 0 && p.Scenario.Availability.Works == "" {
		for _, t := range measure.Terms() {
			list = append(list, result.ShareOfTime("downtime by "+t.String(), "of the time", r.Term(t), r.Length(), 1))
		}
	}
	if b := p.Scenario.Availability.Budget; b != nil {
		list = append(list, result.ShareOfTime(result.ExcusedName, "of the downtime", result.ExcusedTime(r, p.excused(*b, r.To)), r.Down(), max(1, len(r.Outages))))
	}
	return list
}

// probed returns the availability as measured by probes. For a fixed run, probes are independent, so the confidence
// interval is binomial. The expected value is the time-based availability.
func (p *Plan) probed(r *measure.Report) result.Measure {
	rate := document.Frequency(defaultProbes)
	if f := p.Scenario.Availability.Probes; f != nil {
		rate = *f
	}
	probes := p.probe(r, float64(rate))
	n := probes.Served + probes.Refused
	m := declare.Share(result.ByProbesName, "of probes", float64(probes.Served), float64(n))
	if n > 0 {
		e := reliability.Wilson(probes.Served, n, result.WithinLevel)
		m.Low, m.High, m.Level, m.Expected = e.Low, e.High, result.WithinLevel, 1-r.Unavailability()
	}
	return m
}

// Up to followedProbes availability probes are simulated individually. Larger numbers, such as the 315 million in a
// year, are sampled in bulk. Above mostProbes, the probe rate is lowered, since more probes would add no information.
const (
	followedProbes = 1e6
	mostProbes     = 1e9
)

// probe runs random probes against the service's recorded outages.
func (p *Plan) probe(r *measure.Report, perSecond float64) measure.Probes {
	expected := r.Length().Seconds() * perSecond
	if expected <= followedProbes {
		return r.Probe(p.Seed, perSecond)
	}
	return r.ProbeAtOnce(p.Seed, min(perSecond, mostProbes/r.Length().Seconds()), func(mean float64, draw *sim.Rand) int {
		return int(dist.Poisson{Mean: mean}.Sample(draw))
	})
}

// decided returns the clients' requests and their outcomes, without those that started just before the run ended.
func (o *Outcome) decided() []measure.Request {
	var list []measure.Request
	backlog := meter.Backlogged(o.waits)
	for i := range o.History {
		op, w := &o.History[i], o.waits[i]
		if w.UnderWay && !backlog && w.Length() < o.Plan.patience() {
			continue
		}
		q := measure.Request{At: op.Invoke}
		switch op.Outcome {
		case check.OK:
			q.End = measure.Answered
		case check.Failed:
			q.End = measure.Failed
		}
		list = append(list, q)
	}
	return list
}

// requestsTable returns requests.csv. Each row covers a time bucket, with the outcomes of requests and the share of the
// time in which the service was up.
func (p *Plan) requestsTable(r *measure.Report, asked []measure.Request) []byte {
	var b bytes.Buffer
	w := csv.NewWriter(&b)
	w.Write([]string{"from_s", "to_s", "ok", "failed", "unknown", "by_requests", "by_time"})
	span := r.Span
	width := sim.Time(result.PieceOf(span))
	for i, n := range measure.RequestsBy(asked, span, time.Duration(width)) {
		from := span.From + sim.Time(i)*width
		piece := measure.Span{From: from, To: min(from+width, span.To)}
		w.Write([]string{result.Nanoseconds(piece.From.Sub(0)), result.Nanoseconds(piece.To.Sub(0)), strconv.Itoa(n.OK), strconv.Itoa(n.Failed), strconv.Itoa(n.Unknown),
			result.Decimals(n.Availability()), result.Decimals(1 - result.Ratio(r.DownIn(piece), piece.Length()))})
	}
	w.Flush() // writing to memory cannot fail
	return b.Bytes()
}

// excused returns the periods in which more nodes were faulty than the budget allows.
func (p *Plan) excused(budget int, until sim.Time) fault.Spans {
	return fault.Excused(p.RealFaults(), p.Scenario.NodeCount(), budget, until)
}

// outagesTable returns outages.csv, which has one row per outage.
func (p *Plan) outagesTable(r *measure.Report) []byte {
	var excused fault.Spans
	if b := p.Scenario.Availability.Budget; b != nil {
		excused = p.excused(*b, r.To)
	}
	var b bytes.Buffer
	w := csv.NewWriter(&b)
	w.Write([]string{"from_s", "to_s", "length_s", "begun_before", "open", "blame", "after", "terms", "excused_s"})
	for i := range r.Outages {
		o := &r.Outages[i]
		w.Write([]string{result.Nanoseconds(o.From.Sub(0)), result.Nanoseconds(o.To.Sub(0)), result.Nanoseconds(o.Length()), strconv.FormatBool(o.Begun), strconv.FormatBool(o.Open),
			result.BlameText(o), o.After, result.TermsText(o), result.Nanoseconds(result.ExcusedOf(o.Span, excused))})
	}
	w.Flush() // writing to memory cannot fail
	return b.Bytes()
}

// repairs sets m.Part and m.Whole, the numerator and denominator that a sweep sums over its runs to estimate the mean
// time to repair.
//
// With random faults, only outages that began in the first three quarters of the run count. Part is their total
// downtime, including ongoing outages, and Whole is the number that ended. The pooled estimate then converges for
// exponential repair times of any length, and for constant ones of up to a quarter of the run. Counting only completed
// repairs would miss the long ones, and dividing the whole run's downtime by its repairs would overestimate constant
// ones. Scheduled faults are the same in every run, so all completed repairs count.
func (p *Plan) repairs(m result.Measure, r *measure.Report) result.Measure {
	drawn := slices.ContainsFunc(p.Scenario.Faults, func(f Fault) bool { return f.Up != nil || f.Every != nil })
	settled := r.From.Add(time.Duration(result.SettledShare * float64(r.Length())))
	for i := range r.Outages {
		o := &r.Outages[i]
		weight := 1.0
		if drawn && o.From > settled {
			weight = result.LateWeight
		}
		if o.Begun || o.Open && (!drawn || weight < 1) {
			continue
		}
		m.Part += float64(weight * o.Length().Seconds())
		if !o.Open {
			m.Whole += weight
		}
	}
	return m
}

// report adds the availability metrics and tables to the outcome, and plots if the run is recorded.
func (o *Outcome) report(t *measure.Track, x Execution) error {
	if t == nil {
		return nil
	}
	o.Served = t.Report(o.Result.Now)
	o.Simulated = o.Served
	if m := o.Plan.window; m != nil {
		quiet := m.Quiet(o.Served)
		v := result.VerdictOf(checkQuiet, quiet.Err())
		if v.Verdict == sim.Pass {
			v.Detail = fmt.Sprintf("%d simulated windows, of which %d ended before the service had settled", quiet.Windows, quiet.Disturbed)
		}
		o.Verdicts = append(o.Verdicts, v)
		o.Served = m.Report(o.Served)
	}
	o.Measures = append(o.Measures, o.Plan.servedMeasures(o.Served, o.decided())...)
	if x.Lean {
		return nil
	}
	o.Files = append(o.Files, result.File{Name: "outages.csv", Data: o.Plan.outagesTable(o.Served)})
	if o.Plan.Scenario.keepsHistory() {
		o.Files = append(o.Files, result.File{Name: "requests.csv", Data: o.Plan.requestsTable(o.Served, o.decided())})
	}
	if !x.Record {
		return nil
	}
	files, err := servedFigures(o.Plan, o.Served)
	o.Files = append(o.Files, files...)
	return err
}
