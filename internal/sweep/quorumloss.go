package sweep

import (
	"fmt"

	"lightcone/internal/stats/quorumloss"
	"lightcone/internal/sweep/runs"
)

// riskAt returns what the random crashes of a point do in the long run. It is the zero value for an invalid point, whose runs
// report the error.
func (s *Sweep) riskAt(point int) quorumloss.Risk {
	at, err := s.cache.get(s, point)
	if err != nil {
		return quorumloss.Risk{}
	}
	return at.QuorumRisk(s.Study)
}

// countedQuorumRevision is the first recordRevision whose runs count the servers that are up in an outage without a cause.
const countedQuorumRevision = 11

// crashes returns the run's part in the estimate of the long run, or nil.
func (r *record) crashes(risk quorumloss.Risk) *runs.Crashes {
	if r.Outages == nil || risk == (quorumloss.Risk{}) {
		return nil
	}
	if r.Revision < countedQuorumRevision {
		risk.IsExact = false
	}
	return &runs.Crashes{Risk: risk, Seen: *r.Outages}
}

// isLongRun reports whether the availability of a point rests on a block diagram.
func (w *Swept) isLongRun(point int) bool {
	for metric := range w.Table.Measures {
		if w.Table.IsLongRun(point, metric) {
			return true
		}
	}
	return false
}

// gaps returns the points whose runs saw too little of the loss of a quorum, and have no exact diagram to make up for that.
func (w *Swept) gaps() (gaps []*quorumloss.Gap) {
	for point := range w.Table.Points {
		if gap := w.Table.Gap(point); gap != nil && !w.isLongRun(point) {
			gap.Point = w.Sweep.Point(point).Label
			gaps = append(gaps, gap)
		}
	}
	return gaps
}

// whyGapDecidesNothing says why the losses that the runs have missed leave a goal undecided, or returns "".
func (w *Swept) whyGapDecidesNothing(g sweptGoal, point int, e runs.Estimate) string {
	gap := w.Table.Gap(point)
	name := w.Table.Measures[g.metric].Name
	if gap == nil || w.Table.IsLongRun(point, g.metric) {
		return ""
	}
	low, high := gap.Widen(name, e.Value, e.Value)
	if limit := g.bounds[point].Limit; !quorumloss.IsLength(name) && !(low < limit && limit < high) {
		return ""
	}
	return fmt.Sprintf("the runs had only %d of the rare outages that last until a repair; use longer runs, or lightcone stress", gap.Losses)
}
