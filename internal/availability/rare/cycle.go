package rare

import (
	"errors"
	"fmt"
	"iter"
	"time"

	"lightcone/models/fault"
	"lightcone/models/reliability"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// Cycle is a sequence of failures and repairs that starts and ends with all nodes up. It may be sampled with failure
// biasing.
type Cycle struct {
	Plan      fault.Plan // times are relative to the first failure; the last entry restores all nodes
	LogWeight float64    // the log of the plan's likelihood ratio: its true probability divided by its biased probability
	Plain     float64    // the length of an unbiased cycle, or its mean, including the time before the first failure; in hours
}

// Sampled is the result of running many cycles.
type Sampled struct {
	Down   reliability.Weighted   // hours of downtime per cycle
	Terms  []reliability.Weighted // downtime by measure.Term; empty if outages are not attributed
	Length reliability.Tally      // cycle lengths, in hours
	Cycles int
	Events uint64 // events executed
	Quiet  Quiet
}

// Unavailability returns the fraction of time that the service is down: the mean weighted downtime per cycle divided by
// the mean cycle length. If the weights fail a diagnostic or the windows are too short, it returns an error that says
// so, and the confidence interval must not be used.
func (s *Sampled) Unavailability(level float64) (reliability.Estimate, error) {
	e, err := s.Down.Share(&s.Length, level)
	return e, errors.Join(err, s.Quiet.Err())
}

// Term returns the fraction of time that the service is down for the given cause.
func (s *Sampled) Term(t measure.Term, level float64) (reliability.Estimate, error) {
	if int(t) >= len(s.Terms) {
		return reliability.Estimate{}, fmt.Errorf("rare: Term is %v, but downtime was not attributed to causes; set Run.Majority", t)
	}
	return s.Terms[t].Share(&s.Length, level)
}

const (
	perWorld  = 250        // cycles per world
	forCycles = 0x6379636c // distinguishes the random stream that seeds the worlds; ASCII "cycl"
)

// Sample runs the protocol through n cycles, many per world. Consecutive cycles are one window apart so that the
// protocol can stabilize, and longer gaps within a cycle are shortened to one window. Run.Plan and Run.Until are
// ignored.
//
// A cycle's downtime is measured from its first failure to the next cycle's first failure, so any downtime after the
// last repair is included, with that cycle's weight. Cycles are assumed to be independent. In particular, it must not
// matter which node leads when a cycle starts, which holds if all nodes fail in the same way.
func (r Run) Sample(cycles iter.Seq[Cycle], n int) (*Sampled, error) {
	if r.Window <= 0 || n < 1 {
		return nil, fmt.Errorf("rare: Sample of %d cycles with windows of %v, want at least 1 and more than 0s", n, r.Window)
	}
	s := &Sampled{}
	if r.Majority > 0 {
		s.Terms = make([]reliability.Weighted, 1+len(measure.Terms()))
	}
	seeds := sim.NewRand(r.Config.Seed, sim.ForStudy, forCycles)
	var batch []Cycle
	for c := range cycles {
		batch = append(batch, c)
		s.Cycles++
		if len(batch) == perWorld || s.Cycles == n {
			r.Config.Seed = seeds.Uint64()
			if err := r.sampleWorld(batch, s); err != nil {
				return nil, err
			}
			batch = batch[:0]
		}
		if s.Cycles == n {
			return s, nil
		}
	}
	return nil, fmt.Errorf("rare: Sample has %d cycles, want %d", s.Cycles, n)
}

// sampleWorld simulates the given failure-and-repair cycles one after another in a single world.
func (r Run) sampleWorld(cycles []Cycle, s *Sampled) error {
	var starts []sim.Time
	r.Plan = nil
	at := sim.Time(r.Window)
	for _, c := range cycles {
		starts = append(starts, at)
		last := at
		for _, e := range c.Plan {
			last = at + e.Time
			r.Plan = append(r.Plan, sim.At{Time: last, Action: e.Action})
		}
		at = last + sim.Time(r.Window)
	}
	r.Until = at
	res, err := r.Do()
	if err != nil {
		return err
	}
	if res.Report.From >= starts[0] {
		return fmt.Errorf("rare: the service has not settled within the window of %v before the first cycle: want a longer window", r.Window)
	}
	s.Events += res.Events
	s.Quiet.add(res.Quiet)
	if i := s.count(cycles, starts, res.Report); i < len(cycles) {
		return fmt.Errorf("rare: the service is still down when cycle %d of a world begins, %v after the last repair: want a longer window", i, r.Window)
	}
	return nil
}

// count records the downtime of each cycle. It returns the index of the first cycle that began with the service down,
// or the number of cycles if there is none.
func (s *Sampled) count(cycles []Cycle, starts []sim.Time, r *measure.Report) int {
	next := 0
	for i, c := range cycles {
		region := measure.Span{From: starts[i], To: r.To}
		if i+1 < len(starts) {
			region.To = starts[i+1]
		}
		var down time.Duration
		terms := make([]time.Duration, len(s.Terms))
		for ; next < len(r.Outages) && r.Outages[next].From < region.To; next++ {
			o := r.Outages[next]
			if i+1 < len(starts) && o.To > region.To {
				return i + 1
			}
			if o.From < region.From { // before the first cycle
				continue
			}
			down += o.Length()
			for _, p := range o.Parts {
				terms[p.Term] += p.Length()
			}
		}
		s.Down.Add(c.LogWeight, down.Hours())
		for t := range s.Terms {
			s.Terms[t].Add(c.LogWeight, terms[t].Hours())
		}
		s.Length.Add(c.Plain)
	}
	return len(cycles)
}
