package sim

import "time"

// SlewWall changes the rate of the node's wall clock, as a time synchronization daemon does. For the given length of time, the
// wall clock gains first parts per billion on the monotonic clock, and after that it gains then. A negative gain slows it down,
// but must be above minus one billion. The call replaces any earlier one, and a crash does not undo it.
func (e *Env) SlewWall(first int64, length time.Duration, then int64) {
	w := e.effect()
	if w == nil {
		return
	}
	if min(first, then) <= -billion || length < 0 {
		panic(misuse{"sim: SlewWall would stop the wall clock or has a negative length, want gains above -1e9 and a length of 0 or more"})
	}
	extras := w.extrasOf(e.id)
	now := w.local(e.id) + extras.clockResets
	extras.wallOffset += extras.slew.gain(now)
	extras.slew = &wallSlew{from: now, first: first, length: Local(length), then: then}
}

const billion = 1_000_000_000

// wallSlew holds a call of Env.SlewWall. It never changes, so snapshots and forks share it. Its times are readings of the
// monotonic clock as if no reboot had reset that.
type wallSlew struct {
	from        Local
	length      Local
	first, then int64
}

// gain returns how far the slew, which may be nil, has moved the wall clock by a time.
func (s *wallSlew) gain(now Local) Local {
	if s == nil {
		return 0
	}
	elapsed := max(now-s.from, 0)
	return partsPerBillion(min(elapsed, s.length), s.first) + partsPerBillion(max(elapsed-s.length, 0), s.then)
}

func partsPerBillion(d Local, parts int64) Local {
	if parts < 0 {
		return -mulDiv(d, -parts, billion)
	}
	return mulDiv(d, parts, billion)
}

// SlewEnd returns when the first rate of the node's last Env.SlewWall gives way to the second, or 0.
func (s wallSnapshot) SlewEnd() Time {
	if s.slew == nil {
		return 0
	}
	return s.clock.When(addLocal(s.slew.from, s.slew.length) - s.resets)
}
