package deployment

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"sort"

	"lightcone/experiments/batch"
	"lightcone/internal/setup/failures"
	"lightcone/models/reliability"
)

// Downtime is how long a deployment is down in the long run. All times are in seconds a year.
type Downtime struct {
	// Total is the sum of the two parts. Its interval also reaches up by NotRun.
	Total        Estimate `json:"total"`
	Availability float64  `json:"availability"`
	// TooFewServers is the time in which the service stays down until a repair, and Failovers is the rest.
	TooFewServers Estimate `json:"too_few_servers"`
	Failovers     Estimate `json:"failovers"`
	// NotRun is the time in which three or more components are down. The service may be down for any part of it.
	NotRun float64 `json:"not_run"`
	// Formula is the exact downtime of the block diagram, which has no failovers. It is nil if the protocol has no diagram.
	Formula *float64 `json:"formula"`

	LongOutages float64        `json:"long_outages"` // the number a year that last until a repair
	Causes      []Contribution `json:"causes"`       // the largest first
	Doubled     Estimate       `json:"doubled"`      // Total if all failures are twice as frequent

	// Doubt says why the method does not suit these rates or this store, and is otherwise "". Sweep then answers the question.
	Doubt string `json:"doubt,omitempty"`
	Sweep string `json:"sweep,omitempty"`

	// LeftOut names causes of downtime that the scenario has and the method cannot include. The figures are then lower bounds.
	LeftOut []string `json:"left_out,omitempty"`

	diagram string
}

// Contribution is the downtime from one kind of failure.
type Contribution struct {
	Name    string  `json:"name"` // such as "site a", "a site and a server together" or "failovers"
	Seconds float64 `json:"seconds"`
}

// walks holds the steps of each run of each path.
type walks map[path][][]step

func (e *enumeration) decode(records batch.Records) (walks, error) {
	w := walks{}
	for i, p := range e.paths {
		w[p] = make([][]step, len(records[i]))
		for run, record := range records[i] {
			if err := json.Unmarshal(record, &w[p][run]); err != nil {
				return nil, fmt.Errorf("lightcone: the record of a run cannot be read: %w", err)
			}
		}
	}
	return w, nil
}

// A sum is the downtime by one round of runs.
type sum struct {
	tooFew, failovers float64
	longOutages       float64
	causes            map[string]float64 // of tooFew
}

const failoversName = "failovers"

// sumOf weights the steps of one round. Pairs have only one round, which all share.
func (e *enumeration) sumOf(c *chain, w walks, round int) sum {
	s := sum{causes: map[string]float64{}}
	for _, v := range c.visits() {
		runs := w[v.path]
		if v.path.length == 1 {
			runs = runs[round*len(e.starts):][:len(e.starts)]
		}
		for _, steps := range runs {
			weight := secondsPerYear / float64(len(runs))
			if !steps[v.step].StaysDown {
				s.failovers += weight * v.rate * steps[v.step].Outage
				continue
			}
			s.tooFew += weight * v.share
			s.causes[e.causeOf(v, w)] += weight * v.share
			if v.step == 0 || !steps[v.step-1].StaysDown {
				s.longOutages += weight * v.rate
			}
		}
	}
	return s
}

// causeOf names the failures of a step in which the service stays down. If one of two is always enough, it gets the blame.
func (e *enumeration) causeOf(v visit, w walks) string {
	var levels []string
	for _, i := range v.down {
		c := e.model.Components[i]
		survives := func(steps []step) bool { return !steps[0].StaysDown }
		if len(v.down) == 1 || !slices.ContainsFunc(w[single(setOf(c.Servers))], survives) {
			return c.Level + " " + c.Name
		}
		levels = append(levels, c.Level)
	}
	switch {
	case len(levels) == 0:
		return "no recovery"
	case levels[0] == levels[1]:
		return "two " + levels[0] + "s together"
	case levels[0] == failures.ServerLevel || levels[1] != failures.ServerLevel && levels[0] > levels[1]:
		slices.Reverse(levels)
	}
	return "a " + levels[0] + " and a " + levels[1] + " together"
}

// estimate returns the downtime if failures are some factor more frequent than given.
func (e *enumeration) estimate(w walks, factor float64) *Downtime {
	c := newChain(e.model.Components, factor)
	d := &Downtime{NotRun: c.threeOrMore() * secondsPerYear}
	var tooFew, failovers, totals []float64
	causes := map[string]float64{}
	for round := range e.rounds {
		s := e.sumOf(c, w, round)
		tooFew = append(tooFew, s.tooFew)
		failovers = append(failovers, s.failovers)
		totals = append(totals, s.tooFew+s.failovers)
		d.LongOutages += s.longOutages / float64(e.rounds)
		for name, seconds := range s.causes {
			causes[name] += seconds / float64(e.rounds)
		}
	}
	d.TooFewServers = *meanOf(tooFew)
	d.Failovers = *meanOf(failovers)
	d.Total = *meanOf(totals)
	d.Total.High += d.NotRun
	d.Availability = 1 - d.Total.Mean/secondsPerYear

	causes[failoversName] = d.Failovers.Mean
	for name, seconds := range causes {
		if seconds > 0 {
			d.Causes = append(d.Causes, Contribution{name, seconds})
		}
	}
	sort.Slice(d.Causes, func(i, j int) bool {
		a, b := d.Causes[i], d.Causes[j]
		return a.Seconds > b.Seconds || a.Seconds == b.Seconds && a.Name < b.Name
	})
	return d
}

// downtime returns the result from the records of the paths. sweepCommand sweeps the scenario, without overrides.
func (e *enumeration) downtime(records batch.Records, sweepCommand string) (*Downtime, error) {
	w, err := e.decode(records)
	if err != nil {
		return nil, err
	}
	d := e.estimate(w, 1)
	d.Doubled = e.estimate(w, 2).Total
	d.LeftOut = slices.Clone(e.model.LeftOut)
	if n := e.calm.Network; n.Loss != nil && *n.Loss > 0 || n.Bursts != nil || n.Corrupt != nil {
		d.LeftOut = append(d.LeftOut, "the outages from message loss")
	}
	if t := e.calm.Network.Timing; t != nil && t.Model != "synchronous" {
		d.LeftOut = append(d.LeftOut, "the outages from late messages")
	}
	d.diagram = e.given.FailureDiagram()
	if diagram, err := reliability.Parse(d.diagram); d.diagram != "" && err == nil {
		if exact, err := diagram.Evaluate(); err == nil { // a diagram may be too large to solve
			d.Formula = new(exact.Unavailability * secondsPerYear)
		}
	}
	if d.Doubt = e.doubt(w); d.Doubt != "" {
		d.Sweep = e.plainSweep(sweepCommand)
	}
	return d, nil
}

// Limits of the method.
const (
	// mostOverlap keeps the time with three failures to a few percent of that with two.
	mostOverlap = 0.1
	// leastRepairs is how many times as long as the longest failover a repair must be. A failover that a repair cuts short
	// is counted in full.
	leastRepairs = 10
)

// doubt says why the figures do not hold, or returns "".
func (e *enumeration) doubt(w walks) string {
	longestFailover := 0.0
	recovers := true
	for p, runs := range w {
		for _, steps := range runs {
			recovers = recovers && !steps[p.length].StaysDown
			if p.length == 1 {
				longestFailover = max(longestFailover, steps[0].Outage)
			}
		}
	}
	shortestRepair := math.Inf(1)
	for _, c := range e.model.Components {
		shortestRepair = min(shortestRepair, c.MTTR.Seconds())
	}
	switch {
	case !recovers:
		return "the service can stay down after all servers are repaired, and such an outage has no end that the rates would give"
	case newChain(e.model.Components, 1).overlap() > mostOverlap:
		return "failures are too common for runs of one or two at a time"
	case shortestRepair < leastRepairs*longestFailover:
		return "a repair takes hardly longer than a failover"
	}
	return ""
}
