package deployment

import (
	"fmt"
	"math"
	"slices"

	"lightcone/internal/analysis/goal"
	"lightcone/internal/text/prose"
)

func missed(value, why string) goal.Finding {
	return goal.Finding{Judgment: goal.Missed, Value: value, Distance: math.Inf(1), Why: why}
}

func undecided(value, why string) goal.Finding {
	return goal.Finding{Judgment: goal.Undecided, Value: value, Distance: math.Inf(1), Why: why}
}

// larger returns the estimate of the larger of two quantities.
func larger(a, b Estimate) Estimate {
	return Estimate{Mean: max(a.Mean, b.Mean), Low: max(a.Low, b.Low), High: max(a.High, b.High)}
}

func findingOf(b goal.Bound, e Estimate, value string) goal.Finding {
	return goal.Finding{Judgment: b.Judge(e.Low, e.High), Value: value, Distance: b.Distance(e.Mean)}
}

func (p *Point) checkSurvival(scope Scope) goal.Finding {
	if calm := p.Cases[0]; calm.fails() {
		return missed("it fails without a fault", calm.Why)
	}
	losses := p.lossesOf(scope)
	if scope == Site && len(p.point.layout.Sites()) == 0 {
		return missed("it has no sites", "")
	}
	if scope == Zone && len(p.point.layout.Zones()) == 0 {
		return missed("it has no zones", "")
	}
	if why := p.point.layout.UnnamedZones(); scope == Zone && why != "" {
		return undecided(why, "")
	}
	failing := slices.DeleteFunc(losses, func(row *Row) bool { return !row.fails() })
	if len(failing) == 0 {
		return goal.Finding{Judgment: goal.Met, Value: "it survives the loss of any one " + string(scope)}
	}
	fatal := slices.DeleteFunc(slices.Clone(failing), (*Row).isOpen)
	f := undecided("the loss of "+p.anyOf(failing)+" has no verdict", failing[0].Why)
	if len(fatal) > 0 {
		f = missed("it does not survive the loss of "+p.anyOf(fatal), fatal[0].Why)
	}
	f.Distance = 1 + float64(len(failing))
	return f
}

// calmRows returns the cases without a fault, which differ in the site of the leader.
func (p *Point) calmRows() []*Row { return p.rows(func(row *Row) bool { return row.Kind == NoFault }) }

// checkLatency judges the worst median without a fault: that of one site, or else that of the slowest.
func (p *Point) checkLatency(b goal.Bound, site, operation string) goal.Finding {
	i := p.point.clientSiteNamed(site)
	if site != "" && i < 0 {
		return missed("unknown", "it has no clients in "+site)
	}
	var sites []SiteRow
	for _, row := range p.calmRows() {
		if site == "" {
			sites = append(sites, row.Sites...)
		} else {
			sites = append(sites, row.Sites[i])
		}
	}
	var slowest Estimate
	failed := 0.0
	for _, s := range sites {
		l := s.Put
		if operation == "get" {
			l = s.Get
		}
		switch {
		case l == nil:
			return undecided("unknown", "the clients start no "+operation)
		case l.Failed >= mostSucceed || l.Above:
			return missed("unbounded", "most operations fail")
		}
		slowest = larger(slowest, l.interval)
		failed = max(failed, l.Failed)
	}
	f := findingOf(b, slowest, milliseconds(slowest.Mean)+" ms")
	f.Basis = goal.Pooled
	if f.Judgment == goal.Missed && len(p.calmRows()) > 1 {
		f.Why = "--leader places it"
	}
	if f.Judgment != goal.Met && failed > fewFailures {
		f.Why = fmt.Sprintf("%s of the %ss fail", percentage(failed), operation)
	}
	return f
}

func (p *Point) checkDowntime(b goal.Bound, metric string) goal.Finding {
	d := p.Downtime
	if d.Doubt != "" {
		return undecided("unknown", d.Doubt)
	}
	if why := p.point.layout.UnnamedZones(); why != "" && p.point.given.Failures().HasZones() {
		return undecided("unknown", why)
	}
	total := d.Total
	if d.LeftOut != nil {
		total.High = secondsPerYear
	}
	f := findingOf(b, total, d.amount()+" a year")
	if metric == "availability" {
		share := func(seconds float64) float64 { return 1 - seconds/secondsPerYear }
		f = findingOf(b, Estimate{Mean: share(total.Mean), Low: share(total.High), High: share(total.Low)}, d.percentUpRoundedDown())
	}
	f.Basis = goal.OnAverage
	switch {
	case f.Judgment == goal.Undecided && d.LeftOut != nil:
		f.Why = "the figure leaves out " + prose.And(d.LeftOut)
	case f.Judgment == goal.Undecided:
		f.Why = fmt.Sprintf("the downtime is between %s and %s a year", lasting(d.Total.Low), lasting(d.Total.High))
	case f.Judgment == goal.Missed && len(d.Causes) > 0:
		f.Why = "most downtime comes from " + d.largestCauses()
	}
	return f
}

// checkOutage judges the longest mean outage among the cases that the service survives.
func (p *Point) checkOutage(b goal.Bound) goal.Finding {
	var longest Estimate
	for _, row := range p.outageRows() {
		if !b.Upper && row.fails() && !row.isOpen() { // the judge sees no runs of a goal that asks for harm
			return goal.Finding{Judgment: goal.Met, Value: "unbounded"}
		}
		if row.Outage != nil {
			longest = larger(longest, *row.Outage)
		}
	}
	f := findingOf(b, longest, longest.text())
	if f.Judgment == goal.Undecided {
		f.Why = "more --seeds would narrow the interval"
	}
	return f
}
