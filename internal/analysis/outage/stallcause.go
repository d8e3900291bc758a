package outage

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/text/faultwords"
	"lightcone/internal/text/prose"
	"lightcone/sim/brief"
	"lightcone/sim/measure"
)

// Stalled returns a note on the longest of a run's stalls, with its cause if the run shows one.
func (s *Service) Stalled(stalls []Stall) []caveats.Note {
	if len(stalls) == 0 {
		return nil
	}
	longest := slices.MaxFunc(stalls, func(a, b Stall) int { return cmp.Compare(a.Length(), b.Length()) })
	cause := s.stallCause(longest)
	kind := "the service stalled"
	if cause.Name != "" {
		kind += " (" + cause.Name + ")"
	}
	failed := "operation"
	switch {
	case !longest.Reads:
		failed = "write"
	case !longest.Writes:
		failed = "read"
	}
	note := caveats.New(caveats.Gap, kind).Detail(": no %s succeeded from %v to %v", failed, brief.Time(longest.From), brief.Time(longest.To))
	if len(stalls) > 1 {
		note = note.Detail(", the longest of %d stalls", len(stalls))
	}
	if cause.Detail != "" {
		note = note.Detail("; %s", cause.Detail)
	}
	return []caveats.Note{note}
}

func (s *Service) stallCause(x Stall) Cause {
	if cause := s.slowdown(x.Span); cause.Name != "" {
		return cause
	}
	if x.Open { // the queues are still there
		return s.firstCause(s.fullLink, s.busyProcessor, s.busyDisk)
	}
	if s.Saturated {
		return Cause{Name: overloadedProcessor}
	}
	return Cause{}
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
	detail := strings.TrimSpace(faultwords.Teller{Past: true}.Action(faults[0].Action))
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
	return caveats.New(caveats.Ordinary, "availability by time misses outages that clients wait out").
		More(", since " + protocol + " declares no ServesAt").
		About(caveats.OnlyStalls)
}
