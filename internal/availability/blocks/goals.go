package blocks

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/availability"
	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
	"lightcone/internal/text/readable"
	"lightcone/internal/text/spell"
	"lightcone/models/reliability"
)

// figures has the quantities that do not follow from the unavailability. A function returns nil if its figure is unknown.
var figures = map[string]func(*availability.Report) *float64{
	metrics.FailuresID:     func(r *availability.Report) *float64 { return r.FailuresYear },
	metrics.MeanUpTimeID:   func(r *availability.Report) *float64 { return r.MUT },
	metrics.MeanDownTimeID: func(r *availability.Report) *float64 { return r.MDT },
	metrics.FirstFailureID: func(r *availability.Report) *float64 { return r.FirstFailure },
}

// Goal is a bound on a figure of a diagram.
type Goal struct {
	goal.Goal
	quantity metrics.Quantity
	bound    goal.Bound // see [metrics.Quantity.Bound]
}

// ParseGoal reads the argument of --goal.
func ParseGoal(text string) (Goal, error) {
	written, err := metrics.ParseGoal(text)
	if err != nil {
		return Goal{}, fmt.Errorf("lightcone: %w", err)
	}
	q, _, ok := metrics.Resolve(written.Metric)
	if !ok {
		return Goal{}, fmt.Errorf("lightcone: --goal %q has the metric %q, want %s",
			text, written.Metric, document.OneOf(written.Metric, metrics.NamesIn(metrics.InAvailability)))
	}
	if !q.IsIn(metrics.InAvailability) {
		return Goal{}, fmt.Errorf("lightcone: --goal is %q, want %s", text, q.Elsewhere())
	}
	isTime := q.Unit == "h" || q.ID == metrics.YearlyDowntimeID
	if _, err := amount.Number(written.Value); err == nil && isTime { // the output shows times in any unit
		return Goal{}, fmt.Errorf("lightcone: --goal %q has a time without a unit, want one such as %sh", text, written.Value)
	}
	b, err := q.Bound(written)
	if err != nil {
		return Goal{}, fmt.Errorf("lightcone: %w", err)
	}
	return Goal{Goal: written, quantity: q, bound: b}, nil
}

func (g Goal) limitsUnavailability() bool { return g.quantity.FollowsFromUnavailability() }

// Limits returns the unavailabilities that some goals allow.
func Limits(goals []Goal) (limits []float64) {
	for _, g := range goals {
		if g.limitsUnavailability() {
			limits = append(limits, g.bound.Limit)
		}
	}
	return limits
}

// withCrews returns a report whose main figures are those with the shared repair crews, if it has any.
func withCrews(r *availability.Report) *availability.Report {
	if r.Crews == nil {
		return r
	}
	shared := *r
	shared.Unavailability = r.Crews.Unavailability
	shared.DowntimeYear = reliability.Downtime(r.Crews.Unavailability, reliability.Year)
	shared.MUT = r.Crews.MUT
	shared.MDT = r.Crews.MDT
	shared.FirstFailure = nil
	shared.FailuresYear = nil
	if r.Crews.Frequency != nil {
		shared.FailuresYear = new(*r.Crews.Frequency * reliability.Year)
	}
	return &shared
}

// timeDown returns the share of the time that the system is down, or NaN if it is unknown. If some components are never
// repaired, that is the average over the mission.
func (p Point) timeDown() float64 {
	r := withCrews(p.Report)
	switch {
	case p.TimedTree || r.Unrepaired && r.Mission == nil:
		return math.NaN()
	case r.Unrepaired:
		return r.Mission.Downtime / r.Mission.Hours
	}
	return r.Unavailability
}

// value returns the figure that the goal's bound applies to, or NaN if it is unknown.
func (g Goal) value(p Point) float64 {
	r := withCrews(p.Report)
	of := figures[g.quantity.ID]
	switch {
	case g.limitsReliability():
		failed, _, _ := r.Unreliability()
		return failed
	case g.boundsTopEvent(p):
		return r.Unavailability
	case r.Unrepaired && g.quantity.ID == metrics.YearlyDowntimeID: // every year has more than the one before
		return math.NaN()
	case of == nil:
		return p.timeDown()
	case r.NeverFails() && (g.quantity.ID == metrics.FirstFailureID || g.quantity.ID == metrics.MeanUpTimeID):
		return math.Inf(1)
	case r.Unrepaired && g.quantity.ID != metrics.FirstFailureID && !r.NeverFails(): // there is no steady state
		return math.NaN()
	case of(r) != nil:
		return *of(r)
	}
	return math.NaN()
}

// boundsTopEvent reports whether the goal applies to the probability of a fault tree's top event.
func (g Goal) boundsTopEvent(p Point) bool {
	return p.Report.Tree != nil && g.limitsUnavailability() && g.quantity.ID != metrics.YearlyDowntimeID
}

// check returns the finding of the goal for one diagram.
func (g Goal) check(p Point) goal.Finding {
	r := p.Report
	value := g.value(p)
	f := goal.Finding{Judgment: g.bound.Judge(value, value), Value: g.format(value), Distance: g.bound.Distance(value)}
	f.Subject = g.quantity.Words
	if g.boundsTopEvent(p) && g.quantity.ID == metrics.ByTimeID {
		f.Subject = "the probability of not " + r.Tree.Top
	}
	switch {
	case len(r.Unused) > 0: // the user may mean another system
		f.Judgment = goal.Undecided
		f.Why = Unused(r)
	case g.limitsReliability():
		g.checkReliability(p, &f)
	case r.Estimated && r.Unrepaired && r.Monotone && g.limitsUnavailability() && g.quantity.ID != metrics.YearlyDowntimeID:
		// Only the end of the mission was simulated. A monotone system is never more likely to be down than then.
		simulated, _ := r.Simulated()
		worst := simulated[0].High
		f.Judgment = g.bound.Judge(0, worst)
		f.Value = "no worse than " + g.format(worst) + bySimulation
		f.Distance = g.bound.Distance(worst)
		f.Why = "only the end of the mission was simulated"
	case math.IsNaN(value):
		f.Why = g.whyUnknown(p)
	case r.Estimated:
		simulated, _ := r.Simulated()
		f.Judgment = g.bound.Judge(simulated[0].Low, simulated[0].High)
		f.Value += bySimulation
	case g.quantity.ID == metrics.FirstFailureID && r.FirstLow != nil:
		f.Judgment = g.bound.Judge(firstFailureBounds(r))
		f.Value = fmt.Sprintf("about %s (%s)", f.Value, FirstFailureBounds(r, g.format))
		if f.Judgment == goal.Undecided {
			f.Why = "the system is too large for an exact value"
		}
	case g.limitsUnavailability() && g.bound.Upper && len(r.Parts) > 0:
		g.blame(r, &f)
	}
	return f
}

// Unused names the definitions that a diagram's system does not use.
func Unused(r *availability.Report) string {
	return "defined and not used: " + spell.Shorten(strings.Join(r.Unused, ", "), 100, "...")
}

const notWithCrews = "it is not computed with --crews"

// whyUnknown says why a point has no value for the goal.
func (g Goal) whyUnknown(p Point) string {
	switch {
	case p.TimedTree:
		return "the fault tree gives only a probability at the end of the mission"
	case p.Report.Unrepaired && g.quantity.ID == metrics.YearlyDowntimeID:
		return "a system without repair has no yearly downtime; bound the availability over the mission instead"
	case p.Report.Crews != nil && g.quantity.ID == metrics.FirstFailureID:
		return notWithCrews
	}
	return "it needs an exact solution, with mttf= and mttr= for every component"
}

// firstFailureBounds returns the bounds on an approximate mean time to the first failure.
func firstFailureBounds(r *availability.Report) (low, high float64) {
	if r.FirstHigh == nil {
		return *r.FirstLow, math.Inf(1)
	}
	return *r.FirstLow, *r.FirstHigh
}

// FirstFailureBounds describes the bounds on an approximate mean time to the first failure.
func FirstFailureBounds(r *availability.Report, format func(hours float64) string) string {
	low, high := firstFailureBounds(r)
	if math.IsInf(high, 1) {
		return "at least " + format(low)
	}
	return "between " + format(low) + " and " + format(high)
}

// blame adds the component that stands in the way of a limit on the unavailability.
func (g Goal) blame(r *availability.Report, f *goal.Finding) {
	weakest := r.Parts[0]
	reached := goal.Bound{Limit: g.bound.Limit}
	usesBudget := weakest.SinglePoint && reached.Judge(weakest.Unavailability, weakest.Unavailability) == goal.Met
	othersAdd := slices.ContainsFunc(r.Parts[1:], func(p availability.Part) bool { return p.Birnbaum > 0 && p.Unavailability > 0 })
	if !usesBudget || !othersAdd || !r.Monotone || r.Unrepaired {
		if f.Judgment != goal.Met && !areAllAlike(r.Parts) {
			f.Why = "the weakest component is " + weakest.Name
		}
		return
	}
	// The others may add less than a float64 can hold, but they add something.
	f.Judgment = goal.Missed
	f.Why = fmt.Sprintf("%s alone, at %s, uses the whole budget, so no change to the rest can reach the goal",
		weakest.Name, PercentUp(weakest.Unavailability))
	if f.Value == g.format(g.bound.Limit) && g.bound.Limit > 0 {
		f.Value = "just short of " + f.Value
	}
}

// format writes a result of value with enough digits to tell it from the bound.
func (g Goal) format(value float64) string {
	limit := g.bound.Limit
	switch {
	case math.IsNaN(value):
		return "unknown"
	case g.quantity.ID == metrics.ByTimeID || g.limitsReliability():
		return PercentUp(value, limit)
	case g.quantity.ID == metrics.UnavailabilityID:
		return Apart(value, 6, limit)
	case g.quantity.ID == metrics.NinesID:
		return Apart(reliability.Nines(value), 4, reliability.Nines(limit))
	case g.quantity.ID == metrics.FailuresID:
		return Apart(value, 4, limit) + " a year"
	case g.quantity.ID == metrics.YearlyDowntimeID:
		return hoursApart(value*reliability.Year, limit*reliability.Year) + " a year"
	}
	return hoursApart(value, limit)
}

func hoursApart(hours, limit float64) string {
	if math.IsInf(hours, 1) {
		return "infinite"
	}
	unit, scale := unitFor(hours)
	return Apart(hours*scale, 3, limit*scale) + " " + unit
}

// unitFor returns a unit for some times in hours, and the factor that converts them.
func unitFor(hours ...float64) (unit string, scale float64) {
	const secondsPerHour = 3600
	var seconds []float64 // given hours, TimeUnit would keep 0.05 h
	for _, h := range hours {
		seconds = append(seconds, h*secondsPerHour)
	}
	unit, scale = readable.TimeUnit("s", seconds...)
	return unit, scale * secondsPerHour
}
