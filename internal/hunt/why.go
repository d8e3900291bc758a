package hunt

import (
	"errors"
	"slices"
	"sync"

	"lightcone/experiments/result"
	"lightcone/internal/draw/fallback"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/search"
	"lightcone/internal/search/timeline"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// Why describes the critical event of a failure: the event after which reruns fail much more often.
type Why struct {
	Odds  []Odds `json:"odds"`  // in time order; empty if the run was not branched
	Event string `json:"event"` // the event at which the odds rise most; "" if the failure is likely from the start
	Says  string `json:"says"`  // a summary for people; "" if there is nothing to report
}

// branching is the system for the branches of one run. The branches at every moment have the same few seeds, and sampling a seed's
// faults for the whole scenario costs more than a short run, so branching samples them only once.
type branching struct {
	editing
	sampled *sync.Map    // a sim.Schedule for each seed
	trace   *trace.Trace // of the run
}

// Traits implements search.System.
func (b branching) Traits(t search.Trial) search.Traits {
	traits := b.editing.Traits(t)
	if traits.Resample != nil {
		traits.Resample = b.resample
	}
	return traits
}

func (b branching) resample(t search.Trial, from sim.Time, seed uint64) (search.Trial, error) {
	faults, isSampled := b.sampled.Load(seed)
	if !isSampled {
		plan, err := settingsOf(t).Scenario.DrawFaults(seed)
		if err != nil {
			return t, err
		}
		faults = plan.Schedule()
		b.sampled.Store(seed, faults)
	}
	t.Faults = search.Merge(slices.DeleteFunc(search.Outages(t.Faults), func(o sim.Schedule) bool { return b.isWaiting(o[0], from) })...)
	return withFaultsFrom(t, from, seed, faults.(sim.Schedule)), nil
}

// isWaiting reports whether a fault is a crash that still waits for its handler at a time. A branch from that time must sample
// such a crash anew. Otherwise the odds would rise when the crash starts to wait, and an unrelated event would get the blame.
func (b branching) isWaiting(f sim.At, at sim.Time) bool {
	var nodes []sim.NodeID
	switch crash := f.Action.(type) {
	case sim.CrashDuring:
		nodes = []sim.NodeID{crash.Node}
	case fault.AimedCrash:
		nodes = crash.Nodes
	default:
		return false
	}
	return !slices.ContainsFunc(b.trace.Events, func(e trace.Event) bool {
		return e.Kind == sim.Crashed && slices.Contains(nodes, e.Node) && f.Time <= e.Time && e.Time < at
	})
}

// Why finds the critical event of a minimized run, which must have been recorded. It adds to the run's files the causal
// past of the failure, as a list and as a space-time diagram, and a plot of the odds.
//
// Why branches the run at several moments. A branch repeats the run up to its moment. From there on, faults, message
// faults, delays and the processes' random numbers are sampled anew. Outages in progress end as they would have, and
// clients start only the operations of the minimized run.
func (h Shrinker) Why(s *Shrunk) (*Why, error) {
	o := s.Outcome
	if o.Trace == nil {
		return nil, errors.New("experiments: the shrunk run has no trace, want one made with Execution.Record")
	}
	w := &Why{Odds: []Odds{}}
	if culprit(o) >= 0 {
		o.Files = append(o.Files, pastFiles(o)...)
	}
	system := branching{editing: editing{runner{x: h.Execution}}, sampled: &sync.Map{}, trace: o.Trace}
	if s.rest == nil || s.rest.edited == nil || !system.Traits(s.rest.edited.Trial).Reseed {
		return w, nil
	}
	times, firsts := moments(o.Trace)
	searcher := &search.Search{System: system, Workers: h.Workers}
	curve, err := searcher.Critical(h.context(), *s.rest.edited, symptomOf(s.rest.verdict).String(), times)
	if h.context().Err() != nil {
		return w, nil
	}
	if err != nil {
		return nil, err
	}
	for _, odds := range curve.Odds {
		w.Odds = append(w.Odds, Odds{Seconds: float64(odds.Time) / 1e9, Failed: odds.Failed, Branches: search.Branches})
	}
	if curve.Step > 0 {
		event := firsts[curve.Odds[curve.Step].Moment]
		w.Event = describeMoment(o, event)
		// A protocol's timer is critical only for the random numbers that follow it.
		// So is a message to a node that is down, which changes nothing.
		e := &o.Trace.Events[event]
		hasFault := slices.ContainsFunc(o.Trace.Events, func(other trace.Event) bool { return other.Time == e.Time && isInjected(other.Kind) })
		if !s.hasSteps() || hasFault || e.Kind != sim.Timeout && e.Cause != sim.Dead {
			s.rest.critical = timeline.Wrap(o.Plan.Named(curve.Decisive(w.Event, o.FellAt())))
		}
	}
	w.Says = curve.Says(w.Event)
	if len(w.Odds) == 0 {
		return w, nil
	}
	plot := fallback.Or("likely", func() ([]result.File, error) {
		return runreport.FigureFiles(oddsFigure(s.Check, w.Odds, curve.Step, w.Event), "likely")
	})
	o.Files = append(o.Files, plot...)
	return w, nil
}
