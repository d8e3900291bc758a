package services_test

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/services"
	model "lightcone/internal/services/model"
	"lightcone/internal/testkit/tier"
	"lightcone/sim"
)

// TestClaimsOnRandomGraphs checks a run's findings against its JSON summary, its timeline, and experiments with other
// seeds.
func TestClaimsOnRandomGraphs(t *testing.T) {
	n := tier.Size(1, 25, 500)
	var numbers []int
	for i := range n {
		numbers = append(numbers, tier.Offset()+i)
	}
	complete := n >= 25 && tier.Offset() == 0
	// Rare cases: a period of degraded responses, a final backlog, retries that overload a service between the users
	// and the cause, and a baseline of only a few operations.
	for _, i := range []int{26, 33, 1011, 1044} {
		if complete && i >= n {
			numbers = append(numbers, i)
		}
	}
	checked, patterns, ran := map[string]int{}, map[string]string{}, 0
	for _, i := range numbers {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			c := claimsOf(t, loadedGraph(t, uint64(i)))
			c.checked, c.patterns = checked, patterns
			ran++
			defer func() {
				if t.Failed() {
					t.Log(c.g.text(), "\n", c.text)
				}
			}()
			for _, check := range []func(){c.usersSaw, c.faults, c.worstMoment, c.events, c.recovery, c.lastingHarm, c.cause, c.headroom} {
				check()
			}
		})
	}
	for _, claim := range slices.Sorted(maps.Keys(checked)) {
		t.Logf("%4d %s", checked[claim], claim)
	}
	if n >= 25 {
		require.Greater(t, checked["headroom"], len(numbers)*8/10, "dropping a claim must be the exception")
	}
	if complete && ran == len(numbers) {
		rare := rareClaims(t)
		for claim, pattern := range patterns {
			if checked[claim] == 0 && !regexp.MustCompile(pattern).MatchString(rare) {
				t.Errorf("the claim %q was never checked: no sentence matches %s", claim, pattern)
			}
		}
	}
}

// rareClaims returns the findings that few random graphs produce, with the service names used in those graphs.
func rareClaims(t *testing.T) string {
	_, stuck := fromFile(t, "breaker-stuck", scenario.Execution{})
	_, hung := fromFile(t, "breaker-stuck", scenario.Execution{}, "services.web.calls[db].breaker=null")
	_, flapping := fromFile(t, "health-flapping", scenario.Execution{}, "duration=120s")
	all := strings.NewReplacer("web", "s0", "api", "s0", "db", "s1").Replace(stuck + " " + hung + " " + flapping)
	return strings.Join(regexp.MustCompile(`[^.]*(?:half-open|flapping|at least \d+ from)[^.]*`).FindAllString(all, -1), "\n")
}

// loadedGraph generates a random graph whose load ranges from light to overloaded, estimated from its utilization at a
// low rate.
func loadedGraph(t *testing.T, number uint64) *graph {
	d := dice{rand.New(rand.NewPCG(number, 24))}
	g := randomGraph(d)
	g.Rate = 5
	total, busiest := model.Sum(simulate(t, g, 1).Periods), 0.0
	for _, c := range total.Services {
		busiest = max(busiest, c.Busy/c.Capacity)
	}
	g.Rate = min(300, 5/busiest*pick(d, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.9, 1.3))
	if d.disturb(g); g.Surge == 0 && d.chance(0.12) {
		clients := pick(d, 4, 30)
		g.Clients["count"], g.Workload["loop"] = clients, "closed"
		g.Workload["think"] = fmt.Sprintf("exponential(mean=%.0fms)", 1+800*float64(clients)/g.Rate)
		delete(g.Workload, "arrivals")
		delete(g.Workload, "bursts")
	}
	return g
}

func execute(t *testing.T, g *graph, seed uint64, how scenario.Execution) *scenario.Outcome {
	t.Helper()
	p, err := read(t, g.text()).Plan(seed)
	require.NoError(t, err)
	o, err := p.Execute(how)
	require.NoError(t, err)
	return o
}

// simulate runs a graph without any analysis.
func simulate(t *testing.T, g *graph, seed uint64) *model.Record {
	t.Helper()
	return services.RecordOf(execute(t, g, seed, scenario.Execution{Quick: true}))
}

// claims holds the findings that a run printed.
type claims struct {
	*testing.T
	g        *graph
	run      *model.Record
	plan     *scenario.Plan
	text     string
	metrics  map[string]float64 // the metrics in the JSON summary that have a value
	checked  map[string]int
	patterns map[string]string // the pattern of each claim that was searched for
}

func claimsOf(t *testing.T, g *graph) *claims {
	o := execute(t, g, 1, scenario.Execution{})
	s := o.Summary(nil)
	c := &claims{T: t, g: g, run: services.RecordOf(o), plan: o.Plan, text: s.Headline + "\n" + strings.Join(s.Findings, "\n"), metrics: map[string]float64{}}
	for _, m := range s.Measures {
		if m.Value != nil {
			c.metrics[m.Name] = *m.Value
		}
	}
	return c
}

// find returns the submatches of the first matching sentence, or nil if there is none.
func (c *claims) find(claim, pattern string) []string {
	if all := c.findAll(claim, pattern, c.text); all != nil {
		return all[0]
	}
	return nil
}

// findAll returns the submatches of every match in a text, and counts the matches.
func (c *claims) findAll(claim, pattern, text string) [][]string {
	all := regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1)
	c.checked[claim] += len(all)
	c.patterns[claim] = pattern
	return all
}

func (c *claims) want(ok bool, format string, args ...any) {
	c.Helper()
	if !ok {
		c.Errorf(format, args...)
	}
}

// printed checks that a number in a sentence equals a metric, up to rounding. Durations are compared in seconds.
func (c *claims) printed(text, metric string, scale float64) {
	c.Helper()
	value, known := c.metrics[metric]
	digits, _, _ := strings.Cut(text, " ")
	_, decimals, _ := strings.Cut(digits, ".")
	rounding := 0.501 * math.Pow(10, -float64(len(decimals))) * parse("1"+text[len(digits):])
	c.want(known && math.Abs(parse(text)-value*scale) <= rounding, "%s is printed for %s, which is %v", text, metric, value)
}

func parse(text string) float64 {
	if d, err := time.ParseDuration(strings.ReplaceAll(text, " ", "")); err == nil {
		return d.Seconds()
	}
	f, _ := strconv.ParseFloat(text, 64)
	return f
}

const duration = `([\d.]+ (?:µs|ms|s))`

func serviceIn(name string) int { return int(parse(name[1:])) }

// between sums the periods of a run between two times, given in seconds.
func between(r *model.Record, from, to float64) model.Period {
	return model.Sum(slices.DeleteFunc(slices.Clone(r.Periods), func(p model.Period) bool {
		return float64(p.To) <= from*1e9+1e3 || float64(p.From) >= to*1e9-1e3
	}))
}

func failures(p *model.Period) float64 { return float64(p.Users.Ended.All() - p.Users.Ended.Good()) }

func share(part float64, whole int) float64 { return part / float64(max(whole, 1)) }

func (c *claims) usersSaw() {
	if m := c.find("headline", `^([\d.]+) % of \d+ operations succeeded`); m != nil {
		c.printed(m[1], "availability", 100)
	}
	if m := c.find("p99", `p99 latency (?:more than )?`+duration); m != nil {
		c.printed(m[1], "latency, 99th percentile", 1e-3)
	}
	if m := c.find("degraded answers", `\(([\d.]+) % degraded`); m != nil {
		c.printed(m[1], "degraded answers", 100)
	}
	for _, m := range c.findAll("dropped messages", `(s\d) dropped (\d+) message`, c.text) {
		c.printed(m[2], m[1]+": messages dropped", 1)
	}
}

// faults counts the faults in the plan. An instance beyond the minimum of its scaling group counts only if the group
// had grown.
func (c *claims) faults() {
	if len(c.g.Faults) == 0 {
		return
	}
	want := 0
	for _, f := range c.plan.Faults {
		words := strings.Fields(fmt.Sprint(f.Action))
		if words[0] == "recover" || words[0] == "resume" || words[0] == "heal" {
			continue
		}
		if node, err := strconv.Atoi(words[1][1:]); err == nil {
			at := c.run.System.Places()[node]
			if s := c.run.System.Services[at.Service]; at.Instance >= s.Instances && s.Scale != nil {
				if slices.ContainsFunc(c.run.Marks, func(m model.Mark) bool { return m.Kind == model.Scaled && m.Service == at.Service }) {
					return
				}
				continue
			}
		}
		want++
	}
	c.checked["number of faults"]++
	c.want(c.metrics["faults"] == float64(want), "%v faults, want %d", c.metrics["faults"], want)
	if m := c.find("several faults", `\((\d+) faults`); m != nil {
		c.printed(m[1], "faults", 1)
	}
}

// worstMoment checks that there is no four-second span in which users got clearly worse service.
func (c *claims) worstMoment() {
	harm := func(from, to float64) float64 {
		p := between(c.run, from, to)
		return share(failures(&p)+float64(p.Users.Ended[model.Degraded])/2, p.Users.Ended.All())
	}
	at, stated := c.metrics["worst moment"], 0.0
	for length := 0.4; length < 1.7; length += 0.2 { // a fiftieth of the run, in whole time windows
		stated = max(stated, harm(at, at+length))
	}
	for from := 0.0; from < c.g.Seconds; from += 4 {
		c.want(harm(from, from+4) <= stated+0.1, "from %v s users fare worse (%.2f) than at the worst moment, %v s (%.2f)", from, harm(from, from+4), at, stated)
	}
	c.checked["worst moment"]++
}

// events looks for each reported event on the timeline, in the time window just before it.
func (c *claims) events() {
	for _, step := range c.findAll("sequence of events", `by ([\d.]+) s ([^;\n]*)`, regexp.MustCompile(`Sequence of events.*`).FindString(c.text)) {
		p := between(c.run, parse(step[1])-1.6, parse(step[1]))
		seen := func(pattern string, holds func(s int) bool) {
			for _, m := range c.findAll("event: "+pattern, pattern, step[2]) {
				c.want(holds(serviceIn(m[1])), "by %s s the timeline does not show %q", step[1], m[0])
			}
		}
		into := func(s int, count func(*model.EdgeCounts) int) (n int) {
			for e, edge := range c.run.Edges {
				if edge.To == s {
					n += count(&p.Edges[e])
				}
			}
			return n
		}
		seen(`(users) see errors`, func(int) bool { return failures(&p) > 0 })
		seen(`(users) get degraded`, func(int) bool { return p.Users.Ended[model.Degraded] > 0 })
		seen(`(s\d) runs out of workers`, func(s int) bool {
			n := &p.Services[s]
			return n.Longest+n.Ended[model.Full] > 0 || slices.ContainsFunc(c.run.Periods, func(q model.Period) bool {
				return q.From >= p.From && q.To <= p.To && q.Services[s].Busy > 0.95*q.Services[s].Capacity
			})
		})
		seen(`pile up (?:at|in) (s\d)`, func(s int) bool { return max(p.Services[s].Longest, p.Services[s].Deepest) > 5 })
		seen(`calls to (s\d) time out`, func(s int) bool { return into(s, func(e *model.EdgeCounts) int { return e.Tried[model.TimedOut] }) > 0 })
		seen(`calls to (s\d) fail`, func(s int) bool {
			return into(s, func(e *model.EdgeCounts) int { return e.Tried.All() - e.Tried.Good() }) > 0
		})
		seen(`retries add to the load on (s\d)`, func(s int) bool { return into(s, func(e *model.EdgeCounts) int { return e.Retries }) > 0 })
	}
}

// worse measures how much worse a span of the run is than in its twin, which has the same seed and no fault. It returns
// the difference in the share of operations without a full and timely response, and the ratio of the longest backlogs.
func (c *claims) worse(twin *model.Record, slow time.Duration, from, to float64) (answers, backlog float64) {
	whole, now, same := model.Sum(twin.Periods), between(c.run, from, to), between(twin, from, to)
	bad := func(p *model.Period) float64 {
		late := float64(p.Users.Good.N) - p.Users.Good.Within(slow)
		missing := max(0, p.Users.Ended.All()-p.Users.Ended[model.OK], same.Users.Ended[model.OK]/2-p.Users.Ended[model.OK])
		return share(float64(missing)+late, max(p.Users.Ended.All(), same.Users.Ended.All()))
	}
	for s, n := range now.Services {
		waiting := (n.Queued + n.Backlog) / float64(now.To-now.From)
		backlog = max(backlog, waiting/float64(2+max(whole.Services[s].Longest, whole.Services[s].Deepest)))
	}
	return bad(&now) - bad(&same), backlog
}

// recovery compares the timeline with that of a twin run without the fault. They must differ until the stated time, and
// not after it.
func (c *claims) recovery() {
	recovered, known := c.metrics["recovered"]
	endsUnhealthy := strings.Contains(c.text, "; not recovered") || strings.Contains(c.text, "; a fault or surge is still active")
	c.want(known && recovered == 0 == endsUnhealthy || !known, "the headline disagrees with the metric recovered")
	if !known {
		return
	}
	calm := c.g.clone()
	calm.Faults, calm.Surge = nil, 0
	twin, last, end := simulate(c.T, calm, 1), 0.0, c.g.Seconds
	for _, m := range c.run.Marks {
		if m.Kind <= model.FaultEnds && !m.Spare {
			last = float64(m.Time) / 1e9
		}
	}
	// The twin's 99th percentile and the one from before the fault differ by chance, and either is acceptable as the
	// baseline.
	usual := []time.Duration{new(model.Sum(twin.Periods)).Users.Latency.Quantile(0.99), new(between(c.run, 0, 10)).Users.Latency.Quantile(0.99)}
	differs := func(from, to float64) bool {
		for at := from; at < to-0.1; at += 0.2 {
			for _, p99 := range usual {
				if answers, backlog := c.worse(twin, 2*p99, at, at+0.2); answers > 0.02 || backlog > 0.5 {
					return true
				}
			}
		}
		return false
	}
	if recovered == 0 {
		c.checked["no recovery"]++
		c.want(differs(end-(end-last)/2, end) || strings.Contains(c.text, "half-open"), "the run ends like its twin")
		return
	}
	c.checked["recovery time"]++
	after := c.metrics["time to recover"]
	if m := regexp.MustCompile(`back to normal by ([\d.]+) s, ` + duration + ` after`).FindStringSubmatch(c.text); after > 0 {
		require.NotNil(c, m)
		c.printed(m[2], "time to recover", 1)
		c.want(math.Abs(parse(m[1])-last-after) < 0.01, "back to normal by %s s, which is not %v s after %v s", m[1], after, last)
		c.want(differs(last+after-1.6, last+after), "the run is like its twin before %v s", last+after)
	}
	for _, to := range []float64{min(last+after+3, end), end} {
		answers, backlog := c.worse(twin, 2*slices.Max(usual), last+after, to)
		c.want(answers < 0.15 && backlog < 3, "from %v s to %v s the run is worse than its twin: answers %.2f, backlog %.1f", last+after, to, answers, backlog)
	}
}

// lastingHarm runs three times as long to check that harm reported as lasting does last.
func (c *claims) lastingHarm() {
	longer := c.g.clone()
	longer.Seconds *= 3
	if m := c.find("never recovers", `never recovers.* with ([\d.]+) attempts per call, (s\d) receives ([\d.]+) requests/s and serves ([\d.]+)`); m != nil {
		c.printed(m[1], m[2]+": final load amplification", 1)
		c.printed(m[3], m[2]+": final arrivals", 1)
		c.printed(m[4], m[2]+": final service rate", 1)
		late := between(simulate(c.T, longer, 1), longer.Seconds-5, longer.Seconds)
		c.want(late.Services[serviceIn(m[2])].Queued/5e9 > c.metrics[m[2]+": final backlog"], "the queue of %s shrinks later", m[2])
	}
	if m := c.find("final backlog", `(\d+) requests are still waiting at (s\d)`); m != nil {
		c.printed(m[1], m[2]+": final backlog", 1)
	}
	if m := c.find("hung calls", `at least (\d+) from (\w+) to (s\d)`); m != nil {
		c.want(parse(m[1]) <= c.metrics[m[3]+": hung calls"], "%s, but the metric is %v", m[0], c.metrics[m[3]+": hung calls"])
		r, open := simulate(c.T, longer, 1), 0
		for e, n := range model.Sum(r.Periods).Edges {
			if r.Edges[e].To == serviceIn(m[3]) {
				open += n.Calls - n.Ended.All()
			}
		}
		c.want(float64(open) >= parse(m[1]), "%s, but only %d are open later", m[0], open)
	}
	if m := c.find("stuck breaker", `breaker from s\d to (s\d) stays half-open`); m != nil {
		c.want(c.metrics[m[1]+": breakers stuck half-open"] > 0, "no metric for the breaker")
		c.want(slices.ContainsFunc(simulate(c.T, longer, 1).Probes, func(p model.Probe) bool { return p.Age.Seconds() > 2*c.g.Seconds }), "the probe is answered later")
	}
	if m := c.find("flapping", `checks of (s\d) are flapping: they took an instance out (\d+) times`); m != nil {
		c.printed(m[2], m[1]+": ejections without a fault", 1)
		out := slices.DeleteFunc(slices.Clone(c.run.Marks), func(k model.Mark) bool { return k.Kind != model.TakenOut || k.Service != serviceIn(m[1]) })
		c.want(float64(len(out)) >= parse(m[2]), "%s, but the timeline has %d", m[0], len(out))
	}
}

// repaired returns a graph in which the given services have ample workers, and no faults or errors.
func (g *graph) repaired(which func(s int) bool, faults bool) *graph {
	g = g.clone()
	for i, s := range g.Services {
		if !which(i) {
			continue
		}
		s["workers"] = 16 * max(1, number(s["workers"]))
		if faults {
			delete(s, "errors")
			for _, caller := range g.Services {
				removeBulkheads(caller["calls"], serviceName(i))
			}
			g.Faults = slices.DeleteFunc(g.Faults, func(f object) bool {
				to, _ := f["to"].([]any)
				return f["service"] == serviceName(i) || slices.Contains(to, any(serviceName(i)))
			})
		}
	}
	return g
}

func removeBulkheads(calls any, to string) {
	list, _ := calls.([]any)
	for _, item := range list {
		call := item.(object)
		if removeBulkheads(call["at-once"], to); call["to"] == to {
			delete(call, "limit")
		}
	}
}

// cause checks that the most blamed service is necessary or sufficient for the failures. If two services are at their
// limit together, neither is. The blamed service must then reject the requests itself or have the longest queue.
func (c *claims) cause() {
	m := c.find("origin of the failures", `originated at (s\d)`)
	if m == nil || c.metrics[m[1]+": failures caused"] < 50 {
		return
	}
	c.checked["cause"]++
	blamed, caused := serviceIn(m[1]), c.metrics[m[1]+": failures caused"]
	for s := range c.g.Services {
		c.want(c.metrics[serviceName(s)+": failures caused"] <= caused, "%s caused more failures than %s", serviceName(s), m[1])
	}
	failed := func(which func(int) bool) float64 {
		return failures(new(model.Sum(simulate(c.T, c.g.repaired(which, true), 1).Periods)))
	}
	if failed(func(s int) bool { return s == blamed }) < c.metrics["operations that failed"]-caused/2 || failed(func(s int) bool { return s != blamed }) > caused/4 {
		return
	}
	c.checked["cause, by the timeline alone"]++
	total := model.Sum(c.run.Periods)
	refused := total.Services[blamed].Ended[model.Full]
	for e, edge := range c.run.Edges {
		if edge.To == blamed {
			refused += total.Edges[e].Ended[model.Bulkhead] - total.Edges[e].Tried[model.Bulkhead]
		}
	}
	if float64(refused) > 0.9*caused {
		return
	}
	for s := range c.g.Services {
		c.want(c.metrics[serviceName(s)+": queue length"] <= c.metrics[m[1]+": queue length"], "%s is neither necessary nor sufficient for the failures", m[1])
	}
}

// headroom runs the system at multiples of its peak load, under the conditions that the sentence states.
func (c *claims) headroom() {
	h, known := c.metrics["headroom"]
	m := c.find("headroom", `bottleneck is (s\d).* Headroom is ([\d.]+): the load peaks at ([\d.]+) operations/s, and above ([\d.]+)/s (.*)`)
	if c.want(known == (m != nil), "the metric headroom and its sentence do not come together"); m == nil {
		c.Log("no headroom")
		return
	}
	c.printed("1", m[1]+": bottleneck", 1)
	c.printed(m[2], "headroom", 1)
	c.printed(m[3], "peak load", 1)
	c.printed(m[4], "capacity", 1)
	c.checked["headroom, until "+regexp.MustCompile(`^[^(.]*[^(. ]`).FindString(m[5])]++
	if h < 1 {
		c.checked["headroom below 1"]++
	}

	g := c.g.clone()
	peak := g.Rate * max(1, g.Surge)
	if g.Surge = 0; g.Workload["loop"] == "closed" {
		peak, g.Workload["loop"] = c.metrics["peak load"], "open"
		delete(g.Workload, "think")
	}
	if !strings.Contains(c.text, "With the faults that are still active") {
		g.Faults = nil
	}
	for _, f := range g.Faults {
		f["at"] = "0s"
	}
	for i, s := range g.Services {
		if n, scales := c.metrics[serviceName(i)+": instances in the load test"]; scales {
			s["instances"], s["scale"] = n, object{"min": n, "max": n}
		}
	}
	below, above := c.overload(g, 0.8*h*peak, false), c.overload(g, 1.25*h*peak, true)
	c.want(below == "", "unstable at 0.8 times the headroom: %s", below)
	c.want(above != "", "stable at 1.25 times the headroom")
	others := g.repaired(func(s int) bool { return s != serviceIn(m[1]) }, false)
	c.want(c.overload(others, 2*h*peak, false) != "" || c.overload(g.repaired(func(s int) bool { return s == serviceIn(m[1]) }, false), 1.25*h*peak, false) == "",
		"%s is not the bottleneck: more workers elsewhere help, and more workers there do not", m[1])
}

// overload describes how a graph fails to sustain a rate, or returns "" if it does not fail. It fails if the calls in
// flight on some edge keep growing. It also fails if more than 1 % of them are shed, time out or hit an open breaker,
// after allowing for five times the timeout rate without load.
//
// A short run decides unless the result is close. Timeouts come in rare bursts, so if wary is set, only a long run can
// show that a rate is sustained.
func (c *claims) overload(g *graph, rate float64, wary bool) string {
	how, unclear := c.overloadIn(g, rate, 8000)
	if unclear || wary && how == "" {
		how, _ = c.overloadIn(g, rate, 80_000)
	}
	return how
}

// overloadIn is like overload with a given number of operations. It also reports whether there were too few to tell.
func (c *claims) overloadIn(g *graph, rate, operations float64) (how string, unclear bool) {
	shortest := 8.0
	if text := g.text(); strings.Contains(text, "visibility") || strings.Contains(text, "health") {
		shortest = 20
	}
	if g.Workload["bursts"] != nil {
		shortest = 60
	}
	at := func(rate, operations float64) (*graph, *model.Record) {
		g := g.clone()
		g.Rate, g.Seconds = rate, math.Ceil(max(shortest, operations/rate))
		return g, simulate(c.T, g, 2)
	}
	g, r := at(rate, operations)
	var idle []model.EdgeCounts
	measured := between(r, g.Seconds/4, g.Seconds)
	for e, n := range measured.Edges {
		n.Tried[model.TimedOut] += max(0, n.Ended[model.BreakerOpen]-n.Tried[model.BreakerOpen])
		lost := n.Tried[model.Full] + n.Tried[model.Shed] + n.Tried[model.Late] + n.Tried[model.TimedOut] + n.Ended[model.Bulkhead]
		if strings.Contains(c.text, "time out at lower loads too") {
			lost, n.Tried[model.OK], n.Tried[model.TimedOut] = lost-n.Tried[model.TimedOut]-n.Tried[model.Late], n.Tried[model.OK]+n.Tried[model.TimedOut], 0
		}
		lostShare := share(float64(lost), n.Tried.All()+n.Ended[model.Bulkhead])
		if lostShare > 0.01 && n.Tried[model.TimedOut] > 0 {
			if idle == nil {
				_, quiet := at(rate/50, 10_000)
				idle = model.Sum(quiet.Periods).Edges
			}
			lostShare -= 5 * share(float64(idle[e].Tried[model.TimedOut]+idle[e].Ended[model.BreakerOpen]), idle[e].Calls)
		}
		there := &measured.Services[r.Edges[e].To]
		lostShare = max(lostShare, share(float64(there.Ended[model.Late]), there.Arrived))
		if unclear = unclear || lostShare > 0.006; lostShare > 0.01 {
			return fmt.Sprintf("%.1f %% of the calls to s%d are lost", 100*lostShare, r.Edges[e].To), lostShare < 0.02
		}
		var level [4]float64 // the mean number in flight, by quarter of the run
		open := 0
		for _, p := range r.Periods {
			open += p.Edges[e].Calls - p.Edges[e].Ended.All()
			// Requests whose callers have given up still wait at the service.
			waiting := max(float64(open)*p.To.Sub(p.From).Seconds(), p.Services[r.Edges[e].To].Queued/1e9)
			level[min(3, 4*p.From/sim.Time(g.Seconds*1e9))] += 4 * waiting / g.Seconds
		}
		if level[3]-level[1] > 10+0.005*float64(max(n.Calls, there.Arrived)) {
			return fmt.Sprintf("the calls in flight to s%d grow from %.0f to %.0f", r.Edges[e].To, level[1], level[3]), level[3]-level[1] < 100+0.05*float64(n.Calls)
		}
	}
	return "", unclear
}
