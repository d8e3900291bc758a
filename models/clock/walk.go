package clock

import (
	"errors"
	"fmt"
	"slices"
	"sort"
	"time"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Walk describes a random walk of a clock's drift. At intervals of Every in true time, a sample of Step is added to the
// drift, and the result is clamped to +-Max.
type Walk struct {
	Every time.Duration // more than 0
	Step  dist.Dist     // in ppm
	Max   PPB           // 0 to MaxDrift
}

// Validate reports every problem with the walk.
func (w Walk) Validate() error { return w.validate("Walk") }

func (w Walk) validate(what string) error {
	var errs []error
	if w.Every <= 0 {
		errs = append(errs, fmt.Errorf("clock: %s.Every is %v, want more than 0", what, w.Every))
	}
	if w.Max < 0 || w.Max > MaxDrift {
		errs = append(errs, fmt.Errorf("clock: %s.Max is %v, want 0ppm to %v", what, w.Max, MaxDrift))
	}
	return errors.Join(append(errs, validDist(what+".Step", w.Step))...)
}

// RandomWalk is a clock whose drift follows a random walk. Its reading is a continuous, piecewise linear function of
// true time, with no rounding between pieces. It depends only on its random stream, not on when or whether it is read.
// The walk ends after 2^20 steps, and the drift then stays constant.
type RandomWalk struct {
	offset       sim.Local
	distribution Walk
	last         uint64  // the index of the final, unbounded piece
	marks        []piece // checkpoints: pieces 0, stride, 2*stride, ..., computed on demand
	at           piece   // the piece last read
	stream       sim.Rand
}

const (
	maxPieces = 1 << 20
	stride    = 64 // pieces between two marks
)

// piece is the k-th period of constant drift, which starts at true time k*Every.
type piece struct {
	k     uint64
	shown uint64 // how far the clock has advanced by the start of the piece, in whole ns
	carry uint64 // the remainder, in units of 10^-9 ns
	drift PPB
	r     sim.Rand // the stream, before the step to the next piece
}

// NewRandomWalk returns a clock with the given initial offset and drift, whose drift then follows the walk using the
// stream r. The initial drift is clamped to the walk's Max.
func NewRandomWalk(offset time.Duration, drift PPB, distribution Walk, r sim.Rand) (*RandomWalk, error) {
	if err := distribution.validate("Walk"); err != nil {
		return nil, err
	}
	return newWalk(offset, drift, distribution, r), nil
}

func newWalk(offset time.Duration, drift PPB, distribution Walk, r sim.Rand) *RandomWalk {
	first := piece{drift: drift.clamp(distribution.Max), r: r}
	return &RandomWalk{
		offset:       sim.Local(offset),
		distribution: distribution,
		last:         min(maxPieces, uint64(sim.Never)/uint64(distribution.Every)),
		marks:        []piece{first},
		at:           first,
	}
}

// Read returns the clock's reading at t.
func (w *RandomWalk) Read(t sim.Time) sim.Local {
	now := uint64(max(t, 0))
	w.at = w.piece(min(now/uint64(w.distribution.Every), w.last))
	shown, _ := advance(now-w.start(w.at), w.at.drift.rate(), w.at.carry)
	return after(w.offset, w.at.shown+shown)
}

// When returns the first time at which the clock reads at least l.
func (w *RandomWalk) When(l sim.Local) sim.Time {
	d := since(w.offset, l)
	if d == 0 {
		return 0
	}
	p := w.before(d)
	t := reach(d-p.shown, p.drift.rate(), p.carry)
	if t > uint64(sim.Never) {
		return sim.Never
	}
	return instant(w.start(p) + t)
}

// Drift returns the drift at t.
func (w *RandomWalk) Drift(t sim.Time) PPB {
	return w.piece(min(uint64(max(t, 0))/uint64(w.distribution.Every), w.last)).drift
}

// CloneClock returns an independent copy that behaves identically.
func (w *RandomWalk) CloneClock() sim.Clock {
	c := *w
	c.marks = slices.Clip(w.marks)
	return &c
}

func (w *RandomWalk) start(p piece) uint64 { return p.k * uint64(w.distribution.Every) }

// next returns the piece after p.
func (w *RandomWalk) next(p piece) piece {
	shown, rest := advance(uint64(w.distribution.Every), p.drift.rate(), p.carry)
	p.k++
	p.shown += shown
	p.carry = rest
	w.stream = p.r // using a field keeps p from escaping to the heap
	p.drift = (p.drift + FromPPM(w.distribution.Step.Sample(&w.stream))).clamp(w.distribution.Max)
	p.r = w.stream
	return p
}

// piece returns the k-th period of constant drift. It walks forward from the period last read if that is close, and
// otherwise from a checkpoint.
func (w *RandomWalk) piece(k uint64) piece {
	p := w.at
	if k < p.k || k-p.k > stride {
		w.mark(func(last piece) bool { return last.k+stride > k })
		p = w.marks[k/stride]
	}
	for p.k < k {
		p = w.next(p)
	}
	return p
}

// before returns the last period of constant drift that starts before the clock has advanced by d, which must be
// positive.
func (w *RandomWalk) before(d uint64) piece {
	p := w.at
	if p.shown >= d || d-p.shown > stride*uint64(w.distribution.Every) {
		w.mark(func(last piece) bool { return last.shown >= d })
		p = w.marks[sort.Search(len(w.marks), func(i int) bool { return w.marks[i].shown >= d })-1]
	}
	for p.k < w.last {
		n := w.next(p)
		if n.shown >= d {
			break
		}
		p = n
	}
	return p
}

// mark adds checkpoints until enough returns true for the last checkpoint, or the walk ends.
func (w *RandomWalk) mark(enough func(last piece) bool) {
	for {
		p := w.marks[len(w.marks)-1]
		if enough(p) || p.k+stride > w.last {
			return
		}
		for range stride {
			p = w.next(p)
		}
		w.marks = append(w.marks, p)
	}
}
