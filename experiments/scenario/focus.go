package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"lightcone/experiments/scenario/internal/render"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/exercise/given"
	"lightcone/internal/sweep/runs"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// focus centers the space-time diagram of a failed run on the failure, unless the study has chosen a view. The diagram
// shows the events before the failure and a few after it, on one page. If the trace lacks that part, a second run
// records it.
func (o *Outcome) focus(x Execution, progress *meter.Progress) {
	p := &o.Picture
	p.Sites = o.Plan.Scenario.drawnSites()
	if o.Trace == nil {
		return
	}
	p.Roles = o.Plan.Scenario.Declaration().Roles
	if hosts := o.Plan.Scenario.Hosts(); hosts != nil {
		p.Names = hosts
	}
	if lanes := given.KeysOf(o.Plan.Scenario.Params).Lanes(); lanes != nil {
		p.Names = lanes
		p.ClientLanes = true // lanes named client and user would otherwise be merged
	}
	defer o.Plan.Scenario.Trace.shape(p)
	if p.From != 0 || p.To != 0 || p.Marks != nil {
		if p.Marks == nil {
			o.cover(x, p.From)
		}
		return
	}
	f := o.failed(progress)
	if f == nil {
		return
	}
	o.cover(x, f.To)
	f.Show(o.Trace, p)
}

// drawnSites returns the site of each node, by which pictures group the nodes, or nil. A System groups its nodes by
// service, and an execution that the scenario spells out keeps the order of its textbook.
func (s *Scenario) drawnSites() []string {
	if s.system != nil || given.KeysOf(s.Params).Execution != nil {
		return nil
	}
	return s.Places()
}

// shape applies the scenario's trace settings to the options of a diagram.
func (t *Tracing) shape(p *trace.Options) {
	p.Width = cmp.Or(t.Width, p.Width)
	if t.Time != "" {
		p.Mapping, _ = trace.ParseMapping(t.Time) // the default is TrueTime
	}
	if t.Whole {
		p.From, p.To = 0, 0
	}
}

// failed locates the first failure, or returns nil if there is none or its time is unknown. For a property, that is the
// moment of the violation. For a history check, it is the span of the counterexample's operations. For a stalled
// service, it is the start of the stall.
func (o *Outcome) failed(progress *meter.Progress) *trace.Focus {
	for _, r := range o.Result.Properties {
		if r.Verdict == sim.Violation {
			return trace.At(r.Time, r.Event, fmt.Sprintf("%q is violated: %s", runs.CheckLabel(r.Name), r.Detail))
		}
	}
	var e *sim.Error
	if errors.As(o.Result.Err, &e) && e.Verdict == sim.Panicked {
		return trace.At(e.Time, e.Event, errorText(e))
	}
	if len(o.counterexamples) > 0 {
		return o.seen(o.counterexamples[0])
	}
	for _, v := range o.Verdicts {
		if v.Name == CheckProgress && v.Verdict == sim.Liveness && progress != nil {
			return trace.Since(progress.Stood(), v.Name+": "+v.Detail)
		}
	}
	return o.Account.Fell
}

// FellAt returns the time by which the run's failure was evident, or the end of the run if that is unknown.
func (o *Outcome) FellAt() sim.Time {
	if f := o.failed(nil); f != nil {
		return f.To
	}
	return o.Result.Now
}

// seen returns the part of the space-time diagram that shows a counterexample's operations. If there are none, as when
// replicas disagree, it returns the end of the run.
func (o *Outcome) seen(w counterexample) *trace.Focus {
	sentence := runs.CheckLabel(w.check) + " is violated"
	for _, v := range o.Verdicts {
		if v.Name == w.check {
			sentence += ": " + v.Detail
		}
	}
	if len(w.Ops) == 0 {
		return trace.Until(o.Result.Now, o.Plan.Scenario.NodeCount(), sentence)
	}
	clients := render.Clients{Nodes: o.Plan.Config.Nodes, Programs: o.Plan.Scenario.Hosts() != nil, Named: o.Plan.namedClients}
	from, to := render.Span(w.Ops)
	return trace.During(from, to, func(t *trace.Trace) []trace.Mark { return clients.Marks(t, w.Ops, sentence) })
}

// cover makes sure that the trace includes the events around a time. If it does not, cover repeats the run
// and records from that time on. It does nothing if the caller chose the window to record.
func (o *Outcome) cover(x Execution, at sim.Time) {
	h, events := &o.Trace.Header, o.Trace.Whole()
	startsLater := h.LeftBefore > 0 && len(events) > 0 && at < events[0].Time
	endsEarlier := h.LeftAfter > 0 && (len(events) == 0 || at > events[len(events)-1].Time)
	if x.From > 0 || x.To > 0 || !startsLater && !endsEarlier {
		return
	}
	o.Trace = o.TraceFrom(at)
}

// TraceFrom repeats the run and returns its trace from about the given time on. If the rerun differs, it returns the
// existing trace.
func (o *Outcome) TraceFrom(at sim.Time) *trace.Trace {
	if t := o.Plan.recorded(at, o.Result); t != nil {
		return t
	}
	return o.Trace
}

// recorded repeats the run and returns its trace from the given time on, or nil if the rerun differs.
func (p *Plan) recorded(from sim.Time, was *sim.Result) *trace.Trace {
	again, err := p.Again()
	if err != nil {
		return nil
	}
	cfg := again.Config
	recorder := again.recorder(from)
	cfg.Observers = append(slices.Clone(cfg.Observers), again.presenting(recorder))
	hosted := p.Scenario.Hosts() != nil
	if hosted {
		again.Complete(&cfg)
	}
	w, err := sim.New(cfg)
	if err != nil {
		return nil
	}
	var m measuring
	if hosted {
		m.stats = again.open(w, Execution{Quick: true})
	}
	r := m.run(w, cfg.Until)
	if d, ok := m.stats.(Driver); ok {
		d.Finish(r)
	}
	if r.Digest != was.Digest {
		return nil
	}
	return finished(recorder, was)
}
