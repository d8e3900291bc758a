package simtest

import (
	"context"
	"errors"
	"iter"
	"time"

	"lightcone/internal/search"
)

// This file keeps the long runs of a hunt from holding up its end or its report.

// tried yields the runs of the seeds in order. Once the triage has a failure, further runs only measure its rate. It then ends
// the runs in flight, and leaves out the seeds whose runs would be much longer than the one that failed.
func (h *hunt) tried(ctx context.Context) iter.Seq[search.Tried] {
	return func(yield func(search.Tried) bool) {
		s := h.search()
		s.Status = &h.status
		s.Slow = h.slow
		if h.request.Hunt > 0 && !h.request.OneSeed { // without its run, a single seed would show nothing
			s.System = h.newTimed()
		}
		seeds := h.seeds()
		var failed *search.Tried
		for tried := range s.Seeds(ctx, seeds) {
			if !yield(tried) {
				return
			}
			if h.driver.Triage.Failed() > 0 && h.request.WriteKnown == "" { // the entries must cover all seeds
				failed = new(tried)
				break
			}
		}
		if failed == nil {
			return
		}
		if h.afterFirstFailure != nil {
			h.afterFirstFailure()
		}
		longest := max(h.hunter.longRun(), 2*h.hunter.styleOf(failed.Seed).ExpectedEvents())
		seeds.Skip = failed.Seed - seeds.First + 1
		seeds.Omit = func(seed uint64) bool { return h.hunter.styleOf(seed).ExpectedEvents() > longest }
		s.Seeds(ctx, seeds)(yield)
	}
}

// longRun returns the number of events above which a run counts as long.
func (h *hunter) longRun() uint64 { return 2 * h.profile.UsualEvents() }

// isLong reports whether a trial is planned as a long run.
func (h *hunter) isLong(t search.Trial) bool {
	return t.Settings.(*styled).ExpectedEvents() > h.longRun()
}

// timed is a system whose long runs end with the time of -sim.hunt. Any other run may be slow because of a bug, and so must
// reach its verdict.
type timed struct {
	*hunt
	end time.Time
}

func (h *hunt) newTimed() timed {
	const grace = time.Second
	return timed{hunt: h, end: time.Now().Add(h.request.Hunt + grace)}
}

// errOutOfTime is the reason why a long run has no verdict.
var errOutOfTime = errors.New("the time of the hunt has ended")

// Run implements search.System.
func (s timed) Run(ctx context.Context, t search.Trial) (*search.Outcome, error) {
	if !s.hunter.isLong(t) {
		return s.swarm.Run(ctx, t)
	}
	limited, cancel := context.WithDeadlineCause(ctx, s.end, errOutOfTime)
	defer cancel()
	o, err := s.runWith(t, watch{ctx: ctx, untilFailure: limited})
	if err != nil && errors.Is(err, limited.Err()) {
		err = context.Cause(limited)
	}
	return o, err
}
