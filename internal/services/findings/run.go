package findings

import (
	"cmp"
	"slices"
	"time"

	"lightcone/internal/services/model"
	"lightcone/sim"
	"lightcone/sim/measure"
)

const (
	batches  = measure.Batches
	fewest   = 4 * batches // minimum observations for a confidence interval
	maxMarks = 1000        // maximum number of marks of one kind in a record
)

// run wraps the record of a simulated system of services with its call graph and the totals that every analysis needs.
type run struct {
	*services.Record
	graph
	total    period          // after the warm-up
	batches  []period        // total split into batches; empty if the run is too short or not stationary
	faults   []services.Mark // starts and ends, in time order
	harmless int             // how many marks at the end of faults came after the recovery, and did no harm
	waits    *waits

	users *services.UserCounts // the outcomes of the operations that count toward availability and latency

	endpoints    graph // like graph, but with a vertex for each endpoint
	mostAttempts []int // by edge: the most attempts that any call of the run made

	latencies *measure.Dependence // set by dependence

	final   *period  // the cached result of finalWindow
	finalOf sim.Time // the time after the last fault for which it was computed

	open map[[2]sim.Time][]float64 // cached results of awaited, by interval
}

func read(record *services.Record) *run {
	r := &run{Record: record, graph: graphOf(record), open: map[[2]sim.Time][]float64{}}
	r.endpoints = endpointGraphOf(record)
	r.mostAttempts = make([]int, len(r.Edges))
	for i := range r.Periods {
		for e := range r.Edges {
			r.mostAttempts[e] = max(r.mostAttempts[e], r.Periods[i].Edges[e].MostAttempts)
		}
	}
	for _, m := range r.Marks {
		if !m.Spare && (m.Kind == services.FaultBegins || m.Kind == services.FaultEnds) {
			r.faults = append(r.faults, m)
		}
	}
	slices.SortStableFunc(r.faults, func(a, b services.Mark) int { return cmp.Compare(a.Time, b.Time) })
	parts := divide(r.Periods[min(r.First, len(r.Periods)):], batches)
	r.total = r.sum(parts)
	if len(parts) == batches && r.stationary(parts) {
		r.batches = parts
	}
	r.users = &r.total.Users
	waiting := &r.Waiting
	if r.Followed != nil {
		r.users, waiting = sumOfEntries(r.Followed)
	}
	r.waits = waitsOfUsers(record, r.users, waiting, r.Overdue)
	return r
}

// divide merges periods into n parts, if there are more than n.
func divide(periods []period, n int) []period {
	if len(periods) <= n {
		return periods
	}
	parts := make([]period, n)
	for i := range parts {
		parts[i] = services.Sum(periods[i*len(periods)/n : (i+1)*len(periods)/n])
	}
	return parts
}

// sum is like services.Sum but also accepts an empty list.
func (r *run) sum(periods []period) period {
	if len(periods) == 0 {
		return period{From: r.end(), To: r.end(), Services: make([]counts, len(r.System.Services)), Edges: make([]services.EdgeCounts, len(r.Edges))}
	}
	return services.Sum(periods)
}

func (r *run) end() sim.Time {
	if len(r.Periods) == 0 {
		return 0
	}
	return r.Periods[len(r.Periods)-1].To
}

// over returns how many of the periods have ended by time t.
func over(periods []period, t sim.Time) (n int) {
	for n < len(periods) && periods[n].To <= t {
		n++
	}
	return n
}

// since sums the period that contains t and all later periods.
func (r *run) since(t sim.Time) period { return r.sum(r.Periods[over(r.Periods, t):]) }

// name returns the name of a service, or "users", on one line.
func (r *run) name(service int) string {
	if service == services.TheUsers {
		return "users"
	}
	return oneLine(r.System.Services[service].Name)
}

func length(p *period) time.Duration { return p.To.Sub(p.From) }

// rate returns n per second of the period.
func rate(n int, p *period) float64 { return per(float64(n), length(p).Seconds()) }

// level converts a time integral over a period to a mean.
func level(integral float64, p *period) float64 { return per(integral, float64(length(p))) }

// pile returns the mean number of requests and messages waiting at a service.
func pile(p *period, service int) float64 {
	return level(p.Services[service].Queued+p.Services[service].Backlog, p)
}

func errorsOf(t *services.Tally) int { return t.All() - t.Good() }

// commonest returns the most frequent error.
func commonest(t *services.Tally) services.Outcome {
	errs := t[services.Failed:]
	return services.Failed + services.Outcome(slices.Index(errs, slices.Max(errs)))
}

// greatest returns the first index below n with the largest value, and that value. Both are 0 if no value is above 0.
func greatest(n int, value func(int) float64) (at int, most float64) {
	for i := range n {
		if v := value(i); v > most {
			at, most = i, v
		}
	}
	return at, most
}

// amplified returns, by service, the largest product of attempts per call along a call chain that ends there. A chain
// continues only with the calls of the endpoint that it has reached.
func (r *run) amplified(p *period) []float64 {
	g := &r.endpoints
	byEndpoint := make([]float64, len(g.order))
	byService := make([]float64, len(r.order))
	for _, endpoint := range g.order {
		for _, e := range g.in[endpoint] {
			before := 1.0
			if from := g.arcs[e].from; from != services.TheUsers && !g.back[e] {
				before = max(1, byEndpoint[from])
			}
			times := before * r.attemptsPerCall(p, e)
			byEndpoint[endpoint] = max(byEndpoint[endpoint], times)
			s := r.Edges[e].To
			byService[s] = max(byService[s], times)
		}
	}
	return byService
}

// attemptsPerCall returns the mean number of attempts per call on some edges during p. A period also holds the retries
// of calls that began before it, so its attempts count only up to what the calls of the period can make.
func (r *run) attemptsPerCall(p *period, edges ...int) float64 {
	var attempts, calls int
	for _, e := range edges {
		c := &p.Edges[e]
		attempts += min(c.Attempts, c.Calls*r.mostAttempts[e])
		calls += c.Calls
	}
	return per(attempts, calls)
}

// stationary reports whether the parts of a run can be treated as samples of one steady state: no load curve changes
// the rate, no queue grows throughout, and faults occur in either none of the parts or most of them.
func (r *run) stationary(parts []period) bool {
	if r.loadVaries(parts[0].From) {
		return false
	}
	affected := map[int]bool{}
	for _, m := range r.faults {
		if m.Time > parts[0].From && m.Time < r.end() {
			affected[over(parts, m.Time)] = true
		}
	}
	if len(affected) > 0 && len(affected) < batches*3/4 && len(r.faults) < maxMarks {
		return false
	}
	return !slices.ContainsFunc(r.order, func(s int) bool { return grows(parts, s) })
}

// grows reports whether a service's queue is longer in each of the run's 16 parts than it was three parts earlier.
func grows(parts []period, service int) bool {
	for i := 3; i < len(parts); i++ {
		if pile(&parts[i], service) <= pile(&parts[i-3], service) {
			return false
		}
	}
	return len(parts) == batches
}

// clock formats a time in the run. All times use the same unit, with a resolution of about a thousandth of the run.
func (r *run) clock(t sim.Time) string {
	size, name := unitOf(float64(r.end()))
	return fixed(float64(t)/size, max(0, 4-len(fixed(float64(r.end())/size, 0)))) + " " + name
}

// loadVaries reports whether a load curve changes the rate between a given time and the end of the run.
func (r *run) loadVaries(from sim.Time) bool {
	curve := r.System.Users.Curve
	return curve != nil && curve.Varies(time.Duration(from), time.Duration(r.end()))
}

// offered returns the mean rate of the run's load curve between two times.
func (r *run) offered(from, to sim.Time) float64 {
	return r.System.Users.Curve.Mean(time.Duration(from), time.Duration(to))
}
