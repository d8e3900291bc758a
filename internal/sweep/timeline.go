package sweep

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/draw/zoom"
	"lightcone/internal/text/faultwords"
	"lightcone/internal/text/prose"
	"lightcone/sim"
	"lightcone/sim/check"
)

// timeline is the course of one run of a service, for the plot of a comparison. Times are in seconds.
type timeline struct {
	From    float64      `json:"from"` // when the measurement of availability began
	To      float64      `json:"to"`
	Outages [][2]float64 `json:"outages,omitempty"`
	Open    bool         `json:"open,omitempty"` // the last outage had not ended by To
	Marks   []faultMark  `json:"marks,omitempty"`
	Slowest float64      `json:"slowest_response,omitempty"` // of the successful operations; 0 if there were none
}

// faultMark is the start or the end of a fault.
type faultMark struct {
	At     float64 `json:"at"`
	Name   string  `json:"name"` // such as "crash" or "restart"
	Repair bool    `json:"repair,omitempty"`
}

// maxSpans limits a record: a timeline ends where it would get more outages, and it leaves out further marks.
const maxSpans = 100

func seconds(t sim.Time) float64 { return t.Sub(0).Seconds() }

// timeAt is the inverse of seconds.
func timeAt(seconds float64) sim.Time { return sim.Time(seconds*1e9 + 0.5) }

// timelineOf returns the timeline of a run, or nil if it has no service.
func timelineOf(o *scenario.Outcome) *timeline {
	if o.Served == nil || o.Served.Length() <= 0 {
		return nil
	}
	end := o.Served.To
	if outages := o.Served.Outages; len(outages) > maxSpans {
		end = outages[maxSpans].From
	}
	t := &timeline{From: seconds(o.Served.From), To: seconds(end), Marks: marksOf(o, o.Served.From, end)}
	for i := range o.Served.Outages {
		if outage := &o.Served.Outages[i]; outage.From < end {
			t.Outages = append(t.Outages, [2]float64{seconds(outage.From), seconds(min(outage.To, end))})
			t.Open = outage.Open || outage.To > end
		}
	}
	for i := range o.History {
		if op := &o.History[i]; op.Outcome == check.OK {
			t.Slowest = max(t.Slowest, op.Return.Sub(op.Invoke).Seconds())
		}
	}
	return t
}

// marksOf returns the first faults and repairs of a run before its end. The limit on their number spares those up to from.
func marksOf(o *scenario.Outcome, from, end sim.Time) (marks []faultMark) {
	for _, f := range o.Plan.RealFaults() {
		if f.Time >= end || len(marks) >= maxSpans && f.Time > from {
			break
		}
		if mark := markOfFault(f); !faultwords.Announces(f.Action) && !slices.Contains(marks, mark) {
			marks = append(marks, mark)
		}
	}
	return marks
}

func markOfFault(f sim.At) faultMark {
	mark := faultMark{At: seconds(f.Time), Repair: true}
	switch f.Action.(type) {
	case sim.Recover:
		mark.Name = "restart"
	case sim.Resume:
		mark.Name = "resume"
	case sim.Heal:
		mark.Name = "heal"
	default:
		mark.Name, _ = sim.Classify(f.Action)
		mark.Repair = false
	}
	return mark
}

func spanOf(outage [2]float64) zoom.Span {
	return zoom.Span{From: timeAt(outage[0]), To: timeAt(outage[1])}
}

// withCause extends an outage back to the fault before it, if that is close enough to share a plot with it.
func (t *timeline) withCause(outage zoom.Span) zoom.Span {
	const furthest = 5 // times the outage's length
	for _, mark := range slices.Backward(t.Marks) {
		if at := timeAt(mark.At); at <= outage.From && (outage.From-at)/furthest <= outage.Length() {
			outage.From = at
			break
		}
	}
	return outage
}

// caseFaults names the faults of a comparison's cases, in the words of their scenarios. It returns "" if there are none.
// differ is true if the setup lines, which say only what all cases share, lack them.
func (w *Swept) caseFaults() (text string, differ bool) {
	var faults []string
	cases := map[string][]string{}
	for point, setup := range w.Sweep.setups() { // with one factor, that is one for each point
		for _, fact := range setup {
			if fact.Topic != "faults" {
				continue
			}
			if cases[fact.Text] == nil {
				faults = append(faults, fact.Text)
			}
			cases[fact.Text] = append(cases[fact.Text], w.caseName(point))
		}
	}
	if len(faults) < 2 {
		return strings.Join(faults, ""), false
	}
	faults = slices.DeleteFunc(faults, func(fault string) bool { return fault == "" })
	named := prose.Strings(faults, func(fault string) string {
		return fmt.Sprintf("%s (%s)", strings.ReplaceAll(fault, "; ", " and "), prose.And(cases[fault]))
	})
	return strings.Join(named, "; "), true
}
