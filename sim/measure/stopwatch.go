package measure

import (
	"slices"

	"lightcone/sim"
)

// Stopwatch records the intervals from one kind of event until another, such as from a failure until the next write.
// It takes only true times, which must not decrease. Keep it in an observer, where it outlives crashes and restarts.
// The zero Stopwatch is stopped and ready to use.
type Stopwatch struct {
	past       Intervals
	running    bool
	since      sim.Time // when the running interval began
	timesState bool     // Set is in use
}

// Running reports whether an interval has started and not ended.
func (s *Stopwatch) Running() bool { return s.running }

// Start begins an interval. If one is already running, that one continues.
func (s *Stopwatch) Start(now sim.Time) {
	if !s.running {
		s.running = true
		s.since = now
	}
}

// Stop ends the running interval, if there is one.
func (s *Stopwatch) Stop(now sim.Time) {
	if s.running {
		s.running = false
		s.past = append(s.past, Interval{Span: Span{s.since, now}})
	}
}

// Set times a state, such as "no leader": it starts or stops the stopwatch to match. Only the last state at an instant
// counts, so a state that takes no time neither makes an interval nor splits one.
func (s *Stopwatch) Set(now sim.Time, holds bool) {
	s.timesState = true
	last := len(s.past) - 1
	switch {
	case holds == s.running:
	case holds && last >= 0 && s.past[last].To == now:
		s.Start(s.past[last].From)
		s.past = s.past[:last]
	case holds:
		s.Start(now)
	case s.since == now:
		s.running = false
	default:
		s.Stop(now)
	}
}

// Intervals returns the intervals in the measured period, which lasts from the end of the warm-up to the end of the
// run. An interval that is still running is open, and so is a state that changed only at the last instant.
func (s *Stopwatch) Intervals(measured Span) Intervals {
	all := s.past
	if s.running {
		all = append(slices.Clip(all), Between(s.since, sim.Never, measured.To))
	}
	list := all.After(measured.From)
	// Plans of random faults repair everything at the end of the run. That is not the end of an outage.
	if last := len(list) - 1; s.timesState && last >= 0 && list[last].To == measured.To {
		list[last].Open = true
	}
	return list
}
