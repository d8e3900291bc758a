package sweepspec

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"sync"

	"github.com/invopop/jsonschema"

	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
)

// Seeds selects the seeds for each point of a sweep: a fixed number, or as many as it takes to estimate a mean to a
// given precision.
type Seeds struct {
	First uint64
	Count int // 0 means that Precision decides

	Precision Percent // the half-width of the 95 % confidence interval, relative to the mean
	Of        string  // the metric whose mean is estimated
	AtLeast   int     // the number of seeds before the precision is first checked
	AtMost    int
}

// DefaultSeeds is the number of seeds per point if the scenario sets none. defaultAtLeast and defaultAtMost bound the
// number of seeds when Precision is set.
const (
	DefaultSeeds   = 30
	defaultAtLeast = 30
	defaultAtMost  = 10_000
	maxSeeds       = 100_000_000
)

// seedsForm is the mapping form of Seeds.
type seedsForm struct {
	First     uint64  `yaml:"first" jsonschema:"minimum=0" jsonschema_description:"first seed; default: 1"`
	Count     int     `yaml:"count" jsonschema:"minimum=1,maximum=100000000" jsonschema_description:"number of seeds"`
	Precision Percent `yaml:"precision" jsonschema_description:"add seeds until the half-width of the mean's 95% confidence interval is at most this share of the mean"`
	Of        string  `yaml:"of" jsonschema:"minLength=1" jsonschema_description:"metric to which 'precision' applies, by id or name"`
	AtLeast   int     `yaml:"at-least" jsonschema:"minimum=10,maximum=100000000" jsonschema_description:"minimum number of seeds, if 'precision' is set; default: 30"`
	AtMost    int     `yaml:"at-most" jsonschema:"minimum=10,maximum=100000000" jsonschema_description:"maximum number of seeds, if 'precision' is set; default: 10000"`
}

var seedsSchema = sync.OnceValue(func() *document.Schema { return document.Compile(document.Reflector().Reflect(&seedsForm{})) })

// JSONSchema returns a schema that accepts a count, a range such as 1..100, or a mapping.
func (Seeds) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{
		{Type: "integer", Minimum: "1", Maximum: "100000000", Description: "number of seeds, starting at 1"},
		{Type: "string", Pattern: `^ *[0-9][0-9_]*([eE][0-9]+)? *\.\. *[0-9][0-9_]*([eE][0-9]+)? *$`, Description: "inclusive range of seeds: 1..1000"},
		inline(&seedsForm{}),
	}, Examples: []any{1000, "1..1000"}}
}

// inline returns the schema of a struct of scalars, without references, for embedding in another schema.
func inline(form any) *jsonschema.Schema {
	r := document.Reflector()
	r.DoNotReference = true
	s := r.Reflect(form)
	s.Version = ""
	return s
}

const wantSeeds = "a number of seeds such as 100, a range such as 1..100, or a mapping with first and count, or with precision and of"

// Fill reads a number of seeds, a range of them, or a mapping.
func (s *Seeds) Fill(d *document.Decoder, v *document.Value, path string) {
	*s = Seeds{First: 1}
	v.Numeric(true)
	switch v.Shape {
	case document.Number:
		n, ok := v.Whole()
		if !ok || n < 1 || n > maxSeeds {
			d.Bad(v, path, "", fmt.Sprintf("a whole number of seeds from 1 to %d", maxSeeds))
			return
		}
		s.Count = int(n)
	case document.Text:
		s.span(d, v, path)
	case document.Mapping:
		s.mapping(d, v, path)
	default:
		d.Bad(v, path, "", wantSeeds)
	}
}

// span parses a range such as 1..1000.
func (s *Seeds) span(d *document.Decoder, v *document.Value, path string) {
	first, last, err := amount.Range(v.Raw)
	switch {
	case last < first:
		d.Bad(v, path, "", "a first seed that is not after the last")
	case err != nil || !strings.Contains(v.Raw, ".."):
		d.Bad(v, path, "", wantSeeds)
	case last-first >= maxSeeds:
		d.Bad(v, path, "", fmt.Sprintf("at most %d seeds", maxSeeds))
	default:
		s.First, s.Count = first, int(last-first)+1
		v.RespellQuantity(fmt.Sprintf("%d..%d", first, last), "")
	}
}

func (s *Seeds) mapping(d *document.Decoder, v *document.Value, path string) {
	f := seedsForm{First: 1}
	before := len(d.Problems)
	d.Form(v, &f, seedsSchema(), path)
	if len(d.Problems) > before {
		for i := before; i < len(d.Problems) && v.Get("of") != nil; i++ {
			if p := &d.Problems[i]; p.UnknownKey != "" {
				p.Want += " (a name with a comma needs quotes within braces)"
			}
		}
		return
	}
	has := func(name string) bool { return v.Get(name) != nil }
	*s = Seeds(f)
	if !has("precision") {
		for _, name := range []string{"of", "at-least", "at-most"} {
			if has(name) {
				d.Bad(v.Get(name), document.Member(path, name), name+" without a precision", "this key only with precision; otherwise use count")
			}
		}
		if !has("count") {
			d.Bad(v, path, "neither count nor precision", "one of them")
		}
	} else {
		s.sequential(d, v, path, has)
	}
	if _, most := s.Bounds(); most > 0 && s.First > math.MaxUint64-uint64(most-1) {
		d.Bad(v.Get("first"), document.Member(path, "first"), "", fmt.Sprintf("at most %d, to leave room for %d seeds", math.MaxUint64-uint64(most-1), most))
	}
}

// sequential validates precision and the keys that go with it.
func (s *Seeds) sequential(d *document.Decoder, v *document.Value, path string, has func(string) bool) {
	if has("count") {
		d.Bad(v.Get("count"), document.Member(path, "count"), "both count and precision", "only one of them (at-most limits the number of seeds)")
	}
	if p := v.Get("precision"); s.Precision < 0.0001 || s.Precision >= 1 {
		d.Bad(p, document.Member(path, "precision"), "", "from 0.01% to less than 100%")
	}
	if !has("of") {
		d.Bad(v, document.Member(path, "of"), "nothing", "the metric to which 'precision' applies")
	}
	if s.AtLeast == 0 {
		s.AtLeast = defaultAtLeast
	}
	if s.AtMost == 0 {
		s.AtMost = max(s.AtLeast, defaultAtMost)
	}
	if s.AtMost < s.AtLeast {
		d.Bad(v.Get("at-most"), document.Member(path, "at-most"), "", fmt.Sprintf("at-least or more, %d", s.AtLeast))
	}
}

// Bounds returns the minimum and maximum number of seeds per point.
func (s *Seeds) Bounds() (least, most int) {
	if s.Count > 0 {
		return s.Count, s.Count
	}
	return s.AtLeast, s.AtMost
}

// Percent is a share, written with a percent sign: 5%.
type Percent float64

const wantPercent = "a share in percent, such as 5%"

// JSONSchema describes the text form.
func (Percent) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{
		AnyOf: []*jsonschema.Schema{
			{Type: "string", Pattern: `^ *` + document.FigurePattern + ` *% *$`},
			{Type: "number", Minimum: "0", ExclusiveMaximum: "1"},
		},
		Description: "a share in percent, or as a fraction: 5% or 0.05",
		Examples:    []any{"5%"},
	}
}

// Set reads a share with its percent sign, or as a fraction below 1.
func (p *Percent) Set(v *document.Value) *document.Complaint {
	if v.Shape == document.Number {
		// Like a probability, it may be a fraction. But 5 is more likely meant as 5% than as 500%.
		if q, _ := document.QuantityOf(v); q.Value >= 0 && q.Value < 1 {
			*p = Percent(q.Value)
			return nil
		}
		return document.Wrong(v.String()+", a number without a percent sign", wantPercent)
	}
	figure, unit, _ := amount.Split(v.Raw)
	f, err := strconv.ParseFloat(figure, 64)
	if unit != "%" || v.Shape != document.Text || err != nil || f < 0 || math.IsInf(f, 0) {
		return document.Wrong("", wantPercent)
	}
	*p = Percent(f / 100)
	v.RespellQuantity(figure, unit)
	return nil
}

// String describes the seeds in words.
func (s *Seeds) String() string {
	if s.Count > 0 {
		return fmt.Sprintf("%d..%d", s.First, s.First+uint64(s.Count)-1)
	}
	return fmt.Sprintf("from %d on, %d to %d, until the mean of %s is known to %s", s.First, s.AtLeast, s.AtMost, s.Of, s.Precision)
}

// String formats the share with a percent sign.
func (p Percent) String() string {
	return strconv.FormatFloat(document.Rounded(100*float64(p), 6), 'f', -1, 64) + "%"
}
