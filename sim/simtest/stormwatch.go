package simtest

import (
	"errors"

	"lightcone/sim"
)

var errStorm = errors.New("messages far outnumber ticks")

// stormWatch ends a run early if its messages multiply while it waits for the liveness properties. That is how a leader and a
// follower with conflicting logs often fail, and a library's handlers would take minutes to reach mostHuntEvents.
type stormWatch struct {
	world *sim.World // nil until the faults have ended
	last  sim.Stats  // at the previous check
}

// watchForStorm adds a watch to a run of a protocol that counts ticks, since only ticks give a pace to compare with. A test
// with its own limits is not watched.
func (h *hunter) watchForStorm(cfg *sim.Config) *stormWatch {
	s := &stormWatch{}
	if (h.profile.CountsTicks || h.model.TimeScale > 0) && h.cfg.Limits.Events == 0 && cfg.Meanwhile == nil {
		cfg.Meanwhile = s.check
	}
	return s
}

func (s *stormWatch) check(sim.Time, uint64) error {
	if s.world == nil {
		return nil
	}
	const mostBroadcastsPerTick = 50
	v := s.world.View()
	stats := v.Stats()
	ticks := stats.Timeouts - s.last.Timeouts
	broadcasts := (stats.Delivered - s.last.Delivered) / uint64(v.Nodes())
	s.last = stats
	if ticks > 0 && broadcasts > mostBroadcastsPerTick*ticks {
		return errStorm
	}
	return nil
}
