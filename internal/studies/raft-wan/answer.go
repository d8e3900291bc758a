package raftwan

import (
	"fmt"
	"math"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/actions"
	"lightcone/internal/studies"
	"lightcone/internal/text/readable"
	"lightcone/sim"
	"lightcone/sim/check"
)

// answering adds the sentences with which the results of a single run open.
type answering struct{ studies.Sweep }

// Findings says how available and how fast the cluster was. It returns nil if too few operations succeeded for a median.
func (answering) Findings(o *scenario.Outcome) []string {
	exact := map[string]float64{}
	for _, m := range o.Measures {
		if !m.Above && !math.IsNaN(m.Value) {
			exact[m.Name] = m.Value
		}
	}
	share, hasShare := exact["availability"]
	latency, hasLatency := exact["latency, median"]
	if !hasShare || !hasLatency {
		return nil
	}
	percent := readable.Fixed(100*share, readable.SharePlaces(100*share, 100, 1))
	figures := fmt.Sprintf("%s %% of operations succeed, and the median latency is %v ms.", percent, readable.Round(latency, 3))

	failed, cutOff := countFailures(o)
	const nearlyAll = 0.75
	if cutOff == 0 || float64(cutOff) < nearlyAll*float64(failed) {
		return []string{"In this run, " + figures}
	}
	return []string{fmt.Sprintf("In this run, %s Of the %d failures, %d come from clients in a region that is cut off.",
		figures, failed, cutOff)}
}

// countFailures counts the operations that failed or ran out of time, and those of them that began in a region that was cut off.
func countFailures(o *scenario.Outcome) (failed, cutOff int) {
	deadline := sim.Time(o.Plan.Scenario.Clients.Deadline)
	for _, op := range o.History {
		isPending := op.Outcome == check.Unknown && op.Invoke+deadline > o.Result.Now
		if op.Outcome == check.OK || isPending {
			continue
		}
		failed++
		if isCutOff(o.Plan, sim.NodeID(op.Client), op.Invoke) {
			cutOff++
		}
	}
	return failed, cutOff
}

// isCutOff reports whether a client's region is on the smaller side of a partition at some time.
func isCutOff(p *scenario.Plan, client sim.NodeID, at sim.Time) bool {
	regions := p.Scenario.Places()
	isNear := func(id sim.NodeID) bool { return regions != nil && regions[id] == regions[client] }
	active := actions.ActiveCuts(p.Happened().Schedule(), at)
	return slices.ContainsFunc(active, func(c sim.Cut) bool {
		if len(c.To) < len(c.From) {
			return slices.ContainsFunc(c.To, isNear)
		}
		return slices.ContainsFunc(c.From, isNear)
	})
}
