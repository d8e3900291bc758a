package simtest

import (
	"fmt"
	"testing"

	"lightcone/sim"
	"lightcone/sim/internal/harness"
)

// Each calls f for each seed that [Run] would run: 1 to runs, unless a flag overrides that. It fails the test with the
// first error and the command that replays it. Each is for tests that drive their worlds manually. f should add log to
// its configuration's observers, so that -sim.v logs every event.
func Each(t testing.TB, runs int, f func(seed uint64, log []sim.Observer) error) {
	t.Helper()
	r, err := harness.ReadFlags()
	if err != nil {
		t.Fatal(err)
	}
	each(t, runs, r, f)
}

func each(t testing.TB, runs int, r harness.Request, f func(seed uint64, log []sim.Observer) error) {
	t.Helper()
	s := swarm{t: t, request: r}
	seeds := r.Seeds(runs)
	for _, seed := range seeds {
		var log []sim.Observer
		if r.Verbose {
			log = append(log, s.logger(seed))
		}
		if err := f(seed, log); err != nil {
			s.failed = append(s.failed, seed)
			if s.first == nil {
				s.first = fmt.Errorf("%w\n    replay: %s", err, harness.ReplayLine(t, seed))
			}
		}
	}
	if s.first != nil {
		t.Errorf("%v%s", s.first, s.others(len(seeds)))
	}
}
