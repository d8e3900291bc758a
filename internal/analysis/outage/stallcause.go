package outage

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/text/faultwords"
	"lightcone/internal/text/prose"
	"lightcone/sim"
	"lightcone/sim/brief"
	"lightcone/sim/measure"
)

// Stalled returns a note on the longest of a run's stalls, with its cause if the run shows one.
func (s *Service) Stalled(stalls []Stall) []caveats.Note {
	if len(stalls) == 0 {
		return nil
	}
	longest := longestOf(stalls)
	cause := s.stallCause(longest)
	kind := "the service stalled"
	if cause.Name != "" {
		kind += " (" + cause.Name + ")"
	}
	note := caveats.New(caveats.Gap, kind).Detail(": no %s succeeded from %v to %v", longest.noun(), brief.Time(longest.From), brief.Time(longest.To))
	// The run's longest outage may be one that the protocol has declared, and two different "longest" would contradict each other.
	hasLongerOutage := s.Record != nil && s.Record.Report != nil && s.Record.Report.Intervals().Longest().Duration > longest.Length()
	switch {
	case len(stalls) > 1 && hasLongerOutage:
		note = note.Detail(", one of %d stalls", len(stalls))
	case len(stalls) > 1:
		note = note.Detail(", the longest of %d stalls", len(stalls))
	}
	if cause.Detail != "" {
		note = note.Detail("; %s", cause.Detail)
	}
	return []caveats.Note{note}
}

func longestOf(stalls []Stall) Stall {
	return slices.MaxFunc(stalls, func(a, b Stall) int { return cmp.Compare(a.Length(), b.Length()) })
}

// noun names the kind of operation that stalled.
func (s Stall) noun() string {
	switch {
	case !s.Reads:
		return "write"
	case !s.Writes:
		return "read"
	}
	return "operation"
}

func (s *Service) stallCause(x Stall) Cause {
	if cause := s.slowdown(x.Span); cause.Name != "" {
		return cause
	}
	var queue Cause
	if x.Open { // the queues are still there
		queue = s.firstCause(s.fullLink, s.busyProcessor, s.busyDisk)
	} else if s.Saturated {
		queue = Cause{Name: overloadedProcessor}
	}
	middle := x.From.Add(x.Length() / 2) // a stall may begin just before its cause, and outlast it
	return cmp.Or(queue, s.lossOrDelay(middle))
}

// lossOrDelay returns a cause if a fault loses most attempts at a time, or if a timing model holds messages back.
func (s *Service) lossOrDelay(at sim.Time) Cause {
	var action sim.Action
	if w := s.Record.watch; w != nil {
		action = w.heavyLoss(at)
	}
	switch action.(type) {
	case nil:
		return s.HeldBack(at)
	case sim.FailRequests:
		return Cause{Name: "failing requests", Detail: told(action)}
	}
	return Cause{Name: messageLoss, Detail: told(action)}
}

// told returns a clause on a fault, in the past tense.
func told(action sim.Action) string {
	return strings.TrimSpace(faultwords.Teller{Past: true}.Action(action))
}

// slowdown returns the faults that slow the service in a span as a cause.
func (s *Service) slowdown(within measure.Span) Cause {
	if s.Slowdowns == nil {
		return Cause{}
	}
	faults := s.Slowdowns(within)
	if len(faults) == 0 {
		return Cause{}
	}
	name := prose.And(prose.Strings(Names(faults), func(name string) string { return "a " + name }))
	detail := told(faults[0].Action)
	if more := len(faults) - 1; more > 0 {
		detail += ", and " + prose.Count(more, "more fault")
	}
	return Cause{Name: name, Detail: detail}
}

// finalSlowdown returns the faults that slow the service at the end of the run as a cause.
func (s *Service) finalSlowdown() Cause {
	return s.slowdown(measure.Span{From: s.End - 1, To: s.End})
}

// busyDisk returns a cause if a write takes longer than the clients wait, by itself or behind the others in a queue.
func (s *Service) busyDisk() Cause {
	for _, id := range s.servers(s.View.Works) {
		writes := s.View.Unsynced(id)
		switch {
		case writes == 0 || s.Timeout == 0:
		case s.DiskWrite > s.Timeout:
			return causeOf("a slow disk", "a write takes %v, and %s is %v", brief.Time(s.DiskWrite), s.Limit, s.Timeout)
		case s.DiskQueues && time.Duration(writes)*s.DiskWrite > s.Timeout:
			return causeOf("a saturated disk", "%d writes are still queued at %v", writes, id)
		}
	}
	return Cause{}
}

// OnlyStalls returns the note for a store that does not say when it can serve.
func OnlyStalls(protocol string) caveats.Note {
	return caveats.New(caveats.Routine, "availability by time has the outages that the clients saw").
		More(", since " + protocol + " declares no ServesAt").
		About(caveats.OnlyStalls)
}
