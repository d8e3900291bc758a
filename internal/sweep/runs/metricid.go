package runs

import (
	"fmt"
	"hash/fnv"
	"slices"
	"strings"
	"unicode"
)

// metricIDs lists the ids that the rule in MetricID does not produce, by released metric name.
var metricIDs = map[string]string{
	"operations that succeeded":                "operations_ok",
	"operations of unknown outcome":            "operations_unknown",
	"operations under way at the end":          "operations_pending",
	"availability, of those that ended":        "availability_completed",
	"time in which clients were served":        "time_served",
	"messages between servers per operation":   "server_messages_per_operation",
	"mean time to failure":                     "mttf",
	"mean time to repair":                      "mttr",
	"downtime by restart and catch-up":         "downtime_by_restart",
	"latency of good answers, mean":            "ok_latency_mean",
	"latency of good answers, p95":             "ok_latency_p95",
	"latency of good answers, p99.9":           "ok_latency_p999",
	"latency of good answers, median":          "ok_latency_p50",
	"latency of good answers, 99th percentile": "ok_latency_p99",
	"degraded answers":                         "degraded_rate",
	"errors":                                   "error_rate",
	"hold time at the bottleneck":              "hold_time",
	"writes acknowledged by a stale primary":   "stale_primary_writes",
	"attempts per operation after the outage":  "attempts_after_outage",
	"utilisation":                              "utilization",
	"work in vain":                             "wasted_work",
	"calls in vain":                            "wasted_calls",
	"elections stood for":                      "elections_started",
	"rumour told per node":                     "rumor_messages_per_node",
	"of one mind":                              "lieutenants_agree",
	"requests thrown away":                     "requests_expired",
}

// idWords maps the words of a metric's name to their form in its id. Words that map to "" are dropped.
var idWords = map[string]string{"a": "", "an": "", "the": "", "that": "", "is": "", "were": "", "median": "p50", "maximum": "max", "minimum": "min"}

// MetricID returns a short form of a metric's name that is easy to type: its words in lower case, joined by underscores, without
// articles and with percentiles abbreviated. For example, "latency, 99th percentile" is latency_p99. A service's metric starts with
// the service and a dot, as in db.queue_length.
//
// Two names can have the same MetricID. MetricIDs tells them apart.
func MetricID(name string) string {
	service, metric := splitService(name)
	id, ok := metricIDs[metric]
	if !ok {
		id = snakeCase(abbreviated(words(metric)))
	}
	if service != "" {
		return snakeCase(words(service)) + "." + id
	}
	return id
}

// words splits text into lower-case runs of letters and digits. A decimal point is dropped, so p99.9 is one word, p999.
func words(text string) []string {
	fields := strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '.' })
	for i := range fields {
		fields[i] = strings.ReplaceAll(fields[i], ".", "")
	}
	return slices.DeleteFunc(fields, func(w string) bool { return w == "" })
}

// abbreviated applies idWords and turns "99th percentile" into p99. It leaves the words alone if none would remain.
func abbreviated(all []string) (short []string) {
	for i, w := range all {
		if to, ok := idWords[w]; ok {
			w = to
		}
		if w == "percentile" && i > 0 && unicode.IsDigit(rune(all[i-1][0])) {
			short[len(short)-1] = "p" + strings.TrimRightFunc(all[i-1], unicode.IsLetter)
		} else if w != "" {
			short = append(short, w)
		}
	}
	if len(short) == 0 {
		return all
	}
	return short
}

func snakeCase(words []string) string {
	if len(words) == 0 {
		return "metric"
	}
	return strings.Join(words, "_")
}

// longMetricID returns the id of a metric whose MetricID is ambiguous. Its suffix depends only on the name, so the id means the
// same metric in every run.
func longMetricID(name string) string {
	h := fnv.New32a()
	h.Write([]byte(name))
	return fmt.Sprintf("%s_%06x", MetricID(name), h.Sum32()>>8)
}

// MetricIDs returns a unique id for each of the metric names of one run or sweep, by name. The id is the MetricID, with
// a suffix if several names have the same one.
func MetricIDs(names []string) map[string]string {
	ids, users := map[string]string{}, map[string]int{}
	for _, name := range names {
		if _, seen := ids[name]; !seen {
			ids[name] = MetricID(name)
			users[ids[name]]++
		}
	}
	for name, id := range ids {
		if users[id] > 1 && name != id {
			ids[name] = longMetricID(name)
		}
	}
	return ids
}

// RefersTo reports whether ref, as a user wrote it, is the name, label or id of the metric with the given name.
func RefersTo(ref, name string) bool {
	if ref == name || ref == MetricLabel(name) || ref == formerMetricLabel(name) {
		return true
	}
	if ref == "" || strings.Contains(ref, " ") { // not an id; return early, since a sweep calls this for every metric of every run
		return false
	}
	suffix, ok := strings.CutPrefix(ref, MetricID(name))
	return ok && (suffix == "" || ref == longMetricID(name))
}

// AnyRefersTo reports whether any of refs refers to the metric with the given name.
func AnyRefersTo(refs []string, name string) bool {
	return slices.ContainsFunc(refs, func(ref string) bool { return RefersTo(ref, name) })
}

// MetricIDs returns the ids of the table's metrics, by name.
func (t *Table) MetricIDs() map[string]string {
	names := make([]string, len(t.Measures))
	for i, m := range t.Measures {
		names[i] = m.Name
	}
	return MetricIDs(names)
}
