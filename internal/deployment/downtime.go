package deployment

import (
	"encoding/json"
	"fmt"
	"math"
	"math/bits"
	"slices"
	"sort"

	"lightcone/internal/setup/failures"
	"lightcone/internal/stats/quorumloss"
	"lightcone/internal/sweep/batch"
	"lightcone/models/reliability"
)

// Downtime is how long a deployment is down in the long run. All times are in seconds a year.
type Downtime struct {
	// Total is the sum of the two parts. Its interval also reaches up by NotRun and NotModeled.
	Total        Estimate `json:"total"`
	Availability float64  `json:"availability"`
	// TooFewServers is the time in which the service stays down until a repair, and Failovers is the rest.
	TooFewServers Estimate `json:"too_few_servers"`
	Failovers     Estimate `json:"failovers"`
	// NotRun is the time in which three or more components are down. The service may be down for any part of it.
	// It is 0 if an exact diagram covers that time.
	NotRun float64 `json:"not_run"`
	// NotModeled is the most time that the keys not-modeled and decides add.
	NotModeled float64 `json:"not_modeled,omitempty"`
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

	failoversPerYear float64

	diagram string
	isVoid  bool // Doubt leaves nothing of the figures, so they are not shown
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
	tooFew, failovers         float64
	shortOutages, longOutages float64            // the numbers a year
	causes                    map[string]float64 // of tooFew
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
		for start, steps := range runs {
			weight := float64(secondsPerYear)
			if len(runs) > 1 {
				weight *= e.tenure[start]
			}
			if !steps[v.step].StaysDown {
				s.failovers += weight * v.rate * steps[v.step].Outage
				if steps[v.step].Outage > 0 {
					s.shortOutages += weight * v.rate
				}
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
	d := &Downtime{NotRun: c.byNumberDown()[3] * secondsPerYear}
	var tooFew, failovers, totals []float64
	causes := map[string]float64{}
	for round := range e.rounds {
		s := e.sumOf(c, w, round)
		tooFew = append(tooFew, s.tooFew)
		failovers = append(failovers, s.failovers)
		totals = append(totals, s.tooFew+s.failovers)
		d.failoversPerYear += s.shortOutages / float64(e.rounds)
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
	d.sortCauses()
	return d
}

func (d *Downtime) sortCauses() {
	sort.Slice(d.Causes, func(i, j int) bool {
		a, b := d.Causes[i], d.Causes[j]
		return a.Seconds > b.Seconds || a.Seconds == b.Seconds && a.Name < b.Name
	})
}

// downtime returns the result from the records of the paths. sweepCommand sweeps the scenario, without overrides.
func (e *enumeration) downtime(records batch.Records, cases []*Row, sweepCommand string) (*Downtime, error) {
	if e.neverRejoins() {
		return voidDowntime("a repaired server never rejoins, so the service stops for good once enough servers have failed"), nil
	}
	if row := unmodeledLoss(cases, false); row != nil {
		return voidDowntime("the case \"" + row.Name + "\" is not modeled"), nil
	}
	w, err := e.decode(records)
	if err != nil {
		return nil, err
	}
	d := e.estimate(w, 1)
	d.useDiagram(e.given.QuorumRisk(nil))
	d.addMargin(cases)
	if unmodeledLoss(cases, true) != nil {
		d.allowForPairs(newChain(e.model.Components, 1))
	}
	d.Doubled = e.estimate(w, 2).Total
	d.LeftOut = slices.Clone(e.model.LeftOut)
	if e.losesMessages() {
		d.LeftOut = append(d.LeftOut, "the outages from message loss")
	}
	if t := e.calm.Network.Timing; t != nil && t.Model != "synchronous" {
		d.LeftOut = append(d.LeftOut, "the outages from late messages")
	}
	if calm := cases[0]; calm.fails() || calm.Outage.Mean > 0 {
		d.LeftOut = append(d.LeftOut, "the outages that it has without any fault")
	}
	if row := e.uncountedLoss(w, cases); row != nil && !cases[0].fails() {
		return voidDowntime(e.contradiction(row)), nil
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

// useDiagram takes the time with too few servers from an exact block diagram, as a sweep does. That covers any number of failures
// at once. It does nothing if the runs contradict the diagram.
func (d *Downtime) useDiagram(risk quorumloss.Risk) {
	const tolerance = 1e-6
	exact := risk.Unavailability * secondsPerYear
	agrees := d.TooFewServers.Mean <= exact*(1+tolerance) && exact <= (d.TooFewServers.Mean+d.NotRun)*(1+tolerance)
	if !risk.IsExact || !agrees {
		return
	}
	if rest := exact - d.TooFewServers.Mean; rest > exact*tolerance {
		d.Causes = append(d.Causes, Contribution{"three or more failures together", rest})
		d.sortCauses()
	}
	f := d.Failovers
	total := risk.With(reliability.Estimate{Value: f.Mean / secondsPerYear, Low: f.Low / secondsPerYear, High: f.High / secondsPerYear})
	d.Total = Estimate{Mean: total.Value * secondsPerYear, Low: total.Low * secondsPerYear, High: total.High * secondsPerYear}
	d.Availability = 1 - total.Value
	d.TooFewServers = Estimate{Mean: exact, Low: exact, High: exact}
	d.NotRun = 0
}

// MarshalJSON writes null for the figures of a result that has none.
func (d Downtime) MarshalJSON() ([]byte, error) {
	type plain Downtime
	if !d.isVoid {
		return json.Marshal(plain(d))
	}
	fields := map[string]any{"doubt": d.Doubt}
	for _, name := range []string{"total", "availability", "too_few_servers", "failovers", "not_run", "formula", "long_outages", "causes", "doubled"} {
		fields[name] = nil
	}
	return json.Marshal(fields)
}

// addMargin widens the total by the part of the failovers that is not modeled.
func (d *Downtime) addMargin(cases []*Row) {
	for _, row := range cases {
		d.NotModeled = max(d.NotModeled, d.failoversPerYear*row.margin)
	}
	d.Total.High += d.NotModeled
}

// allowForPairs widens the total by the time in which two components are down. The real system may be up or down in all of it.
func (d *Downtime) allowForPairs(c *chain) {
	seconds := c.byNumberDown()[2] * secondsPerYear
	d.NotModeled += seconds
	d.Total.High += seconds
	d.Total.Low = max(d.Total.Low-seconds-d.NotRun, 0)
}

// voidDowntime returns a result without a figure. Its interval covers the whole year.
func voidDowntime(why string) *Downtime {
	return &Downtime{Total: Estimate{Mean: secondsPerYear, High: secondsPerYear}, Doubt: why, isVoid: true}
}

// uncountedLoss returns a case in which the clients fail for good, although the runs for the downtime survive the same loss.
// Those runs have no clients, and believe the protocol. It returns nil if the two agree.
func (e *enumeration) uncountedLoss(w walks, cases []*Row) *Row {
	for _, row := range cases {
		isFatal := row.Kind == Lost && row.fails() && !row.isOpen() && row.Violated == ""
		// Fewer servers leave fewer ways around a lost message. With message loss, the downtime is only a lower bound anyway.
		if !isFatal || row.fallsShort && e.losesMessages() {
			continue
		}
		if steps := e.stepsLike(w, row.Case); len(steps) > 0 && !slices.ContainsFunc(steps, func(s step) bool { return s.StaysDown }) {
			return row
		}
	}
	return nil
}

// stepsLike returns the steps in which the servers of a case have just failed, from a start with the leader of that case.
func (e *enumeration) stepsLike(w walks, c Case) (like []step) {
	leader := int(e.firstLeader)
	if c.Leader != nil {
		leader = *c.Leader
	}
	isLost := func(down serverSet) bool { return down == setOf(c.Servers) }
	if c.Scope == Leader { // if the leader is not placed, it may be any one server
		isLost = func(down serverSet) bool {
			return bits.OnesCount64(uint64(down)) == 1 && (leader < 0 || down.has(leader))
		}
	}
	for _, p := range e.paths {
		lastFailure := min(p.length, 2) - 1
		for run, steps := range w[p] {
			hasLeader := e.leaders == nil || e.leaders[run%len(e.leaders)] == leader
			if hasLeader && isLost(p.steps[lastFailure]) {
				like = append(like, steps[lastFailure])
			}
		}
	}
	return like
}

func (e *enumeration) contradiction(row *Row) string {
	if !e.declaresService() {
		return "some clients fail for good with " + row.Name + ", but the downtime counts only the time in which all of them fail"
	}
	return "the clients contradict ServesAt: they fail for good with " + row.Name + ", although the store claims that it can serve"
}

// Limits of the method.
const (
	// maxOverlap keeps the time with three failures to a few percent of that with two.
	maxOverlap = 0.1
	// minRepairs is how many times as long as the longest failover a repair must be. A failover that a repair cuts short
	// is counted in full.
	minRepairs = 10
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
	case newChain(e.model.Components, 1).overlap() > maxOverlap:
		return "failures are too common for runs of one or two at a time"
	case shortestRepair < minRepairs*longestFailover:
		return "a repair takes hardly longer than a failover"
	}
	return ""
}
