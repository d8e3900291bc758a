package blocks

import (
	"fmt"
	"math"
	"slices"

	"lightcone/experiments/availability"
	"lightcone/experiments/document"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/text/readable"
	"lightcone/models/reliability"
	"lightcone/sim/amount"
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

// value returns the figure that the goal's bound applies to, or NaN if it is unknown.
func (g Goal) value(r *availability.Report) float64 {
	r = withCrews(r)
	of := figures[g.quantity.ID]
	switch {
	case g.quantity.ID == metrics.YearlyDowntimeID && r.Unrepaired && r.Estimated:
		return math.NaN()
	case g.quantity.ID == metrics.YearlyDowntimeID && r.Unrepaired: // that of the first year
		return r.DowntimeYear / reliability.Year
	case of == nil:
		return r.Unavailability
	case of(r) != nil:
		return *of(r)
	case r.NeverFails() && (g.quantity.ID == metrics.FirstFailureID || g.quantity.ID == metrics.MeanUpTimeID):
		return math.Inf(1)
	}
	return math.NaN()
}

// judge returns the finding of the goal for one diagram.
func (g Goal) judge(r *availability.Report) goal.Finding {
	value := g.value(r)
	f := goal.Finding{Judgment: g.bound.Judge(value, value), Value: g.format(value), Distance: g.bound.Distance(value)}
	f.Subject = g.quantity.Words
	switch {
	case math.IsNaN(value):
		f.Why = "it needs an exact solution, with mttf= and mttr= for every component"
	case r.Estimated:
		simulated, _ := r.Simulated()
		f.Judgment = g.bound.Judge(simulated[0].Low, simulated[0].High)
		f.Value += bySimulation
	case g.quantity.ID == metrics.FirstFailureID && !r.FirstExact:
		f.Value = "about " + f.Value
	case g.limitsUnavailability() && g.bound.Upper && len(r.Parts) > 0:
		g.blame(r, &f)
	}
	return f
}

// blame adds the component that stands in the way of a limit on the unavailability.
func (g Goal) blame(r *availability.Report, f *goal.Finding) {
	weakest := r.Parts[0]
	reached := goal.Bound{Limit: g.bound.Limit}
	usesBudget := weakest.SinglePoint && reached.Judge(weakest.Unavailability, weakest.Unavailability) == goal.Met
	othersAdd := slices.ContainsFunc(r.Parts[1:], func(p availability.Part) bool { return p.Birnbaum > 0 && p.Unavailability > 0 })
	if !usesBudget || !othersAdd || !r.Monotone || r.Unrepaired {
		if f.Judgment != goal.Met {
			f.Why = "the weakest component is " + weakest.Name
		}
		return
	}
	// The others may add less than a float64 can hold, but they add something.
	f.Judgment = goal.Missed
	f.Why = fmt.Sprintf("%s alone, at %s, uses the whole budget, so no change to the rest can reach the goal",
		weakest.Name, Percent(weakest.Unavailability))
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
	case g.quantity.ID == metrics.ByTimeID:
		return Percent(value, limit)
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
