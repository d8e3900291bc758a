package deployment

import (
	"cmp"
	"encoding/json"
	"math"
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/analysis/unmodeled"
	"lightcone/models/reliability"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// damage is what one run did to the data.
type damage struct {
	IsRuledOut bool // the store promises linearizability, and the run passed that check

	LostWrites    float64
	IsCounted     bool     // LostWrites is exact
	IsUncounted   bool     // it is not, and no check would show a loss either
	RecoveryPoint *float64 // the seconds of writes that were lost; nil if the store does not measure that
	IsGrowing     bool     // a replaced primary was still taking writes at the end
	InferredLoss  string   // the note on lost writes of a store that does not measure its recovery point

	Reads, StaleReads int // both are 0 if IsRuledOut

	Limits      unmodeled.Limits
	MayHaveLost bool // the run does not show that every acknowledged write has survived

	HiddenRisk caveats.Note // the warning that the run did not do the damage which the parameters allow; it may be empty
}

func (p *point) damageOf(o *scenario.Outcome) damage {
	passes := func(v result.Verdict) bool {
		return v.Name == linearizable && (v.Verdict == sim.Pass || v.Verdict == sim.Unseen)
	}
	d := damage{IsRuledOut: p.promisesLinearizability() && slices.ContainsFunc(o.Verdicts, passes)}
	d.Limits = o.Limits()
	d.MayHaveLost = !o.LosesNoWrite()
	d.IsCounted = metrics.CountsLoss(o.Measures)
	d.IsUncounted = metrics.LeavesLossUncounted(p.instance, o.Measures)
	for _, m := range o.Measures {
		switch {
		case math.IsNaN(m.Value):
		case m.Name == declare.WritesLost:
			d.LostWrites = m.Value
		case m.Name == "recovery point":
			d.RecoveryPoint = new(m.Value)
			d.IsGrowing = m.Above
		}
	}
	if !d.IsRuledOut {
		stale := meter.StaleReads(o.History, sim.Time(p.pace.start))
		d.Reads = int(stale.Whole)
		d.StaleReads = int(stale.Part)
	}
	return d
}

// writesLost returns the number of lost writes, or +Inf if a longer run would lose more.
func (d damage) writesLost() float64 {
	if d.IsGrowing {
		return math.Inf(1)
	}
	return d.LostWrites
}

// secondsLost is like writesLost, for the recovery point. It returns NaN if the store does not measure that.
func (d damage) secondsLost() float64 {
	switch {
	case d.RecoveryPoint == nil:
		return math.NaN()
	case d.IsGrowing:
		return math.Inf(1)
	}
	return *d.RecoveryPoint
}

func (d damage) staleShare() float64 { return float64(d.StaleReads) / float64(max(d.Reads, 1)) }

// caseDamage sums up the damage in the runs of a case.
type caseDamage struct {
	isRuledOut    bool // in every run
	isCounted     bool // in every run
	isUncounted   bool // in some run
	isGrowing     bool // in some run
	mayHaveLost   bool // in some run
	limits        unmodeled.Limits
	lostWrites    Estimate
	recoveryPoint *Estimate // nil if the store does not measure it
	staleReads    Estimate  // as a share of the reads
	reads         int
	inferredLoss  string       // the first such note
	hiddenRisk    caveats.Note // the first such warning, if no run did any damage
}

func damageOfCase(trials []*trial) caseDamage {
	sum := caseDamage{isRuledOut: true, isCounted: true}
	var lostWrites, recoveryPoints, staleShares []float64
	staleReads := 0
	for _, t := range trials {
		d := t.Damage
		sum.isRuledOut = sum.isRuledOut && d.IsRuledOut
		sum.isCounted = sum.isCounted && d.IsCounted
		sum.isUncounted = sum.isUncounted || d.IsUncounted
		sum.isGrowing = sum.isGrowing || d.IsGrowing
		sum.mayHaveLost = sum.mayHaveLost || d.MayHaveLost
		sum.limits = sum.limits.With(d.Limits)
		sum.inferredLoss = cmp.Or(sum.inferredLoss, d.InferredLoss)
		sum.hiddenRisk = cmp.Or(sum.hiddenRisk, d.HiddenRisk)
		sum.reads += d.Reads
		staleReads += d.StaleReads
		lostWrites = append(lostWrites, d.LostWrites)
		staleShares = append(staleShares, d.staleShare())
		if d.RecoveryPoint != nil {
			recoveryPoints = append(recoveryPoints, *d.RecoveryPoint)
		}
	}
	sum.lostWrites = *meanOf(lostWrites)
	sum.recoveryPoint = meanOf(recoveryPoints)
	if sum.recoveryPoint != nil {
		// A run's span begins with its first lost write, so the mean falls short of the lag by the time between two writes.
		sum.recoveryPoint.High = max(sum.recoveryPoint.High, slices.Max(recoveryPoints))
	}
	sum.staleReads = *meanOf(staleShares)
	if staleReads > 0 { // Student's interval is too narrow for a few events
		sum.staleReads.High = max(sum.staleReads.High, reliability.ClopperPearson(staleReads, sum.reads, 0.95).High)
	}
	if sum.isSeen() {
		sum.hiddenRisk = caveats.Note{}
	}
	return sum
}

func (d caseDamage) isSeen() bool { return d.lostWrites.Mean > 0 || d.staleReads.Mean > 0 }

// lostFigure returns the lost writes per run, or nil if no figure may be printed.
func (d caseDamage) lostFigure() *float64 {
	lost := d.lostWrites.Mean
	if lost == 0 && d.mayHaveLost || d.limits.Withholds(declare.WritesLost, lost) {
		return nil
	}
	return &lost
}

// staleFigure is like lostFigure, for the share of stale reads.
func (d caseDamage) staleFigure() *float64 {
	if d.limits.Withholds(declare.StaleReads, d.staleReads.Mean) {
		return nil
	}
	return &d.staleReads.Mean
}

// fields returns the lost writes and the stale reads for a CSV file.
func (d caseDamage) fields() []string {
	fields := make([]string, 2)
	for i, figure := range []*float64{d.lostFigure(), d.staleFigure()} {
		if figure != nil {
			fields[i] = number(*figure)
		}
	}
	return fields
}

// MarshalJSON writes null for damage that is withheld.
func (row *Row) MarshalJSON() ([]byte, error) {
	type plain Row
	return json.Marshal(struct {
		*plain
		LostWrites *float64 `json:"lost_writes"`
		StaleReads *float64 `json:"stale_reads"`
	}{(*plain)(row), row.damage.lostFigure(), row.damage.staleFigure()})
}

// MarshalJSON writes null for damage that is withheld.
func (row *FurtherRow) MarshalJSON() ([]byte, error) {
	type plain FurtherRow
	return json.Marshal(struct {
		*plain
		LostWrites *float64 `json:"lost_writes"`
		StaleReads *float64 `json:"stale_reads"`
	}{(*plain)(row), row.damage.lostFigure(), row.damage.staleFigure()})
}

// hiddenRisk returns the warning that the parameters allow damage which the cases do not show, or nil.
func (p *Point) hiddenRisk() []caveats.Note {
	calm := p.Cases[0].damage
	isAlwaysAtRisk := calm.hiddenRisk.Text != "" || calm.isSeen()
	for _, row := range p.Cases {
		// Any case shows a risk that needs no fault. But what a partition costs says nothing about a crash.
		showsIt := func(other *Row) bool { return other.damage.isSeen() && (isAlwaysAtRisk || other.Kind == row.Kind) }
		if row.damage.hiddenRisk.Text != "" && !slices.ContainsFunc(p.Cases, showsIt) {
			return []caveats.Note{row.damage.hiddenRisk}
		}
	}
	return nil
}

// inferredLoss returns the first note on lost writes of a store that does not measure its recovery point, or "". It leaves out
// the fatal losses of several servers, which no goal covers.
func (p *Point) inferredLoss() string {
	for _, row := range p.Cases {
		isBeyondGoals := row.Scope == Several && row.fails()
		if note := row.damage.inferredLoss; note != "" && !isBeyondGoals {
			return "with " + row.Name + ", " + note
		}
	}
	return ""
}
