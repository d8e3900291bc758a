package simtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/sim"
)

func beatingBriefly() sim.Config {
	cfg := probeConfig(2, probeNode{init: probeTick, timeout: probeBeat})
	cfg.Until = sim.Time(100 * time.Millisecond)
	return cfg
}

func crashesEvery(mean time.Duration, others ...fault.Law) fault.Model {
	crashes := fault.Renewal{Up: dist.Exponential{Mean: float64(mean)}, Down: dist.Constant{Value: 1e6}}
	return fault.Model{Until: sim.Time(time.Second), Laws: append(others, crashes)}
}

// unscheduled is a fault whose times Run cannot know in advance.
type unscheduled struct{ schedule sim.Schedule }

func (u unscheduled) Next(now sim.Time, _ sim.View, _ *sim.Rand) (sim.Time, sim.Action, bool) {
	for _, e := range u.schedule {
		if e.Time > now {
			return e.Time, e.Action, true
		}
	}
	return 0, nil, false
}

func TestRandomFaultMustActInSomeRun(t *testing.T) {
	const rarely, often = 10_000 * time.Hour, 300 * time.Millisecond
	scheduled := sim.Schedule{atMillis(20, sim.Crash{Node: 0}), atMillis(30, sim.Recover{Node: 0})}
	once := fault.Once{At: 1e6, For: time.Millisecond, Action: sim.Crash{Node: 0}}
	late := crashesEvery(often)
	late.From = sim.Time(500 * time.Millisecond)
	for name, c := range map[string]struct {
		faults   []sim.Fault
		inOneRun bool // only seed 2 has the faults
		passes   bool
	}{
		"rare":                    {faults: []sim.Fault{crashesEvery(rarely)}},
		"after the end":           {faults: []sim.Fault{late}},
		"next to a schedule":      {faults: []sim.Fault{scheduled, crashesEvery(rarely)}},
		"next to a fixed outage":  {faults: []sim.Fault{crashesEvery(rarely, once)}},
		"next to a frequent one":  {faults: []sim.Fault{crashesEvery(often), crashesEvery(rarely)}},
		"varied and rare":         {faults: []sim.Fault{crashesEvery(rarely)}, inOneRun: true},
		"without a target":        {faults: []sim.Fault{unscheduled{sim.Schedule{atMillis(20, fault.ByRole{Text: "crash leader"}), scheduled[1]}}}},
		"with a target":           {faults: []sim.Fault{unscheduled{scheduled}}, passes: true},
		"in some runs":            {faults: []sim.Fault{crashesEvery(often)}, passes: true},
		"frequent with an outage": {faults: []sim.Fault{crashesEvery(often, once)}, passes: true},
		"only a fixed outage":     {faults: []sim.Fault{fault.Model{Until: sim.Time(time.Second), Laws: []fault.Law{once}}}, passes: true},
		"no laws":                 {faults: []sim.Fault{fault.Model{Until: sim.Time(time.Second)}}, passes: true},
	} {
		t.Run(name, func(t *testing.T) {
			report := swarmFailures(beatingBriefly(), Options{Vary: func(seed uint64, cfg *sim.Config) {
				if !c.inOneRun || seed == 2 {
					cfg.Faults = c.faults
				}
			}}, harness.Request{})
			if c.passes {
				require.Empty(t, report)
			} else {
				require.Regexp(t, "^undecided: a random fault", report)
			}
		})
	}
}

// courseMark is the observer that the grader adds to a former course.
type courseMark struct{}

func (courseMark) Observe(*sim.Event)   {}
func (courseMark) KeepsFormerVerdicts() {}

func TestAnyKindOfCheckLetsRunPass(t *testing.T) {
	unchecked := beatingBriefly()
	unchecked.Properties = nil
	observed := unchecked
	observed.Observers = []sim.Observer{sim.ObserverFunc(func(*sim.Event) {})}
	require.Regexp(t, "^undecided: no property", swarmFailures(unchecked, Options{}, harness.Request{}))

	require.Empty(t, swarmFailures(observed, Options{}, harness.Request{}))
	require.Empty(t, swarmFailures(unchecked, Options{Check: func(sim.View, *sim.Result) error { return nil }}, harness.Request{}))
	require.Empty(t, swarmFailures(unchecked, Options{Vary: func(_ uint64, cfg *sim.Config) { *cfg = observed }}, harness.Request{}))
	require.Empty(t, swarmFailures(unchecked, Options{}, harness.Request{OneSeed: true, Seed: 1}))
}

func TestFormerCourseKeepsItsPasses(t *testing.T) {
	cfg := beatingBriefly()
	cfg.Properties = nil
	cfg.Faults = []sim.Fault{crashesEvery(10_000 * time.Hour)}
	cfg.Observers = []sim.Observer{courseMark{}}
	report, _ := huntWith(cfg, HuntOptions{}, harness.Request{Runs: 3})
	require.Empty(t, report)

	cfg.Until = 1 // before any timer
	require.Empty(t, swarmFailures(cfg, Options{}, harness.Request{}))
}
