package sweep

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/input/amount"
	"lightcone/internal/text/prose"
)

// leadWithOutages makes the measured outages the answer of a comparison that has faults. shown lists the metrics of its table.
func (w *Swept) leadWithOutages(c *Comparison, shown []int) {
	found := w.measured([]string{result.LongestName})
	faults := w.comparedFaults()
	if len(found) == 0 || len(faults) == 0 {
		return
	}
	if w.Sweep.Scenario.Measure != nil && !slices.Contains(shown, found[0]) { // the user has asked about something else
		return
	}
	t := w.telling(found[0])
	// These would seem to win: a store that cannot report all its outages, and one that counts as up but serves nobody.
	t.points = t.where(func(p int) bool {
		isDead := slices.ContainsFunc(w.dead, func(d tally) bool { return d.runs[p] > 0 })
		return w.caveats.about(caveats.OnlyStalls, p) == 0 && (t.means[p].Value > 0 || !isDead)
	})
	if len(t.points) == 0 {
		return
	}
	outages, hasOutage := t.outages()
	c.outages = runreport.Sentences([]string{w.faultsInBrief(faults) + ": " + outages})[0]
	c.Conclusions = slices.Insert(c.Conclusions, 0, c.outages)
	isRepeated := func(f scenario.Fault) bool { return f.Every != nil || f.Up != nil }
	if hasOutage && !slices.ContainsFunc(faults, isRepeated) {
		c.answer = c.outages
		return
	}
	c.answer = strings.TrimSpace(c.outages + " " + c.answer) // the longest outage alone does not decide such a comparison
}

// comparedFaults returns the faults of all cases, or nil if a case has none. That case would seem to have survived them.
func (w *Swept) comparedFaults() (faults []scenario.Fault) {
	for point := range w.Table.Points {
		at, err := w.Sweep.cache.get(w.Sweep, point)
		if err != nil || len(at.Faults) == 0 {
			return nil
		}
		faults = append(faults, at.Faults...)
	}
	return faults
}

// faultsInBrief names a single fault that all cases share. Otherwise it gives the kinds, and their time if that is the same.
// The table has the details.
func (w *Swept) faultsInBrief(faults []scenario.Fault) string {
	if text, differ := w.caseFaults(); text != "" && !differ && len(faults) == len(w.Table.Points) {
		return text
	}
	var kinds []string
	for _, f := range faults {
		if !slices.Contains(kinds, f.Kind) {
			kinds = append(kinds, f.Kind)
		}
	}
	atOtherTime := func(f scenario.Fault) bool { return f.At == nil || *f.At != *faults[0].At || f.Every != nil }
	if faults[0].At == nil || slices.ContainsFunc(faults, atOtherTime) {
		return prose.And(kinds) + " faults"
	}
	return fmt.Sprintf("%s at %s", prose.And(kinds), amount.Short(time.Duration(*faults[0].At)))
}

// outages words the means of the longest outage, and reports whether any is above 0.
func (t *telling) outages() (text string, hasOutage bool) {
	spared := t.where(func(p int) bool { return t.means[p].Value == 0 })
	sparedNames := prose.And(prose.Strings(spared, t.w.caseName))
	t.points = t.where(func(p int) bool { return t.means[p].Value > 0 })
	if len(t.points) == 0 {
		return "there is no outage with " + sparedNames, false
	}
	lengths := prose.Strings(t.points, func(p int) string {
		length := t.Value(t.shown(p))
		if t.means[p].Above {
			length = "more than " + length
		}
		return length + " with " + t.w.caseName(p)
	})
	text = "the longest outage averages " + prose.And(lengths)
	if lowest, _ := t.ends(); lowest == nil && len(t.points) > 1 {
		text += " (no clear difference)"
	}
	if len(spared) > 0 {
		text += ", and there is none with " + sparedNames
	}
	return text, true
}
