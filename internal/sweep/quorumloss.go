package sweep

import (
	"fmt"
	"slices"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/quorumloss"
	"lightcone/internal/input/grid"
)

// onlyFailovers is why a metric with a gap decides nothing.
const onlyFailovers = "the runs saw too little of the loss of a quorum, so the figure covers only failovers"

// findQuorumGaps marks the points whose runs saw too little of the loss of a quorum, given what each point saw.
func (w *Swept) findQuorumGaps(seen []quorumloss.Sample) error {
	if !slices.ContainsFunc(w.measureNames(), quorumloss.Affects) {
		return nil
	}
	w.gaps = map[int]*quorumloss.Gap{}
	for point, sample := range seen {
		if sample.Measured == 0 {
			continue
		}
		at, err := w.Sweep.cache.get(w.Sweep, point)
		if err != nil {
			return err
		}
		if gap := at.QuorumRisk().Gap(sample); gap != nil {
			gap.Point = w.Sweep.Point(point).Label
			w.gaps[point] = gap
		}
	}
	return nil
}

// coversOnlyFailovers reports whether a metric at a point leaves out the loss of a quorum.
func (w *Swept) coversOnlyFailovers(point, metric int) bool {
	return w.gaps[point] != nil && quorumloss.Affects(w.Table.Measures[metric].Name)
}

// withholdAgreement makes an expectation undecided if the losses that the runs missed could change its result.
func (w *Swept) withholdAgreement(e *grid.Expectation, metric int) {
	failsAlready := e.Agrees == result.Differs && quorumloss.IsWorse(e.Measure, e.Value.Value, e.Expected)
	if w.coversOnlyFailovers(e.Point, metric) && !failsAlready {
		e.Agrees = result.Unknown
	}
}

func (w *Swept) pointsWithGaps() []int {
	return w.pointsWhere(func(p int) bool { return w.gaps[p] != nil })
}

// quorumGaps returns a paragraph on the points that have a gap, with the figures of the first.
func (w *Swept) quorumGaps() []string {
	points := w.pointsWithGaps()
	if len(points) == 0 {
		return nil
	}
	first := w.gaps[points[0]]
	note := first.Note("the runs"+w.atFirst(points), w.where(points)).Detail("; %s", first.Size())
	text := note.Sentence().Text + " The same holds for unavailability, nines and the other metrics of outages, so they confirm no bound."

	seeds := w.Sweep.Seeds()
	if metric, err := w.Table.Measure(seeds.Of); seeds.Count == 0 && err == nil && w.coversOnlyFailovers(points[0], metric) {
		text += fmt.Sprintf(" The precision of %s that was asked for is undecided too.", seeds.Precision)
	}
	return []string{text + " For a store, lightcone stress computes the downtime from both causes."}
}
