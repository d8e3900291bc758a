package sweepspec

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/invopop/jsonschema"

	"lightcone/internal/analysis/limit"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec/level"
	"lightcone/internal/setup/precedence"
)

// Vary lists the factors of a sweep. The first varies slowest.
type Vary []Variable

// Variable is one factor of the grid, with its levels.
type Variable struct {
	Name   string
	Levels []Setting

	Cases bool // Name labels a set of cases, and is not a scenario key
	Key   *document.Key

	// Search is set if a sweep searches a range for the values that meet its goals. Levels then has the two ends.
	Search *limit.Range
}

// Setting is one level of a factor: its label, and the overrides that produce it.
type Setting struct {
	Label     string
	Overrides document.Overrides

	value *document.Value // nil for a case
	at    *document.Value // its position in the file
}

// maxLevels is the maximum number of levels of one factor.
const maxLevels = 10_000

// rangeForm is the YAML form of a varied parameter whose values are given as a range.
type rangeForm struct {
	From  any    `yaml:"from" jsonschema:"required" jsonschema_description:"the first level, with its unit"`
	To    any    `yaml:"to" jsonschema:"required" jsonschema_description:"the last level, with its unit"`
	Count int    `yaml:"count" jsonschema:"minimum=2,maximum=10000" jsonschema_description:"number of levels, including both ends; without 'count' and 'step', a sweep searches the range for the values that meet its goals"`
	Step  any    `yaml:"step" jsonschema_description:"distance between levels, as an alternative to 'count'"`
	Scale string `yaml:"scale" jsonschema:"enum=linear,enum=log" jsonschema_description:"linear: equal differences; log: equal ratios, rounded to four digits; default: linear"`
	Whole bool   `yaml:"whole" jsonschema_description:"round the levels to whole numbers, such as whole milliseconds if an end is written in ms, and drop duplicates"`
}

// casesForm is the YAML form of a sweep variable whose values are named cases, each a set of overrides.
type casesForm struct {
	Cases any `yaml:"cases" jsonschema:"required" jsonschema_description:"a mapping from each case's name to its overrides: {none: {params.jitter: none}, full: {params.jitter: full}}"`
}

var (
	rangeSchema = sync.OnceValue(func() *document.Schema { return document.Compile(document.Reflector().Reflect(&rangeForm{})) })
	casesSchema = sync.OnceValue(func() *document.Schema { return document.Compile(document.Reflector().Reflect(&casesForm{})) })
)

// JSONSchema returns a schema in which each varied parameter is a list, a range or a set of named cases.
func (Vary) JSONSchema() *jsonschema.Schema {
	overrides := document.Overrides{}.JSONSchema()
	cases := inline(&casesForm{})
	if s, ok := cases.Properties.Get("cases"); ok {
		s.Type, s.AdditionalProperties = "object", overrides
	}
	return &jsonschema.Schema{Type: "object", MinProperties: new(uint64(1)), AdditionalProperties: &jsonschema.Schema{AnyOf: []*jsonschema.Schema{
		{Type: "array", MinItems: new(uint64(1)), Description: "levels: values of the key"}, inline(&rangeForm{}), cases,
	}}}
}

const wantFactor = "a list of levels, a range ({from: 10ms, to: 100ms, count: 5}) or cases ({cases: {none: {params.retry: 1s}}})"

// Fill reads a mapping from factors to their levels.
func (y *Vary) Fill(d *document.Decoder, v *document.Value, path string) {
	*y = nil
	if v.Shape != document.Mapping || len(v.Keys) == 0 {
		got := ""
		if v.Shape == document.Mapping {
			got = "nothing"
		}
		d.Bad(v, path, got, "a mapping from factors to their levels, such as {network.loss: [0, 0.1]}")
		return
	}
	for _, k := range v.Keys {
		f := Variable{Name: k.Name, Key: k}
		f.Fill(d, k.Value, document.Member(path, k.Name))
		*y = append(*y, f)
	}
	y.disjoint(d, path)
}

// Fill reads the levels of a factor from a list, a range or cases.
func (f *Variable) Fill(d *document.Decoder, v *document.Value, path string) {
	before := len(d.Problems)
	switch {
	case v.Shape == document.Sequence:
		f.list(d, v.Items)
	case v.Shape == document.Mapping && v.Get("cases") != nil:
		f.fillCases(d, v, path)
	case v.Shape == document.Mapping:
		f.fillRange(d, v, path)
	default:
		d.Bad(v, path, "", wantFactor)
		return
	}
	if len(d.Problems) > before {
		return
	}
	switch n := len(f.Levels); {
	case n == 0:
		d.Bad(v, path, "no levels", "at least one: a grid without points cannot be run")
	case n > maxLevels:
		d.Bad(v, path, fmt.Sprintf("%d levels", n), fmt.Sprintf("at most %d", maxLevels))
	default:
		f.settle(d, path)
	}
}

// list adds each item to the values (levels) that f takes in the sweep.
func (f *Variable) list(d *document.Decoder, items []*document.Value) {
	for _, item := range items {
		f.Levels = append(f.Levels, Setting{Label: item.Label(), value: item, at: item})
	}
}

// settle converts each of f's values to the scenario override that applies it, and rejects duplicate values.
func (f *Variable) settle(d *document.Decoder, path string) {
	seen := map[string]bool{}
	for i := range f.Levels {
		s := &f.Levels[i]
		if s.Label == "" || strings.TrimSpace(s.Label) != s.Label || document.Shorten(s.Label, 100) != s.Label {
			d.Bad(s.at, path, fmt.Sprintf("a case called %q", document.Shorten(s.Label, 60)), "a name of at most 100 characters, without spaces around it")
		}
		if seen[s.Label] {
			want := "each once"
			if strings.HasSuffix(s.Label, "...") {
				want += "; if long levels start alike, name them with cases"
			}
			d.Bad(s.at, path, "the level "+s.Label+" a second time", want)
		}
		seen[s.Label] = true
	}
	if f.Cases {
		return
	}
	steps, bad := f.Key.Steps()
	switch {
	case bad != nil:
		d.Problems = append(d.Problems, f.Key.Problem(path, bad.Got, bad.Want))
		return
	case slices.Contains(document.Sections(), steps[0].Name):
		d.Problems = append(d.Problems, f.Key.Problem(path, f.Name, "a key that affects a run, such as network.loss"))
		return
	}
	for i := range f.Levels {
		s := &f.Levels[i]
		s.Overrides = document.Overrides{{Path: f.Name, Steps: steps, Value: s.value}}
	}
}

func (f *Variable) fillCases(d *document.Decoder, v *document.Value, path string) {
	f.Cases = true
	before := len(d.Problems)
	d.Form(v, &casesForm{}, casesSchema(), path)
	list := v.Get("cases")
	path = document.Member(path, "cases")
	if list.Shape != document.Mapping || len(list.Keys) == 0 {
		d.Bad(list, path, "", "a mapping from names to overrides, such as {none: {params.retry: 1s}}")
	}
	if len(d.Problems) > before {
		return
	}
	for _, k := range list.Keys {
		s := Setting{Label: k.Name, at: k.Value}
		at := document.Member(path, k.Name)
		s.Overrides.Fill(d, k.Value, at)
		for _, o := range s.Overrides {
			if slices.Contains(document.Sections(), o.Steps[0].Name) {
				d.Bad(o.Value, document.Member(at, o.Path), o.Path, "a key that affects a run, such as network.loss")
			}
		}
		f.Levels = append(f.Levels, s)
	}
}

func (f *Variable) fillRange(d *document.Decoder, v *document.Value, path string) {
	var form rangeForm
	before := len(d.Problems)
	d.Form(v, &form, rangeSchema(), path)
	if len(d.Problems) > before {
		return
	}
	if form.Count == 0 && v.Get("step") == nil && form.Scale == "" {
		f.fillSearch(d, v, path, form.Whole)
		return
	}
	r := levelRange{count: form.Count, log: form.Scale == "log", whole: form.Whole}
	read := func(name string) (q document.Quantity) {
		at := v.Get(name)
		q, ok := document.QuantityOf(at)
		if !ok {
			d.Bad(at, document.Member(path, name), "", "a number, or a number with its unit")
		}
		return q
	}
	r.from, r.to = read("from"), read("to")
	if isPlainZero(r.from) && r.to.Unit != "" {
		r.from = document.Quantity{Unit: r.to.Unit, Written: r.to.Written}
	}
	if isPlainZero(r.to) {
		r.to.Unit = r.from.Unit
	}
	if v.Get("step") != nil {
		r.step = read("step")
	}
	if len(d.Problems) > before {
		return
	}
	if name, got, want := r.wrong(v.Get("step") != nil); want != "" {
		at := v.Get(name)
		if at == nil {
			at = v
		}
		d.Bad(at, document.Member(path, name), got, want)
		return
	}
	for _, label := range r.levels() {
		item := &document.Value{Shape: document.Number, Raw: label, Src: v.Src, Line: v.Line, Column: v.Column}
		if r.from.Unit != "" || r.from.Written != "" {
			item.Shape = document.Text
		} else if _, err := strconv.ParseInt(label, 10, 64); err == nil {
			item.Integer = true
		}
		f.Levels = append(f.Levels, Setting{Label: label, value: item, at: v})
	}
}

// fillSearch reads a range that has no levels of its own.
func (f *Variable) fillSearch(d *document.Decoder, v *document.Value, path string, isWhole bool) {
	from := v.Get("from")
	to := v.Get("to")
	r, ok := limit.Between(from.Label(), to.Label())
	r.IsWhole = isWhole
	switch {
	case !ok:
		d.Bad(v, path, "a range from "+from.String()+" to "+to.String(), "a number and a higher one, with units of the same kind")
	case isWhole && !r.HasWholeEnds():
		d.Bad(v, path, "whole with an end that is a fraction", "whole numbers at both ends")
	default:
		f.Search = &r
		f.list(d, []*document.Value{from, to})
	}
}

// WithLevels returns a searched factor with other values in place of its ends. The labels must be quantities.
func (f Variable) WithLevels(labels []string) Variable {
	end := f.Levels[0]
	f.Levels = nil
	for _, label := range labels {
		value := level.Value(label)
		value.Src = end.value.Src // so that an error points at the range
		value.Line = end.value.Line
		value.Column = end.value.Column
		override := end.Overrides[0]
		override.Value = value
		f.Levels = append(f.Levels, Setting{Label: label, Overrides: document.Overrides{override}, value: value, at: end.at})
	}
	return f
}

// Searched returns the index of the factor whose range is searched, or -1.
func (y Vary) Searched() int {
	return slices.IndexFunc(y, func(f Variable) bool { return f.Search != nil })
}

// levelRange is a range of quantities.
type levelRange struct {
	from, to, step document.Quantity
	count          int
	log, whole     bool
}

// wrong validates the range. It returns the offending key, what was found ("" means the value itself) and what was
// expected. want is "" if the range is valid.
func (r *levelRange) wrong(stepped bool) (name, got, want string) {
	switch {
	case r.to.Unit != r.from.Unit:
		return "to", "", "a quantity of the same kind as from"
	case r.to.Value <= r.from.Value:
		return "to", "", "more than from"
	case stepped == (r.count > 0):
		return "count", "neither count nor step, or both", "one of them"
	case stepped && r.log:
		return "step", "a step with scale: log", "count"
	case stepped && (r.step.Unit != r.from.Unit || r.step.Value <= 0):
		return "step", "", "more than 0, and a quantity of the same kind as from"
	case stepped && (r.to.Value-r.from.Value)/r.step.Value >= maxLevels:
		return "step", "", fmt.Sprintf("a step that makes at most %d levels", maxLevels)
	case r.log && r.from.Value <= 0:
		return "from", "", "more than 0 with scale: log"
	}
	return "", "", ""
}

// levels returns the texts of the levels.
func (r *levelRange) levels() []string {
	n := r.count
	if n == 0 {
		n = int(math.Floor((r.to.Value-r.from.Value)/r.step.Value*(1+1e-12)+1e-9)) + 1
	}
	var texts []string
	for i := range n {
		text := r.from.Text(r.at(i, n))
		if !slices.Contains(texts[max(0, len(texts)-1):], text) {
			texts = append(texts, text)
		}
	}
	return texts
}

// at returns the i-th of n levels.
func (r *levelRange) at(i, n int) float64 {
	x := r.from.Value + r.step.Value*float64(i)
	switch share := float64(i) / float64(max(n-1, 1)); {
	case r.log && i > 0 && i < n-1:
		x = document.Rounded(r.from.Value*math.Pow(r.to.Value/r.from.Value, share), 4)
	case r.count > 0 && i == n-1:
		x = r.to.Value
	case r.count > 0:
		x = document.Rounded(r.from.Value+(r.to.Value-r.from.Value)*share, 10)
	}
	if r.whole {
		unit := min(1, sizeOfUnit(r.from), sizeOfUnit(r.to)) // whole seconds would turn 1ms into 0s
		x = math.Round(x/unit) * unit
	}
	return document.Rounded(x, 12)
}

// sizeOfUnit returns the size of the unit in which a quantity was written, such as 0.001 for 5ms.
func sizeOfUnit(q document.Quantity) float64 {
	one, ok := document.QuantityOf(&document.Value{Shape: document.Text, Raw: "1" + q.Written})
	if !ok {
		return 1
	}
	return one.Value
}

// disjoint rejects factors that set the same value.
func (y Vary) disjoint(d *document.Decoder, path string) {
	for i, f := range y {
		for _, g := range y[:i] {
			if o, taken := f.meets(g); taken {
				d.Problems = append(d.Problems, f.Key.Problem(document.Member(path, f.Name), o+", which "+g.Name+" sets too", "factors that set different values"))
				break
			}
		}
	}
}

func (f Variable) meets(g Variable) (path string, taken bool) {
	for _, a := range f.Paths() {
		for _, b := range g.Paths() {
			if clash(a, b) {
				return a.Path, true
			}
		}
	}
	return "", false
}

// clash reports whether two overrides set the same value, and the rule of precedence does not say which applies first.
func clash(a, b document.Override) bool {
	isOrdered := precedence.Contains(a.Path, b.Path) || precedence.Contains(b.Path, a.Path)
	return document.Overlaps(a.Steps, b.Steps) && !isOrdered
}

// Replaced reports whether an override has replaced the levels in the file.
func (f Variable) Replaced() bool { return f.Key.Value.Src.File == document.SetFile }

// Paths returns one override for each distinct path that the levels set.
func (f Variable) Paths() (list document.Overrides) {
	seen := map[string]bool{}
	for _, s := range f.Levels {
		for _, o := range s.Overrides {
			if !seen[o.Path] {
				seen[o.Path] = true
				list = append(list, o)
			}
		}
	}
	return list
}

// Sets reports whether every level sets the given path.
func (f Variable) Sets(path string) bool {
	return !slices.ContainsFunc(f.Levels, func(l Setting) bool {
		return !slices.ContainsFunc(l.Overrides, func(o document.Override) bool { return o.Path == path })
	})
}
