package services

import "lightcone/sim"

// breaker is the state of a Breaker.
type breaker struct {
	state breakerState
	epoch uint32    // counts state changes; attempts from an earlier epoch are ignored
	until sim.Local // when open: the time at which it becomes half-open

	last           ring[bool] // when closed: which recent attempts failed
	failed         int        // number of failures in last
	probes, passed int        // when half-open: probes admitted, and probes that succeeded
}

type breakerState uint8

const (
	closed breakerState = iota
	open
	halfOpen
)

func (b *breaker) become(s breakerState) {
	*b = breaker{state: s, epoch: b.epoch + 1, last: ring[bool]{room: b.last.room}}
}

// admits reports whether an attempt may be made. If so, the caller must make it.
func (b *breaker) admits(cfg *Breaker, now sim.Local) bool {
	if b.state == open && now >= b.until {
		b.become(halfOpen)
	}
	if b.state == halfOpen && b.probes < cfg.Probes {
		b.probes++
		return true
	}
	return b.state == closed
}

// note records the result of an attempt and reports whether it opened or closed the breaker.
func (b *breaker) note(cfg *Breaker, epoch uint32, good bool, now sim.Local) bool {
	switch {
	case epoch != b.epoch:
		return false
	case b.state == closed:
		if b.last.n == cfg.Window && b.last.first() {
			b.failed--
		}
		b.last.push(!good)
		if !good {
			b.failed++
		}
		if b.last.n < cfg.Window || float64(b.failed)/float64(cfg.Window) < cfg.Failures {
			return false
		}
	case good:
		b.passed++
		if b.passed == cfg.Probes {
			b.become(closed)
		}
		return b.state == closed
	}
	b.become(open)
	b.until = now + sim.Local(cfg.Open)
	return true
}

// withdraw makes room for another probe if a canceled attempt was one.
func (b *breaker) withdraw(epoch uint32) {
	if b.state == halfOpen && epoch == b.epoch {
		b.probes--
	}
}
