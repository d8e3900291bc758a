package availability

import (
	"fmt"
	"math"
	"slices"

	"lightcone/experiments/result"
	"lightcone/internal/availability/renewal"
	"lightcone/models/reliability"
)

// estimate answers a query by simulation alone, for a system whose decision diagram is too large. The parameter moment
// is the diagram at the end of the mission, or d itself if all components are repaired.
func (q Query) estimate(name string, d, moment *reliability.Diagram, tooLarge error) (*Report, error) {
	unrepaired := moment != d
	switch {
	case q.Crews > 0 || !math.IsNaN(q.Target) || q.Mission > 0 && !unrepaired:
		return nil, fmt.Errorf("%w with --simulate, and without --crews, --target and --mission, which need the exact solution", tooLarge)
	case !q.Simulate:
		return nil, fmt.Errorf("%w with --simulate", tooLarge)
	}
	unknown := reliability.Result{Unavailability: math.NaN(), Frequency: math.NaN(), MUT: math.NaN(), MDT: math.NaN()}
	s := drawStates(moment, unknown, q.Seed)
	if system, err := renewal.Of(d); err == nil && !unrepaired {
		s = refine(s, system, d.Parts(), unknown, q.Seed)
	}
	found := unknown
	found.Unavailability = s.measures[0].Value
	found.Availability = 1 - found.Unavailability
	r := q.report(name, d, found)
	r.Estimated, r.Unrepaired, r.SinglePoints, r.simulation = true, unrepaired, nil, s
	r.Monotone = !slices.ContainsFunc(d.Blocks(), func(b reliability.Block) bool { return b.Kind == "not" || b.Kind == "xor" })
	if unrepaired { // the downtime of the first year does not follow from the state at one time
		r.DowntimeYear, r.DowntimeMonth = 0, 0
	}
	for _, m := range s.measures {
		r.Measures = append(r.Measures, result.SummaryOf(m))
	}
	return r, nil
}

// refine improves the estimate from sampled states where it can. It uses importance sampling if too few of the states
// were outages, and otherwise simulates failures and repairs if the components have an MTTF and an MTTR.
func refine(states *availabilitySimulation, system renewal.System, parts []reliability.Part, unknown reliability.Result, seed uint64) *availabilitySimulation {
	rate := 0. // failures of parts per hour, NaN without mean times
	for _, p := range parts {
		rate += p.Frequency()
	}
	if states.last().Value*simulatedStates < fewestOutages {
		if !hasShortCycles(parts) {
			return states
		}
		if forced, err := simulateForced(system, unknown, !math.IsNaN(rate), seed); err == nil && forced.measures[0].Value > 0 {
			return forced
		}
		return states
	}
	if rate > 0 {
		transitions := min(maxTransitions, maxLooks/4/float64(len(parts)))
		hours := transitions / 2 / rate
		found, err := system.Run(renewal.Run{Seed: seed, Horizon: hours, Warmup: hours / 10, Keep: true})
		if err == nil && len(found.Outages) >= fewestOutages {
			states.method += "; failures and repairs simulated over time"
			states.measure("failures", "per hour", found.Frequency(result.FourErrors), unknown.Frequency)
			states.measure("mean up time", "h", found.MUT(result.FourErrors), unknown.MUT)
			states.measure("mean down time", "h", found.MDT(result.FourErrors), unknown.MDT)
		}
	}
	return states
}
