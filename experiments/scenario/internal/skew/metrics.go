package skew

import (
	"math"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/sweep/runs"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/measure"
)

const (
	limitName       = "time to skew limit"
	slewName        = "time to synchronize the clocks"
	maxSkewName     = "max clock skew"
	meanSkewName    = "mean clock skew"
	finalSkewName   = "final clock skew"
	maxErrorName    = "max clock error"
	syncedErrorName = "max clock error once synchronized"
	misorderedName  = "messages that the wall clock inverts"
)

// AnyNamed reports whether any of the ids or names refers to a metric of this package.
func AnyNamed(refs []string) bool {
	// A sweep asks for every run, and deriving ids is slow compared with a short run.
	plausible := func(ref string) bool { return strings.Contains(ref, "clock") || strings.Contains(ref, "skew") }
	if !slices.ContainsFunc(refs, plausible) {
		return false
	}
	names := []string{limitName, slewName, maxSkewName, result.SyncedSkewName, meanSkewName, finalSkewName, maxErrorName, syncedErrorName, misorderedName}
	return slices.ContainsFunc(names, func(name string) bool { return runs.AnyRefersTo(refs, name) })
}

// Metrics returns the metrics of the finished run.
func (w *Watch) Metrics() (list []declare.Measure) {
	if w.cfg.Limit > 0 {
		m := declare.Duration(limitName, "s", measure.Between(0, w.totals.reached, w.at).Observed())
		m.WholeRun = w.cfg.WarmUp > 0
		list = append(list, m)
	}
	if w.cfg.Slews {
		m := declare.Duration(slewName, "s", measure.Between(0, w.synced, w.at).Observed())
		m.WholeRun = w.cfg.WarmUp > 0
		list = append(list, m)
	}
	maxSkew := w.metric(maxSkewName, w.totals.maxSkew)
	maxError := w.metric(maxErrorName, w.totals.maxError)
	if w.cfg.Synchronized {
		list = append(list, w.onceSynced(result.SyncedSkewName, w.totals.maxSyncedSkew))
		list = append(list, w.onceSynced(syncedErrorName, w.totals.maxSyncedError))
	}
	list = append(list, maxSkew, maxError)
	if m := w.messages; m.sent > 0 {
		list = append(list, declare.Ratio(misorderedName, "of messages", float64(m.misordered), float64(m.delivered)))
	}
	list = append(list, w.metric(meanSkewName, w.meanSkew()), w.metric(finalSkewName, w.totals.last.skew()))
	if w.cfg.LeastDelays != nil {
		list = append(list, w.cristian.metrics()...)
	}
	return list
}

// onceSynced returns a maximum over the time after the first correction of every clock. It has no value if one had none.
func (w *Watch) onceSynced(name string, ns float64) declare.Measure {
	if w.synced == sim.Never {
		return declare.Plain(name, "ms", math.NaN(), 0)
	}
	return w.metric(name, ns)
}

func (w *Watch) meanSkew() float64 {
	if w.at == w.cfg.WarmUp {
		return w.totals.last.skew()
	}
	return w.totals.area / float64(w.at-w.cfg.WarmUp)
}

// metric returns a metric in milliseconds. It has no value if the run ended during the warm-up.
func (w *Watch) metric(name string, ns float64) declare.Measure {
	if w.at < w.cfg.WarmUp {
		return declare.Plain(name, "ms", math.NaN(), 0)
	}
	return declare.Plain(name, "ms", milliseconds(ns), 1)
}

func milliseconds(ns float64) float64 { return math.Round(ns) / float64(time.Millisecond) }
