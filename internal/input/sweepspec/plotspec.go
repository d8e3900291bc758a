package sweepspec

import (
	"slices"
	"strings"

	"github.com/invopop/jsonschema"

	"lightcone/internal/input/document"
	"lightcone/internal/sweep/runs"
)

// PlotSpec describes a plot of a sweep: a statistic of a metric against the factors, or the metric's distribution.
type PlotSpec struct {
	Name      string   `yaml:"name" jsonschema:"pattern=^[a-z0-9][a-z0-9.-]*$,maxLength=60" jsonschema_description:"base name of the plot's files; default: derived from 'y', 'x' and 'by'"`
	Title     string   `yaml:"title" jsonschema_description:"title; default: derived from the metric and the factors"`
	X         string   `yaml:"x" jsonschema_description:"factor on the horizontal axis; a distribution plot (cdf, ccdf, histogram) has none"`
	Y         string   `yaml:"y" jsonschema:"required" jsonschema_description:"metric to plot, by id or name"`
	By        NameList `yaml:"by" jsonschema_description:"factor, or list of factors, with one series per level; in a heat map, one row per level"`
	Kind      string   `yaml:"kind" jsonschema:"enum=lines,enum=points,enum=bars,enum=cdf,enum=ccdf,enum=heat,enum=box,enum=violin,enum=histogram" jsonschema_description:"kind of plot; default: lines if x is numeric, else bars, or points for shares near 100 %"`
	Statistic string   `yaml:"statistic" jsonschema_description:"statistic of the metric over the seeds: mean, median, a percentile such as p5 or p99.9, sd, min, max or share, which is the fraction of runs in which the metric is not 0; default: mean"`
	Log       string   `yaml:"log" jsonschema:"enum=none,enum=x,enum=y,enum=xy" jsonschema_description:"logarithmic axes; default: x if its levels grow geometrically and the data is not linear, and y for a ccdf or for values that differ by a factor of 30"`
	Where     LevelSet `yaml:"where" jsonschema_description:"factors to hold at one value, such as {policy: none}; any factor not named in 'x', 'by' or 'where' gets one panel per level"`

	XLabel string   `yaml:"x-label" jsonschema_description:"label of the horizontal axis, printed as written; default: the factor in words, with its unit"`
	YLabel string   `yaml:"y-label" jsonschema_description:"label of the vertical axis, printed as written; default: the metric, with its unit"`
	Legend NameList `yaml:"legend" jsonschema_description:"names of the series, or of the rows of a heat map, in the order of their levels; default: the levels"`

	Pooled bool `yaml:"pooled" jsonschema_description:"plot the distribution of the samples behind 'y' in all runs, as a ccdf or cdf: request latencies for a percentile such as latency_p99, or outage lengths for mttr"`

	XMetric string `yaml:"x-metric" jsonschema_description:"metric whose mean replaces the factor 'x' on the horizontal axis, such as throughput; each level of 'x' is one point of the curve"`

	XRange    string `yaml:"x-range" jsonschema_description:"range of the horizontal axis in the unit of its label, such as 0..500; leave out an end, as in '0..', to fit it to the data"`
	YRange    string `yaml:"y-range" jsonschema_description:"range of the vertical axis, written like 'x-range', such as 0..500"`
	Width     string `yaml:"width" jsonschema_description:"width in cm, mm, in or pt, such as 8.5cm; text keeps its size; default: 14cm"`
	Height    string `yaml:"height" jsonschema_description:"height, written like 'width'; default: as high as the contents need"`
	NoTitle   bool   `yaml:"no-title" jsonschema_description:"leave out the title, as for a figure in a paper"`
	NoCaption bool   `yaml:"no-caption" jsonschema_description:"leave out the caption, which gives the number of runs and explains the confidence intervals"`
}

// Metrics returns the ids or names of the metrics that the plot shows.
func (p PlotSpec) Metrics() []string {
	if p.XMetric == "" {
		return []string{p.Y}
	}
	return []string{p.Y, p.XMetric}
}

// NameList is a list of names, written as one string or a list of strings.
type NameList []string

// JSONSchema returns a schema that accepts a string or a list of strings.
func (NameList) JSONSchema() *jsonschema.Schema {
	text := &jsonschema.Schema{Type: "string"}
	return &jsonschema.Schema{OneOf: []*jsonschema.Schema{text, {Type: "array", Items: text}}}
}

// Set reads a name, or a list of names.
func (l *NameList) Set(v *document.Value) *document.Complaint {
	const want = "a name or a list of names"
	items := v.Items
	switch v.Shape {
	case document.Text:
		items = []*document.Value{v}
	case document.Sequence:
	default:
		return document.Wrong("", want)
	}
	*l = nil
	for _, item := range items {
		if item.Shape != document.Text {
			return document.Wrong(item.String(), want)
		}
		*l = append(*l, item.Raw)
	}
	return nil
}

// LevelSet holds factors at one level each, written as a mapping from factors to levels.
type LevelSet []FactorLevel

// FactorLevel names one level of a factor.
type FactorLevel struct{ Factor, Level string }

// String lists the levels as they are written on the command line: policy=none, network.loss=0.
func (s LevelSet) String() string {
	var list []string
	for _, l := range s {
		list = append(list, l.Factor+"="+l.Level)
	}
	return strings.Join(list, ", ")
}

// JSONSchema describes the mapping.
func (LevelSet) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{Type: "object", AdditionalProperties: jsonschema.TrueSchema}
}

// Set reads a mapping from factors to levels.
func (s *LevelSet) Set(v *document.Value) *document.Complaint {
	const want = "a mapping from factors to one level each, such as {network.loss: 0.1}"
	if v.Shape != document.Mapping {
		return document.Wrong("", want)
	}
	*s = nil
	for _, k := range v.Keys {
		switch k.Value.Shape {
		case document.Text, document.Number, document.Boolean:
			*s = append(*s, FactorLevel{k.Name, k.Value.Raw})
		default:
			return document.Wrong(k.Name+", "+k.Value.String(), want)
		}
	}
	return nil
}

// lastWord returns the last element of a path, such as loss for network.loss.
func lastWord(path string) string { return path[strings.LastIndexByte(path, '.')+1:] }

// maxPanels is the maximum number of panels in a plot.
const maxPanels = 6

// FileName returns the base name of the plot's files: its Name, or else a name derived from what it shows.
func (p PlotSpec) FileName() string {
	if p.Name != "" {
		return p.Name
	}
	words := append([]string{p.Y, lastWord(p.X)}, p.By...)
	for i := range p.By {
		words[2+i] = lastWord(p.By[i])
	}
	if p.XMetric != "" {
		words = slices.Insert(words, 1, p.XMetric)
	}
	if p.Pooled {
		words = append(words, "pooled")
	}
	switch p.Kind {
	case "", "lines", "bars":
	default:
		words = append(words, p.Kind)
	}
	if p.Statistic != "" && p.Statistic != runs.Mean.String() {
		words = append([]string{p.Statistic}, words...)
	}
	for _, w := range p.Where {
		words = append(words, lastWord(w.Factor), w.Level)
	}
	return PlainName(strings.Join(words, " "))
}

// PlainName turns text into a file name of at most 60 lower-case letters, digits, dots and single hyphens.
func PlainName(txt string) string {
	var b strings.Builder
	for _, r := range strings.ToLower(txt) {
		switch {
		case r >= 'a' && r <= 'z' || r >= '0' && r <= '9':
			b.WriteRune(r)
		case b.Len() == 0 || strings.HasSuffix(b.String(), "-"):
		case r == '.':
			b.WriteByte('.')
		default:
			b.WriteByte('-')
		}
	}
	name := b.String()
	if len(name) > 60 {
		name = name[:60]
	}
	return strings.Trim(name, "-.")
}
