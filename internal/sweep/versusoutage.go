package sweep

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/meter"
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
		return "there is no outage with " + sparedNames + t.w.waitsDespite(spared), false
	}
	text = "the longest outage averages " + t.lengths(t.points)
	if lowest, _ := t.ends(); lowest == nil && len(t.points) > 1 {
		text += " (no clear difference)"
	}
	if len(spared) > 0 {
		text += ", and there is none with " + sparedNames + t.w.waitsDespite(spared)
	}
	return text, true
}

// waitsDespite returns a clause on those of some cases without an outage whose clients wait for a timeout even so, or "".
func (w *Swept) waitsDespite(spared []int) string {
	found := w.measured([]string{meter.MaximumName})
	if len(found) == 0 {
		return ""
	}
	t := w.telling(found[0])
	waiting := t.where(func(p int) bool {
		at, err := w.Sweep.cache.get(w.Sweep, p)
		if err != nil || at.Clients == nil || !slices.Contains(spared, p) {
			return false
		}
		// The mean is below the timeout if the fault meets a request in only some of the runs.
		timeout := meter.Milliseconds(time.Duration(at.Clients.Timeout))
		return slices.ContainsFunc(w.Table.Values(p, t.metric), func(wait float64) bool { return wait >= timeout })
	})
	switch {
	case len(waiting) == 0:
		return ""
	case len(spared) == 1:
		return ", but its clients' longest wait averages " + t.length(waiting[0])
	}
	return ", but the clients' longest wait averages " + t.lengths(waiting)
}

// lengths lists the means of some cases, each with the name of its case.
func (t *telling) lengths(points []int) string {
	return prose.And(prose.Strings(points, func(p int) string { return t.length(p) + " with " + t.w.caseName(p) }))
}

func (t *telling) length(point int) string {
	if t.means[point].Above {
		return "more than " + t.Value(t.shown(point))
	}
	return t.Value(t.shown(point))
}
