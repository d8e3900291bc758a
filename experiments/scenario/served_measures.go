package scenario

import (
	"fmt"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario/internal/uptime"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/measure"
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
		ByCause:      p.Instance.Majority > 0 && s.Availability.Works == "",
		RandomFaults: s.faultsRecur(),
		HasClients:   s.keepsHistory(),
	}
	if len(o.History) > 0 {
		r.Requests = uptime.Requests(o.History, o.waits, p.patience())
	}
	if f := s.Availability.Probes; f != nil {
		r.Probes = float64(*f)
	}
	if b := s.Availability.Budget; b != nil {
		r.HasBudget = true
		r.Excused = fault.Excused(p.RealFaults(), s.NodeCount(), *b, o.Served.To)
	}
	return r
}

// report adds the availability metrics and tables to the outcome, and plots if the run is recorded.
func (o *Outcome) report(t *measure.Track, stats Books, x Execution) error {
	if t == nil {
		return nil
	}
	o.Served = t.Report(o.Result.Now)
	if d, ok := stats.(Driver); ok && o.Plan.Scenario.Availability.Works == "" {
		d.Outages(o.Served)
	}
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
	run := o.servedRun()
	o.Measures = append(o.Measures, run.Measures()...)
	if x.Lean {
		return nil
	}
	o.Files = append(o.Files, result.File{Name: "outages.csv", Data: run.OutagesTable()})
	if run.HasClients {
		o.Files = append(o.Files, result.File{Name: "requests.csv", Data: run.RequestsTable()})
	}
	if !x.Record {
		return nil
	}
	files, err := servedFigures(o.Plan, o.Served)
	o.Files = append(o.Files, files...)
	return err
}
