package sweep

import (
	"math"
	"slices"

	"lightcone/experiments/scenario"
)

// mistakesName is the metric of a failure detector that counts its false suspicions.
const mistakesName = "mistakes"

// noSafeTimeout says why runs without a mistake do not show that there are none.
const noSafeTimeout = "no timeout is safe while delays have no bound"

// rulesOutZero reports whether the metric counts false suspicions, and the network of one of some points can make any timeout
// expire. Runs without a mistake then show only that mistakes are rare.
func (w *Swept) rulesOutZero(metric int, points ...int) bool {
	return w.Table.Measures[metric].Name == mistakesName && slices.ContainsFunc(points, func(point int) bool {
		at, err := w.Sweep.cache.get(w.Sweep, point)
		return err == nil && hasUnboundedDelays(at)
	})
}

// hasUnboundedDelays reports whether a message may take any time after the warm-up. A lost message takes forever.
func hasUnboundedDelays(s *scenario.Scenario) bool {
	n := s.Network
	if t := n.Timing; t != nil {
		stabilizesLater := t.GST != nil && t.GST.Dist.Quantile(1) > float64(s.WarmUp)
		return t.Model == "asynchronous" || stabilizesLater
	}
	return n.LosesMessages() || n.Latency != nil && math.IsInf(n.Latency.Dist.Quantile(1), 1)
}
