package search

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"lightcone/internal/search/pool"
	"lightcone/sim"
)

// Branches is the number of reseeded reruns that estimate the probability of failure from each point of a run.
const Branches = 20

// MostBranched is the largest run, in events, that is searched for a critical event. The search takes several hundred
// reruns.
const MostBranched = 100_000

// Odds is the estimated probability of a failure, given the run up to a moment.
type Odds struct {
	Moment int      // an index into the times of the run's events, or -1 for the start
	Time   sim.Time // of that moment
	Failed int      // of Branches reruns
}

// Curve describes how the probability of a failure changes over the course of its run.
type Curve struct {
	Odds []Odds // in time order; empty if the run is too long
	// Step is the index in Odds of the estimate just after the critical event, the event at which the probability rises
	// most. It is 0 if there is no such event.
	Step int

	events uint64
}

// Critical finds the critical event of a failing run. times lists the distinct times of the run's events, in order. The
// system must have the trait Reseed.
//
// A branch repeats the run up to a moment. From there on, faults, message faults, delays and the nodes' random numbers
// are sampled anew. Outages in progress end as they would have, and clients start only the operations of the run.
func (s *Search) Critical(ctx context.Context, r Run, symptom string, times []sim.Time) (*Curve, error) {
	b := &brancher{Search: s, ctx: ctx, failed: r, symptom: symptom, times: times}
	b.events = r.Outcome.Events
	if b.events > MostBranched {
		return &b.Curve, nil
	}
	step := b.steepest()
	if b.err != nil {
		return nil, b.err
	}
	if b.likely() > 0 {
		b.Step = step
	}
	return &b.Curve, nil
}

// Says describes the result in one or two lines, or returns "". event describes what happened at Odds[Step].
func (c *Curve) Says(event string) string {
	switch {
	case len(c.Odds) == 0:
		return fmt.Sprintf("No critical event was searched for: the run has %d events, and the limit is %d", c.events, MostBranched)
	case c.likely() == 0:
		return fmt.Sprintf("No critical event: reruns from the start, with new random choices, fail %d times in %d",
			c.Odds[0].Failed, Branches)
	case c.Step == 0:
		return ""
	}
	at, before := c.Odds[c.Step], c.Odds[c.Step-1]
	text := fmt.Sprintf("Critical event at %v: %s\n", Briefly(at.Time), event) +
		fmt.Sprintf("  Reruns from here fail %d times in %d, up from %d just before. ", at.Failed, Branches, before.Failed) +
		fmt.Sprintf("From the start, %d fail", c.Odds[0].Failed)
	if likely := c.Odds[c.likely()]; 2*likely.Failed >= Branches {
		text += fmt.Sprintf("; from %v on, at least half do", Briefly(likely.Time))
	}
	return text
}

// Decisive is like Says, in one line with its newline. It returns "" for an event that explains nothing: one that decides fewer
// than half of the reruns, or is the start of the run or the failure itself.
func (c *Curve) Decisive(event string, failedAt sim.Time) string {
	if c.Step == 0 {
		return ""
	}
	at, before := c.Odds[c.Step], c.Odds[c.Step-1]
	if 2*(at.Failed-before.Failed) < Branches || at.Time == 0 || at.Time >= failedAt {
		return ""
	}
	return fmt.Sprintf("Critical event at %v: %s; reruns from here fail %d times in %d, up from %d\n",
		Briefly(at.Time), event, at.Failed, Branches, before.Failed)
}

// likely returns the index of the earliest estimate such that at least half of the reruns fail there and at every later
// estimate. If there is none, it returns the last index.
func (c *Curve) likely() int {
	i := len(c.Odds) - 1
	for i > 0 && 2*c.Odds[i-1].Failed >= Branches {
		i--
	}
	return i
}

// brancher fills in a Curve.
type brancher struct {
	Curve
	*Search
	ctx     context.Context
	failed  Run
	symptom string
	times   []sim.Time
	err     error
}

// steepest estimates the probability at evenly spaced moments, and then bisects the steepest interval. It returns the index
// of the estimate after the largest rise, or 0 if the probability never rises.
func (b *brancher) steepest() int {
	const evenly, patience = 6, 30
	for k := range evenly + 1 {
		b.estimate(k*len(b.times)/evenly - 1)
	}
	for first, last := 1, len(b.Odds)-1; b.err == nil; {
		step, most := 0, 0
		for i := first; i <= last; i++ {
			if rise := b.Odds[i].Failed - b.Odds[i-1].Failed; rise > most {
				step, most = i, rise
			}
		}
		if step == 0 {
			return 0
		}
		low, high := b.Odds[step-1].Moment, b.Odds[step].Moment
		if high == low+1 {
			return step
		}
		b.estimate(low + (high-low)/2)
		last++
		if len(b.Odds) > patience { // from now on, bisect only the largest rise so far
			first, last = step, step+1
		}
	}
	return 0
}

// estimate adds the odds of reruns that are reseeded just after a moment, unless they are known.
func (b *brancher) estimate(moment int) {
	place, known := slices.BinarySearchFunc(b.Odds, moment, func(o Odds, moment int) int { return cmp.Compare(o.Moment, moment) })
	if known {
		return
	}
	odds := Odds{Moment: moment}
	var from sim.Time
	if moment >= 0 {
		odds.Time = b.times[moment]
		from = odds.Time + 1
	}
	for a := range pool.InOrder(b.Workers, pool.UpTo(Branches), func(k int) attempt { return b.branch(from, k) }) {
		b.err = cmp.Or(b.err, a.err)
		if a.err == nil && a.Outcome.Shows(b.symptom) {
			odds.Failed++
		}
	}
	b.Odds = slices.Insert(b.Odds, place, odds)
}

// branch executes the k-th rerun from a time on.
func (b *brancher) branch(from sim.Time, k int) (a attempt) {
	if a.err = b.ctx.Err(); a.err != nil {
		return a
	}
	t := b.failed.Trial
	r := sim.NewRand(t.Seed, sim.ForStudy, forOdds, uint64(k))
	seed := r.Uint64() >> 32
	if resample := b.System.Traits(t).Resample; resample != nil {
		if t, a.err = resample(t, from, seed); a.err != nil {
			return a
		}
	}
	t = t.Branched(from, seed)
	t.AllMessageFaultsFrom = max(from, 1)
	t.MaxEvents = Room(b.events)
	a.Outcome, a.err = b.run(b.ctx, t)
	return a
}
