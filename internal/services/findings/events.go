package findings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/services/model"
	"lightcone/internal/stats"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// event is one entry in a run's sequence of events.
type event struct {
	at      sim.Time // for an event inferred from a time window, the end of that window
	service int
	text    string
	marked  bool // the time is exact
	repeats bool // the text counts later events of the same kind
}

// maxEvents is the maximum number of entries in the report's sequence of events.
const maxEvents = 12

// events returns the first faults and the first occurrence of each symptom. Within a time window, callees come before
// their callers.
func (c *analysis) events() []event {
	var list []event
	for _, s := range slices.Backward(c.order) {
		first := func(symptom func(int, *period) string) []event {
			return c.first(s, func(p *period, _ int) string { return symptom(s, p) })
		}
		list = slices.Concat(list, first(c.crowded), c.beforeBreaker(first(c.failing)), first(c.retried))
	}
	byTime := func(a, b event) int { return cmp.Compare(a.at, b.at) }
	slices.SortStableFunc(list, byTime)
	if c.hasRecoveryTime() && !c.faultLasts() && !c.loadVaries(c.lastFault()) { // symptoms after the recovery are noise
		if after, recovered := c.recovery(); recovered {
			until := c.moments[min(over(c.moments, c.lastFault().Add(after)), len(c.moments)-1)].To
			list = slices.DeleteFunc(list, func(e event) bool { return e.at > until })
		}
	}
	marks := c.marked()
	var users, peak []event
	if len(list)+len(c.faults) > 0 {
		peak = c.loadPeak()
		for _, a := range []degradation{slowing, degrading, failing} {
			symptom := func(p *period, i int) string { return when(c.shows(p, c.inFlight[i], a), string(a)) }
			users = append(users, c.first(services.TheUsers, symptom)...)
		}
	}
	list = slices.Concat(peak, list[:min(len(list), maxEvents-len(peak)-len(marks)-len(users))], users, marks)
	slices.SortStableFunc(list, byTime)
	return list
}

// loadPeak returns an event for the first time window with the highest load, if a load curve rises during the run.
func (c *analysis) loadPeak() []event {
	if !c.loadVaries(0) {
		return nil
	}
	offered := func(i int) float64 { return c.offered(c.moments[i].From, c.moments[i].To) }
	i, most := greatest(len(c.moments), offered)
	if i <= 0 || most < 1.1*offered(0) {
		return nil
	}
	return []event{{at: c.moments[i].From, service: services.TheUsers, text: "the load rises to " + number(most) + " requests/s"}}
}

// beforeBreaker keeps the timeline in causal order. If call failures and the breaker that they opened fall in the same time
// window, it dates the failures back to when the breaker opened.
func (c *analysis) beforeBreaker(failures []event) []event {
	for i, e := range failures {
		from := c.moments[over(c.moments, e.at)-1].From
		for _, m := range c.Marks {
			if m.Kind == services.BreakerOpens && m.Service == e.service && m.Time > from {
				failures[i].at = min(failures[i].at, m.Time)
			}
		}
	}
	return failures
}

// first returns an event for the first time window that shows a symptom, if there is one. To rule out noise, the symptom
// must still show when that window is combined with the next two. In a run with a steady load and no faults, the window is
// combined with all later ones instead.
func (c *analysis) first(service int, symptom func(p *period, moment int) string) []event {
	if len(c.faults) == 0 && c.batches != nil {
		return nil
	}
	for i := c.calm; i < len(c.moments); i++ {
		text, next := symptom(&c.moments[i], i), c.moments[i:]
		if text == "" {
			continue
		}
		if len(next) < 3 && (len(c.faults) == 0 || c.lastFault() < c.moments[max(0, i-3)].From) {
			break // too little of the run is left to confirm it
		}
		if len(c.faults) > 0 || c.loadVaries(0) {
			next = next[:min(len(next), 3)]
		}
		if longer := c.sum(next); symptom(&longer, i) != "" {
			return []event{{at: c.moments[i].To, service: service, text: text}}
		}
	}
	return nil
}

// marked returns up to five events from the run's recorded marks, such as a fault beginning or a breaker opening: the
// first of each kind at each service. It skips autoscaling before the first fault, which is routine.
func (r *run) marked() (list []event) {
	told := map[[2]int]bool{}
	for i, m := range r.Marks {
		key := [2]int{int(m.Kind), m.Service}
		routine := m.Kind == services.Scaled && len(r.faults) > 0 && m.Time < r.faults[0].Time
		if told[key] || m.Spare || routine || len(list) == 5 {
			continue
		}
		var simultaneous, later int
		covered := map[int]bool{} // the services for which this event stands
		for _, other := range r.Marks[i:] {
			switch {
			case other.Kind != m.Kind || other.Spare:
			case other.Time == m.Time:
				simultaneous++
				covered[other.Service] = true
				told[[2]int{int(m.Kind), other.Service}] = true
			case covered[other.Service]:
				later++
			}
		}
		repeats := r.repeats(m.Kind, later)
		var notes []string
		if simultaneous > 1 {
			notes = append(notes, fmt.Sprintf("and %d more", simultaneous-1))
		}
		if repeats != "" {
			notes = append(notes, repeats)
		}
		text := oneLine(m.Text) + when(notes != nil, " ("+strings.Join(notes, ", with ")+")")
		list = append(list, event{at: m.Time, service: m.Service, text: text, marked: true, repeats: repeats != ""})
	}
	return list
}

// repeats says how often a remedy acted again. It returns "" for faults, which the sequence counts as a whole, and for
// marks that only undo another one.
func (r *run) repeats(kind services.MarkKind, later int) string {
	var noun string
	switch kind {
	case services.BreakerOpens:
		noun = "opening"
	case services.TakenOut:
		noun = "ejection"
	case services.Scaled:
		noun = "resize"
	}
	if noun == "" || later == 0 {
		return ""
	}
	recorded := 0
	for _, m := range r.Marks {
		if m.Kind == kind {
			recorded++
		}
	}
	return when(recorded >= maxMarks, "at least ") + prose.Count(later, "more "+noun) + " later"
}

func (c *analysis) crowded(s int, p *period) string {
	now, usual := &p.Services[s], &c.usual.Services[s]
	full := per(now.Busy, now.Capacity) >= stats.Saturated
	refuses := exceeds(refused(now), now.Ended.All(), per(refused(usual), usual.Ended.All()))
	if !refuses && !c.piled(p, s) && (!full || c.calm > 0 && per(usual.Busy, usual.Capacity) > 0.75 || c.total.Services[s].Arrived < enough) {
		return ""
	}
	text := "requests pile up at " + c.name(s)
	switch {
	case c.System.Services[s].Messages != nil:
		return "messages pile up in " + c.name(s)
	case refuses && 2*now.Limited > refused(now):
		return c.name(s) + " reaches its rate limit"
	case full || refuses:
		text = c.name(s) + " runs out of workers"
	}
	other := c.culprit(s, p)
	return text + when(other != s, " (waiting for "+c.name(other)+")")
}

// failing describes a service's own errors, excluding those that it merely propagates.
func (c *analysis) failing(s int, p *period) string {
	own := func(p *period) (int, int) {
		tried := along(p, c.in[s]).Tried
		return max(0, errorsOf(&tried)-p.Services[s].Ended[services.CallFailed]), tried.All()
	}
	if k, n := own(p); !exceeds(k, n, max(per(own(&c.usual)), errorRate(&c.System.Services[s]))) {
		return ""
	}
	tried := along(p, c.in[s]).Tried
	if commonest(&tried) == services.TimedOut {
		return "calls to " + c.name(s) + " time out"
	}
	return fmt.Sprintf("calls to %s fail (%v)", c.name(s), commonest(&tried))
}

func (c *analysis) retried(s int, p *period) string {
	now, usual := along(p, c.in[s]), along(&c.usual, c.in[s])
	return when(exceeds(now.Retries, now.Attempts, per(usual.Retries, usual.Attempts)+0.1), "retries add to the load on "+c.name(s))
}

func (r *run) timeOf(e event) string {
	if e.marked {
		return "at " + r.clock(e.at)
	}
	return "by " + r.clock(e.at)
}

func (c *analysis) sequence() string {
	events := c.events()
	var steps, together []string
	for i, e := range events {
		together = append(together, e.text)
		if i+1 == len(events) || c.timeOf(events[i+1]) != c.timeOf(e) {
			steps, together = append(steps, c.timeOf(e)+" "+prose.And(together)), nil
		}
	}
	count := when(c.Faults > 1, fmt.Sprintf(" (%d faults; only the first event of each kind is listed)", c.Faults))
	informative := len(events) > 1 || len(events) == 1 && (!events[0].marked || events[0].repeats)
	return when(informative, "Sequence of events"+count+": "+strings.Join(steps, "; ")+".")
}
