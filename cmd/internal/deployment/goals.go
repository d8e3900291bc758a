package deployment

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/document"
	"lightcone/internal/analysis/goal"
)

// A criterion is a goal, ready to be judged at a point.
type criterion func(*Point) goal.Finding

// survivesGoal is the name of the goal survives=site.
const survivesGoal = "survives"

// goalUnits has the unit of each metric of a deployment, apart from the latencies by site.
var goalUnits = map[string]string{
	"availability": "of the time",
	"downtime":     "s/year",
	"outage":       "s",
	"get":          "ms",
	"put":          "ms",
	"lost_writes":  "writes",
	"stale_reads":  "of reads",
}

// goalSynonyms maps the ids that runs and sweeps have for the same metrics.
var goalSynonyms = map[string]string{
	"availability_by_time": "availability",
	"longest_outage":       "outage",
	"failover":             "outage",
	"read_latency_p50":     "get",
	"write_latency_p50":    "put",
	"writes_lost":          "lost_writes",
}

// SetGoals reads the goals of the test, and reports all that are invalid.
func (t *Test) SetGoals(texts []string) error {
	var errs []error
	for _, text := range texts {
		g, err := goal.Parse(text, survivesGoal)
		var c criterion
		if err == nil {
			c, err = t.criterionOf(g)
		}
		errs = append(errs, err)
		t.goals = append(t.goals, g)
		t.criteria = append(t.criteria, c)
	}
	return errors.Join(errs...)
}

func (t *Test) criterionOf(g goal.Goal) (criterion, error) {
	wrong := func(want string) error {
		return fmt.Errorf("lightcone: --goal is %q, want %s", document.Shorten(g.String(), 80), want)
	}
	if g.Metric == survivesGoal {
		scope := Scope(g.Value)
		if g.Relation != "=" || !slices.Contains([]Scope{Server, Zone, Site}, scope) {
			return nil, wrong("survives=server, survives=zone or survives=site")
		}
		return func(p *Point) goal.Finding { return p.judgeSurvival(scope) }, nil
	}

	site, metric, hasSite := strings.Cut(g.Metric, ".")
	if !hasSite {
		site, metric = "", site
	}
	if synonym, ok := goalSynonyms[metric]; ok {
		metric = synonym
	}
	unit, isKnown := goalUnits[metric]
	isLatency := metric == "get" || metric == "put"
	needsRates := metric == "availability" || metric == "downtime"
	switch {
	case !isKnown || hasSite && !isLatency:
		return nil, wrong("availability, downtime, outage, lost_writes, stale_reads, get or put, a site's latency as in east.put<40ms, or survives=site")
	case hasSite && !slices.ContainsFunc(t.points, func(p *point) bool { return p.clientSiteNamed(site) >= 0 }):
		return nil, wrong("a site that has clients")
	case needsRates && slices.ContainsFunc(t.points, func(p *point) bool { return p.failures == nil }):
		return nil, wrong("failure rates too, as in --failures server=1h/90d,site=8h/5y; there are no default rates")
	}
	bound, err := g.In(unit)
	if err != nil {
		return nil, err
	}
	return func(p *Point) goal.Finding {
		switch {
		case isLatency:
			return p.judgeLatency(bound, site, metric)
		case needsRates:
			return p.judgeDowntime(bound, metric)
		case metric == "outage":
			return p.judgeOutage(bound)
		}
		return p.judgeDamage(bound, metric)
	}, nil
}

// clientSiteNamed returns the index in clientSites of a site, which may be spelled as in the id of a metric, or -1.
func (p *point) clientSiteNamed(name string) int {
	spelled := func(site string) string { return strings.ReplaceAll(strings.ToLower(site), "-", "_") }
	return slices.IndexFunc(p.clientSites(), func(site string) bool { return site != "" && spelled(site) == spelled(name) })
}

// decide returns which point meets the goals, or nil if there are none.
func (t *Test) decide(points []*Point) *goal.Answer {
	if t.goals == nil {
		return nil
	}
	var judged []goal.Point
	for _, p := range points {
		j := goal.Point{Label: p.Label}
		if row := p.violation(); row != nil {
			j.Violation = row.Violated
		}
		for _, judge := range t.criteria {
			j.Findings = append(j.Findings, judge(p))
		}
		judged = append(judged, j)
	}
	return new(goal.Decide(t.goals, judged, "deployment"))
}
