package document

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/invopop/jsonschema"

	"lightcone/models/dist"
)

// Law is a distribution of durations, written as text: 25ms, exponential(mean=10ms), uniform(5ms, 15ms). A negative
// sample counts as 0. A Decoder also accepts a mapping that selects a Prometheus histogram (see [Value.LoadMetrics]).
type Law struct {
	Text string
	Dist dist.Dist // in ns
}

const wantDistribution = "a duration or a distribution of durations, such as 25ms or exponential(mean=10ms)"

// JSONSchema returns the schema of the type's text form.
func (Law) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{{Type: "string"}, histogramSchema(), zeroSchema()},
		Description: "a distribution of durations: 25ms, 5ms..15ms, exponential(mean=10ms), uniform(5ms, 15ms), from measured quantiles: quantiles(p50=2ms, p99=20ms, max=150ms), or from a histogram: {prometheus: metrics.txt, metric: NAME}",
		Examples:    []any{"25ms", "exponential(mean=10ms)", "uniform(5ms, 15ms)", "quantiles(p50=2ms, p99=20ms, max=150ms)"}}
}

// Set parses a distribution of durations.
func (l *Law) Set(v *Value) *Complaint {
	d, c := Distribution(v, dist.Durations, wantDistribution)
	if c == nil {
		if mean, _ := d.Moments(); mean < 0 {
			return Wrong("", "a distribution whose mean is at least 0s")
		}
		v.respell(Text, dist.Plain(v.Raw))
		*l = Law{v.Raw, d}
	}
	return c
}

// setHistogram reads a mapping that selects a Prometheus histogram. It also stores the equivalent histogram(...) in
// v.Raw, for formulas and for swarm testing.
func (l *Law) setHistogram(v *Value, path string) Problems {
	h, problems := readHistogram(v, path)
	if problems == nil {
		v.Raw = dist.Format(h, dist.Durations)
		*l = Law{v.Raw, h}
	}
	return problems
}

// Constant reports whether the distribution is a single duration.
func (l *Law) Constant() bool {
	_, ok := l.Dist.(dist.Constant)
	return ok
}

// SignedLaw is a distribution of durations that may be negative, such as clock offsets.
type SignedLaw struct {
	Text string
	Dist dist.Dist // in ns
}

// JSONSchema returns the schema of the type's text form.
func (SignedLaw) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{AnyOf: byNodeSchemas(), Description: "a distribution of durations that may be negative: normal(mean=0ms, sd=5ms)",
		Examples: []any{"normal(mean=0ms, sd=5ms)", "uniform(-10ms, 10ms)"}}
}

// Set parses a distribution of durations that may be negative, or a list with the duration of each node.
func (l *SignedLaw) Set(v *Value) *Complaint {
	if v.Shape == Sequence {
		return (*Law)(l).setByNode(v, dist.Durations, "a duration for each node, such as [500ms, 0, -20ms]")
	}
	return (*Law)(l).set(v, dist.Durations, "a duration or a distribution of durations, such as -3ms or normal(mean=0ms, sd=5ms)")
}

// DriftLaw is a distribution of clock rate errors in ppm: 20ppm, uniform(-50ppm, 50ppm).
type DriftLaw struct {
	Text string
	Dist dist.Dist // in ppm
}

// JSONSchema returns the schema of the type's text form.
func (DriftLaw) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{
		AnyOf:       byNodeSchemas(),
		Description: "a distribution of clock rate errors in ppm, % or ms/s: 20ppm, -50ppm..50ppm, normal(mean=0ppm, sd=20ppm)",
		Examples:    []any{"20ppm", "-50ppm..50ppm"},
	}
}

// Set parses a distribution of clock rate errors, or a list with the error of each node.
func (l *DriftLaw) Set(v *Value) *Complaint {
	v.Each(respellInPPM)
	if v.Shape != Sequence {
		return (*Law)(l).set(v, dist.PPM, "a clock rate error or a distribution of them, in ppm, % or ms/s, such as 20ppm or -50ppm..50ppm")
	}
	return (*Law)(l).setByNode(v, dist.PPM, "a rate error in ppm, % or ms/s for each node, such as [50ppm, -50ppm]")
}

// set parses a distribution in the given unit. It allows negative values.
func (l *Law) set(v *Value, unit dist.Unit, want string) *Complaint {
	d, c := Distribution(v, unit, want)
	if c == nil {
		v.respell(Text, dist.Plain(v.Raw))
		*l = Law{v.Raw, d}
	}
	return c
}

// Distribution parses a text value as a distribution in the given unit. want describes the expected form.
func Distribution(v *Value, unit dist.Unit, want string) (dist.Dist, *Complaint) {
	v.completeZero(map[dist.Unit]string{dist.Durations: "s", dist.PPM: "ppm"}[unit])
	if v.Shape == Number {
		return nil, Wrong(v.String()+", a number without a unit", want)
	}
	if v.Shape != Text {
		return nil, Wrong("", want)
	}
	d, err := dist.Parse(v.Raw, unit)
	if err == nil {
		return d, nil
	}
	if low, high, isRange := strings.Cut(v.Raw, ".."); isRange && !strings.Contains(v.Raw, "(") {
		return uniform(v, strings.TrimSpace(low), strings.TrimSpace(high), unit)
	}
	return nil, complaints(err, want)
}

// uniform parses a range such as 10ms..50ms, and gives v the text of that uniform distribution.
func uniform(v *Value, low, high string, unit dist.Unit) (dist.Dist, *Complaint) {
	text := dist.Plain(fmt.Sprintf("uniform(%s, %s)", low, high))
	d, err := dist.Parse(text, unit)
	hasThirdDot := strings.Contains(v.Raw, "...") // 0ms...50ms would end at .50ms
	if err != nil || hasThirdDot {
		example := map[dist.Unit]string{dist.Durations: "10ms..50ms", dist.PPM: "-50ppm..50ppm", dist.Numbers: "1..5"}[unit]
		return nil, Wrong("", "a range from a lower to a higher value, each written in full, such as "+example)
	}
	// The source keeps the range as it was typed, since a comma would need quotes in a flow mapping.
	v.Raw = text
	v.Typed = nil
	return d, nil
}

// complaints converts the errors from dist.Parse, single or joined, to a linked list of Complaints.
func complaints(err error, want string) *Complaint {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		var first *Complaint
		for _, e := range slices.Backward(joined.Unwrap()) {
			c := complaints(e, want)
			c.next, first = first, c
		}
		return first
	}
	var e *dist.ParseError
	if errors.As(err, &e) {
		return &Complaint{offset: e.Offset, got: e.Got, want: e.Want}
	}
	return &Complaint{offset: -1, want: want + ": " + err.Error()}
}

// Duration returns the value of a constant distribution, and 0 for any other.
func (l *SignedLaw) Duration() time.Duration {
	if c, ok := l.Dist.(dist.Constant); ok {
		return time.Duration(c.Value)
	}
	return 0
}

// Constant reports whether the distribution is a single duration.
func (l *SignedLaw) Constant() bool {
	_, ok := l.Dist.(dist.Constant)
	return ok
}
