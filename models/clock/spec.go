package clock

import (
	"errors"
	"fmt"
	"math"
	"time"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Spec describes the clocks of a set of nodes as distributions, from which each node's clock is sampled. The zero Spec
// gives perfect clocks.
type Spec struct {
	Offset dist.Dist // the initial offset from true time, in ns; nil means 0
	Drift  dist.Dist // the initial drift in ppm; nil means 0
	Drifts []PPB     // the initial drift of each node, in place of Drift; nodes beyond the list have none
	Walk   *Walk     // how the drift varies; nil means constant drift
	Steps  []Step    // wall clock steps, in time order
}

// Validate reports every problem with the spec.
func (s Spec) Validate() error {
	errs := []error{validSteps("Spec.Steps", s.Steps)}
	if s.Offset != nil {
		errs = append(errs, validDist("Spec.Offset", s.Offset))
	}
	if s.Drift != nil {
		errs = append(errs, validDist("Spec.Drift", s.Drift))
	}
	if s.Drift != nil && s.Drifts != nil {
		errs = append(errs, errors.New("clock: Spec has both Drift and Drifts, want only one"))
	}
	if s.Walk != nil {
		errs = append(errs, s.Walk.validate("Spec.Walk"))
	}
	if err := errors.Join(errs...); err != nil || s.Walk == nil {
		return err
	}
	if drift := s.largestDrift(); drift > s.Walk.Max {
		return fmt.Errorf("clock: Spec.Walk.Max is %v, want at least %v, or a smaller Drift: the walk starts at that drift", s.Walk.Max, drift)
	}
	return nil
}

func (s Spec) largestDrift() PPB {
	largest := LargestDrift(s.Drift)
	for _, drift := range s.Drifts {
		largest = max(largest, drift, -drift)
	}
	return largest
}

// LargestDrift returns the largest drift of a distribution in ppm, which may be nil, in either direction. It ignores the far
// tails of an unbounded distribution, since no limit could contain those.
func LargestDrift(d dist.Dist) PPB {
	if d == nil {
		return 0
	}
	const tail = 0.001
	low := d.Quantile(0)
	if math.IsInf(low, 0) {
		low = d.Quantile(tail)
	}
	high := d.Quantile(1)
	if math.IsInf(high, 0) {
		high = d.Quantile(1 - tail)
	}
	return FromPPM(max(math.Abs(low), math.Abs(high)))
}

// Clock samples a node's clock, and can be used as sim.Config.Clock. The spec must be valid. Offset, drift and walk use
// separate random streams, so changing one distribution does not affect the others.
func (s Spec) Clock(id sim.NodeID, r *sim.Rand) sim.Clock {
	offset, drift, walk := sim.NewRand(r.Uint64()), sim.NewRand(r.Uint64()), sim.NewRand(r.Uint64())
	c := s.monotonic(drawOffset(s.Offset, &offset), s.driftOf(id, &drift), walk)
	if len(s.Steps) > 0 {
		return stepped(c, s.Steps)
	}
	return c
}

func (s Spec) monotonic(offset time.Duration, drift PPB, r sim.Rand) sim.Clock {
	switch {
	case s.Walk != nil && s.Walk.Max == 0: // the clock would silently be perfect
		panic(s.Walk.validate("Spec.Walk"))
	case s.Walk != nil:
		return newWalk(offset, drift, *s.Walk, r)
	case drift != 0:
		return Drift{Offset: offset, By: drift}
	case offset != 0:
		return Offset(offset)
	}
	return Perfect{}
}

// maxOffset is the largest sampled offset in either direction: 146 years, half the range of Local.
const maxOffset = 1 << 62

func drawOffset(d dist.Dist, r *sim.Rand) time.Duration {
	if d == nil {
		return 0
	}
	return time.Duration(max(-maxOffset, min(math.Round(d.Sample(r)), maxOffset)))
}

func (s Spec) driftOf(id sim.NodeID, r *sim.Rand) PPB {
	switch {
	case int(id) < len(s.Drifts):
		return s.Drifts[id]
	case s.Drift != nil:
		return FromPPM(s.Drift.Sample(r))
	}
	return 0
}

func validDist(what string, d dist.Dist) error {
	if d == nil {
		return fmt.Errorf("clock: %s is nil, want a distribution", what)
	}
	if err := d.Validate(); err != nil {
		return fmt.Errorf("clock: %s: %w", what, err)
	}
	return nil
}
