package goal

import (
	"fmt"
	"math"
	"slices"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/text/prose"
)

// Each command estimates a goal's quantity with its own statistics, but that estimate only proposes a verdict. This file has the
// one judge. It reads the value of every run and every note, and can only make the verdict worse. The manual has its rules.

// Candidate is a point before it has been judged.
type Candidate struct {
	Label     string     // empty if it is the only point
	Levels    []string   // KEY=VALUE for each factor, so that the answer can name ranges; may be nil
	Violation string     // the name of a check that some run violates, or ""
	Proposals []Proposal // one for each goal
}

// Proposal holds all that the results show about one goal at one point.
type Proposal struct {
	Estimate Finding
	Claim    Claim
	Cases    []Case // nil if the estimate rests on no runs
}

// Claim is what a goal says about one point.
type Claim struct {
	About caveats.Aspect
	Site  string // the only site whose clients the goal is about; "" means all

	// These are needed only if a case has runs.
	Bound     Bound
	IsLength  bool                 // of an outage or of lost writes, so a run without one says nothing about it
	IsMaximum bool                 // the quantity is the highest value of a run, so an upper bound is for every run
	Text      func(float64) string // formats a value with its unit
}

// Case is a set of runs that a goal covers: those of a sweep's point, or a row of stress.
type Case struct {
	Name   string // a phrase such as "with east lost"; "" for the runs of the estimate itself
	Runs   []Run
	AtMost bool // the truth may be better than the values, so they can withhold a goal, but not miss it
	Notes  []caveats.Note

	Advice string // how to get a verdict if its values speak against the goal; may be ""
}

// LongerFailovers names the margin of a note, for the case that adds it to each failover.
const LongerFailovers = "the part of the failover that is not modeled"

// Unanswered names the case that has the longest time in which operations waited and none succeeded.
const Unanswered = "counting the time in which operations waited and none succeeded"

// Run is the value of a goal's quantity in one run.
type Run struct {
	Seed  uint64
	Value float64 // +Inf if it has no end, and NaN if it is unknown
}

// objectives has the names that bound every run, each with the name that bounds only the mean.
var objectives = map[string]string{"rto": "longest_outage", "rpo": "recovery_point"}

// IsObjective reports whether a goal bounds every run, and not their mean.
func (g Goal) IsObjective() bool {
	return objectives[g.Metric] != "" && (g.Relation == "<" || g.Relation == "<=")
}

func (p Proposal) boundsEveryRun(g Goal) bool {
	return g.IsObjective() || p.Claim.IsMaximum && p.Claim.Bound.Upper
}

// MeanOf returns the words for the mean of a quantity, whose own words may name the worst of a run.
func MeanOf(words string) string { return "the mean of " + words }

// check returns the point that a candidate becomes.
func (c Candidate) check(goals []Goal) Point {
	point := Point{Label: c.Label, Violation: c.Violation}
	for i, p := range c.Proposals {
		point.Findings = append(point.Findings, p.check(goals[i]))
	}
	return point
}

// check returns the finding of a goal. The goal stays met only if no case speaks against it.
func (p Proposal) check(g Goal) Finding {
	f := p.Estimate
	if gap, ok := p.gapOfEstimate(); ok {
		return Finding{Judgment: Undecided, Subject: f.Subject, Value: gap.Text, Distance: math.Inf(1), Why: gap.Intent, IsFinal: true}
	}
	if p.boundsEveryRun(g) {
		f = p.byWorstRun(g)
	}
	if f.Judgment == Missed {
		return f
	}
	if k, isEndless := p.endlessCase(); isEndless {
		f.Judgment = Missed
		f.Value = "unbounded"
		f.Basis = ""
		f.Why = joined(k.Name, "the harm lasts until the repair")
		f.Distance = math.Inf(1)
		f.IsFinal = true
		return f
	}
	// More seeds would not remove an objection, so it replaces that advice too.
	if objection := p.objection(g); objection != "" {
		// An objection to the values only keeps the goal from being met. More seeds may still show that the estimate misses it.
		f.IsFinal = f.IsFinal || f.Judgment == Met || p.objectionOfNotes() != ""
		f.Judgment = Undecided
		f.Why = objection
		f.isObjection = true
	}
	return f
}

// gapOfEstimate returns the note that the estimate's own runs are not modeled. Such runs can no more miss a goal than meet it.
func (p Proposal) gapOfEstimate() (caveats.Note, bool) {
	for _, k := range p.Cases {
		for _, n := range k.Notes {
			if k.Name == "" && n.Topic == caveats.NotModeled {
				return n, true
			}
		}
	}
	return caveats.Note{}, false
}

// byWorstRun returns the estimate of an objective, with the worst run in place of the mean.
func (p Proposal) byWorstRun(g Goal) Finding {
	f := p.Estimate
	k, worst, ok := p.worstRun()
	if !ok || math.IsInf(worst.Value, 1) || math.IsInf(f.Distance, 1) && f.Judgment != Met { // then no run tells the story
		return f
	}
	f.Value = p.Claim.Text(worst.Value)
	f.Basis = ""
	if worst.Value > 0 {
		f.Value += " in the worst run (" + joined(k.Name, fmt.Sprint("seed ", worst.Seed)) + ")"
		f.Caveat = "more seeds may find a worse one"
	} else {
		f.Value += " in every run"
	}
	f.Distance = p.Claim.Bound.Distance(worst.Value)
	if beyond := p.Claim.beyond(k); beyond > 0 {
		f.Judgment = Missed
		f.IsFinal = true
		f.Why = fmt.Sprintf("the bound is exceeded in %d of %s", beyond, prose.Count(len(k.Runs), "run"))
		if g.IsObjective() && p.Estimate.Judgment == Met && p.Claim.objectionOfValues(k, false) == "" {
			f.Why += fmt.Sprintf("; to bound only the mean, ask for %s%s%s", objectives[g.Metric], g.Relation, g.Value)
		}
	}
	return f
}

// worstRun returns the run with the highest value that is no mere upper bound, and its case.
func (p Proposal) worstRun() (of Case, worst Run, ok bool) {
	for _, k := range p.Cases {
		for _, r := range k.Runs {
			if !k.AtMost && !math.IsNaN(r.Value) && (!ok || r.Value > worst.Value) {
				of = k
				worst = r
				ok = true
			}
		}
	}
	return of, worst, ok
}

// endlessCase returns a case in which the quantity grows for as long as the fault lasts. No upper bound holds for it.
func (p Proposal) endlessCase() (Case, bool) {
	k, worst, ok := p.worstRun()
	return k, ok && math.IsInf(worst.Value, 1) && p.Claim.Bound.Upper
}

// objection returns the first thing in the cases that speaks against the goal, or "".
func (p Proposal) objection(g Goal) string {
	if text := p.objectionOfNotes(); text != "" {
		return text
	}
	for _, k := range p.Cases {
		switch text := p.Claim.objectionOfValues(k, p.boundsEveryRun(g)); {
		case text != "" && k.Advice != "":
			return text + "; " + k.Advice
		case text != "":
			return text
		}
	}
	return ""
}

// objectionOfNotes returns the first note of a case that keeps the goal from being met, or "".
func (p Proposal) objectionOfNotes() string {
	for _, k := range p.Cases {
		for _, n := range k.Notes {
			if n.Blocks(p.Claim.About, p.Claim.Site) {
				return joined(k.Name, n.WithIntent())
			}
		}
	}
	return ""
}

// objectionOfValues says how the values of a case fail the bound, or returns "".
func (c Claim) objectionOfValues(k Case, isForEveryRun bool) string {
	var values []float64
	for _, r := range k.Runs {
		if !math.IsNaN(r.Value) && !(c.IsLength && r.Value == 0) {
			values = append(values, r.Value)
		}
	}
	if len(values) == 0 {
		return ""
	}
	mean := 0.0
	for _, v := range values {
		mean += v / float64(len(values))
	}
	worst := slices.Max(values)
	switch {
	case math.IsInf(worst, 1) && c.Bound.Upper:
		return joined(k.Name, "it may last until the repair")
	case isForEveryRun && !c.Bound.allows(worst):
		return joined(k.Name, "it may be up to "+c.Text(worst))
	case c.Bound.allows(mean):
		return ""
	case k.AtMost:
		return joined(k.Name, "the mean may be "+c.Text(mean))
	case len(values) < len(k.Runs):
		return joined(k.Name, fmt.Sprintf("the mean is %s in the %d of %s that have one", c.Text(mean), len(values), prose.Count(len(k.Runs), "run")))
	case k.Name != "":
		return joined(k.Name, "the mean is "+c.Text(mean))
	}
	return "" // the estimate has the same mean, and judges it with its interval
}

// beyond returns the number of a case's runs that miss the bound.
func (c Claim) beyond(k Case) (runs int) {
	for _, r := range k.Runs {
		if !math.IsNaN(r.Value) && !c.Bound.allows(r.Value) {
			runs++
		}
	}
	return runs
}

// joined puts the name of a case, if it has one, before a clause.
func joined(name, clause string) string {
	if name == "" {
		return clause
	}
	return name + ", " + clause
}
