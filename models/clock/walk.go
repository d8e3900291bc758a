package clock

import (
	"errors"
	"fmt"
	"math"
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
	Max   PPB           // more than 0, up to MaxDrift
}

// Validate reports every problem with the walk.
func (w Walk) Validate() error { return w.validate("Walk") }

func (w Walk) validate(what string) error {
	var errs []error
	if w.Every <= 0 {
		errs = append(errs, fmt.Errorf("clock: %s.Every is %v, want more than 0", what, w.Every))
	}
	if w.Max <= 0 || w.Max > MaxDrift {
		errs = append(errs, fmt.Errorf("clock: %s.Max is %v, want 0.001ppm to %v", what, w.Max, MaxDrift))
	}
	return errors.Join(append(errs, validDist(what+".Step", w.Step))...)
}

// RandomWalk is a clock whose drift follows a random walk. Its reading is a continuous, piecewise linear function of
// true time, with no rounding between pieces. It depends only on its random stream, not on when or whether it is read.
// Read panics beyond [MaxWalkSteps].
type RandomWalk struct {
	offset       sim.Local
	distribution Walk
	last         uint64  // the index of the final, unbounded piece
	marks        []piece // checkpoints: pieces 0, stride, 2*stride, ..., computed on demand
	at           piece   // the piece last read
	stream       sim.Rand
	hasFineSteps bool // see isDistortedByRounding
}

// MaxWalkSteps is the number of steps for which a [RandomWalk] can be read. It bounds the cost of a distant timer.
const MaxWalkSteps = 1 << 22

// stride is the number of pieces between two marks.
const stride = 64

// piece is the k-th period of constant drift, which starts at true time k*Every.
type piece struct {
	k     uint64
	shown uint64 // how far the clock has advanced by the start of the piece, in whole ns
	carry uint64 // the remainder, in units of 10^-9 ns
	drift PPB
	rest  float64  // with fine steps: the part of the drift that is left after rounding, in ppb
	r     sim.Rand // the stream, before the step to the next piece
}

// NewRandomWalk returns a clock with the given initial offset and drift, whose drift then follows the walk using the
// stream r. The initial drift must be within the walk's Max.
func NewRandomWalk(offset time.Duration, drift PPB, distribution Walk, r sim.Rand) (*RandomWalk, error) {
	if err := distribution.validate("Walk"); err != nil {
		return nil, err
	}
	if drift.clamp(distribution.Max) != drift {
		return nil, fmt.Errorf("clock: NewRandomWalk: drift is %v, want at most Walk.Max, %v, in either direction", drift, distribution.Max)
	}
	return newWalk(offset, drift, distribution, r), nil
}

func newWalk(offset time.Duration, drift PPB, distribution Walk, r sim.Rand) *RandomWalk {
	first := piece{drift: drift.clamp(distribution.Max), r: r}
	return &RandomWalk{
		offset:       sim.Local(offset),
		distribution: distribution,
		last:         min(MaxWalkSteps, uint64(sim.Never)/uint64(distribution.Every)),
		marks:        []piece{first},
		at:           first,
		hasFineSteps: isDistortedByRounding(distribution.Step),
	}
}

// Read returns the clock's reading at t.
func (w *RandomWalk) Read(t sim.Time) sim.Local {
	now := uint64(max(t, 0))
	if now/uint64(w.distribution.Every) > MaxWalkSteps {
		panic(fmt.Errorf("clock: a walk is read at %v, after more than %d steps; want a longer Walk.Every than %v", t, MaxWalkSteps, w.distribution.Every))
	}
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
	ppm := w.distribution.Step.Sample(&w.stream)
	step := FromPPM(ppm)
	if w.hasFineSteps {
		exact := p.rest + float64(ppm*float64(PPM))
		step = PPB(math.Round(exact))
		p.rest = exact - float64(step)
	}
	p.drift = (p.drift + step).clamp(w.distribution.Max)
	p.r = w.stream
	return p
}

// isDistortedByRounding reports whether rounding to whole ppb changes the mean size of a step by more than 1 %. The walk then
// carries the remainders over.
func isDistortedByRounding(step dist.Dist) bool {
	const quantiles = 200
	const tolerance = 0.01
	var size, change float64 // in ppb
	for i := range quantiles {
		ppm := step.Quantile((float64(i) + 0.5) / quantiles)
		ppb := math.Abs(float64(ppm * float64(PPM)))
		size += ppb
		change += math.Round(ppb) - ppb
	}
	return math.Abs(change) > tolerance*size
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
