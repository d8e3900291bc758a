package document

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/invopop/jsonschema"

	"lightcone/internal/input/amount"
	"lightcone/internal/input/document/internal/promtext"
	"lightcone/models/dist"
)

// prometheusKey marks a mapping that stands for a histogram in a file: {prometheus: metrics.txt, metric: ...}.
const prometheusKey = "prometheus"

// histogramKeys describes the keys of such a mapping.
var histogramKeys = []struct{ name, kind, about string }{
	{prometheusKey, "string", "a file of metrics next to the scenario, in the Prometheus text format or OpenMetrics, or that text inline"},
	{"metric", "string", "name of the histogram; default: the only one in the file"},
	{"labels", "object", "the value, or a list of values, that each label must have; all series that match are summed"},
	{"unit", "string", "unit of the buckets, such as ms; default: from the metric's name"},
	{"linear", "boolean", "ignore _sum and interpolate as histogram_quantile does, even though the mean is then inexact"},
}

func histogramSchema() *jsonschema.Schema {
	s := &jsonschema.Schema{Type: "object", Properties: jsonschema.NewProperties(), Required: []string{prometheusKey}, AdditionalProperties: jsonschema.FalseSchema}
	for _, k := range histogramKeys {
		s.Properties.Set(k.name, &jsonschema.Schema{Type: k.kind, Description: k.about})
	}
	return s
}

// IsMetricsFile reports whether a name has the extension of a file of Prometheus metrics.
func IsMetricsFile(name string) bool {
	return slices.Contains([]string{".txt", ".prom", ".om"}, path.Ext(name))
}

// LoadMetrics reads the files that the document's Prometheus histograms name, so that a Decoder can use them. An error
// from read is reported when the histogram is decoded.
func (v *Value) LoadMetrics(read func(name string) (string, error)) {
	v.Each(func(v *Value) {
		switch name := v.Get(prometheusKey); {
		case name == nil || name.Shape != Text:
		case strings.Contains(name.Raw, "\n"):
			name.file = &metricsFile{text: name.Raw}
		case IsMetricsFile(name.Raw):
			text, err := read(name.Raw)
			name.file = &metricsFile{name.Raw, text, err}
		}
	})
}

// histogramReader collects the problems of a mapping that selects a Prometheus histogram.
type histogramReader struct{ problems Problems }

func (d *histogramReader) bad(v *Value, path, got, want string) {
	d.problems = append(d.problems, v.Problem(path, cmp.Or(got, v.String()), want))
}

// readHistogram returns the Prometheus histogram that a mapping selects.
func readHistogram(v *Value, path string) (h dist.Histogram, _ Problems) {
	d := &histogramReader{}
	q, source := d.query(v, path), v.Get(prometheusKey)
	const want = "the name of a .txt, .prom or .om file next to the scenario, or inline Prometheus metrics"
	if source.file == nil {
		d.bad(source, Member(path, prometheusKey), "", want)
	} else if err := source.file.err; err != nil {
		d.bad(source, Member(path, prometheusKey), source.String()+", "+err.Error(), want)
	}
	if len(d.problems) > 0 {
		return h, d.problems
	}
	h, p := promtext.Read(source.file.text, q)
	if p != nil {
		return h, Problems{metricsProblem(p, v, path)}
	}
	return h, nil
}

// query reads the keys that select a histogram.
func (d *histogramReader) query(v *Value, path string) (q promtext.Query) {
	for _, k := range v.Keys {
		at, x := Member(path, k.Name), k.Value
		switch k.Name {
		case prometheusKey:
		case "metric":
			if q.Metric = x.Raw; x.Shape != Text {
				d.bad(x, at, "", "the name of a histogram, such as http_request_duration_seconds")
			}
		case "labels":
			q.Labels = d.labels(x, at)
		case "unit":
			if _, q.Unit, _ = amount.Unit(x.Raw); q.Unit == 0 {
				d.bad(x, at, "", "a unit of time, such as s or ms")
			}
		case "linear":
			if q.Linear = x.Raw == "true"; x.Shape != Boolean {
				d.bad(x, at, "", "true or false")
			}
		default:
			var names []string
			for _, known := range histogramKeys {
				names = append(names, known.name)
			}
			d.problems = append(d.problems, k.Problem(at, "the key "+Shorten(k.Name, 60)+" in a Prometheus histogram", OneOf(k.Name, names)))
		}
	}
	return q
}

func (d *histogramReader) labels(v *Value, path string) map[string][]string {
	if v.Shape != Mapping {
		d.bad(v, path, "", "a mapping such as {route: /cart}")
	}
	labels := map[string][]string{}
	for _, k := range v.Keys {
		values := k.Value.Items
		if len(values) == 0 {
			values = []*Value{k.Value}
		}
		for _, x := range values {
			if x.Shape == Sequence || x.Shape == Mapping {
				d.bad(x, Member(path, k.Name), "", "a label value, or a list of them")
			}
			labels[k.Name] = append(labels[k.Name], cmp.Or(x.Typed, x).Raw)
		}
	}
	return labels
}

// metricsProblem places a problem at its line in the file of metrics, or else at the key of v that it concerns.
func metricsProblem(p *promtext.Problem, v *Value, path string) Problem {
	source := v.Get(prometheusKey)
	switch f := source.file; {
	case p.Line > 0 && f.name != "":
		return newSource(f.name, f.text).at(p.Line, p.Column, path, p.Got, p.Want)
	case p.Line > 0:
		return source.Problem(path, "in line "+strconv.Itoa(p.Line)+" of the metrics "+p.Got, p.Want)
	}
	return cmp.Or(v.Get(p.Key), source).Problem(path, p.Got, p.Want)
}
