package deployment

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/text/prose"
)

// Harm is what a further case does to the service.
type Harm string

// The outcomes of a further case.
const (
	Violation       Harm = "violation"
	Down            Harm = "down"
	DownUntilRepair Harm = "down until the repair"
	SiteDown        Harm = "one site down"
	WritesLost      Harm = "writes lost"
	Unstable        Harm = "unstable"
	LongOutage      Harm = "long outage"
	SomeFail        Harm = "some operations fail"
	Slow            Harm = "slow"

	Unknown   Harm = "undecided"
	Unmodeled Harm = "not modeled"
	Skipped   Harm = "skipped"
	NoHarm    Harm = "none"
)

// byGravity lists the outcomes, the worst first.
var byGravity = []Harm{Violation, Down, DownUntilRepair, SiteDown, WritesLost, Unstable, LongOutage, SomeFail, Slow, Unknown, Unmodeled, Skipped, NoHarm}

func (h Harm) isWorseThan(other Harm) bool {
	return slices.Index(byGravity, h) < slices.Index(byGravity, other)
}

// FurtherRow is the outcome of a further case, or of the user's own.
type FurtherRow struct {
	Name   string `json:"name"`
	About  string `json:"about"`
	Harm   Harm   `json:"harm"`             // the worst in any run
	Detail string `json:"detail,omitempty"` // a few words on the harm, or why the case is skipped
	Why    string `json:"why,omitempty"`    // the cause, if the run shows one
	Runs   int    `json:"runs"`
	Harmed int    `json:"harmed"` // the runs with any harm

	Outage     *Estimate `json:"outage"`      // the seconds without service; nil if it stays down, or the case is skipped
	LostWrites float64   `json:"lost_writes"` // acknowledged writes, per run
	StaleReads float64   `json:"stale_reads"` // as a share of the reads

	Command string `json:"command,omitempty"` // repeats the first of the worst runs
	Digest  string `json:"digest,omitempty"`  // of that run

	trials         []*trial
	damage         caseDamage      // of the worst variant
	listedMargin   float64         // the seconds by which the real outage may be longer
	gap            caveats.Note    // if it is not modeled
	details        map[Harm]string // of every outcome in any run, since goals must also see those that a worse one hides
	ofWorstVariant []*trial
	isExcluded     bool // each run with a violation has left the protocol's assumptions, so that is no bug
	assumesDisk    bool // the scenario does not say how fast the disk is that the case slows
}

// A finding is one outcome of a run, with a few words on it.
type finding struct {
	harm   Harm
	detail string
}

func (row *FurtherRow) remember(f finding) {
	if row.details[f.harm] == "" {
		row.details[f.harm] = f.detail
	}
}

func (row *FurtherRow) doesHarm() bool { return row.Harm.isWorseThan(Unknown) }

// subject names a case in a sentence.
func (row *FurtherRow) subject() string {
	if row.Name == givenCase {
		return "the given faults"
	}
	return row.Name
}

// asSingleFault returns the user's own case c in the form of the main table's rows.
func (row *FurtherRow) asSingleFault(c furtherCase) *Row {
	single := &Row{Case: Case{Name: row.subject(), Kind: CutOff}, Survives: Yes, trials: row.trials}
	if c.losesServers() {
		single.Kind = Lost
	}
	switch {
	case row.Harm == Unmodeled:
		return single.withoutFigures(row.gap)
	case row.Harm == Violation: // its runs have ended early
		single.Survives = Undecided
		single.Why = fmt.Sprintf("a run violates the check %q", row.Detail)
	case row.Harm == Down, row.details[SomeFail] != "":
		single.Survives = No
	case row.Harm == Unknown, row.Harm == Skipped:
		single.Survives = Undecided
		single.Why = row.Detail
	default:
		var outages []float64
		for _, t := range row.trials {
			outages = append(outages, t.Longest)
		}
		single.Outage = meanOf(outages)
		single.doubts = row.doubts()
	}
	if row.trials != nil {
		single.damage = damageOfCase(row.trials)
		if row.LostWrites > single.damage.lostWrites.Mean { // the other leaders would hide a part of it
			single.damage = damageOfCase(row.ofWorstVariant)
		}
		single.LostWrites = row.LostWrites
		single.StaleReads = row.StaleReads
	}
	return single
}

// doubts returns what speaks against the figures of a case that ends in service.
func (row *FurtherRow) doubts() (notes []caveats.Note) {
	if detail := row.details[Unknown]; detail != "" {
		notes = append(notes, withoutVerdict(detail))
	}
	if detail := row.details[Unstable]; detail != "" {
		notes = append(notes, caveats.New(caveats.Dead, "outages keep recurring, so the service is "+detail).
			Unless("end the fault, or sweep it with a goal on availability").About(caveats.SomeFail))
	}
	return notes
}

// worstVariant returns the row of the variant of a case that does most harm. run is the command that takes the scenario.
func (p *Point) worstVariant(c furtherCase, runs []*furtherTrial, run string) *FurtherRow {
	variants := make([][]*furtherTrial, len(p.point.variantsOf(c)))
	for i, t := range runs {
		variants[i%len(variants)] = append(variants[i%len(variants)], t)
	}
	var worst *FurtherRow
	var all []*trial
	for _, variant := range variants {
		if slices.ContainsFunc(variant, (*furtherTrial).isUnsafe) { // a run that is skipped must not hide that
			variant = slices.DeleteFunc(variant, func(t *furtherTrial) bool { return t.Skipped != "" })
		}
		row, i := p.furtherRowOf(c, variant)
		if row.Harm != Skipped {
			row.Command = p.point.command(run, variant[i].Sets, variant[i].Seed)
		}
		if worst == nil || row.Harm.isWorseThan(worst.Harm) || row.Harm == worst.Harm && row.doesMoreDamageThan(worst) {
			worst = row
		}
		all = append(all, row.trials...)
	}
	worst.ofWorstVariant = worst.trials
	worst.trials = all

	gap, isNamed := p.point.gapOfCase[c.name]
	isTouched := false
	if !isNamed {
		gap, isTouched = gapOf(all)
	}
	isBug := worst.Harm == Violation && !worst.isExcluded // no gap hides a bug of the protocol
	if (isNamed || isTouched) && worst.Harm != Skipped && !isBug {
		return worst.withoutFigures(gap)
	}
	return worst
}

func (row *FurtherRow) doesMoreDamageThan(other *FurtherRow) bool {
	return cmp.Or(cmp.Compare(row.LostWrites, other.LostWrites), cmp.Compare(row.StaleReads, other.StaleReads)) > 0
}

// furtherRowOf sums up the runs of a case, given the point's ordinary cases. It also returns the index of the worst run.
func (p *Point) furtherRowOf(c furtherCase, runs []*furtherTrial) (row *FurtherRow, worst int) {
	row = &FurtherRow{Name: c.name, About: c.about, Harm: Skipped, assumesDisk: p.point.assumesDisk(c)}
	if p.Cases[0].fails() {
		row.Detail = "the service fails even without a fault"
		return row, 0
	}
	if i := slices.IndexFunc(runs, func(t *furtherTrial) bool { return t.Skipped != "" }); i >= 0 {
		row.Detail = runs[i].Skipped
		return row, 0
	}

	row.Harm = NoHarm
	row.details = map[Harm]string{}
	row.Runs = len(runs)
	var trials, slowed []*trial
	var outages []float64
	for i, t := range runs {
		trials = append(trials, &t.trial)
		outages = append(outages, t.Outage)
		row.listedMargin = max(row.listedMargin, t.listedMargin())
		if t.WhileSlowed != nil {
			slowed = append(slowed, &trial{Clients: t.WhileSlowed, Leader: t.Leader})
		}
		findings := p.findingsOf(t)
		for _, f := range findings {
			row.remember(f)
		}
		harm := findings[0].harm
		if harm.isWorseThan(Unknown) {
			row.Harmed++
		}
		isExcluded := caveats.Has(t.Notes, caveats.OutsideAssumptions)
		isFirstBug := harm == Violation && row.isExcluded && !isExcluded
		if harm.isWorseThan(row.Harm) || isFirstBug {
			row.Harm = harm
			row.Detail = findings[0].detail
			row.isExcluded = isExcluded
			worst = i
		}
	}
	hasFailovers := c.period() > 0 && slices.ContainsFunc(trials, func(t *trial) bool { return t.Unsettled })
	if !hasFailovers { // otherwise they explain why operations fail in the measured period
		row.addHarmOfAllRuns(SomeFail, p.point.shortfall(Case{}, trials, p.Cases[0].trials))
		if row.details[SomeFail] == "" && p.hasUnexplainedFailures(runs) {
			row.addHarmOfAllRuns(Unknown, "some operations fail, but too few ran to tell whether that is chance; add --seeds")
		}
	}
	row.addHarmOfAllRuns(Slow, cmp.Or(p.slowness(trials), p.slowness(slowed)))

	row.trials = trials
	t := runs[worst]
	if t.KeepsFaultyLeader && row.Harm == Down {
		row.Detail = "the " + p.point.calm.Declaration().LeadingRole() + " is never replaced"
	}
	if row.doesHarm() {
		row.Why = cmp.Or(t.Explanation, t.Evidence)
	}
	if Down.isWorseThan(row.Harm) {
		row.Outage = meanOf(outages)
	}
	row.damage = damageOfCase(trials)
	row.LostWrites = row.damage.lostWrites.Mean
	row.StaleReads = row.damage.staleReads.Mean
	row.Digest = t.Digest
	return row, worst
}

// hasUnexplainedFailures reports whether many operations fail in a run, although the network loses no message and nearly all
// succeed without a fault.
func (p *Point) hasUnexplainedFailures(runs []*furtherTrial) bool {
	failsWithoutFault := slices.ContainsFunc(p.Cases[0].trials, func(t *trial) bool { return minShare(t.Clients) < nearlyAll })
	return !p.point.losesMessages() && !failsWithoutFault && slices.ContainsFunc(runs, (*furtherTrial).mayFallShort)
}

// addHarmOfAllRuns adds a harm that only the runs together can show. It does nothing if detail is "".
func (row *FurtherRow) addHarmOfAllRuns(harm Harm, detail string) {
	if detail == "" {
		return
	}
	row.remember(finding{harm, detail})
	if harm.isWorseThan(row.Harm) {
		row.Harm = harm
		row.Detail = detail
	}
	if harm == row.Harm && row.doesHarm() || harm == Slow {
		row.Harmed = row.Runs
	}
}

// worstFailover returns the longest outage in any run of a single fault that the service survives. For a store without failovers,
// it returns the timeout of the clients, which is what the loss of a server costs them.
func (p *Point) worstFailover() time.Duration {
	seconds := 0.0
	for _, row := range p.rows(func(row *Row) bool { return row.Scope != Several && !row.fails() }) {
		for _, t := range row.trials {
			seconds = max(seconds, t.Outage)
		}
	}
	worst := time.Duration(seconds * float64(time.Second))
	if worst == 0 || p.point.calm.Declaration().LeadingRole() == "" {
		return max(worst, p.point.pace.timeout)
	}
	if p.point.loadDelaysFailover() { // the followers draw their timeouts at random, and a few runs may show only short ones
		return max(worst, p.point.pace.detection)
	}
	return worst
}

// sitesDown returns the sites whose clients got nothing for longer than a harmless outage, and than their requests then take.
func (p *Point) sitesDown(t *furtherTrial, harmless time.Duration) (sites []string) {
	measured := t.Watched / 2
	// Twice a slow failover may be as long as the cut of a further case, and would excuse a site that only the repair has helped.
	harmless = min(harmless, failoverTimeouts*p.point.pace.expiry)
	for _, stall := range t.SiteStalls {
		if stall.Length > min(harmless+p.point.pace.patience, measured) {
			sites = append(sites, stall.Site)
		}
	}
	return sites
}

// findingsOf returns the outcomes that one run can show, the worst first. There is at least one.
func (p *Point) findingsOf(t *furtherTrial) (findings []finding) {
	if t.isUnsafe() {
		return []finding{{Violation, t.Violated}}
	}
	if t.Stopped {
		return []finding{{Unknown, "a run reached a limit, such as limits.events"}}
	}
	add := func(applies bool, harm Harm, detail string) {
		if applies {
			findings = append(findings, finding{harm, detail})
		}
	}
	calm := p.Cases[0]
	reads, writes := shares(t.Clients)
	failsEverywhere := func(shares []float64) bool { return len(shares) > 0 && slices.Max(shares) < mostSucceed }
	add(t.StaysDown || failsEverywhere(reads) || failsEverywhere(writes), Down, t.Cause)

	failover := p.worstFailover()
	harmless := 2 * failover
	add(t.AwaitsRepair || t.UntilRepair > harmless, DownUntilRepair, "")
	if sites := p.sitesDown(t, harmless); sites != nil {
		add(true, SiteDown, "no service for the clients in "+prose.And(sites))
	}

	hasLoss := t.Damage.LostWrites > 0 || t.Damage.InferredLoss != ""
	alwaysHasLoss := losesWrites(calm) || calm.damage.inferredLoss != ""
	add(hasLoss && !alwaysHasLoss, WritesLost, "")
	// Later writes may have hidden a loss from the final states.
	add(t.ReplacesDisks && t.Damage.StaleReads > 0 && !readsStale(calm), WritesLost, "reads miss data while the service stays up")

	// On a lossy network, a service has some outages without any fault.
	const clearlyMore = 3
	usualDownShare := calm.Outage.High / p.point.pace.watched.Seconds()
	hasRelapsed := t.Relapses >= minRelapses || t.Relapses > 0 && !p.point.losesMessages()
	add(hasRelapsed && t.DownShare > clearlyMore*usualDownShare, Unstable, "down "+percentage(t.DownShare)+" of the time")

	// Any of those harms says more than the liveness check that it fails.
	add(t.Violated != "" && findings == nil, Violation, t.Violated)
	add(t.Longest > harmless.Seconds(), LongOutage, fmt.Sprintf("%s, but a failover takes %s", lasting(t.Longest), lasting(failover.Seconds())))
	add(t.InVain != "", Unknown, t.InVain)
	add(len(reads)+len(writes) == 0, Unknown, "the clients started no operation after the last fault")
	add(findings == nil, NoHarm, "")
	return findings
}

// slowness describes the first median that is clearly slower than after any clean loss, or returns "".
func (p *Point) slowness(trials []*trial) string {
	const (
		factor = 2
		margin = 10 // ms; it covers the syncs of a case that adds a disk
	)
	comparable := p.comparableLosses(trials)
	for _, kind := range operationKinds {
		for site := range p.point.clientSites() {
			got := p.point.latencyOf(trials, func(t *trial) operations { return kind.inTrial(t.Clients[site]) })
			calm := kind.inRow(p.Cases[0].Sites[site])
			if got == nil || got.fails() || calm == nil {
				continue
			}
			usual := calm.Median
			for _, row := range comparable {
				if l := kind.inRow(row.Sites[site]); l != nil {
					usual = max(usual, l.High)
				}
			}
			if got.interval.Low > factor*usual+margin {
				return fmt.Sprintf("%s take %s ms instead of %s ms", kind.noun, got.text(), calm.text())
			}
		}
	}
	return ""
}

// comparableLosses returns the cases without a fault, and the survived losses, whose latencies some runs may have without being slow. A move of the leader excuses
// a latency only if the leader has moved.
func (p *Point) comparableLosses(trials []*trial) []*Row {
	usualSites := p.Cases[0].Leaders
	hasMoved := slices.ContainsFunc(trials, func(t *trial) bool { return !slices.Contains(usualSites, t.Leader) })
	return p.rows(func(row *Row) bool {
		hasSameLeader := func(t *trial) bool { return slices.Contains(row.Leaders, t.Leader) }
		if row.Kind == NoFault {
			return row != p.Cases[0] && !row.fails() && slices.ContainsFunc(trials, hasSameLeader)
		}
		return row.Kind == Lost && !row.fails() && (hasMoved || slices.Equal(row.Leaders, usualSites))
	})
}
