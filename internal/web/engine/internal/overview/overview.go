// Package overview summarizes a whole run for the web page: when the system was available, how wrong the clocks were, and
// how message delays compare with the timing model. The scenario's content decides which of these views a run has.
package overview

import (
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/sim"
)

// Overview holds the views of a run. A view is nil if it does not apply to the scenario.
type Overview struct {
	End          sim.Time
	Availability *Availability
	Clocks       *Clocks
	Timing       *Timing
}

// Headline returns the findings of the views that the page shows above the diagram.
func (v *Overview) Headline() string {
	var findings []string
	if v.Availability != nil {
		findings = append(findings, v.Availability.Says)
	}
	if v.Clocks != nil && !v.Clocks.Incidental {
		findings = append(findings, v.Clocks.Says)
	}
	if v.Timing != nil {
		findings = append(findings, v.Timing.Says)
	}
	return strings.Join(findings, " ")
}

// GST returns the time from which a partially synchronous network is timely, or 0.
func (v *Overview) GST() sim.Time {
	if v.Timing == nil {
		return 0
	}
	return v.Timing.GST
}

// Focus is a moment that illustrates a view, and the period to draw around it.
type Focus struct{ From, At, To sim.Time }

// Focus returns the longest outage of a block diagram, the first round of the Berkeley algorithm, the time at which the skew reached its
// limit, or the most misordered message.
func (v *Overview) Focus() (f Focus, ok bool) {
	const context = 8 // how much to show on each side, in lengths of the outage or of the message's delay
	var length sim.Time
	switch {
	case v.Availability != nil && v.Availability.Works != "" && v.Availability.Longest != nil:
		outage := v.Availability.Longest
		length = outage.To - outage.From
		f.At = outage.From + length/2
	case v.Clocks != nil && !v.Clocks.Incidental && v.Clocks.adjustedAt > 0 && v.Clocks.limitAt == 0:
		return Focus{At: v.Clocks.adjustedAt, To: v.Clocks.adjustedAt + v.Clocks.adjustedAt/3}, true
	case v.Clocks != nil && v.Clocks.limitAt > 0:
		return Focus{At: v.Clocks.limitAt, To: v.End}, true
	case v.Clocks != nil && !v.Clocks.Incidental && v.Clocks.Worst != nil:
		length = v.Clocks.Worst.Arrived - v.Clocks.Worst.Sent
		f.At = v.Clocks.Worst.Arrived
	default:
		return f, false
	}
	margin := context * min(length, v.End/context)
	f.From = max(f.At-margin, 0)
	f.To = f.At + min(margin, v.End-f.At)
	return f, true
}

// Recorder collects an Overview during a run. It does not change the run.
type Recorder struct {
	clocks *clockRecorder  // nil if all clocks are perfect
	timing *timingRecorder // nil without a timing model
}

// Attach adds a Recorder's observers to a plan.
func Attach(p *scenario.Plan) *Recorder {
	r := &Recorder{}
	if p.Scenario.System() != nil {
		return r // a system of services has its own view
	}
	if hasClockErrors(p) {
		r.clocks = &clockRecorder{warmUp: sim.Time(p.Scenario.WarmUp), inFlight: map[uint64]Message{}}
		p.Config.Observers = append(slices.Clip(p.Config.Observers), r.clocks)
	}
	if claim, ok := claimOf(p.Config.Network); ok {
		r.timing = newTimingRecorder(claim, ConditionsOf(p.Scenario).Bound)
		p.Config.Observers = append(slices.Clip(p.Config.Observers), r.timing)
	}
	return r
}

// Finish returns the overview of the finished run.
func (r *Recorder) Finish(o *scenario.Outcome) *Overview {
	v := &Overview{End: o.Result.Now}
	if o.Plan.Scenario.Availability != nil && o.Served != nil && o.Served.Length() > 0 && o.Plan.Scenario.System() == nil {
		v.Availability = availabilityOf(o)
	}
	if r.timing != nil {
		v.Timing = r.timing.finish(v.End)
		if lacksAdversary(o.Plan.Scenario.Network) {
			v.Timing.Says += " The asynchronous model had no effect, since it adds delays only with held, starved or reversed."
		}
	}
	if r.clocks != nil {
		v.Clocks = r.clocks.finish(o)
	}
	return v
}
