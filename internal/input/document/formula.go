package document

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/invopop/jsonschema"

	"lightcone/internal/input/amount"
	"lightcone/internal/stats"
	"lightcone/internal/text/mismatch"
)

// Formula is a number, a percentage, a duration, or an expression over the factors of a sweep and the values of its scenario, such as
// 1/(1-loss)^2.
//
// A formula refers to a factor by the last word of its key or by the whole key: loss or network_loss. It refers to a
// scenario value by its path: network.latency, params.retry, nodes. A hyphen in a name becomes an underscore. Durations
// are in seconds, sizes in bytes and rates in bits per second. Other values, including the names of cases, are strings.
// The operators and functions are those of expr-lang, in which ^ is exponentiation, plus those listed by Functions.
type Formula struct {
	Text    string
	names   []string   // the variables that it uses
	members [][]string // the scenario paths that it uses, such as [params retry]
}

// WantFormula describes a Formula in error messages.
const WantFormula = "a number or a formula over the factors, such as 1/(1-loss)^2"

// JSONSchema returns a schema that accepts a number or a formula string.
func (Formula) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{{Type: "number"}, {Type: "string"}}, Description: WantFormula, Examples: []any{"1/(1-loss)^2", 0.5}}
}

// Language is the implementation of formulas.
type Language struct {
	// Parse returns the variables and scenario paths that a text uses. For a syntax error, at is the index of the
	// character, or negative if unknown.
	Parse func(text string) (names []string, members [][]string, at int, err error)
	// Compute evaluates a text with the given variables.
	Compute func(text string, names map[string]any) (any, error)
	// Available returns the long-run availability of a block diagram, or NaN if it has none.
	Available func(diagram string) float64
	// Functions holds the functions that the language adds to the elementary ones, by name.
	Functions map[string]any
}

// language is set by Speak during package initialization, and is read-only afterward.
var language Language

// Speak registers the implementation of formulas. Importing package formula calls it. Without one, formulas are
// accepted unchecked and cannot be evaluated.
func Speak(l Language) { language = l }

// Available returns the availability of a block diagram, or NaN if no Language is registered.
func Available(diagram string) float64 {
	if language.Available == nil {
		return math.NaN()
	}
	return language.Available(diagram)
}

// Set parses a number or an expression, and records the variables that it uses.
func (f *Formula) Set(v *Value) *Complaint {
	switch v.Shape {
	case Number, Text:
	default:
		return Wrong("", WantFormula)
	}
	read := Formula{Text: v.Raw}
	if _, isQuantity := read.quantity(); isQuantity {
		*f = read
		return nil
	}
	at, err := read.parse(v.Raw)
	if err == nil {
		*f = read
		return nil
	}
	if at < 0 {
		return Wrong("", WantFormula+": "+Shorten(err.Error(), 120))
	}
	offset := len(string([]rune(v.Raw)[:min(at, len([]rune(v.Raw)))]))
	return &Complaint{offset: offset, want: WantFormula + " (" + Shorten(err.Error(), 120) + ")"}
}

// quantity returns the value of a formula that is a percentage or a duration, such as 5% or 100ms.
func (f Formula) quantity() (q Quantity, ok bool) {
	q, ok = QuantityOf(&Value{Shape: Text, Raw: f.Text})
	return q, ok && (q.Written == "%" || q.Unit == "s" && q.Written != "")
}

// Scale returns the factor that converts the formula's value to the unit of a metric, such as ms. It is 1 unless the
// formula is a duration. The error says why a duration or a percentage does not fit the unit.
func (f Formula) Scale(unit string) (float64, error) {
	q, ok := f.quantity()
	_, length, isTime := amount.Unit(unit)
	isShare := unit == "" || strings.HasPrefix(unit, "of ")
	switch {
	case !ok, q.Written == "%" && isShare:
		return 1, nil
	case q.Unit == "s" && isTime:
		return 1 / length.Seconds(), nil
	case isShare:
		return 0, fmt.Errorf("got %w", mismatch.Got("%s for a share or a plain number", f.Text).Want("a number or a percentage"))
	}
	return 0, fmt.Errorf("got %w", mismatch.Got("%s for a metric in %s", f.Text, unit).Want("a number in that unit"))
}

// maxFormula is the length of the longest formula in bytes. It bounds the depth of the parser's recursion.
const maxFormula = 10_000

// parse records the variables that a text uses.
func (f *Formula) parse(text string) (at int, err error) {
	if len(text) > maxFormula {
		return -1, fmt.Errorf("it is longer than %d bytes", maxFormula)
	}
	if language.Parse == nil {
		return 0, nil
	}
	names, members, at, err := language.Parse(text)
	f.names, f.members = append(f.names, names...), append(f.members, members...)
	return at, err
}

// Is reports whether the formula is set.
func (f Formula) Is() bool { return f.Text != "" }

// Functions returns the names of the functions that formulas have in addition to those of expr-lang.
func Functions() []string { return slices.Sorted(maps.Keys(functions())) }

func functions() map[string]any {
	one := func(f func(float64) float64) func(any) (float64, error) {
		return func(x any) (float64, error) {
			v, err := numberOf(x)
			return f(v), err
		}
	}
	two := func(f func(x, y float64) float64) func(any, any) (float64, error) {
		return func(x, y any) (float64, error) {
			a, err1 := numberOf(x)
			b, err2 := numberOf(y)
			return f(a, b), errors.Join(err1, err2)
		}
	}
	all := map[string]any{
		"exp": one(math.Exp), "log": one(math.Log), "log2": one(math.Log2), "log10": one(math.Log10), "log1p": one(math.Log1p), "expm1": one(math.Expm1),
		"sqrt": one(math.Sqrt), "gamma": one(math.Gamma), "erf": one(math.Erf), "sin": one(math.Sin), "cos": one(math.Cos),
		"factorial": one(func(n float64) float64 { return math.Gamma(n + 1) }), "harmonic": one(harmonic),
		"pow": two(math.Pow), "binomial": two(binomial),
		"pi": math.Pi, "inf": math.Inf(1),
	}
	maps.Copy(all, language.Functions)
	return all
}

// harmonic returns 1 + 1/2 + ... + 1/n.
func harmonic(n float64) (sum float64) {
	for k := math.Min(n, 1e7); k >= 1; k-- {
		sum += 1 / k
	}
	return sum
}

// binomial returns the binomial coefficient n choose k.
func binomial(n, k float64) float64 {
	if k < 0 || k > n {
		return 0
	}
	return math.Round(math.Exp(stats.LogChoose(n, k)))
}

func numberOf(x any) (float64, error) {
	switch n := x.(type) {
	case float64:
		return n, nil
	case int:
		return float64(n), nil
	}
	return 0, fmt.Errorf("%v is not a number", x)
}

// Evaluate computes the formula with the given variables. A duration is in seconds.
func (f Formula) Evaluate(names map[string]any) (float64, error) {
	if q, ok := f.quantity(); ok {
		return q.Value, nil
	}
	if language.Compute == nil {
		return 0, errors.New("this program cannot evaluate formulas, want it to import lightcone/experiments")
	}
	for _, name := range f.names {
		if _, ok := names[name]; !ok && !isBuiltin(name) {
			if strings.Contains(f.Text, name+"(") {
				return 0, fmt.Errorf("the unknown function %s, want %s", name, OneOf(name, Functions()))
			}
			return 0, fmt.Errorf("the unknown name %s, want %s", name, OneOf(name, slices.Sorted(maps.Keys(names))))
		}
	}
	for _, path := range f.members {
		if err := reachable(names, path); err != nil {
			return 0, err
		}
	}
	env := maps.Clone(names)
	maps.Copy(env, functions())
	got, err := language.Compute(f.Text, env)
	if err != nil {
		return 0, errors.New(Shorten(err.Error(), 120))
	}
	n, err := numberOf(got)
	if b, is := got.(bool); is {
		n, err = 0, nil
		if b {
			n = 1
		}
	}
	if err == nil && math.IsNaN(n) {
		err = errors.New("not a number")
	}
	if err == nil && math.IsInf(n, 0) {
		err = errors.New("infinite")
	}
	return n, err
}

// reachable returns an error for the first element of a path that does not exist.
func reachable(names map[string]any, path []string) error {
	for i, name := range path {
		v, ok := names[name]
		if !ok {
			return fmt.Errorf("the unknown value %s, want %s", strings.Join(path[:i+1], "."), OneOf(name, slices.Sorted(maps.Keys(names))))
		}
		if names, ok = v.(map[string]any); !ok {
			return nil
		}
	}
	return nil
}

func isBuiltin(name string) bool { return functions()[name] != nil }

// Formulaic converts v to a Go value for use as a formula variable. A quantity with a unit, such as 150ms, becomes a
// number in its base unit.
func (v *Value) Formulaic() any {
	switch v.Shape {
	case Boolean:
		return v.Raw == "true"
	case Number, Text:
		if q, ok := QuantityOf(v); ok {
			return plainNumber(q.Value)
		}
		return v.Raw
	case Sequence:
		list := make([]any, len(v.Items))
		for i, item := range v.Items {
			list[i] = item.Formulaic()
		}
		return list
	case Mapping:
		if v.Raw != "" { // a Prometheus histogram
			return v.Raw
		}
		m := make(map[string]any, len(v.Keys))
		for _, k := range v.Keys {
			m[Identifier(k.Name)] = k.Value.Formulaic()
		}
		return m
	}
	return nil
}

// plainNumber returns f as an int if it is whole, since indexes and ranges need ints.
func plainNumber(f float64) any {
	if f == math.Trunc(f) && math.Abs(f) < 1<<53 {
		return int(f)
	}
	return f
}

// ParamsFormulaic converts a protocol's parameters, including defaults, to a map of formula variables.
func ParamsFormulaic(params any) map[string]any {
	m := map[string]any{}
	v := reflect.Indirect(reflect.ValueOf(params))
	if v.Kind() != reflect.Struct {
		return m
	}
	for i := range v.NumField() {
		name, _, _ := strings.Cut(v.Type().Field(i).Tag.Get("yaml"), ",")
		if name == "" || name == "-" {
			continue
		}
		switch f := v.Field(i); {
		case f.Type() == DurationType:
			m[Identifier(name)] = time.Duration(f.Int()).Seconds()
		case f.CanInt():
			m[Identifier(name)] = int(f.Int())
		case f.CanUint():
			m[Identifier(name)] = int(f.Uint())
		case f.CanFloat():
			m[Identifier(name)] = f.Float()
		case f.Kind() == reflect.Bool:
			m[Identifier(name)] = f.Bool()
		case f.Kind() == reflect.String:
			m[Identifier(name)] = f.String()
		}
	}
	return m
}

// Identifier converts a name to a formula variable.
func Identifier(name string) string {
	id := strings.Map(func(r rune) rune {
		if r == '_' || r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' {
			return r
		}
		return '_'
	}, name)
	if id != "" && id[0] >= '0' && id[0] <= '9' {
		return "_" + id
	}
	return id
}

// ShortName returns the formula variable for the last element of a varied key's path, such as loss for network.loss.
func ShortName(factor string) string {
	last := factor[strings.LastIndexByte(factor, '.')+1:]
	last, _, _ = strings.Cut(last, "[")
	return Identifier(last)
}

// LevelValue converts one value of a varied parameter to a number, bool or string for use in formulas.
func LevelValue(label string, value float64) any {
	switch {
	case !math.IsNaN(value):
		return plainNumber(value)
	case label == "true" || label == "false":
		b, _ := strconv.ParseBool(label)
		return b
	}
	return label
}
