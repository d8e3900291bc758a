package findings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	services "lightcone/internal/services/model"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// Findings summarizes a run in a few sentences. Where applicable, they cover what users saw, the cause of their
// failures, the order of events, whether the system recovered or why not, misbehaving breakers and health checks, hung
// calls, lost messages, and where the slowest operations spent their time. Finding the bottleneck requires a load test:
// see [Capacity].
func (a Analysis) Findings() []string {
	c := a.c
	ending := c.ending()
	all := []string{c.seen(), c.blame(), c.sequence(), ending}
	for _, problem := range c.selfInflicted() {
		if !strings.Contains(ending, problem) {
			all = append(all, strings.ToUpper(problem[:1])+problem[1:]+".")
		}
	}
	all = append(all, c.hanging(), c.undelivered(), c.uncalled(), c.slowest())
	return slices.DeleteFunc(all, func(s string) bool { return s == "" })
}

// uncalled names the endpoints to which no entry or call leads.
func (r *run) uncalled() string {
	var names []string
	for s, service := range r.System.Services {
		for i, e := range service.Endpoints {
			background := i == 0 && (service.Own != nil || service.Replica != nil)
			if !background && !slices.ContainsFunc(r.in[s], func(edge int) bool { return r.Edges[edge].Call.Endpoint == e.Name }) {
				names = append(names, r.name(s)+" "+oneLine(e.Name))
			}
		}
	}
	if len(names) > 3 {
		names = append(names[:2], prose.Count(len(names)-2, "more endpoint"))
	}
	if len(names) == 0 {
		return ""
	}
	return "No entry or call leads to " + prose.And(names) + "."
}

// Headline returns what users saw, in one line.
func (a Analysis) Headline() string {
	c := a.c
	ended, due := &c.outcomes(&c.total).Ended, c.due(&c.total)
	if due == 0 {
		return "No operation ended."
	}
	text := adaptivePercent(per(ended.Good(), due)) + " of " + prose.Count(due, "operation") + " succeeded"
	if n := ended[services.Degraded]; n > 0 {
		text += " (" + adaptivePercent(per(n, due)) + " degraded)"
	}
	if due < 100 {
		text += "; the slowest took " + c.took(1)
	} else {
		text += "; p99 latency " + c.took(0.99)
	}
	if c.hasRecoveryTime() {
		switch _, recovered := c.recovery(); {
		case recovered:
		case c.faultLasts(): // the system has had no chance to recover, and may be coping well
			text += "; a fault or surge is still active"
		default:
			text += "; not recovered"
		}
	}
	return text + "."
}

func (r *run) seen() string {
	ended, due := &r.outcomes(&r.total).Ended, r.due(&r.total)
	if due == 0 {
		return fmt.Sprintf("No operation ended in the %s of measurement, and %d were in flight at the end.", lasting(length(&r.total)), r.Waiting.N)
	}
	s := fmt.Sprintf("Users got a successful response to %s of %s", adaptivePercent(per(ended.Good(), due)), prose.Count(due, "operation"))
	if n := ended[services.Degraded]; n > 0 {
		s += fmt.Sprintf(" (%s were degraded)", adaptivePercent(per(n, due)))
	}
	if r.waits.overdue > 0 {
		s += fmt.Sprintf(", with %d overdue at the end", r.waits.overdue)
	}
	s += "; " + when(due > 1 && errorsOf(ended) > 0, "including failures, ")
	if due == 1 {
		return s + "it took " + r.took(1) + "."
	}
	tail, p := "99th percentile", 0.99
	if due < 100 {
		tail, p = "slowest", 1
	}
	s += "the median took " + r.took(0.5) + ", the " + tail + " " + r.took(p)
	if good := &r.outcomes(&r.total).Good; good.N > 0 && (r.skewed(0.5) || r.skewed(p)) {
		s += "; for successful responses alone, those times are " + lasting(good.Quantile(0.5)) + " and " + lasting(good.Quantile(p))
	}
	return s + "."
}

// skewed reports whether including failed operations changes a latency quantile by more than 10%.
func (r *run) skewed(p float64) bool {
	all, _ := r.waits.quantile(p)
	good := r.outcomes(&r.total).Good.Quantile(p)
	return (all - good).Abs() > good/10
}

func (r *run) took(p float64) string {
	d, above := r.waits.quantile(p)
	return when(above, "more than ") + lasting(d)
}

// largest describes the three largest shares of a total, omitting any below 1%.
func largest[N int | sim.Time](amounts []N, word func(i int, share string) string) []string {
	var whole N
	order := make([]int, len(amounts))
	for i, n := range amounts {
		whole, order[i] = whole+n, i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(amounts[b], amounts[a]) })
	var words []string
	for _, i := range order[:min(3, len(order))] {
		if share := per(float64(amounts[i]), float64(whole)); share >= 0.01 || share > 0 && words == nil {
			words = append(words, word(i, adaptivePercent(share)))
		}
	}
	return words
}

// blame names the services that caused the users' failures.
func (c *analysis) blame() string {
	ended, causes := &c.total.Users.Ended, c.causes()
	places := largest(causes, func(s int, share string) string { return share + " at " + c.name(s) })
	if places == nil {
		return ""
	}
	kinds := largest(ended[services.Failed:], func(o int, share string) string {
		how := services.Failed + services.Outcome(o)
		limited := when(how == services.Shed && 2*c.total.Users.Limited > ended[how], " by a rate limit")
		return how.String() + limited + when(share != adaptivePercent(1), ": "+share)
	})
	first, failures := slices.Index(causes, slices.Max(causes)), prose.Count(errorsOf(ended), "failure")+" ("+strings.Join(kinds, ", ")+")"
	text := "Of the " + failures + ", " + strings.Replace(prose.And(places), " at ", " originated at ", 1)
	if causes[first] == errorsOf(ended) {
		text = "The " + failures + " originated at " + c.name(first)
	}
	surface, most := greatest(len(causes), func(s int) float64 { return float64(c.total.Services[s].Blamed - causes[s]) })
	if most > float64(errorsOf(ended))/2 {
		text += "; most surfaced at " + c.name(surface) + ", which was waiting for its calls"
	}
	return text + "."
}

func (r *run) undelivered() string {
	var parts []string
	for s, c := range r.total.Services {
		if c.Dead > 0 {
			parts = append(parts, r.name(s)+" ended with "+prose.Count(c.Dead, "dead letter"))
		}
		if c.Dropped > 0 {
			parts = append(parts, r.name(s)+" dropped "+prose.Count(c.Dropped, "message"))
		}
		if c.Repeated > 0 {
			parts = append(parts, r.name(s)+" applied "+prose.Count(c.Repeated, "duplicate side effect"))
		}
		if c.Undone > 0 {
			parts = append(parts, r.name(s)+" lost "+prose.Count(c.Undone, "step")+" in "+prose.Count(c.Restarts, "restart"))
		}
	}
	if parts == nil {
		return ""
	}
	return "During the run, " + prose.And(parts) + "."
}

func (r *run) slowest() string {
	var places []string
	var times []sim.Time
	names, affected := r.visited(r.Slowest...), map[int]bool{}
	for _, m := range r.faults {
		affected[m.Service] = true
	}
	for _, p := range r.Slowest {
		for _, l := range p.Legs {
			if !affected[l.Service] { // without a fault at the service, the slowest instance is arbitrary
				names[l.Service] = r.name(l.Service)
			}
			where := spent(l.Doing, names[l.Service])
			if !slices.Contains(places, where) {
				places, times = append(places, where), append(times, 0)
			}
			times[slices.Index(places, where)] += l.To - l.From
		}
	}
	shares := largest(times, func(i int, share string) string { return share + " " + places[i] })
	if shares == nil {
		return ""
	}
	took := lasting(r.Slowest[0].To - r.Slowest[0].From)
	if len(r.Slowest) == 1 {
		return fmt.Sprintf("The slowest operation took %s: %s.", took, prose.And(shares))
	}
	return fmt.Sprintf("The %d slowest completed operations took up to %s: %s.", len(r.Slowest), took, prose.And(shares))
}

// visited names the services on the given paths. If the paths touch only one of a service's several instances, it names
// that instance.
func (r *run) visited(paths ...services.Path) map[int]string {
	names, first := map[int]string{}, map[int]int{}
	for _, p := range paths {
		for _, l := range p.Legs {
			if instance, met := first[l.Service]; !met {
				several := l.Service != services.TheUsers && r.System.Services[l.Service].Most() > 1
				names[l.Service], first[l.Service] = r.name(l.Service)+when(several, fmt.Sprint("/", l.Instance)), l.Instance
			} else if instance != l.Instance {
				names[l.Service] = r.name(l.Service)
			}
		}
	}
	return names
}

func spent(doing services.Doing, name string) string {
	switch doing {
	case services.Queueing:
		return "in the queue of " + name
	case services.Working:
		return "working at " + name
	case services.Unanswered:
		return "without a response from " + name
	case services.Pausing:
		return "held back by " + name
	}
	return "on the network"
}
