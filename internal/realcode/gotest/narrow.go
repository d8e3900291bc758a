package gotest

import (
	"context"
	"iter"
	"slices"
	"strings"

	"lightcone/internal/host/guest"
	"lightcone/internal/search/pool"
)

// The limits of the search for a narrower selection.
const (
	narrowingRuns  = 400
	narrowingSeeds = 4 // for each pair of parallel tests
)

// narrow returns a failure like the given one, in a run of fewer tests: of only the subtest that failed, or of only two
// parallel tests. Such a run is another one, and may need another seed. If narrow finds none, it returns the failure.
func (s *session) narrow(ctx context.Context, r *record, g *group, failure *outcome) *outcome {
	selectsSubtests := strings.Contains(s.Run, "/") // one pattern cannot say both that and the narrower selection
	if s.Runs == 1 || s.Shrink == 0 || failure.in.job.Ordered || selectsSubtests || slices.Equal(failure.in.job.Only, []string{r.name}) {
		return failure
	}
	ctx, cancelShare := share(ctx, 0.25)
	defer cancelShare()
	ctx, cancel := s.withTimeLimit(ctx, narrowingTime)
	defer cancel()
	try := func(job guest.Job) *outcome {
		e, err := s.executePaced(ctx, r.p, job)
		if err != nil {
			return nil
		}
		return g.among(e.outcomes())
	}
	for o := range pool.InOrder(s.Workers, s.narrowerJobs(ctx, r, g, failure), try) {
		if o == nil {
			continue
		}
		if s.lacksSetup(r, g, o, try) {
			break
		}
		return o
	}
	return failure
}

// lacksSetup reports whether a narrower selection also fails with the seeds that passed. It then fails for another reason,
// such as a subtest that needs an earlier one.
func (s *session) lacksSetup(r *record, g *group, narrowed *outcome, try func(guest.Job) *outcome) bool {
	const enough = 5
	seeds := s.passingSeeds(g, enough)
	passes := func(seed uint64) bool { return try(s.job(r.p, seed, narrowed.in.job.Only)) == nil }
	return len(seeds) > 0 && !slices.ContainsFunc(seeds, passes)
}

func (s *session) narrowerJobs(ctx context.Context, r *record, g *group, failure *outcome) iter.Seq[guest.Job] {
	selections := [][]string{{r.name}}
	seeds := slices.Clone(g.seeds)
	if g.tally == &r.together {
		selections = nil
		for _, other := range failure.in.job.Only {
			if other != r.top() {
				selections = append(selections, []string{r.top(), other})
			}
		}
	}
	for seed := uint64(1); len(seeds) < max(narrowingRuns/len(selections), narrowingSeeds); seed++ {
		if !slices.Contains(seeds, seed) {
			seeds = append(seeds, seed)
		}
	}
	return func(yield func(guest.Job) bool) {
		for _, seed := range seeds {
			for _, tests := range selections {
				if ctx.Err() != nil || !yield(s.job(r.p, seed, tests)) {
					return
				}
			}
		}
	}
}
