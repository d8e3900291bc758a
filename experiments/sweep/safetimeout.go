package sweep

import (
	"math"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/scenario"
)

// mistakesName is the metric of a failure detector that counts its false suspicions.
const mistakesName = "mistakes"

// hasNoSafeTimeout reports whether a curve varies a timeout in a network that can make any timeout expire. Runs without a
// mistake then show only that mistakes are rare.
func (s curveTelling) hasNoSafeTimeout() bool {
	last := len(s.curve.Levels) - 1
	if _, err := time.ParseDuration(s.label(last)); err != nil || !strings.HasPrefix(s.factor, "params.") {
		return false
	}
	countsMistakes := s.w.Table.Measures[s.metric].Name == mistakesName
	return slices.ContainsFunc(s.curve.Points[last], func(point int) bool {
		at, err := s.w.Sweep.cache.get(s.w.Sweep, point)
		// A timing model says that delays are the subject. Without one, another metric may have nothing to do with them.
		return err == nil && (countsMistakes || at.Network.Timing != nil) && hasUnboundedDelays(at)
	})
}

// hasUnboundedDelays reports whether a message may take any time after the warm-up. A lost message takes forever.
func hasUnboundedDelays(s *scenario.Scenario) bool {
	n := s.Network
	if t := n.Timing; t != nil {
		stabilizesLater := t.GST != nil && t.GST.Dist.Quantile(1) > float64(s.WarmUp)
		return t.Model == "asynchronous" || stabilizesLater
	}
	isLossy := n.Loss != nil && *n.Loss > 0 || n.Bursts != nil
	return isLossy || n.Latency != nil && math.IsInf(n.Latency.Dist.Quantile(1), 1)
}
