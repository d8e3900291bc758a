package deployment

import (
	"math"
	"slices"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/analysis/unmodeled"
	"lightcone/internal/text/prose"
	"lightcone/protocols/declare"
)

// This file tells the judge of package goal all that the runs of a point show.

// proposeBound returns the estimate of a quantity with its evidence. site is "" unless the goal is about one site.
func (p *Point) proposeBound(g goal.Goal, q metrics.Quantity, site string, b goal.Bound) goal.Proposal {
	estimate := p.checkQuantity(q, site, b)
	estimate.Subject = p.subjectOf(g, q, site, estimate)
	claim := goal.Claim{About: caveats.Service, Bound: b}
	cases := []goal.Case{p.setupCase(q.Kind)}
	switch q.ID {
	case metrics.ReadMedianID, metrics.WriteMedianID:
		claim.About = caveats.Latency
		if i := p.point.clientSiteNamed(site); i >= 0 {
			claim.Site = p.point.clientSites()[i]
		}
	case metrics.LongestID:
		claim.IsLength = true
		claim.Text = lasting
		cases = append(cases, p.outageCases(g)...)
	case metrics.RecoveryPointID:
		claim.About = caveats.Loss
		claim.IsLength = true
		claim.Text = lasting
		cases = slices.Concat(cases, p.damageCases(damage.secondsLost), p.unknownLosses(), p.unseenDamage(declare.WritesLost, caseDamage.lostFigure))
	case metrics.WritesLostID:
		claim.About = caveats.Loss
		claim.Text = perRun
		cases = slices.Concat(cases, p.damageCases(damage.writesLost), p.unknownLosses(), p.unseenDamage(declare.WritesLost, caseDamage.lostFigure))
	case metrics.StaleReadsID:
		claim.About = caveats.Staleness
		claim.Text = percentage
		cases = slices.Concat(cases, p.damageCases(damage.staleShare), p.unseenDamage(declare.StaleReads, caseDamage.staleFigure))
	}
	if len(cases) > 1 && !b.Upper { // the goal asks for harm, which one case is enough to show
		claim.About = caveats.Harm
		cases = cases[:1]
	}
	if len(cases) > 1 {
		cases = append(cases, p.ignoredFaultsCase())
	}
	return goal.Proposal{Estimate: estimate, Claim: claim, Cases: cases}
}

// proposeScope returns the evidence that the service survives the loss of any one server, zone or site.
func (p *Point) proposeScope(scope Scope) goal.Proposal {
	cases := []goal.Case{p.setupCase(metrics.Survival)}
	for _, row := range p.lossesOf(scope) {
		cases = append(cases, p.caseOf(row))
	}
	return goal.Proposal{Estimate: p.checkSurvival(scope), Claim: goal.Claim{About: caveats.Service}, Cases: cases}
}

// proposeFurther returns the evidence that a further case does no harm.
func (p *Point) proposeFurther(name string) goal.Proposal {
	cases := []goal.Case{p.setupCase(metrics.Survival)}
	if name == givenCase {
		cases = append(cases, p.ignoredFaultsCase())
	}
	if row := p.furtherNamed(name); row != nil && row.trials != nil {
		notes := p.notesOf(row.trials)
		if name == givenCase {
			notes = append(p.point.missedTargets(), notes...)
		}
		// The other stores hide only stale reads, which are no harm.
		if hint := damageOfCase(row.trials).hiddenRisk; hint.Text != "" && p.point.instance.MeasuresDamage {
			notes = append(notes, hint)
		}
		cases = append(cases, goal.Case{Notes: notes})
	}
	return goal.Proposal{Estimate: p.checkFurtherCase(name), Claim: goal.Claim{About: caveats.Service | caveats.Data}, Cases: cases}
}

// outageCases returns the outage of each run that a goal covers.
func (p *Point) outageCases(g goal.Goal) (cases []goal.Case) {
	for _, row := range p.outageRows() {
		whole := p.caseOf(row)
		whole.Runs = runsOf(row, func(t *trial) float64 {
			switch row.Survives {
			case Yes:
				return t.Longest
			case Undecided:
				return math.NaN()
			}
			return math.Inf(1)
		})
		// A stall begins with a site's last success, and so before its outage.
		site := goal.Case{Name: whole.Name + ", for the clients of one site", AtMost: true}
		site.Runs = runsOf(row, func(t *trial) float64 { return t.LongestAtASite })
		longer := goal.Case{Name: whole.Name + " and " + goal.LongerFailovers, AtMost: true, Advice: unmodeled.AskGenericModel}
		if row.Survives == Yes && slices.ContainsFunc(row.trials, func(t *trial) bool { return t.failoverMargin() > 0 }) {
			longer.Runs = runsOf(row, func(t *trial) float64 { return t.Longest + t.failoverMargin() })
		}
		waited := goal.Case{Name: whole.Name + ", " + goal.Unanswered, AtMost: true}
		if g.IsObjective() && row.Survives == Yes {
			waited.Runs = runsOf(row, func(t *trial) float64 { return t.Unanswered })
		}
		cases = append(cases, whole, site, longer, waited)
	}
	return cases
}

// outageRows returns the cases that a goal on outages covers.
func (p *Point) outageRows() []*Row { return slices.DeleteFunc(p.singleFaults(), p.strandsAllClients) }

// strandsAllClients reports whether a case leaves the only site with clients without service by cutting it off. If that counted,
// no such deployment could bound its outages: either the site can serve alone and its loss is fatal, or its cut is.
func (p *Point) strandsAllClients(row *Row) bool {
	return row.Scope == Site && p.point.cutsOffAllClients(row.Case) && row.fails()
}

// damageCases returns one kind of damage for each run that a goal covers.
func (p *Point) damageCases(amount func(damage) float64) []goal.Case {
	cases := []goal.Case{{Notes: p.hiddenRisk()}}
	for _, row := range p.singleFaults() {
		k := p.caseOf(row)
		k.Runs = runsOf(row, func(t *trial) float64 { return amount(t.Damage) })
		cases = append(cases, k)
	}
	return cases
}

// unseenDamage returns the objection to a goal on damage that none of its cases has done, or nil.
func (p *Point) unseenDamage(metric string, figure func(caseDamage) *float64) []goal.Case {
	isMeasured := false
	for _, row := range p.measuredFaults() {
		amount := figure(row.damage)
		if amount != nil && *amount > 0 {
			return nil
		}
		isMeasured = isMeasured || amount != nil
	}
	if !isMeasured { // the estimate says so
		return nil
	}
	return []goal.Case{{Notes: metrics.UnseenDamage(p.point.instance, metric)}}
}

// unknownLosses returns a note for each fatal loss that may have taken the only copies of some writes.
func (p *Point) unknownLosses() (cases []goal.Case) {
	for _, row := range p.singleFaults() {
		isFatal := row.Kind == Lost && row.fails() && !row.isOpen()
		keepsPrimary := row != p.given && p.point.keepsItsWrites(row.Case)
		// Without a leader, the loss of one server stops the writes only if each of them goes to several.
		hasOtherCopies := len(row.Servers) == 1 && row.Survives == ReadsOnly && p.point.calm.Declaration().LeadingRole() == ""
		if isFatal && !keepsPrimary && !hasOtherCopies {
			note := caveats.New(caveats.Dead, "the service does not recover, so no run shows which writes are left").
				Unless("add servers or sites until it survives that, or sweep a fault that ends")
			cases = append(cases, goal.Case{Name: row.phrase(), Notes: []caveats.Note{note}})
		}
	}
	return cases
}

func runsOf(row *Row, value func(*trial) float64) (runs []goal.Run) {
	for _, t := range row.trials {
		runs = append(runs, goal.Run{Seed: t.Seed, Value: value(t)})
	}
	return runs
}

// caseOf returns a row with its notes, but without values.
func (p *Point) caseOf(row *Row) goal.Case {
	k := goal.Case{Name: row.phrase()}
	if row == p.given {
		k.Notes = p.point.missedTargets()
	}
	switch row.Survives {
	case Yes:
		k.Notes = slices.Concat(k.Notes, row.doubts, p.notesOf(row.trials))
	case Undecided:
		k.Notes = append(k.Notes, withoutVerdict(row.Why))
	case NotModeled:
		k.Notes = append(k.Notes, row.gap.After("the result is "))
	default: // its notes would say that it fails, and each kind of goal has its own rule for that
	}
	return k
}

func withoutVerdict(why string) caveats.Note {
	return caveats.New(caveats.Untested, why).Unless("change the faults or the limits until that case has a verdict")
}

// ignoredFaultsCase is for the goals that cover the user's own faults.
func (p *Point) ignoredFaultsCase() goal.Case {
	if len(p.point.ignoredFaults) == 0 {
		return goal.Case{}
	}
	note := caveats.New(caveats.Untested, "stress has ignored "+prose.And(p.point.ignoredFaults)).Unless("use lightcone sweep")
	return goal.Case{Notes: []caveats.Note{note}}
}

// setupCase returns the notes on a kind of goal that hold whatever the fault.
func (p *Point) setupCase(kind metrics.Kind) goal.Case {
	notes := p.point.given.Decides.Refusal(kind, p.point.setup())
	for _, text := range p.point.setInVain {
		notes = append(notes, caveats.New(caveats.Setup, text).Unless("remove the setting"))
	}
	return goal.Case{Notes: slices.Concat(notes, p.idleSettings(), p.notesOf(p.Cases[0].trials))}
}

// idleSettings returns the notes on the settings that had no effect in any run. Many settings matter only during some fault.
func (p *Point) idleSettings() (notes []caveats.Note) {
	var all []*trial
	for _, row := range p.Cases {
		all = append(all, row.trials...)
	}
	for _, row := range p.Further {
		all = append(all, row.trials...)
	}
	for _, note := range all[0].Notes {
		if note.Topic == caveats.NoEffect && runsWith(note, all) == len(all) {
			notes = append(notes, note)
		}
	}
	return notes
}

// notesOf returns the notes of a case's runs, apart from the two kinds that another run can refute.
func (p *Point) notesOf(trials []*trial) (notes []caveats.Note) {
	for _, t := range trials {
		for _, note := range t.Notes {
			if note.Topic == caveats.NoEffect || note.Topic == caveats.HiddenRisk || slices.Contains(notes, note) {
				continue
			}
			// Message loss is a random fault, which may hit a few runs at a bad time.
			if !p.point.losesMessages() || 2*runsWith(note, trials) > len(trials) {
				notes = append(notes, note)
			}
		}
	}
	return notes
}

func runsWith(note caveats.Note, trials []*trial) (count int) {
	for _, t := range trials {
		if slices.Contains(t.Notes, note) {
			count++
		}
	}
	return count
}

// missedTargets returns the warnings on the user's faults that hit a client or a helper. The runs of the given case lack some of
// them, since they spell each fault out, which counts as hitting a client on purpose.
func (p *point) missedTargets() []caveats.Note {
	plan, err := p.given.Plan(1)
	if err != nil { // then the given case could not have run
		return nil
	}
	return plan.MissedTargets()
}
