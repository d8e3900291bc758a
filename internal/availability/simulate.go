package availability

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"lightcone/experiments/result"
	"lightcone/internal/availability/renewal"
	"lightcone/models/reliability"
	"lightcone/sim"
)

// The sizes of the simulations.
const (
	simulatedOutages = 10_000
	simulatedStates  = 1_000_000
	simulatedLives   = 10_000 // simulated times to the first failure
	maxTransitions   = 6e6    // limits plain simulation; rarer outages need importance sampling
	maxLooks         = 5e8    // limits lookups of component states, but always allows fewestOutages outages
	forcedCycles     = 50_000
	fewestOutages    = 500
	maxOutages       = 500_000 // each is kept
)

// simulateDiagram simulates failures and repairs if the components have an MTTF and an MTTR, and samples their states
// otherwise. In both cases it uses importance sampling if outages are too rare.
func simulateDiagram(d *reliability.Diagram, exact reliability.Result, importance []reliability.Importance, seed uint64) (*availabilitySimulation, error) {
	if u := exact.Unavailability; u == 0 || u == 1 {
		return nil, fmt.Errorf("experiments: --simulate: the system is down with probability %v, want between 0 and 1", u)
	}
	timed, rate := true, 0. // component failures per hour
	for _, p := range d.Parts() {
		f := p.Frequency()
		timed = timed && !math.IsNaN(f)
		rate += f
	}
	if !timed && exact.Unavailability*simulatedStates >= fewestOutages {
		return drawStates(d, exact, seed), nil
	}
	system, err := renewal.Of(d)
	if err != nil {
		return nil, fmt.Errorf("experiments: --simulate: %w", err)
	}
	forced := func() (*availabilitySimulation, error) {
		s, err := simulateForced(system, exact, timed, seed)
		if err == nil && s.lacksACause(d.Parts(), importance) {
			s.withholdIntervals()
		}
		return s, err
	}
	if !timed {
		return forced()
	}
	outagesPerTransition := exact.Frequency / rate / 2
	if maxTransitions*outagesPerTransition < fewestOutages {
		return forced()
	}
	looks := float64(len(system.Parts)) // lookups per transition
	affordable := min(maxTransitions*outagesPerTransition, max(maxLooks/looks*outagesPerTransition, fewestOutages), maxOutages)
	usual := min(simulatedOutages, affordable)
	needed := hoursForRareCauses(d.Parts(), importance) * exact.Frequency
	if needed <= affordable {
		return simulateRenewals(system, exact, int(max(usual, needed)), seed)
	}
	if hasShortCycles(d.Parts()) {
		if s, err := forced(); err == nil {
			return s, nil
		}
	}
	s, err := simulateRenewals(system, exact, int(usual), seed)
	if err == nil {
		s.withholdIntervals()
	}
	return s, err
}

// hasShortCycles reports whether all components are up often enough for importance sampling, whose cycles end only then.
func hasShortCycles(parts []reliability.Part) bool {
	allUp := 1.
	for _, p := range parts {
		allUp *= 1 - p.Q
	}
	return allUp >= 0.1
}

// withholdIntervals leaves a simulation undecided.
func (s *availabilitySimulation) withholdIntervals() {
	s.method += ", too short for the rarest cause of outages"
	for i := range s.measures {
		s.measures[i].Low, s.measures[i].High = math.NaN(), math.NaN()
	}
}

// negligibleDowntime is the share of the downtime that the components which a simulation misses may cause together.
const negligibleDowntime = 0.002

// lacksACause reports whether importance sampling has seen too few outages that some important components have begun.
func (s *availabilitySimulation) lacksACause(parts []reliability.Part, importance []reliability.Importance) bool {
	const enough = 20 // the effective sample size, since a few outages may have nearly all the weight
	alike := func(c reliability.Importance) reliability.Part {
		p := parts[c.Part]
		p.Name = ""
		return p
	}
	begun := map[reliability.Part]*reliability.Weights{}
	for _, c := range importance {
		if begun[alike(c)] == nil {
			begun[alike(c)] = &reliability.Weights{}
		}
		begun[alike(c)].Merge(&s.begunBy[c.Part])
	}
	missed := 0.
	for _, c := range importance {
		if !(begun[alike(c)].ESS() >= enough) {
			missed += math.Abs(c.Criticality)
		}
	}
	return missed > negligibleDowntime
}

// hoursForRareCauses returns how long a simulation must be so that each component that matters causes enough outages.
// Otherwise the interval would rest on the frequent short outages alone, and be far too narrow.
func hoursForRareCauses(parts []reliability.Part, importance []reliability.Importance) float64 {
	const enough = 200
	outagesPerHour := func(c reliability.Importance) float64 { return math.Abs(c.Birnbaum) * parts[c.Part].Frequency() }
	rarestFirst := slices.SortedFunc(slices.Values(importance), func(a, b reliability.Importance) int {
		return cmp.Compare(outagesPerHour(a), outagesPerHour(b))
	})
	leftOut := 0.
	for i, c := range rarestFirst {
		leftOut += math.Abs(c.Criticality)
		if leftOut <= negligibleDowntime || outagesPerHour(c) == 0 {
			continue
		}
		// Components that cause outages about as rarely, such as the copies of one, share the count.
		rate := 0.
		for _, other := range rarestFirst[i:] {
			if outagesPerHour(other) <= 2*outagesPerHour(c) && parts[other.Part].MTTR >= parts[c.Part].MTTR/2 {
				rate += outagesPerHour(other)
			}
		}
		return enough / rate
	}
	return 0
}

// tooUnlike returns an error if the shorter mean time would be lost in the rounding error of the total simulated time.
func tooUnlike(exact reliability.Result, outages int) error {
	const digits = 1e-3 / 0x1p-52
	if all := float64(outages) * (exact.MUT + exact.MDT); all > digits*min(exact.MUT, exact.MDT) {
		return fmt.Errorf("experiments: --simulate: the mean up and down times, %.3g and %.3g hours, differ too much to simulate in floating point; leave out --simulate", exact.MUT, exact.MDT)
	}
	return nil
}

// simulate simulates the diagram. It also simulates the time to the first failure if the exact value is known.
func (r *Report) simulate(d *reliability.Diagram, exact reliability.Result, importance []reliability.Importance, seed uint64) (*availabilitySimulation, error) {
	if r.Unrepaired {
		s := &availabilitySimulation{method: "time to first failure, starting with all components up", unit: "systems"}
		if err := s.addLives(r, d, seed); err != nil {
			return nil, err
		}
		if len(s.measures) == 0 {
			return nil, errors.New("experiments: --simulate: the first failure is too rare to simulate, or has no exact value to compare with; leave out --simulate")
		}
		return s, nil
	}
	s, err := simulateDiagram(d, exact, importance, seed)
	if err != nil {
		return nil, err
	}
	return s, s.addLives(r, d, seed)
}

// addLives simulates times to the first failure, unless that would take too long.
func (s *availabilitySimulation) addLives(r *Report, d *reliability.Diagram, seed uint64) error {
	if r.FirstFailure == nil || *r.FirstFailure == 0 || !r.FirstExact {
		return nil
	}
	system, err := renewal.Of(d)
	if err != nil {
		return fmt.Errorf("experiments: --simulate: %w", err)
	}
	rate := 0. // failures and repairs per hour
	for _, p := range d.Parts() {
		if p.MTTF > 0 && !p.Unrepaired() {
			rate += 2 / (p.MTTF + p.MTTR)
		}
	}
	parts := float64(len(system.Parts))
	looks := parts * (parts + rate*(*r.FirstFailure)) // lookups of component states until one failure
	n := int(min(simulatedLives, maxLooks/4/looks, maxTransitions/(1+rate*(*r.FirstFailure))))
	if n < fewestOutages {
		return nil
	}
	lives, err := system.Lives(seed)
	if err != nil {
		return fmt.Errorf("experiments: --simulate: %w", err)
	}
	var hours []float64
	survived := 0
	for h := range lives {
		hours = append(hours, h)
		if r.Mission != nil && h > r.Mission.Hours {
			survived++
		}
		if len(hours) == n {
			break
		}
	}
	if len(hours) < n {
		return nil
	}
	if m := r.Mission; m != nil && m.Exact {
		s.measure("no failure in the mission", "of the systems", reliability.Wilson(survived, n, result.FourErrors), 1-m.Failed)
	}
	s.measure("first failure", "h", reliability.SkewedMean(hours, result.FourErrors), *r.FirstFailure)
	return nil
}

// nextStep returns the sample size at which to record the next estimate.
func nextStep(n int) int { return max(n+1, n*5/4) }

// drawStates repeatedly samples the states of all components.
func drawStates(d *reliability.Diagram, exact reliability.Result, seed uint64) *availabilitySimulation {
	s := &availabilitySimulation{method: "component states sampled at random", unit: "states"}
	parts := d.Parts()
	up := make([]bool, len(parts))
	r := sim.NewRand(seed, sim.ForStudy)
	down, look := 0, 10
	for n := 1; n <= simulatedStates; n++ {
		for i, p := range parts {
			up[i] = !r.Bool(p.Q)
		}
		if !d.Works(up) {
			down++
		}
		if n == look || n == simulatedStates {
			s.steps = append(s.steps, simulationStep{n, reliability.Wilson(down, n, result.FourErrors)})
			look = nextStep(n)
		}
	}
	s.measure("unavailability", "of the time", s.last(), exact.Unavailability)
	return s
}

// simulateRenewals simulates the up and down times of the components.
func simulateRenewals(system renewal.System, exact reliability.Result, outages int, seed uint64) (*availabilitySimulation, error) {
	if err := tooUnlike(exact, outages); err != nil {
		return nil, err
	}
	found, err := system.Run(renewal.Run{Seed: seed, Outages: outages, Keep: true})
	if err != nil {
		return nil, fmt.Errorf("experiments: --simulate: %w", err)
	}
	s := &availabilitySimulation{method: "component failures and repairs", unit: "outages"}
	var tally reliability.CycleTally
	look := 10
	for i, since := 0, found.From; i < len(found.Outages); i++ {
		o := found.Outages[i]
		tally.Add(o.From-since, o.To-o.From)
		since = o.To
		if n := tally.N(); n == look || n == len(found.Outages) {
			s.steps = append(s.steps, simulationStep{n, tally.Unavailability(result.FourErrors)})
			look = nextStep(n)
		}
	}
	s.measure("unavailability", "of the time", found.Unavailability(result.FourErrors), exact.Unavailability)
	s.measure("failures", "per hour", found.Frequency(result.FourErrors), exact.Frequency)
	s.measure("mean up time", "h", found.MUT(result.FourErrors), exact.MUT)
	s.measure("mean down time", "h", found.MDT(result.FourErrors), exact.MDT)
	return s, nil
}

// simulateForced makes failures more likely, and weights each cycle by its likelihood ratio.
func simulateForced(system renewal.System, exact reliability.Result, timed bool, seed uint64) (*availabilitySimulation, error) {
	cycles, err := system.Forced(renewal.Forcing{}, seed)
	if err != nil {
		return nil, fmt.Errorf("experiments: --simulate: %w", err)
	}
	s := &availabilitySimulation{method: "component failures and repairs, with importance sampling", unit: "cycles"}
	found := &renewal.Rarely{}
	look := 100
	s.begunBy = make([]reliability.Weights, len(system.Parts))
	for c := range cycles {
		found.Add(c)
		if c.Outages > 0 {
			s.countCauses(system, c)
		}
		n := found.Length.N()
		if n == look || n == forcedCycles {
			if e, err := found.Unavailability(result.FourErrors); err == nil {
				s.steps = append(s.steps, simulationStep{n, e})
			}
			look = nextStep(n)
		}
		if n == forcedCycles {
			break
		}
	}
	e, err := found.Unavailability(result.FourErrors)
	if err != nil {
		return nil, fmt.Errorf("experiments: --simulate: outages are too rare for forced renewals: %w", err)
	}
	s.measure("unavailability", "of the time", e, exact.Unavailability)
	if e, err := found.Frequency(result.FourErrors); err == nil && timed {
		s.measure("failures", "per hour", e, exact.Frequency)
	}
	if len(s.steps) == 0 {
		return nil, errors.New("experiments: --simulate: importance sampling produced no estimate")
	}
	return s, nil
}

// countCauses counts each outage of a cycle for the component whose failure has begun it.
func (s *availabilitySimulation) countCauses(system renewal.System, c renewal.Cycle) {
	up := slices.Repeat([]bool{true}, len(system.Parts))
	worked := system.Works(up)
	for _, t := range c.Transitions {
		up[t.Part] = t.Up
		works := system.Works(up)
		if worked && !works {
			s.begunBy[t.Part].Add(c.LogWeight)
		}
		worked = works
	}
}

func (s *availabilitySimulation) last() reliability.Estimate { return s.steps[len(s.steps)-1].e }

func (s *availabilitySimulation) measure(name, unit string, e reliability.Estimate, exact float64) {
	s.measures = append(s.measures, result.Measure{Name: name, Unit: unit, Value: e.Value, Low: e.Low, High: e.High, N: e.N, Expected: exact})
}

// addSimulation adds the simulated values and their verdicts to the report.
func (r *Report) addSimulation() {
	for _, m := range r.simulation.measures {
		r.Measures = append(r.Measures, result.SummaryOf(m))
		v := result.VerdictBy(m.Name+" agrees with the exact value", result.Agree(m) == result.Agrees, "%s: %s within %s .. %s by %d %s", r.simulation.method,
			result.Decimals(m.Expected), result.Decimals(m.Low), result.Decimals(m.High), m.N, r.simulation.unit)
		if result.Agree(m) == result.Unknown {
			v.Verdict = sim.Undecided
			v.Detail = r.simulation.method
		}
		r.Verdicts = append(r.Verdicts, result.SummaryVerdict{Name: v.Name, Verdict: v.Verdict.String(), Detail: v.Detail})
	}
}

// Simulated returns the simulated values and a description of the method, or nil if nothing was simulated.
func (r *Report) Simulated() (measures []result.Measure, method string) {
	if r.simulation == nil {
		return nil, ""
	}
	return r.simulation.measures, r.simulation.method
}
