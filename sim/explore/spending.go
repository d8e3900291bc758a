package explore

import (
	"fmt"

	"lightcone/internal/search/untimed"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// spending counts the timeouts and faults of a run in the engine, to compare them with the bounds of an untimed search.
type spending struct {
	timeouts   []string // the kinds of the timers that have fired
	crashes    int
	duplicates int
	losses     int // on FIFO links; other losses are free
}

// Wants implements sim.Chooser.
func (s *spending) Wants(k sim.Kind) bool {
	return k == sim.Timeout || k == sim.Crashed || k == sim.Deliver
}

// Observe counts an event.
func (s *spending) Observe(e *sim.Event) {
	switch {
	case e.Kind == sim.Timeout:
		s.timeouts = append(s.timeouts, untimed.TimerKind(e.Value))
	case e.Kind == sim.Crashed:
		s.crashes++
	case e.Kind == sim.Deliver && e.Copy > 0:
		s.duplicates++
	}
}

// isWithin reports whether the options allow a run that has spent this much.
func (s spending) isWithin(o *Options) bool {
	cost := s.crashes + s.duplicates + s.losses
	fired := map[string]int{}
	for _, kind := range s.timeouts {
		limit, hasLimit := o.Timers[kind]
		if !hasLimit {
			cost++
			continue
		}
		fired[kind]++
		if fired[kind] > limit {
			return false
		}
	}
	faults := Budget{Crashes: s.crashes, Duplicates: s.duplicates, Losses: s.losses}
	return o.Budget.covers(faults) && (o.Bounds.Timeouts == 0 || cost <= o.Bounds.Timeouts)
}

// String returns a phrase such as "3 timeouts and 1 fault".
func (s spending) String() string {
	timeouts := prose.Count(len(s.timeouts), "timeout")
	if faults := s.crashes + s.duplicates + s.losses; faults > 0 {
		return fmt.Sprintf("%s and %s", timeouts, prose.Count(faults, "fault"))
	}
	return timeouts
}
