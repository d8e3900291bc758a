package lessons

import (
	"fmt"
	"math"
	"slices"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/amount"
	"lightcone/internal/studies"
	"lightcone/protocols/detector"
)

const (
	timeout = "params.timeout"
	timing  = "timing"

	mistakes = "mistakes"
	downtime = "downtime" // in seconds
)

// TimingModels returns the study timing-models, which names the timeouts that avoid false suspicions.
func TimingModels(d studies.Declared) scenario.Study {
	return lesson{
		Declared: d,
		factors:  []string{timeout, timing},
		metrics:  []string{mistakes},
		answer:   safeTimeouts,
	}
}

func safeTimeouts(all points) string {
	all = all.sortedBy(timeout)
	bounded := all.where(timing, "synchronous")
	if len(bounded) == 0 {
		return ""
	}
	params, ok := bounded[0].Params.(*detector.Params)
	model := bounded[0].Network.Timing
	if !ok || params.Algorithm != string(detector.Timeout) || model == nil || model.Delta == nil || !model.Delta.Constant() {
		return ""
	}
	delta := time.Duration(model.Delta.Dist.Quantile(1))
	// A timeout below the longest gap between two heartbeats can only have been lucky.
	longestGap := params.Interval + delta
	safe := slices.DeleteFunc(bounded, func(p point) bool { return p.Params.(*detector.Params).Timeout < longestGap })
	if len(safe) == 0 || slices.ContainsFunc(safe, hasMistakes) {
		return ""
	}
	text := fmt.Sprintf("A timeout of %s or more avoids false suspicions in the synchronous network, where heartbeats leave every %s and take at most %s.",
		safe[0].level[timeout].Label, amount.Short(params.Interval), amount.Short(delta))

	if unbounded := all.where(timing, "asynchronous"); len(unbounded) > 0 && hasMistakes(unbounded.last()) {
		longest := unbounded.last()
		text += fmt.Sprintf(" In the asynchronous network no timeout is safe: %s still causes %s per run.",
			longest.level[timeout].Label, longest.text[mistakes])
	}
	return text
}

func hasMistakes(p point) bool { return p.mean[mistakes] > 0 }

// FailoverTimeout returns the study failover-timeout, which compares the downtime with the timeout.
func FailoverTimeout(d studies.Declared) scenario.Study {
	return lesson{
		Declared: d,
		factors:  []string{timeout},
		metrics:  []string{downtime},
		answer:   downtimeByTimeout,
	}
}

func downtimeByTimeout(all points) string {
	const tolerance = 0.1 // what "about" allows
	differs := func(p point) bool { return math.Abs(p.mean[downtime]/p.level[timeout].Value-1) > tolerance }
	if len(all) < 2 || !onlyPrimaryFails(all[0]) || slices.ContainsFunc(all, differs) {
		return ""
	}
	all = all.sortedBy(timeout)
	shortest := all[0]
	longest := all.last()
	return fmt.Sprintf("When the primary fails, writes stop for about one failover timeout: for %s with a timeout of %s, and for %s with %s.",
		shortest.text[downtime], shortest.level[timeout].Label, longest.text[downtime], longest.level[timeout].Label)
}

func onlyPrimaryFails(p point) bool {
	faults := p.Document().Get("faults")
	if faults == nil || len(faults.Items) != 1 {
		return false
	}
	node := faults.Items[0].Get("node")
	return node != nil && node.Raw == "primary"
}
