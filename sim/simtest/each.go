package simtest

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"lightcone/internal/search"
	"lightcone/internal/search/harness"
	"lightcone/internal/search/harness/supervise"
	"lightcone/sim"
)

// Each calls f for each seed that [Run] would run: 1 to runs, unless a flag overrides that. It fails the test with the
// first error and the command that replays it. Each is for tests that drive their worlds manually. f should add log to
// its configuration's observers, so that -sim.v logs every event.
func Each(t testing.TB, runs int, f func(seed uint64, log []sim.Observer) error) {
	t.Helper()
	each(t, runs, harness.SimtestEach.Read(t), f)
}

func each(t testing.TB, runs int, r harness.Request, f func(seed uint64, log []sim.Observer) error) {
	t.Helper()
	if runs < 0 {
		t.Errorf("simtest: runs is %d, want 0 or more", runs)
		return
	}
	s := &swarm{t: t, request: r}
	seeds := r.Seeds(runs)
	var tally search.Tally
	var first string
	defer func() { // also if a later seed calls t.Fatal
		t.Helper()
		if first != "" {
			t.Errorf("%s", strings.TrimSpace(first+"\n    "+search.FailedSeeds(tally.Failures, tally.Runs)))
		}
	}()
	supervisor := supervise.Start(t)
	defer supervisor.Finish()
	defer supervisor.Recover()
	for i := range seeds.Last - seeds.First + 1 {
		seed := seeds.First + i
		var log []sim.Observer
		if r.Verbose {
			log = append(log, s.logger(seed))
		}
		var o search.Outcome
		var err error
		supervisor.Do(supervise.Run{
			Seed:     seed,
			Origin:   func() supervise.Origin { return supervise.OfSeed },
			Execute:  func(sim.Observer) { err = f(seed, log) },
			Unprobed: true,
		})
		if err != nil {
			o.SetSymptoms(search.Symptom{Verdict: sim.Violation, Text: "error"})
			first = cmp.Or(first, fmt.Sprintf("%v\n    replay: %s", err, harness.ReplayLine(t, seed)))
		}
		tally.Add(seed, &o, nil)
	}
}
