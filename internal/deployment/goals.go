package deployment

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
)

// A criterion is a goal, ready to be judged at a point.
type criterion func(*Point) goal.Proposal

// SetGoals reads the goals of the test, and reports all that are invalid. As in a sweep, those of the scenario apply if there are
// no texts.
func (t *Test) SetGoals(texts []string) error {
	if len(texts) > 0 {
		return t.addGoals(texts)
	}
	var own, forSweeps []string
	for _, text := range t.ownGoals {
		if t.needsSweep(text) {
			forSweeps = append(forSweeps, text)
		} else {
			own = append(own, text)
		}
	}
	if forSweeps != nil {
		t.Notes = append(t.Notes, "stress has not judged "+prose.And(forSweeps)+" from the scenario's goals; use lightcone sweep for that")
	}
	if err := t.addGoals(own); err != nil {
		return fmt.Errorf("%w\nthe goals come from the scenario %s; --goal replaces them, and --set goals=null drops them", err, t.Name)
	}
	return nil
}

// needsSweep reports whether only a sweep can judge a goal. A sweep takes any metric of a run, and needs no failure rates.
func (t *Test) needsSweep(text string) bool {
	g, err := metrics.ParseGoal(text)
	if err != nil {
		return false
	}
	q, _, isKnown := metrics.Resolve(g.Metric)
	if isKnown && q.IsIn(metrics.InSweep) && !q.IsIn(metrics.InStress) {
		return t.mayMeasure(q.MetricAt(""))
	}
	return !isKnown && t.mayMeasure(g.Metric) || q.FollowsFromUnavailability() && t.lacksRates()
}

// mayMeasure reports whether a sweep of the scenario may have a metric.
func (t *Test) mayMeasure(ref string) bool {
	refers := func(name string) bool { return runs.RefersTo(meter.AlsoCalled(ref), name) }
	return slices.ContainsFunc(metrics.Names(), refers) || slices.ContainsFunc(t.points, func(p *point) bool {
		hasOwnMetrics := p.given.Until != "" || p.given.Document().Get("study") != nil // the cases lack these keys
		return hasOwnMetrics || slices.ContainsFunc(p.metricNames(t.FirstSeed), refers)
	})
}

// metricNames returns the metrics of a run in which a server is lost.
func (p *point) metricNames(seed uint64) (names []string) {
	r := furtherRunner{point: p}
	o, err := r.execute(p.settings(p.cases[len(p.cases)-1], seed, p.pace.watched), seed)
	if err != nil { // the test itself reports it
		return nil
	}
	for _, m := range o.Summary(nil).Measures {
		names = append(names, m.Name)
	}
	return names
}

func (t *Test) lacksRates() bool {
	return slices.ContainsFunc(t.points, func(p *point) bool { return p.failures == nil })
}

func (t *Test) addGoals(texts []string) error {
	var errs []error
	for _, text := range texts {
		g, err := metrics.ParseGoal(text)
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
	q, site, isKnown := metrics.Resolve(g.Metric)
	switch {
	case !isKnown:
		return nil, wrong(document.OneOf(metrics.Meant(g.Metric), metrics.NamesIn(metrics.InStress)) +
			"; a latency may name a site, as in east.put<40ms, and lightcone sweep takes any other metric of a run")
	case !q.IsIn(metrics.InStress):
		return nil, wrong(q.Elsewhere())
	case site != "" && !slices.ContainsFunc(t.points, func(p *point) bool { return p.clientSiteNamed(site) >= 0 }):
		return nil, wrong("a site that has clients")
	case q.FollowsFromUnavailability() && t.lacksRates():
		return nil, wrong("failure rates too, as in --failures server=1h/90d,site=8h/5y; there are no default rates")
	case q.ID == metrics.SurvivesID:
		scope := Scope(g.Value)
		names := t.survivable()
		switch {
		case g.Relation == "=" && g.Value == givenCase && !slices.Contains(names, givenCase):
			return nil, wrong("faults too, as in --crash a --crash n5")
		case g.Relation != "=" || !slices.Contains(names, g.Value):
			return nil, wrong("survives=server, survives=zone or survives=site; survives=given for the faults of flags such as --crash; " +
				"or a further case: " + strings.Join(names[len(goalScopes):], ", "))
		case !slices.Contains(goalScopes, g.Value):
			for _, p := range t.points {
				p.ask(g.Value)
				p.tryEachLeader() // whether it is slow depends on the usual latency with that leader
			}
			return func(p *Point) goal.Proposal { return p.proposeFurther(g.Value) }, nil
		}
		for _, p := range t.points {
			if !p.countsVoters() { // a majority survives wherever the leader is
				p.repeatForEachLeader(true)
			}
		}
		return func(p *Point) goal.Proposal { return p.proposeScope(scope) }, nil
	}

	bound, err := q.Bound(g)
	if err != nil {
		return nil, err
	}
	for _, p := range t.points {
		switch {
		case q.Kind == metrics.Latency:
			p.tryEachLeader()
		case !q.FollowsFromUnavailability():
			p.ask(givenCase)
			p.repeatForEachLeader(false)
			if q.Kind == metrics.Damage { // a store can do damage without a fault
				p.tryEachLeader()
			}
		}
	}
	return func(p *Point) goal.Proposal { return p.proposeBound(g, q, site, bound) }, nil
}

var goalScopes = []string{string(Server), string(Zone), string(Site)}

// survivable returns the values of the goal survives: the scopes, and then the further cases.
func (t *Test) survivable() []string {
	names := slices.Clone(goalScopes)
	for _, p := range t.points {
		for _, c := range p.further {
			if !slices.Contains(names, c.name) {
				names = append(names, c.name)
			}
		}
	}
	return names
}

// checkQuantity judges a bound that [metrics.Quantity.Bound] has returned.
func (p *Point) checkQuantity(q metrics.Quantity, site string, b goal.Bound) goal.Finding {
	switch q.ID {
	case metrics.ByTimeID, metrics.UnavailabilityID, metrics.NinesID:
		return p.checkDowntime(b.Complement(), "availability")
	case metrics.YearlyDowntimeID:
		b.Limit *= metrics.SecondsPerYear
		return p.checkDowntime(b, "downtime")
	case metrics.ReadMedianID:
		return p.checkLatency(b, site, "get")
	case metrics.WriteMedianID:
		return p.checkLatency(b, site, "put")
	case metrics.LongestID:
		return p.checkOutage(b)
	case metrics.RecoveryPointID:
		return p.checkRecoveryPoint(b)
	case metrics.WritesLostID:
		return p.checkDamage(b, "lost_writes")
	case metrics.StaleReadsID:
		return p.checkDamage(b, "stale_reads")
	}
	panic("deployment: no judge for " + q.ID)
}

// subjectOf names the value in a goal's line. estimate is the result of checkQuantity.
func (p *Point) subjectOf(g goal.Goal, q metrics.Quantity, site string, estimate goal.Finding) string {
	isMeasured := !math.IsInf(estimate.Distance, 1)
	switch {
	case q.ID == metrics.UnavailabilityID || q.ID == metrics.NinesID:
		return metrics.ByTime
	case q.ID == metrics.LongestID:
		return p.subjectOfOutage(g, q)
	case q.Kind == metrics.Damage && isMeasured && p.hasDamage(q) && !g.IsObjective():
		return goal.MeanOf(cmp.Or(q.Words, g.Metric))
	case q.Kind == metrics.Latency:
		return p.subjectOfLatency(q, site)
	}
	return q.Words
}

func (p *Point) subjectOfLatency(q metrics.Quantity, site string) string {
	subject := q.Words
	switch {
	case site != "":
		subject += " from " + site
	case len(p.point.clientSites()) > 1:
		subject += " from the slowest site"
	}
	subject += " without a fault"
	if len(p.calmRows()) > 1 {
		subject += ", for the worst site of the " + p.point.calm.Declaration().LeadingRole() + ","
	}
	return subject
}

func (p *Point) subjectOfOutage(g goal.Goal, q metrics.Quantity) string {
	subject := q.Words + " per failure"
	if !g.IsObjective() {
		subject = goal.MeanOf(subject)
	}
	if p.given != nil && p.given.fails() { // it may be that very cut, and it counts
		return subject
	}
	for _, row := range p.rows(p.strandsAllClients) {
		subject = "leaving out the cut of " + p.target(row) + ", which has all clients, " + subject
	}
	return subject
}

// hasDamage reports whether any case that goals cover has some of a quantity, which is stale reads or a measure of lost writes.
func (p *Point) hasDamage(q metrics.Quantity) bool {
	if q.ID == metrics.StaleReadsID {
		return slices.ContainsFunc(p.singleFaults(), readsStale)
	}
	return slices.ContainsFunc(p.singleFaults(), losesWrites)
}

// clientSiteNamed returns the index in clientSites of a site, which may be spelled as in the id of a metric, or -1.
func (p *point) clientSiteNamed(name string) int {
	return slices.IndexFunc(p.clientSites(), func(site string) bool { return site != "" && metrics.SiteID(site) == metrics.SiteID(name) })
}

// decide returns which point meets the goals, or nil if there are none.
func (t *Test) decide(points []*Point) *goal.Answer {
	if t.goals == nil {
		return nil
	}
	var judged []goal.Candidate
	for i, p := range points {
		j := goal.Candidate{Label: p.Label, Levels: t.points[i].levels}
		if row := p.violation(); row != nil {
			j.Violation = row.Violated
		}
		for _, propose := range t.criteria {
			j.Proposals = append(j.Proposals, propose(p))
		}
		judged = append(judged, j)
	}
	return new(goal.Decide(t.goals, judged, "deployment"))
}
