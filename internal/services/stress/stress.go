package stress

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/input/document"
	model "lightcone/internal/services/model"
)

// Defaults of Options.
const (
	DefaultSeeds = 8
	DefaultSlow  = 10
)

// Options configure a stress test. A zero field selects its default.
type Options struct {
	FirstSeed uint64
	Seeds     int           // runs per case; by default DefaultSeeds, starting at seed 1
	Slow      float64       // the slowdown factor
	SLO       time.Duration // the latency objective; by default twice the baseline's p99, for each entry point
	For       time.Duration // how long each fault lasts; by default chosen from the system's time scales
	Loads     []float64     // the load steps, as multiples of the baseline's load; by default around the capacity
	Watch     scenario.Watch
}

// Test is a planned stress test.
type Test struct {
	Options
	Baseline   *scenario.Scenario // its source has no overrides
	Cases      []Case             // the baseline first, then the faults, then the load steps in rising order
	Objectives []time.Duration    // by entry point
	Capacity   *Capacity          // nil if the load test found no sharp limit
	Notes      []string

	pilot       *pilot
	warmUp      time.Duration
	closed      bool // the clients form a closed loop
	assumptions []*assumption
	tried       []probe
}

// The size of a run. The fault usually takes two sevenths of it.
const (
	usualFault       = 10 * time.Second
	usualEvents      = 50_000  // during a fault, unless the system needs a longer one
	maxEvents        = 300_000 // during a fault, unless Options.For is set
	wantedOperations = 500     // during a fault
)

// affordable returns the virtual time in which the baseline executes the given number of events.
func (t *Test) affordable(events float64) time.Duration {
	return time.Duration(min(events/t.pilot.events, longest.Seconds()) * 1e9)
}

// schedule chooses the length of the faults and of the warm-up, given the scenario's own warm-up.
func (t *Test) schedule(warmUp time.Duration) {
	if t.For == 0 {
		sample := time.Duration(min(wantedOperations/t.pilot.rate, longest.Seconds()) * 1e9)
		usual := min(max(usualFault, sample), t.affordable(usualEvents))
		t.For = roundUp(min(max(usual, 2*t.pilot.reaction(), 2*t.SLO), t.affordable(maxEvents)))
	}
	if reaction := t.pilot.reaction(); t.For < reaction {
		t.Notes = append(t.Notes, fmt.Sprintf("The faults last %s, but the system takes up to %s to react to one. Use --for to make them longer.",
			runreport.Brief(t.For), runreport.Brief(reaction)))
	}
	t.warmUp = max(t.For/2, min(warmUp, roundUp(t.affordable(maxEvents))))
	if t.warmUp < warmUp {
		t.Notes = append(t.Notes, fmt.Sprintf("The warm-up is shortened from %s to %s.", runreport.Brief(warmUp), runreport.Brief(t.warmUp)))
	}
}

// recovery returns how long a run goes on after its fault has ended.
func (t *Test) recovery() time.Duration {
	return max(2*t.For, slices.Max(t.Objectives), roundUp(min(t.For+t.pilot.probation(), t.affordable(2*maxEvents))))
}

// baseline returns the steady scenario with the test's timeline, as a file of its own.
func (t *Test) baseline(steady *scenario.Scenario) (*scenario.Scenario, error) {
	sets := slices.Concat(steady.Set(), timeline(t.warmUp/2, t.warmUp+t.For+t.recovery()))
	for i, v := range t.system().Services {
		if v.Scale != nil {
			sets = append(sets, instances(v.Name, t.pilot.size(i)))
		}
	}
	text, err := document.Rewritten(steady.Name+".yaml", steady.Source(), append(sets, "name="+document.Quoted(steady.Name)))
	if err != nil {
		return nil, err
	}
	files := slices.DeleteFunc(slices.Clone(steady.Files()), func(f scenario.Attachment) bool { return !strings.Contains(text, f.Name) })
	return steady.Catalog().ReadSaved(steady.Name, text, files, nil)
}

func (t *Test) system() *model.System { return t.pilot.System }
