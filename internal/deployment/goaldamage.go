package deployment

import (
	"fmt"
	"math"
	"slices"

	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/readable"
)

// checkDamage judges the lost writes or the stale reads of the worst case.
func (p *Point) checkDamage(b goal.Bound, metric string) goal.Finding {
	if metric == "stale_reads" {
		return p.checkStaleReads(b)
	}
	count := func(d caseDamage) *Estimate { return &d.lostWrites }
	return p.checkLoss(b, count, perRun)
}

func perRun(writes float64) string { return fmt.Sprint(readable.Round(writes, 2), " per run") }

// checkRecoveryPoint judges the seconds of acknowledged writes that the worst case loses.
func (p *Point) checkRecoveryPoint(b goal.Bound) goal.Finding {
	f := p.checkLoss(b, func(d caseDamage) *Estimate { return d.recoveryPoint }, lasting)
	if f.Value == noneSeen {
		f.Value = "0 s"
	}
	return f
}

// checkLoss judges a measure of the lost writes. of returns nil if the store lacks that measure.
func (p *Point) checkLoss(b goal.Bound, of func(caseDamage) *Estimate, text func(float64) string) goal.Finding {
	lacksCount := func(row *Row) bool { return !row.damage.isCounted }
	isCounted := p.point.instance.MeasuresDamage || !slices.ContainsFunc(p.measuredFaults(), lacksCount)
	if !isCounted || of(p.Cases[0].damage) == nil {
		switch inferred := p.inferredLoss(); {
		case inferred != "" && forbidsAny(b):
			return missed(metrics.NotCounted, inferred)
		case inferred != "" || !isCounted && !p.rulesOutDamage():
			return undecided(metrics.NotCounted, inferred)
		}
		return findingOf(b, Estimate{}, noneSeen)
	}
	return p.checkWorstCase(b, of, text)
}

func (p *Point) checkStaleReads(b goal.Bound) goal.Finding {
	if p.rulesOutDamage() {
		return findingOf(b, Estimate{}, noneSeen)
	}
	f := p.checkWorstCase(b, func(d caseDamage) *Estimate { return &d.staleReads }, percentage)
	if f.Judgment != goal.Met || !b.Upper {
		return f
	}
	for _, row := range p.measuredFaults() {
		d := row.damage
		servesReads := row.Survives == Yes || row.Survives == ReadsOnly
		// The rule of three: with 95 % confidence, something that n trials have not shown is rarer than 3/n.
		needed := math.Ceil(3 / b.Limit)
		switch {
		case d.isRuledOut || !servesReads:
		case d.reads == 0:
			return undecided("unknown", "the clients start no get")
		case p.eventualStaleReads(row) > b.Limit:
			return undecided(f.Value, "with "+row.Name+", the share grows with the length of the cut; sweep a cut of a given length")
		case !forbidsAny(b) && float64(d.reads) < needed:
			return undecided(f.Value, fmt.Sprintf("this bound takes about %.0f reads in each case, but one case has only %s; use more seeds",
				readable.Round(needed, 2), prose.Count(d.reads, "read")))
		}
	}
	return f
}

// eventualStaleReads returns the share of stale reads that a case can reach if it lasts. Servers that answer reads while they are
// cut off fall ever further behind, until all of their answers are stale.
func (p *Point) eventualStaleReads(row *Row) float64 {
	seen := row.damage.staleReads.Mean
	withoutFault := p.Cases[0].damage.staleReads.High
	if row.Kind != CutOff || seen <= withoutFault {
		return seen
	}
	if row.damage.isGrowing || !p.point.cutsOffSomeClients(row.Case) { // writes on both sides leave both behind
		return 1
	}
	return max(seen, withoutFault+1/float64(len(p.point.clientSites())))
}

const noneSeen = "none seen"

// forbidsAny reports whether a goal is a bound of zero, which means that none were seen.
func forbidsAny(b goal.Bound) bool { return b.Upper && b.Limit == 0 }

// singleFaults returns the cases that goals on outages and damage cover. The user's own case counts as one of them.
func (p *Point) singleFaults() []*Row {
	rows := p.rows(func(row *Row) bool { return row.Scope != Several })
	if p.given != nil {
		rows = append(rows, p.given)
	}
	return rows
}

// measuredFaults is like singleFaults, without the cases that were skipped or are not modeled.
func (p *Point) measuredFaults() []*Row {
	return slices.DeleteFunc(p.singleFaults(), func(row *Row) bool { return row.trials == nil })
}

func (p *Point) rulesOutDamage() bool {
	return !slices.ContainsFunc(p.measuredFaults(), func(row *Row) bool { return !row.damage.isRuledOut || row.Violated != "" })
}

func (p *Point) checkWorstCase(b goal.Bound, of func(caseDamage) *Estimate, text func(float64) string) goal.Finding {
	var worst Estimate
	var where string
	for _, row := range p.measuredFaults() {
		e := of(row.damage)
		if e == nil {
			return undecided("unknown", "it was not measured with "+row.Name)
		}
		if e.Mean > worst.Mean {
			where = "the worst case is " + row.Name
		}
		worst = larger(worst, *e)
	}
	if worst.Mean == 0 {
		return findingOf(b, worst, noneSeen)
	}
	worst.Low = max(worst.Low, math.SmallestNonzeroFloat64) // damage that was seen is not zero, however wide the interval
	f := findingOf(b, worst, text(worst.Mean))
	if f.Judgment != goal.Met {
		f.Why = where
	}
	return f
}
