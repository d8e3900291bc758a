package scenario

import (
	"cmp"
	"fmt"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario/internal/uptime"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/draw/runreport"
	"lightcone/models/fault"
)

// servedRun returns the input of the availability metrics.
func (o *Outcome) servedRun() *uptime.Run {
	p := o.Plan
	s := p.Scenario
	r := &uptime.Run{
		Report:       o.Served,
		Seed:         p.Seed,
		Probes:       defaultProbes,
		Exact:        p.exact(),
		ByCause:      p.Instance.Majority > 0 && s.availability().Works == "",
		RandomFaults: s.faultsRecur(),
		Sampled:      s.faultsAreRandom(),
		Memoryless:   s.faultsAreMemoryless(o.Served.Length()),
		HasClients:   s.keepsHistory(),
		SeesStalls:   s.seesStalls(),
	}
	if len(o.History) > 0 {
		r.Requests = uptime.Requests(o.History, o.seenAtEnd)
	}
	if f := s.availability().Probes; f != nil {
		r.Probes = float64(*f)
	}
	if b := s.availability().Budget; b != nil {
		r.HasBudget = true
		r.Excused = fault.Excused(p.RealFaults(), s.NodeCount(), *b, o.Served.To)
	}
	return r
}

// report adds the availability metrics and tables to the outcome, and plots if the run is recorded.
func (o *Outcome) report(t *tracker, stats Books, x Execution) error {
	if t == nil {
		return nil
	}
	served := t.conclude(o.Plan, o.Result.Now)
	endedWhileStarting := served.Up() == 0 && len(o.Plan.Faults) == 0 && o.Result.Now.Sub(0) <= o.Plan.firstElections()
	if endedWhileStarting && o.Plan.Scenario.Availability == nil {
		o.caveats = append(o.caveats, caveats.New(caveats.Ordinary, "the run ended before the service first came up").
			More(", so it is too short to measure availability by time"))
		return nil
	}
	o.Served = served
	o.outages.Report = served
	if t.stalls != nil {
		o.outages.AddStalls(t.stalls)
	}
	if t.stalls != nil && len(o.Plan.Faults) > 0 { // it takes a fault to keep one site from a service that works
		o.outages.AddSites(o.Plan.Scenario.Layout())
	}
	// The figures count the downtime of one site. The record does not, since its notes say which site was down, and why.
	if t.bySite != nil {
		o.Served = t.bySite.conclude(o.Plan, o.Result.Now)
		if t.stalls != nil {
			bySite := o.outages
			bySite.Report = o.Served
			bySite.AddStalls(t.stalls)
		}
	}
	if d, ok := stats.(Driver); ok && o.Plan.Scenario.availability().Works == "" {
		d.Outages(o.Served)
	}
	o.Simulated = o.Served
	if m := o.Plan.window; m != nil {
		o.Verdicts = append(o.Verdicts, uptime.Quiet(m, o.Served))
		o.Served = m.Report(o.Served)
		o.outages.Report = o.Served
	}
	run := o.servedRun()
	for _, m := range run.Measures() {
		if !o.Has(m.Name) { // a user's protocol may have a metric of the same name
			o.Measures = append(o.Measures, m)
		}
	}
	if covered := cmp.Or(t.bySite, t).covered; covered != nil {
		m := covered.Mean(result.ByOperationName, "of the time", o.Result.Now)
		m.Note = t.note
		o.Measures = append(o.Measures, m)
	}
	if x.Lean {
		return nil
	}
	o.Files = append(o.Files, run.Tables()...)
	if !x.Record {
		return nil
	}
	p := o.Plan
	draw := func() []result.File {
		lanes := &runreport.Lanes{Caption: fmt.Sprintf("%s, seed %d", p.Scenario.Name, p.Seed), Faults: p.RealFaults(), Names: p.nodeNames()}
		if a := p.Scenario.Availability; a == nil || a.Window == 0 { // otherwise the roles have other times than the picture
			lanes.Role = p.Scenario.Declaration().LeadingRole()
			lanes.Leads = o.leads
		}
		return run.Figures(lanes, p.Scenario.drawnSites())
	}
	if p.Scenario.Availability == nil { // only the report needs plots that the scenario did not ask for
		o.plots = append(o.plots, draw)
		return nil
	}
	o.Files = append(o.Files, draw()...)
	return nil
}

// defaultProbes is the default number of probes per second.
const defaultProbes = 10
