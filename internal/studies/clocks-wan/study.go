// Package clockswan is a study of how well four kinds of clock capture happened-before, on real wide-area latencies.
package clockswan

import (
	"math"

	"lightcone/experiments/scenario"
	"lightcone/internal/studies"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/runs"
	"lightcone/sim"
)

// New returns the study, which counts inverted messages. A message is inverted if the receiver's wall clock at its
// arrival is earlier than the sender's wall clock at its sending. Sorting by wall time then puts the effect before the
// cause. That happens exactly if the delay is less than the difference of the two clocks' errors.
//
// Given the clocks, delays are independent. The number of inverted messages therefore has mean Σp and
// variance Σp(1-p), summed over the messages, where p is the probability that the link's delay is less than that difference. The measured
// number must be within four standard errors of the mean.
//
// Further trials use independent, normal clock errors, for which the fraction of inverted messages has a closed form.
func New(d studies.Declared) scenario.Study {
	return answering{studies.Trials[*links, invertedAt]{
		Declared: d,
		Model:    linksOf,
		Watch:    func(l *links) []sim.Observer { return []sim.Observer{l.watch} },
		Measure:  (*links).measure,
		Points:   errorsOfClocks, Try: (*invertedAt).try, Report: (*links).report,
	}}
}

// answering adds the answer of a sweep to the study.
type answering struct {
	studies.Trials[*links, invertedAt]
}

// Answer returns the sentence with which a sweep of one point opens. It returns "" if a logical clock has failed, or if the
// sweep lacks the metrics.
func (answering) Answer(w *sweep.Swept) string {
	mean := func(name string) float64 {
		metric, err := w.Table.Measure(name)
		if err != nil {
			return math.NaN()
		}
		return w.Table.Estimate(0, metric, runs.Mean, runs.Confidence).Value
	}
	if _, failed := w.Runs(); failed > 0 || len(w.Table.Points) != 1 {
		return ""
	}
	at, err := w.Sweep.At(w.Sweep.Point(0))
	share := mean(wallName)
	if err != nil || math.IsNaN(share) || mean(lamportName)+mean(hybridName)+mean(vectorName) != 0 {
		return ""
	}
	return answer(share, at.Clocks)
}
