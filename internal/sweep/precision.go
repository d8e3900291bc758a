package sweep

import (
	"fmt"
	"math"

	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/stats/quorumloss"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/readable"
	"lightcone/sim/measure"
)

// need returns the number of seeds that a point should have, given the records of its runs so far.
//
// If the scenario sets a precision, need checks it after the minimum number of seeds (the "at-least" key), and then
// whenever the number of seeds has grown by half. It stops once the half-width of the 95 % confidence interval, as a
// share of the mean, is at most the precision (Chow and Robbins, Annals of Mathematical Statistics 36, 1965). Such a
// rule tends to stop when the sample variance happens to be small, so coverage is slightly below 95 %, and more so with
// few seeds. Checking rarely, and requiring minimum numbers of seeds and of rare events, limit this effect: with at
// least 30 seeds, coverage is 93 to 95 % for normal and exponential values at precisions of 5 to 30 %.
//
// The interval is the one that the results show. Runs without the metric count as seeds, but not toward its mean.
func (s *Sweep) need(point int, records [][]byte) int {
	seeds, n := s.Seeds(), len(records)
	least, most := seeds.Bounds()
	switch {
	case n < least:
		return least
	case n >= most || enough(seeds, records, s.riskAt(point)):
		return n
	}
	return min(most, n+(n+1)/2)
}

// enough reports whether the records of a point give the requested precision.
func enough(seeds *sweepspec.Seeds, texts [][]byte, risk quorumloss.Risk) bool {
	var records []record
	for _, text := range texts {
		r, err := parseRecord(text)
		if err != nil {
			return false
		}
		records = append(records, r)
	}
	if records[len(records)-1].Revision < rareEventsRevision {
		return wasPrecise(seeds, records)
	}
	t := tableOf(seeds.Of, records)
	for i := range records {
		if records[i].Revision >= longRunRevision { // an earlier version has chosen the number of the other runs
			t.Rows[i].Crashes = records[i].crashes(risk)
		}
	}
	return len(t.Measures) > 0 && shortfall(seeds, t, 0, 0) == ""
}

// longRunRevision is the first revision of records whose sweeps allow for the loss of a quorum.
const longRunRevision = 11

// tableOf returns the runs of one point as a table with only the metric that ref refers to. The table has no metric if
// no run has that one.
func tableOf(ref string, records []record) *runs.Table {
	t := &runs.Table{}
	for _, r := range records {
		var value recordValue
		for _, v := range r.Values {
			if runs.RefersTo(ref, v.Name) {
				value = v
				t.Measures = []runs.Measure{{Name: v.Name, Unit: v.Unit}}
				t.Kinds = []measure.Kind{v.Kind}
			}
		}
		row := r.rowOf(value)
		row.Random = r.Random
		row.Above = []bool{value.Above}
		row.Unbiased = []bool{value.Unbiased}
		row.Lengths = []*measure.Lengths{r.Lengths[value.Name]}
		t.Rows = append(t.Rows, row)
	}
	return t
}

// fewestToStop is the number of rare events before which a sweep does not stop. A narrow interval from fewer is more
// likely to be luck.
const fewestToStop = 20

// shortfall says why a metric's mean at a point lacks the requested precision. It returns "" if it has it.
func shortfall(seeds *sweepspec.Seeds, t *runs.Table, point, metric int) string {
	e := t.Estimate(point, metric, runs.Mean, runs.Confidence)
	width := (e.High - e.Low) / 2 / math.Abs(e.Value)
	switch {
	case t.Certain(point):
		return ""
	case t.Eventless(point, metric):
		// Without random faults there is no outage to wait for, and enough successes pin a share near 1.
		nearOne := runs.Range{Low: 1 - float64(seeds.Precision), High: 1}
		if e.Value == 1 && !t.Random(point) && t.Confirms(point, metric, runs.Mean, nearOne) {
			return ""
		}
		return "no run had an event"
	case e.Above:
		return "the mean is only a lower bound"
	case e.Rare || e.Reason == runs.ReasonFewEvents || e.Events > 0 && e.Events < min(fewestToStop, seeds.AtLeast):
		return "the runs had only " + document.Counting(e.Events, "event")
	case !e.Known():
		return "the mean has no confidence interval"
	case e.Low < e.High && !(width <= float64(seeds.Precision)):
		percent := sweepspec.Percent(readable.Round(width, 3))
		return fmt.Sprintf("the half-width of the confidence interval is %s of the mean", percent)
	}
	return ""
}

// missedPrecision returns a sentence on the points that stopped at the maximum number of seeds without the requested
// precision, if there are any.
func (w *Swept) missedPrecision() []string {
	seeds := w.Sweep.Seeds()
	metric, err := w.Table.Measure(seeds.Of)
	if seeds.Count > 0 || err != nil {
		return nil
	}
	var missed []int
	for point := range w.Table.Points {
		if len(w.Table.At(point)) >= seeds.AtMost && shortfall(seeds, w.Table, point, metric) != "" {
			missed = append(missed, point)
		}
	}
	if len(missed) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("The sweep stopped at seeds.at-most (%d seeds) without the precision of %s that was asked for%s: %s%s.",
		seeds.AtMost, seeds.Precision, w.where(missed), shortfall(seeds, w.Table, missed[0], metric), w.atFirst(missed))}
}
