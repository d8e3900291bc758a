package hunttest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"lightcone/experiments/hunt"
	"lightcone/experiments/scenario"
	"lightcone/internal/harness"
	"lightcone/internal/harness/supervise"
	"lightcone/internal/search"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// Run runs a scenario with several seeds on all cores, in strict mode (see hunt.Hunt.Strict). It fails the test if any check fails, or if a
// Sometimes property held in no run. file is a scenario file or a folder with a scenario.yaml. The scenario can use only
// the given protocols.
//
// Run first replays the scenario's regression cases, which must pass.
func Run(t testing.TB, file string, protocols ...declare.Protocol) {
	t.Helper()
	s := open(t, file, protocols)
	supervisor := supervise.Start(t)
	defer supervisor.Finish()
	defer supervisor.Recover()
	superviseRuns(supervisor, s.Catalog(), s)
	request, err := harness.ReadFlags()
	must(t, err)
	strict := scenario.Execution{Quick: true, Strict: true}
	if !request.OneSeed && !(keptPass(t, s, strict, request) && keptFaultsPass(t, s)) {
		return
	}
	seeds := request.Seeds(0)
	if request.Verbose {
		logEvents(t, s, seeds)
	}
	found := run(t, &hunt.Hunt{Scenario: s, First: seeds.First, Last: seeds.Last, Strict: true, KeepGoing: true}, request)
	if len(found.Failures) > 0 {
		return
	}
	requireChecked(t, found)
	p, err := s.Plan(seeds.First)
	must(t, err)
	for _, property := range p.Config.Properties {
		if property.Mode == sim.Sometimes && !request.OneSeed && slices.Contains(found.Unseen(), property.Name) {
			t.Errorf("%v", harness.NotReached(property.Name, uint64(found.Total())))
		}
	}
}

// logEvents runs the seeds, and logs every event.
func logEvents(t testing.TB, s *scenario.Scenario, seeds search.Seeds) {
	for i := range seeds.Last - seeds.First + 1 {
		p, err := s.Plan(seeds.First + i)
		must(t, err)
		p.Config.Observers = append(p.Config.Observers, sim.ObserverFunc(func(e *sim.Event) {
			t.Logf("seed %d  %6d  %12v  %s", p.Seed, e.ID, e.Time, simtest.Describe(e))
		}))
		_, err = p.Execute(scenario.Execution{Quick: true})
		must(t, err)
	}
}

func open(t testing.TB, file string, protocols []declare.Protocol) *scenario.Scenario {
	t.Helper()
	c, err := scenario.NewCatalog(protocols, nil)
	if err != nil {
		t.Fatal(err)
	}
	s, _, err := c.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// tries is the number of seeds within which a planted bug must be caught.
const tries = 100

// Bugs runs a scenario with each bug that the protocol declares (declare.Protocol.Bugs), using the bug's settings. The
// test fails if the expected check does not catch the bug within 100 seeds, or if a different check fails first.
func Bugs(t testing.TB, file string, p declare.Protocol) {
	t.Helper()
	if len(p.Bugs) == 0 {
		t.Fatalf("hunttest: %s declares no bugs, want at least one", p.Name)
	}
	p.Bugs = slices.Clone(p.Bugs)
	for i := range p.Bugs {
		p.Bugs[i].Scenario = file
	}
	c, err := scenario.NewCatalog([]declare.Protocol{p}, nil)
	if err != nil {
		t.Fatal(err)
	}
	supervisor := supervise.Start(t)
	defer supervisor.Finish()
	defer supervisor.Recover()
	superviseRuns(supervisor, c, nil)
	fates, err := (&hunt.BugHunt{Catalog: c, Tries: tries}).Run()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range fates {
		switch {
		case f.AsExpected():
		case f.Fell.Verdict == sim.Nondeterminism:
			t.Errorf("%s: bug %s: seed %d: %v\n    %s", p.Name, f.Bug.Name, f.Seed, f.Fell.Verdict, f.Fell.Detail)
		case f.Bug.Name == "":
		case !f.Caught:
			t.Errorf("%s: bug %s: no check failed in %d seeds, want %s", p.Name, f.Bug.Name, f.Tried, strings.Join(f.Expected(), " or "))
		default:
			t.Errorf("%s: bug %s: seed %d: %s failed, want %s", p.Name, f.Bug.Name, f.Seed, fmt.Sprintf("%s (%s)", f.Fell.Name, f.Fell.Detail), strings.Join(f.Expected(), " or "))
		}
	}
}
