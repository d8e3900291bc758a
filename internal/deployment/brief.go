package deployment

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/draw/report"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// SetupLines says what was simulated. Of several deployments it names only what decides their figures, and no label shows.
func (r *Results) SetupLines() []string {
	if len(r.Points) == 1 {
		return r.afterOpening(r.Points[0].Setup)
	}
	lines := []string{r.opening()}
	if timers := r.sharedTimers(); timers != "" {
		lines = append(lines, timers)
	}
	return append(lines, r.sharedFacts()...)
}

// BriefSetup is like SetupLines for the default output. The timers join the first line. The list of parameters is left out, since
// that line has those that decide the answer.
func (r *Results) BriefSetup() []string {
	lines := append([]string{r.opening()}, r.sharedFacts()...)
	if len(r.Points) == 1 {
		lines = r.afterOpening(r.Points[0].point.factLines())
	}
	if timers := r.sharedTimers(); timers != "" {
		lines[0] += "; " + timers
	}
	return lines
}

// opening names the scenario, the seeds and the leader's site.
func (r *Results) opening() string {
	text := fmt.Sprintf("%s, %d seeds", r.Scenario, r.Seeds)
	if role, sites := r.leadersSites(); sites != "" {
		text += "; " + role + " in " + sites
	}
	return text
}

func (r *Results) afterOpening(setup []string) []string {
	return append([]string{r.opening() + "; " + setup[0]}, setup[1:]...)
}

// sharedTimers returns the line on the timers, or "" if the deployments have none or different ones.
func (r *Results) sharedTimers() string {
	if !r.shareTimers() {
		return ""
	}
	return r.Points[0].point.timersLine()
}

// sharedFacts returns the targets of the faults in all deployments, and the scenario's caveat.
func (r *Results) sharedFacts() (lines []string) {
	for _, p := range r.Points {
		targets := slices.DeleteFunc(p.point.given.Setup(), func(f scenario.Fact) bool { return f.Topic != "target" })
		for _, line := range scenario.SetupLines(targets) {
			if !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}
	if caveat := r.Points[0].point.given.Caveat; caveat != "" {
		lines = append(lines, caveat)
	}
	return lines
}

// BriefTable is like Table for the default output. Servers have one row if it makes no difference whether they are lost or cut off.
func (p *Point) BriefTable() *report.Grid {
	lines := p.lines()
	for i := 0; i < len(lines); i++ {
		lost := lines[i]
		isTwin := func(other line) bool {
			return other.Kind == CutOff && other.subject == lost.subject && slices.Equal(p.cells(other.Row), p.cells(lost.Row))
		}
		twin := slices.IndexFunc(lines, isTwin)
		if lost.Kind == Lost && lost.Scope == Server && lost.Leader == nil && twin > i {
			lines[i].name = lost.subject + " " + Lost.words() + " or " + CutOff.words()
			lines = slices.Delete(lines, twin, twin+1)
		}
	}
	g := p.tableOf(lines)
	if slices.ContainsFunc(lines, func(l line) bool { return l.listedMargin > 0 }) {
		g.Caption += " A real failover may add the time after +."
	}
	return g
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
		if len(r.Points) > 1 || r.Goal != nil { // otherwise the caption says enough about the margin
			caveats.add(p.Label, p.marginSentences())
		}
	}
	sentences := caveats.labeled(len(r.Points), "")
	if names := r.unmodeledCases(); names != nil {
		const maxNamed = 3 // they fit on a line
		label := "Not modeled: "
		if len(r.Points) > 1 {
			label = "Not modeled in one deployment or more: "
		}
		sentences = append(sentences, label+prose.Few(names, maxNamed)+".")
	}
	return sentences
}

func (p *Point) caveats(isCompared bool) []string {
	// Too few servers need no explanation next to their number, but a protocol that stops with enough of them does.
	isPuzzling := func(row *Row) bool {
		return row.Survives == Undecided || row.Violated != "" || row.Left >= max(p.point.votersForProgress(), 1)
	}
	sentences := p.reasons(func(row *Row) bool { return isPuzzling(row) || row.Scope != Several })
	if isCompared { // there is no headline or setup for each
		sentences = p.reasons(func(row *Row) bool { return isPuzzling(row) && row.Scope != Several })
		sentences = append(sentences[:min(len(sentences), 1)], p.point.fixedCopies(), p.failureSentence())
	}
	sentences = append(sentences, p.gapSentences(func(row *FurtherRow) bool { return row.Name == givenCase })...)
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
	return slices.DeleteFunc(sentences, func(s string) bool { return s == "" })
}
