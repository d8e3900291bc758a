package sweep

import (
	"math"
	"slices"
	"strings"

	"lightcone/experiments/insight"
	"lightcone/experiments/result"
	"lightcone/experiments/runs"
	"lightcone/protocols/declare"
	"lightcone/protocols/meter"
)

// mostSuggested is the number of metrics that lead if the scenario names none.
const mostSuggested = 3

// The metrics that answer each kind of question, the most important first.
var (
	aboutLoad   = []string{insight.ThroughputName, meter.MedianName, meter.AvailabilityName, result.BottleneckName, meter.TailName}
	aboutDelay  = []string{meter.MedianName, meter.TailName, meter.AvailabilityName}
	aboutLoss   = []string{meter.AvailabilityName, meter.TailName, meter.MedianName}
	aboutClocks = []string{meter.StaleName, "messages that the wall clock inverts", result.SyncedSkewName, "max clock skew"}
	aboutFaults = []string{
		result.ByTimeName, result.LongestName, declare.WritesLost, "promotions", meter.AvailabilityName, "detection time", insight.RecoveryName,
		result.OutagesName, result.MTTRName, meter.TailName, "time without a leader",
	}
	aboutOrder   = []string{"concurrent pairs that the clock orders", "concurrent pairs that Lamport clocks order", "concurrent pairs"}
	aboutQuorums = []string{meter.StaleName, meter.MedianName, meter.AvailabilityName}
)

// secondary lists the further figures of availability that lead only if a scenario names them.
var secondary = []string{
	meter.ServedName, meter.EndedName, meter.ErrorRateName, meter.ReadsName, meter.WritesName, "downtime",
	result.ByProbesName, result.ByRequestName, result.ByOperationName, result.UnavailabilityName, result.NinesName,
}

// questions says what a sweep asks by varying a key, or a key below it. The first match counts.
var questions = []struct {
	keys    []string
	metrics []string
}{
	{[]string{"processor", "disk.sync", "clients.count", "clients.rate", "clients.workload.rate", "clients.workload.think"}, aboutLoad},
	{[]string{"network.loss", "network.bursts"}, aboutLoss},
	{[]string{"network", "regions", "disk"}, aboutDelay},
	{[]string{"clocks"}, aboutClocks},
	{[]string{"faults", "domains", "budget"}, aboutFaults},
	{[]string{"params.read", "params.write"}, aboutQuorums},
}

// topics returns the metrics for each question that the scenario implies: by a processor, by faults, and by the keys
// that it varies.
func (w *Swept) topics() [][]string {
	s := w.Sweep.Scenario
	var topics [][]string
	if s.Processor != nil {
		topics = append(topics, aboutLoad)
	}
	if len(s.Faults) > 0 || s.Domains != nil {
		topics = append(topics, aboutFaults)
	}
	for _, f := range s.Vary {
		for _, set := range f.Paths() {
			if metrics := askedByKey(set.Path); metrics != nil {
				topics = append(topics, metrics)
			}
		}
	}
	return append(topics, aboutOrder) // only logical clocks have these metrics
}

// askedByKey returns the metrics that a key of the scenario is known to affect, or nil.
func askedByKey(path string) []string {
	for _, q := range questions {
		for _, key := range q.keys {
			if path == key || strings.HasPrefix(path, key+".") || strings.HasPrefix(path, key+"[") {
				return q.metrics
			}
		}
	}
	return nil
}

// suggested returns the leading metrics of a scenario that names none, beginning with the given ones.
func (w *Swept) suggested(first []string) []int {
	var topics [][]int
	for _, names := range w.topics() {
		if metrics := w.measured(names); len(metrics) > 0 {
			topics = append(topics, metrics)
		}
	}
	chosen := w.measured(first)
	add := func(m int) {
		if len(chosen) < mostSuggested && !slices.Contains(chosen, m) {
			chosen = append(chosen, m)
		}
	}
	for _, metrics := range topics { // "it makes no difference" answers a question too
		add(w.withoutQuickFailures(metrics[0]))
	}
	general := w.measured(w.names(result.InOrder(w.Table, result.Leading(w.Table))))
	for _, m := range append(slices.Concat(topics...), general...) {
		if len(chosen) >= mostSuggested {
			break
		}
		if !w.addsTo(chosen, m) {
			continue
		}
		m = w.withoutQuickFailures(m)
		if w.changes(m) {
			add(m)
		}
	}
	if len(chosen) == 0 { // nothing changes
		return general[:min(len(general), mostSuggested)]
	}
	return w.withWhatClientsGot(chosen)
}

// addsTo reports whether a metric would tell the reader more than the chosen ones.
func (w *Swept) addsTo(chosen []int, metric int) bool {
	name := w.Table.Measures[metric].Name
	if slices.Contains(secondary, name) || slices.Contains(result.Tallies, name) && len(chosen) > 0 {
		return false
	}
	lacksValues := func(p int) bool { return len(w.Table.Values(p, metric)) == 0 }
	if w.Sweep.isComparison() && len(w.pointsWhere(lacksValues)) > 0 { // only some of the protocols have it
		return false
	}
	return !slices.ContainsFunc(chosen, func(other int) bool { // with one outage, the longest is also the mean
		differs := func(r runs.Row) bool { return !(math.Abs(r.Values[metric]-r.Values[other]) < 1e-9) }
		return w.Table.Measures[other].Unit == w.Table.Measures[metric].Unit && !slices.ContainsFunc(w.Table.Rows, differs)
	})
}

// withWhatClientsGot follows availability by time with the clients' figure. That is split into reads and writes if they
// differ much at some point.
func (w *Swept) withWhatClientsGot(chosen []int) []int {
	all := w.measured([]string{meter.AvailabilityName})
	if len(all) == 0 {
		return chosen
	}
	if slices.Contains(w.names(chosen), result.ByTimeName) && !slices.Contains(chosen, all[0]) {
		chosen = append(chosen, all[0])
	}
	at := slices.Index(chosen, all[0])
	kinds := w.measured([]string{meter.ReadsName, meter.WritesName})
	if at < 0 || len(kinds) < 2 {
		return chosen
	}
	const much = 0.05
	mean := func(point, metric int) float64 {
		return w.Table.Estimate(point, metric, runs.Mean, runs.Confidence).Value
	}
	if len(w.pointsWhere(func(p int) bool { return math.Abs(mean(p, kinds[0])-mean(p, kinds[1])) > much })) > 0 {
		chosen = slices.DeleteFunc(chosen, func(m int) bool { return slices.Contains(kinds, m) })
		at = slices.Index(chosen, all[0])
		return slices.Replace(chosen, at, at+1, kinds...)
	}
	return chosen
}

// successLatency maps each latency of all operations to the same statistic of the successful ones.
var successLatency = map[string]string{
	meter.MeanName:   meter.OKMeanName,
	meter.MedianName: meter.OKMedianName,
	meter.P95Name:    meter.OKP95Name,
	meter.TailName:   meter.OKTailName,
	meter.P999Name:   meter.OKP999Name,
}

// withoutQuickFailures replaces a latency with that of the successful operations if failures lower it by over a tenth at
// some point, and raise it at none. A service that sheds load would otherwise seem to get faster under overload.
func (w *Swept) withoutQuickFailures(metric int) int {
	name, isLatency := successLatency[w.Table.Measures[metric].Name]
	if !isLatency {
		return metric
	}
	found := w.measured([]string{name})
	if len(found) == 0 {
		return metric
	}
	const margin = 0.9
	chosen := metric
	for p := range w.Table.Points {
		all := w.Table.Estimate(p, metric, runs.Mean, runs.Confidence)
		successes := w.Table.Estimate(p, found[0], runs.Mean, runs.Confidence)
		switch {
		case all.Above, successes.Value < margin*all.Value:
			return metric // the successes alone would hide the timeouts and slow failures at this point
		case all.Value < margin*successes.Value:
			chosen = found[0]
		}
	}
	return chosen
}

// measured returns the metrics of exactly the given names that have a value in some run.
func (w *Swept) measured(names []string) []int {
	var metrics []int
	for _, name := range names {
		m := slices.IndexFunc(w.Table.Measures, func(m runs.Measure) bool { return m.Name == name })
		if m >= 0 && slices.ContainsFunc(w.Table.Rows, func(r runs.Row) bool { return !math.IsNaN(r.Values[m]) }) {
			metrics = append(metrics, m)
		}
	}
	return metrics
}

// changes reports whether a metric's values differ between the points or, if there is only one point, between its runs.
func (w *Swept) changes(metric int) bool {
	first := w.Table.Values(0, metric)
	if len(w.Table.Points) == 1 {
		return slices.Min(first) < slices.Max(first)
	}
	for p := range w.Table.Points {
		if !slices.Equal(w.Table.Values(p, metric), first) {
			return true
		}
	}
	return false
}
