package services

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/followup"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/services/findings"
	model "lightcone/internal/services/model"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// SystemOf returns a scenario's system without its users' workloads, or nil if the scenario has none. The caller must
// not modify it.
func SystemOf(s *scenario.Scenario) *model.System {
	if x, ok := s.Params.(*section); ok {
		return &x.system
	}
	return nil
}

// RecordOf returns the record of a run of services, or nil for any other run.
func RecordOf(o *scenario.Outcome) *model.Record {
	if b, ok := o.Account.Books.(*runStats); ok {
		return b.record
	}
	return nil
}

// reports holds the callbacks of an execution. It is stored as a pointer, which keeps scenario.Execution comparable.
type reports struct {
	spans      func(model.Span)
	operations func(model.Operation)
}

// reportsOf returns a copy of an execution's callbacks.
func reportsOf(x *scenario.Execution) (r reports) {
	if set, ok := x.Reports.(*reports); ok {
		r = *set
	}
	return r
}

// ReportSpans makes an execution of services call report with each span when it ends.
func ReportSpans(x *scenario.Execution, report func(model.Span)) {
	x.Reports = &reports{report, reportsOf(x).operations}
}

// ReportOperations makes an execution of services call report with each user operation.
func ReportOperations(x *scenario.Execution, report func(model.Operation)) {
	x.Reports = &reports{reportsOf(x).spans, report}
}

// Lanes implements scenario.System.
func (x *section) Lanes() []string {
	lanes := make([]string, len(x.places)+x.users)
	for node := range lanes {
		lanes[node] = x.sound.Name(sim.NodeID(node))
	}
	return lanes
}

// Bind implements scenario.System.
func (x *section) Bind(p *scenario.Plan, edits *scenario.Edits) (open func(*sim.World, scenario.Execution) scenario.Books, err error) {
	system := x.system
	system.Users.Asks, err = asksOf(p.Scenario.Clients, edits, p.Seed)
	if err != nil {
		return nil, err
	}
	system.Users.Curve = curveOf(p.Scenario.Clients)
	if c := p.Scenario.Clients; c != nil {
		system.Users.Start = time.Duration(c.Start)
	}
	m, err := model.New(system)
	if err != nil {
		return nil, err
	}
	m.Configure(&p.Config)
	p.Instance.New, p.Instance.Serving = p.Config.New, m.Serving
	return func(w *sim.World, how scenario.Execution) scenario.Books {
		b := &runStats{Books: m.Books(w, p.Config.Until), how: how, world: w}
		b.Paths = how.Record && !how.Quick && !how.Lean
		wanted := reportsOf(&how)
		b.Spans, b.Operations = wanted.spans, wanted.operations
		return b
	}, nil
}

// runStats collects the statistics of one run.
type runStats struct {
	*model.Books
	how    scenario.Execution
	record *model.Record
	world  *sim.World
	faults *followup.Faults // nil unless pending operations are to be followed

	whyStuck string
}

// FollowUnder makes Close follow the users' pending operations past the end of the run.
func (b *runStats) FollowUnder(faults followup.Faults) { b.faults = &faults }

// follow continues a fork of the world, since the world itself has yet to be checked.
func (b *runStats) follow() {
	if b.faults == nil {
		return
	}
	if b.record.Waiting.N == 0 { // there is nothing to run on for
		b.Follow(b.world.View(), func(func() (followed, all int)) bool { return true })
		return
	}
	fork, err := b.world.Fork()
	if err != nil { // the run has failed, or a property has ended it
		return
	}
	fork.Detach()
	b.Follow(fork.View(), func(pending func() (followed, all int)) bool {
		return followup.Run(fork, *b.faults, b.record.Backlogged(), pending)
	})
}

// Close implements scenario.Books.
func (b *runStats) Close(o *scenario.Outcome) error {
	r := b.Record()
	b.record, o.Account.Books = r, b
	for i := range r.Periods {
		o.Account.Asked += r.Periods[i].Users.Asked
		o.Account.Answered += r.Periods[i].Users.Ended.Good()
	}
	addVerdicts(o, r.Checks)
	o.Account.SelfChecks = []string{model.LittlesLaw, model.WorkConserved, scenario.CheckRecord}
	if b.how.Quick {
		return nil
	}
	warnIfDead(o, r)
	b.follow()
	analysis := findings.Analyze(r)
	b.whyStuck = whyStuck(o.Plan.Scenario, r, analysis)
	measures := analysis.Measures
	if s := o.Plan.Scenario; len(s.Faults) > 0 || s.Domains != nil {
		measures = analysis.MeasuresUnderFaults
	}
	for _, m := range measures() {
		if o.Plan.Scenario.Clients != nil || ofService(m) {
			o.Measures = append(o.Measures, m)
			addNoteOf(o, m)
		}
	}
	assumptions := marksOf(o.Plan.Scenario)
	o.Account.Assumed = assumptions.note()
	var capacity findings.Capacity
	if s := o.Plan.Scenario; s.Clients != nil && !b.how.Preview && (!b.how.Lean || namesCapacity(cmp.Or(b.how.Sweep, s), r.System)) {
		capacity = capacityOf(o, r)
		if assumptions.guessLimits(&capacity, r.System) {
			capacity = findings.Capacity{}
		}
		o.Measures = append(o.Measures, capacity.Measures(r.System)...)
	}
	if b.how.Lean {
		return nil
	}
	o.Account.Headline = analysis.Headline()
	o.Account.Findings = analysis.Findings()
	o.Account.Table = analysis.Table()
	o.Account.Tabled = map[string]bool{}
	if text := capacity.Finding(r.System); text != "" {
		o.Account.Findings = append(o.Account.Findings, text)
		o.Account.Bottleneck = text
	}
	for _, m := range o.Measures {
		o.Account.Tabled[m.Name] = ofService(m) && !findings.OfEntry(m.Name)
	}
	if !b.Paths {
		return nil
	}
	caption := fmt.Sprintf("%s, seed %d", o.Plan.Scenario.Name, o.Plan.Seed)
	o.Account.Figures = analysis.Figures(caption)
	if b.how.Preview {
		return nil
	}
	files, err := analysis.Files(o.Account.Figures)
	o.Files = append(o.Files, files...)
	return err
}

// WhyStuck explains why the system has not recovered after its faults ended. It returns "" for any other run.
func (b *runStats) WhyStuck() string { return b.whyStuck }

// SteadyLatencies returns the users' latencies by period, or nil if surges change the load.
func (b *runStats) SteadyLatencies() (periods []meter.Period) {
	r := b.record
	if len(r.System.Users.Surges) > 0 {
		return nil
	}
	for i := range r.Periods {
		p := &r.Periods[i]
		periods = append(periods, meter.Period{From: p.From, Sum: p.Users.Latency.Sum / sim.Millisecond, N: p.Users.Latency.N})
	}
	return periods
}

// ofService reports whether a metric belongs to one service, such as "db: utilisation", rather than to the users.
func ofService(m result.Measure) bool { return strings.Contains(m.Name, ": ") }

// addVerdicts adds the verdicts of the checks that the scenario selects.
func addVerdicts(o *scenario.Outcome, checks []model.Check) {
	for _, c := range checks {
		if wanted := o.Plan.Scenario.Checks; wanted != nil && !slices.Contains(wanted, c.Name) {
			continue
		}
		v := result.Verdict{Name: c.Name, Verdict: sim.Violation, Detail: c.Detail}
		if c.Holds {
			v.Verdict = sim.Pass
		} else if o.Account.Fell == nil || c.At < o.Account.Fell.To {
			o.Account.Fell = trace.Since(c.At, c.Name+" is violated: "+c.Detail)
			o.Account.Fell.From = 0 // also show the events that led up to it
		}
		o.Verdicts = append(o.Verdicts, v)
	}
}

// addNoteOf gives the note of a metric its class, on which the name of a service must have no effect.
func addNoteOf(o *scenario.Outcome, m result.Measure) {
	switch {
	case m.Note == "":
	case strings.HasSuffix(m.Name, "message age"): // it has a note only if the service ends with a backlog
		o.AddNote(caveats.New(caveats.Overload, m.Note).Unless("lower the load, or bound the throughput"))
	default:
		o.AddNote(caveats.New(caveats.Ordinary, m.Note))
	}
}
