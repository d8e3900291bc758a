package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/readable"
	"lightcone/models/fault"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/brief"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// Overview is the short answer of a run, with which its output and its report begin.
type Overview struct {
	Setup    []string          // what was simulated, in a line or two
	Requests [][]string        // the results of clients.requests, with a row of headings; nil if there are none
	Metrics  []result.Measure  // the few that matter most, the most important first
	Details  map[string]string // by metric: a few words that belong with its value, such as the outages
}

// Overview returns the short answer of the run.
func (o *Outcome) Overview() Overview {
	v := Overview{
		Setup:    SetupLines(o.Plan.Scenario.setupOf(o.Plan)),
		Requests: o.listedResults(),
		Metrics:  o.leadingMetrics(),
		Details:  map[string]string{},
	}
	if o.Served != nil {
		v.Details[result.ByTimeName] = cmp.Or(o.undeclaredWait(), outagesText(o.Served))
	}
	if o.risk.IsExact {
		v.Details[result.ByTimeName] = "in the long run; this run had " + outagesText(o.Served)
	}
	v.Details[meter.ReadsName] = o.duringFaults(false)
	v.Details[meter.WritesName] = o.duringFaults(true)
	if c := o.Plan.Scenario.Clients; c != nil && c.Workload.Loop == "none" { // statistics say less than the few results
		v.Metrics = slices.DeleteFunc(v.Metrics, func(m result.Measure) bool {
			return m.Name != result.ByTimeName && slices.Contains(result.ClientsSee, m.Name)
		})
	}
	if o.Silent() { // any success came after the end of the run
		v.Metrics = slices.DeleteFunc(v.Metrics, func(m result.Measure) bool {
			return (m.Name == meter.ReadsName || m.Name == meter.WritesName) && m.Value > 0
		})
	}
	o.showAsDowntime(&v)
	return v
}

// showAsDowntime replaces the availability by its complement if other metrics of the overview are downtimes. One column
// would otherwise mix the two.
func (o *Outcome) showAsDowntime(v *Overview) {
	const down = "of the time down"
	up := slices.IndexFunc(v.Metrics, func(m result.Measure) bool { return m.Name == result.ByTimeName })
	complement := slices.IndexFunc(o.Measures, func(m result.Measure) bool { return m.Name == metrics.Unavailability })
	if up < 0 || complement < 0 || !slices.ContainsFunc(v.Metrics, func(m result.Measure) bool { return m.Unit == down }) {
		return
	}
	m := o.reported()[complement]
	m.Unit = down
	m.Expected = 1 - v.Metrics[up].Expected
	v.Details[m.Name] = v.Details[result.ByTimeName]
	v.Metrics[up] = m
	isRepeat := func(other result.Measure) bool { return other.Name == m.Name && other.Unit != down }
	v.Metrics = slices.DeleteFunc(v.Metrics, isRepeat)
}

// Consistency returns the checks of the clients' history that passed.
func (o *Outcome) Consistency() (names []string) {
	for _, v := range o.Verdicts {
		if v.Verdict == sim.Pass && len(o.History) > 0 && isHistoryCheck(v.Name) {
			names = append(names, v.Name)
		}
	}
	return names
}

// undeclaredWait describes the longest wait for a write after the first fault, if "no outage" would mislead, and otherwise
// returns "". A store that declares no service has no outage for a failover that its clients wait out.
func (o *Outcome) undeclaredWait() string {
	p := o.Plan
	if o.outages.IsDeclared || len(o.Served.Outages) > 0 || len(p.Faults) == 0 || !p.Scenario.seesStalls() {
		return ""
	}
	wait := o.outages.LongestWait(p.Faults[0].Time, nil)
	if wait == 0 {
		return ""
	}
	return "writes waited up to " + runreport.Brief(wait)
}

func outagesText(r *measure.Report) string {
	if len(r.Outages) == 0 {
		return "no outage"
	}
	longest := r.Intervals().Longest()
	length := runreport.Brief(longest.Duration)
	if longest.AtLeast {
		length = "at least " + length
	}
	if len(r.Outages) > 1 {
		return fmt.Sprintf("%s, the longest %s", prose.Count(len(r.Outages), "outage"), length)
	}
	return fmt.Sprintf("1 outage of %s, from %s", length, runreport.Brief(time.Duration(r.Outages[0].From)))
}

// duringFaults returns the share of the reads or writes that succeeded, of those that began and ended while a fault was
// active. It returns "" if there are none, or if all operations of that kind succeeded anyway.
func (o *Outcome) duringFaults(writes bool) string {
	if len(o.waits) == 0 || o.Plan.Scenario.system != nil {
		return ""
	}
	faulty := fault.Excused(o.Plan.Happened(), o.Plan.Config.Nodes, 0, o.Result.Now)
	var all, succeeded float64
	anyFailed := false
	for i, w := range o.waits {
		op := &o.History[i]
		if op.Op.Kind.Writes() != writes || w.UnderWay || w.Until > o.Result.Now {
			continue
		}
		anyFailed = anyFailed || op.Outcome != check.OK
		if faulty.Contains(w.From) && faulty.Contains(w.Until) {
			all++
			if op.Outcome == check.OK {
				succeeded++
			}
		}
	}
	if all == 0 || !anyFailed {
		return ""
	}
	percent := 100 * succeeded / all
	return readable.Fixed(percent, readable.SharePlaces(percent, 100, 0)) + " % during the faults"
}

// listedResults returns a row for each of the first requests of clients.requests.
func (o *Outcome) listedResults() [][]string {
	const maxListed = 20
	if len(o.listed) == 0 {
		return nil
	}
	rows := [][]string{{"at", "request", "result"}}
	for _, i := range o.listed[:min(len(o.listed), maxListed)] {
		op := &o.History[i]
		outcome := "no response"
		switch op.Outcome {
		case check.OK:
			outcome = fmt.Sprintf("succeeded after %v", brief.Time(op.Return.Sub(op.Invoke)))
		case check.Failed:
			outcome = "failed"
		}
		rows = append(rows, []string{brief.Time(op.Invoke).String(), op.Label(), outcome})
	}
	if more := len(o.listed) - maxListed; more > 0 {
		rows = append(rows, []string{"", fmt.Sprintf("and %d more", more), ""})
	}
	return rows
}

// scriptWatch records when the requests of clients.requests were sent.
type scriptWatch struct {
	times  []sim.Time
	client sim.NodeID
}

func (*scriptWatch) Wants(k sim.Kind) bool { return k == sim.Timeout }

func (w *scriptWatch) Observe(e *sim.Event) {
	if _, ok := e.Value.(kv.ScriptTimer); ok {
		w.times = append(w.times, e.Time)
		w.client = e.Node
	}
}

// in returns the indexes of the requests in the history of a world with the given number of nodes.
func (w *scriptWatch) in(h check.History, nodes int) (indexes []int) {
	next := 0
	for i := range h {
		if next < len(w.times) && h[i].Invoke == w.times[next] && sim.NodeID(h[i].Client%nodes) == w.client {
			indexes = append(indexes, i)
			next++
		}
	}
	return indexes
}
