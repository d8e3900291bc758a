package promtext

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"lightcone/internal/input/amount"
	"lightcone/models/dist"
)

// MaxSamples is the maximum number of lines that a query may select.
const MaxSamples = 500_000

// Query selects a histogram.
type Query struct {
	Metric string              // with or without _bucket; "" if the text has only one histogram
	Labels map[string][]string // the accepted values of each label; all series that match are summed
	Unit   time.Duration       // the unit of the values; 0 takes it from # UNIT or from the metric's name
	Linear bool                // ignore _sum, and interpolate exactly as histogram_quantile does
}

// Read returns the distribution, in nanoseconds, of the histogram that q selects.
func Read(text string, q Query) (dist.Histogram, *Problem) {
	if !strings.Contains(text, "\n") {
		text = strings.ReplaceAll(text, "\r", "\n")
	}
	f := survey(text)
	metric, p := f.choose(q.Metric)
	if p != nil {
		return dist.Histogram{}, p
	}
	samples, p := samplesOf(text, metric, q.Labels)
	if p != nil {
		return dist.Histogram{}, p
	}
	unit := cmp.Or(q.Unit, unitIn(f.units[metric]), unitIn(metric))
	if p := notClassic(samples, metric, unit); p != nil {
		return dist.Histogram{}, p
	}
	if unit == 0 {
		return dist.Histogram{}, &Problem{Key: "unit", Got: "no unit of time in the name " + quoted(metric), Want: "the unit of its buckets, such as unit: ms"}
	}
	return histogramOf(samples, metric, unit, q.Linear)
}

// file describes the metrics of a text.
type file struct {
	histograms map[string]bool
	names      map[string]bool   // of all samples
	units      map[string]string // from # UNIT
}

func survey(text string) file {
	f := file{map[string]bool{}, map[string]bool{}, map[string]string{}}
	for line := range strings.Lines(text) {
		line = strings.Trim(line, blanks)
		if comment, is := strings.CutPrefix(line, "#"); is {
			keyword, rest := word(strings.TrimLeft(comment, blanks))
			if name, rest := word(rest); keyword == "UNIT" {
				f.units[name] = rest
			} else if keyword == "TYPE" && strings.HasSuffix(rest, "histogram") {
				f.histograms[name] = true
			}
			continue
		}
		name := nameOf(line)
		f.names[name] = true
		if metric, is := strings.CutSuffix(name, "_bucket"); is {
			f.histograms[metric] = true
		}
	}
	return f
}

// choose returns the name of the metric that the user means.
func (f file) choose(name string) (string, *Problem) {
	all := slices.Sorted(maps.Keys(f.histograms))
	switch short := strings.TrimSuffix(name, "_bucket"); {
	case f.histograms[name], name != "" && !f.histograms[short] && f.names[name+"_count"]: // the second may be a summary
		return name, nil
	case f.histograms[short]:
		return short, nil
	case name == "" && len(all) == 1:
		return all[0], nil
	case len(all) == 0:
		return "", &Problem{Got: "a file without histograms", Want: `lines such as NAME_bucket{le="0.1"} 7; for a summary, use quantiles(p50=2ms, p99=20ms)`}
	case name == "":
		return "", &Problem{Key: "metric", Got: "no metric", Want: "one of the histograms in the file: " + listed(all, "")}
	}
	return "", &Problem{Key: "metric", Got: quoted(name) + ", which is not a histogram in the file", Want: "one of " + listed(all, name)}
}

// suffixes lists the endings of the names of a metric's samples.
var suffixes = []string{"", "_bucket", "_sum", "_count", "_gsum", "_gcount"}

// samplesOf parses the lines of a metric, and returns those with matching labels. Their names are cut to the suffix.
func samplesOf(text, metric string, labels map[string][]string) (samples []sample, _ *Problem) {
	number, seen := 0, map[string]map[string]bool{}
	for whole := range strings.Lines(text) {
		number++
		whole = strings.TrimRight(whole, blanks)
		line := strings.TrimLeft(whole, blanks)
		suffix, is := strings.CutPrefix(nameOf(line), metric)
		if !is || strings.HasPrefix(line, "#") || !slices.Contains(suffixes, suffix) {
			continue
		}
		s, rest, want := parse(line)
		if want != "" {
			return nil, &Problem{Line: number, Column: len(whole) - len(rest) + 1, Got: quoted(rest), Want: want}
		}
		for name, value := range s.labels {
			if seen[name] == nil {
				seen[name] = map[string]bool{}
			}
			seen[name][value] = true
		}
		if s.name, s.line = strings.Replace(suffix, "_g", "_", 1), number; s.matches(labels) {
			samples = append(samples, s)
		}
		if len(samples) > MaxSamples {
			return nil, s.wrong(fmt.Sprintf("more than %d lines of the metric", MaxSamples), "fewer: select some with labels")
		}
	}
	delete(seen, "le")
	return samples, unmatched(labels, seen, len(samples) > 0)
}

func (s *sample) matches(labels map[string][]string) bool {
	for name, values := range labels {
		if !slices.Contains(values, s.labels[name]) {
			return false
		}
	}
	return true
}

// unmatched reports a label or a value of the query that the metric does not have. seen holds the values of each label.
func unmatched(labels map[string][]string, seen map[string]map[string]bool, some bool) *Problem {
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		if seen[name] == nil {
			return &Problem{Key: "labels", Got: "the label " + quoted(name), Want: "a label of the metric: " + listed(slices.Sorted(maps.Keys(seen)), name)}
		}
		for _, value := range labels[name] {
			if value != "" && !seen[name][value] {
				return &Problem{Key: "labels", Got: fmt.Sprintf("%s=%s", name, quoted(value)), Want: "one of " + listed(slices.Sorted(maps.Keys(seen[name])), value)}
			}
		}
	}
	if len(labels) > 0 && !some {
		return &Problem{Key: "labels", Got: "labels that no series has together", Want: "fewer labels, or other values"}
	}
	return nil
}

// notClassic explains why samples are not a classic histogram, or returns nil if they may be one.
func notClassic(samples []sample, metric string, unit time.Duration) *Problem {
	if slices.ContainsFunc(samples, func(s sample) bool { return s.name == "_bucket" }) {
		return nil
	}
	var quantiles []string
	for _, s := range samples {
		if q, err := amount.Number(s.labels["quantile"]); err == nil && s.value >= 0 && len(quantiles) < 8 && seriesOf(s) == seriesOf(samples[0]) {
			name := cmp.Or(map[float64]string{0: "min", 1: "max"}[q], fmt.Sprintf("p%.6g", 100*q))
			quantiles = append(quantiles, fmt.Sprintf("%s=%.4gms", name, s.value*cmp.Or(unit, time.Second).Seconds()*1000))
		}
	}
	switch {
	case len(quantiles) > 0:
		return &Problem{Key: "metric", Got: quoted(metric) + ", a summary", Want: "a histogram, or the quantiles of one series in its place: quantiles(" + strings.Join(quantiles, ", ") + ")"}
	case len(samples) == 0:
		return &Problem{Key: "metric", Got: quoted(metric) + ", an empty histogram", Want: wantObservations}
	}
	return &Problem{Key: "metric", Got: quoted(metric) + ", which has no buckets", Want: wantClassic}
}

// unitIn returns the last unit of time that a name contains, such as seconds, or 0.
func unitIn(name string) time.Duration {
	words := strings.FieldsFunc(name, func(r rune) bool { return r == '_' || r == '.' || r == ':' })
	for i, w := range slices.Backward(words) {
		if _, unit, ok := amount.Unit(w); ok && (i == len(words)-1 || len(w) > 3) && (i == 0 || words[i-1] != "per") {
			return unit
		}
	}
	return 0
}
