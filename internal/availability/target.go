package availability

import (
	"cmp"
	"errors"
	"fmt"

	"lightcone/internal/availability/renewal"
	"lightcone/internal/sweep/runs"
	"lightcone/models/dist"
	"lightcone/models/reliability"
	"lightcone/sim"
)

// Target is the probability of staying below an unavailability for a number of hours, starting with all components up.
// Times to failure and to repair are exponential. It is exact for one component (Takacs 1957), and otherwise simulated.
type Target struct {
	Unavailability float64 `json:"unavailability"`
	Hours          float64 `json:"hours"`
	Met            float64 `json:"probability"`
	Missed         float64 `json:"missed"` // 1 - Met, without loss of precision
	// MissedLow and MissedHigh are the 95 % confidence interval of Missed.
	MissedLow  float64 `json:"missed_low"`
	MissedHigh float64 `json:"missed_high"`
	Periods    int     `json:"periods"` // the number that were simulated; 0 if the result is exact
}

var errNoMeanTimes = errors.New("experiments: --target needs the system's mean up time and mean down time")

// The numbers of periods that are simulated for a target.
const (
	mostPeriods   = 100_000
	fewestPeriods = 20
)

// addTarget computes the probability of meeting the target. The result steady allows for the query's repair crews.
func (r *Report) addTarget(q Query, d *reliability.Diagram, steady reliability.Result) error {
	t := &Target{Unavailability: q.Target, Hours: cmp.Or(q.Mission, reliability.Month), Met: 1}
	r.Target = t
	alone := reliability.Alternating{MTTF: steady.MUT, MTTR: steady.MDT}
	const mostFailures = 1e7 // the time for the exact result grows with their square root
	switch {
	case steady.Unavailability == 0:
		return nil
	case r.Unrepaired:
		return fmt.Errorf("%w, but some components are never repaired; give each mttr=, "+
			"or use --goal 'availability_by_time>=...' for the average over the mission", errNoMeanTimes)
	case steady.Availability == 0:
		return fmt.Errorf("%w, but the system is never up; leave out --target", errNoMeanTimes)
	case alone.Validate() != nil:
		return fmt.Errorf("%w, got %v and %v hours; give each component mttf= and mttr=", errNoMeanTimes, steady.MUT, steady.MDT)
	case t.Hours/steady.MUT > mostFailures:
		return t.tooLong(t.Hours/steady.MUT, mostFailures)
	case len(d.Parts()) == 1 && r.Monotone:
		t.Met = alone.DowntimeWithin(t.allowedHours(), t.Hours)
		t.Missed = alone.DowntimeBeyond(t.allowedHours(), t.Hours)
		t.MissedLow, t.MissedHigh = t.Missed, t.Missed
		return nil
	}
	if err := t.simulate(q, d); err != nil {
		return err
	}
	if r.Monotone && q.Crews == 0 {
		t.limitMisses(steady)
	}
	return nil
}

func (t *Target) allowedHours() float64 { return t.Unavailability * t.Hours }

func (t *Target) tooLong(failures, most float64) error {
	return fmt.Errorf("experiments: --target: %s may have %.3g failures, want at most %.1g; use a shorter --mission", Lasting(t.Hours), failures, most)
}

// simulate counts the periods that miss the target. A system is not like one component with its mean up and down times:
// a rare long repair decides the answer, however many short ones there are.
func (t *Target) simulate(q Query, d *reliability.Diagram) error {
	// A component that is always up or always down cannot be simulated, but has a known state.
	var system renewal.System
	var changing []int
	up := make([]bool, len(d.Parts()))
	failures := 0.
	for i, p := range d.Parts() {
		up[i] = p.Q < 1
		if p.MTTF > 0 && p.MTTR > 0 {
			changing = append(changing, i)
			failures += t.Hours * p.Frequency()
			system.Parts = append(system.Parts, renewal.Part{Name: p.Name, Up: dist.Exponential{Mean: p.MTTF}, Down: dist.Exponential{Mean: p.MTTR}})
		}
	}
	system.Crews = q.Crews
	system.Works = func(states []bool) bool {
		for k, i := range changing {
			up[i] = states[k]
		}
		return d.Works(up)
	}

	// Each transition looks at every component, and has a fixed cost too. So has the start of a component.
	const fixedLooks = 50
	looksPerFailure := 2 * float64(len(up)+fixedLooks)
	looksAtStart := 2 * float64(fixedLooks*len(changing))
	t.Periods = int(min(mostPeriods, maxLooks/(looksAtStart+failures*looksPerFailure)))
	if t.Periods < fewestPeriods {
		return t.tooLong(failures, (maxLooks/fewestPeriods-looksAtStart)/looksPerFailure)
	}
	seeds := sim.NewRand(q.Seed, sim.ForStudy)
	missed := 0
	for range t.Periods {
		period, err := system.Run(renewal.Run{Seed: seeds.Uint64(), Horizon: t.Hours, Fresh: true})
		if err != nil {
			return fmt.Errorf("experiments: --target: %w", err)
		}
		if _, down := period.Time(); down > t.allowedHours() {
			missed++
		}
	}
	e := reliability.ClopperPearson(missed, t.Periods, runs.Confidence)
	t.Met = 1 - e.Value
	t.Missed = e.Value
	t.MissedLow = e.Low
	t.MissedHigh = e.High
	return nil
}

// limitMisses narrows the result of a system that fails too rarely for the simulation. A miss takes a failure. That
// is no more likely with all components up than at a random moment at which the system is up.
func (t *Target) limitMisses(steady reliability.Result) {
	t.MissedHigh = max(t.Missed, min(t.MissedHigh, t.Hours/steady.MUT))
}
