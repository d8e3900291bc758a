package hunt

import (
	"errors"
	"fmt"

	"lightcone/experiments/result"
)

// Why describes the critical event of a failure: the event after which reruns fail much more often.
type Why struct {
	Odds  []Odds `json:"odds"`  // in time order; empty if the run was not branched
	Event string `json:"event"` // the event at which the odds rise most; "" if the failure is likely from the start
	Says  string `json:"says"`  // a summary for people; "" if there is nothing to report
}

// Why finds the critical event of a minimized run, which must have been recorded. It adds to the run's files the causal
// past of the failure, as a list and as a space-time diagram, and a plot of the odds.
//
// Why branches the run at several moments. A branch repeats the run up to its moment. From there on, faults, message
// faults, delays and the processes' random numbers are sampled anew. Outages in progress end as they would have, and
// clients start only the operations of the minimized run.
func (h Shrinker) Why(s *Shrunk) (*Why, error) {
	o := s.Outcome
	if o.Trace == nil {
		return nil, errors.New("experiments: the shrunk run has no trace, want one made with Execution.Record")
	}
	w := &Why{Odds: []Odds{}}
	if culprit(o) >= 0 {
		files, err := pastFiles(o)
		if err != nil {
			return nil, err
		}
		o.Files = append(o.Files, files...)
	}
	if s.rest == nil || s.rest.trial == nil || !policyOf(o.Plan.Scenario).explains {
		return w, nil
	}
	if o.Result.Events > mostBranched {
		w.Says = fmt.Sprintf("No critical event was searched for: the run has %d events, and the limit is %d", o.Result.Events, mostBranched)
		return w, nil
	}
	c := &curve{Shrunk: s, x: h.Execution, workers: h.Workers, moments: moments(o.Trace)}
	step := c.step()
	switch w.Odds = c.odds; {
	case c.err != nil:
		return nil, c.err
	case c.likely() == 0:
		w.Says, step = fmt.Sprintf("No critical event: reruns from the start, with new random choices, fail %d times in %d", c.odds[0].Failed, branches), 0
	case step > 0:
		w.Event = c.event(step)
		w.Says = fmt.Sprintf("Critical event at %v: %s\n  Reruns from here fail %d times in %d, up from %d just before. From the start, %d fail; from %v on, at least half do",
			c.odds[step].time(), w.Event, c.odds[step].Failed, branches, c.odds[step-1].Failed, c.odds[0].Failed, c.odds[c.likely()].time())
	}
	files, err := result.FigureFiles(c.figure(step), "likely")
	o.Files = append(o.Files, files...)
	return w, err
}
