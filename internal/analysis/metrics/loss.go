package metrics

import (
	"math"
	"slices"

	"lightcone/protocols/declare"
)

// NotCounted stands for the lost writes of a run for which [LeavesLossUncounted] is true.
const NotCounted = "not counted"

// LeavesLossUncounted reports whether a store can have lost a write without a trace in the metrics and checks of a run.
func LeavesLossUncounted(in declare.Instance, measures []declare.Measure) bool {
	return !in.MeasuresDamage && !slices.Contains(in.Promises, "linearizable") && !CountsLoss(measures)
}

// CountsLoss reports whether the metrics of a run have the exact number of its lost writes.
func CountsLoss(measures []declare.Measure) bool {
	return slices.ContainsFunc(measures, func(m declare.Measure) bool {
		return m.Name == declare.WritesLost && !math.IsNaN(m.Value) && !m.Above
	})
}
