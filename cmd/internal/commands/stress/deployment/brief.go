package deployment

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/sim"
)

// SetupLines says what was simulated. Of several deployments it names only what decides their figures, and no label shows.
func (r *Results) SetupLines() []string {
	first := fmt.Sprintf("%s, %d seeds", r.Scenario, r.Seeds)
	if role, sites := r.leadersSites(); sites != "" {
		first += "; " + role + " in " + sites
	}
	p := r.Points[0]
	if len(r.Points) == 1 {
		return append([]string{first + "; " + p.Setup[0]}, p.Setup[1:]...)
	}
	lines := []string{first}
	if timers := p.point.timers(); len(timers) > 0 && r.shareTimers() {
		lines = append(lines, "timers: "+strings.Join(timers, ", "))
	}
	for _, p := range r.Points {
		targets := slices.DeleteFunc(p.point.given.Setup(), func(f scenario.Fact) bool { return f.Topic != "target" })
		for _, line := range scenario.SetupLines(targets) {
			if !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}
	if caveat := p.point.given.Caveat; caveat != "" {
		lines = append(lines, caveat)
	}
	return lines
}

// leadersSites names the site in which stress has put the leader of each deployment, or returns "" if it has not.
func (r *Results) leadersSites() (role, sites string) {
	var names []string
	isFirst := true
	for _, at := range r.Points {
		if p := at.point; p.choosesLeadersSite() {
			role = p.calm.Declaration().LeadingRole()
			site := p.layout.SiteOf(int(p.firstLeader))
			isFirst = isFirst && site == p.layout.Sites()[0]
			if !slices.Contains(names, site) {
				names = append(names, site)
			}
		}
	}
	if isFirst && names != nil {
		return role, "the first site"
	}
	return role, strings.Join(names, " or ")
}

// choosesLeadersSite reports whether stress, and not the user, has decided in which site the leader starts.
func (p *point) choosesLeadersSite() bool {
	return p.firstLeader != sim.Nobody && len(p.given.Leader) == 0 && len(p.layout.Sites()) > 1
}

const rangeLegend = "A range shows that the latency depends on where the new leader is elected."

// Caveats returns the sentences that change how the main table must be read.
func (r *Results) Caveats() []string {
	var caveats sharedTexts
	for _, p := range r.Points {
		caveats.add(p.Label, p.caveats(len(r.Points) > 1))
	}
	return caveats.labeled(len(r.Points), "")
}

func (p *Point) caveats(isCompared bool) []string {
	// Too few servers need no explanation next to their number, but a protocol that stops with enough of them does.
	isPuzzling := func(row *Row) bool {
		return row.Survives == Undecided || row.Violated != "" || row.Left >= max(p.point.instance.Majority, 1)
	}
	sentences := p.reasons(func(row *Row) bool { return isPuzzling(row) || row.Scope != Several })
	if isCompared { // there is no headline or setup for each
		sentences = p.reasons(func(row *Row) bool { return isPuzzling(row) && row.Scope != Several })
		sentences = append(sentences[:min(len(sentences), 1)], p.point.fixedCopies(), p.failureSentence())
	}
	sentences = append(sentences, p.gapSentences()...)
	if !isCompared && slices.ContainsFunc(p.shown(), (*Row).hasRange) {
		sentences = append(sentences, rangeLegend)
	}
	switch d := p.Downtime; {
	case d == nil:
	case d.Doubt != "":
		sentences = append(sentences, "The downtime per year cannot be estimated, because "+d.Doubt+".")
	case d.LeftOut != nil:
		sentences = append(sentences, p.omissions())
	default:
		sentences = append(sentences, "The downtime counts independent crashes only.")
	}
	sentences = append(sentences, p.point.modelCaveats()...)
	sentences = append(sentences, p.standIn())
	if !isCompared {
		sentences = append(sentences, notTried)
	}
	return slices.DeleteFunc(sentences, func(s string) bool { return s == "" })
}
