// Package clockswan is a study of how well four kinds of clock capture happened-before, on real wide-area latencies.
package clockswan

import (
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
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
	return studies.Trials[*links, invertedAt]{
		Declared: d,
		Model:    linksOf,
		Watch:    func(l *links) []sim.Observer { return []sim.Observer{l.watch} },
		Measure:  (*links).measure,
		Points:   errorsOfClocks, Try: (*invertedAt).try, Report: (*links).report,
	}
}
