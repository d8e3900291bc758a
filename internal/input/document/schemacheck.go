package document

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/invopop/jsonschema"

	"lightcone/internal/text/slip"
)

// Check returns all of a document's violations of the schema.
func (s *Schema) Check(root *Value) Problems {
	c := &schemaCheck{schema: s}
	c.check(s.root, root, "$")
	return c.problems
}

// schemaCheck validates a document. It supports only the parts of JSON Schema that this program's schemas use.
type schemaCheck struct {
	schema   *Schema
	problems Problems
}

func (c *schemaCheck) bad(v *Value, path, got, want string) {
	c.problems = append(c.problems, v.Problem(path, got, want))
}

// beyond reports a violation of a keyword that has no specific message.
func (c *schemaCheck) beyond(v *Value, path, keyword string) {
	c.bad(v, path, v.String(), fmt.Sprintf("a value that satisfies the schema (%s)", keyword))
}

// allows reports whether a value satisfies a schema.
func (c *schemaCheck) allows(s *jsonschema.Schema, v *Value) bool {
	if contradictsConstant(s, v) {
		return false
	}
	try := &schemaCheck{schema: c.schema}
	try.check(s, v, "$")
	return len(try.problems) == 0
}

// contradictsConstant reports whether a mapping has a key with another value than the constant that a schema gives it. That
// is how nearly every condition fails, such as that on a protocol, and it needs no message.
func contradictsConstant(s *jsonschema.Schema, v *Value) bool {
	if s == nil || s.Properties == nil || v.Shape != Mapping {
		return false
	}
	for p := s.Properties.Oldest(); p != nil; p = p.Next() {
		if p.Value == nil || p.Value.Const == nil {
			continue
		}
		if k := v.Key(p.Key); k != nil && !k.Value.is(p.Value.Const) {
			return true
		}
	}
	return false
}

func (c *schemaCheck) check(s *jsonschema.Schema, v *Value, path string) {
	if s == nil || s == jsonschema.TrueSchema {
		return
	}
	switch { // skip further checks after a wrong type or value
	case s.Type != "" && !v.isOf(s.Type) && !listsChoices(s, v):
		c.wrongType(s, v, path, s.Description)
		return
	case s.Const != nil && !v.is(s.Const):
		c.beyond(v, path, "const")
		return
	case s.Enum != nil && !slices.ContainsFunc(s.Enum, v.is):
		names := make([]string, len(s.Enum))
		for i, e := range s.Enum {
			names[i] = fmt.Sprint(e)
		}
		problem := v.Problem(path, v.String(), OneOf(v.Raw, names))
		problem.Edit = slip.Nearest(v.Raw, names)
		c.problems = append(c.problems, problem)
		return
	}
	if s.Ref != "" {
		c.check(c.schema.parts[s.Ref], v, path)
	}
	switch v.Shape {
	case Mapping:
		c.mapping(s, v, path)
	case Sequence:
		c.sequence(s, v, path)
	case Text:
		n := uint64(utf8.RuneCountInString(v.Raw))
		if s.MinLength != nil && n < *s.MinLength {
			c.bad(v, path, fmt.Sprintf("%d characters", n), fmt.Sprintf("at least %d", *s.MinLength))
		}
		if s.MaxLength != nil && n > *s.MaxLength {
			c.bad(v, path, fmt.Sprintf("%d characters", n), fmt.Sprintf("at most %d", *s.MaxLength))
		}
		if s.Pattern != "" && !c.schema.patterns[s.Pattern].MatchString(v.Raw) {
			c.bad(v, path, v.String(), wantMatch(c.schema.patterns[s.Pattern], v.Raw))
		}
	case Number:
		c.number(s, v, path)
	}
	c.choices(s, v, path)
}

// listsChoices reports whether a value of the wrong type is better answered with the schema's choices, because it would
// not be one of them in quotes either.
func listsChoices(s *jsonschema.Schema, v *Value) bool {
	return s.Type == "string" && s.Enum != nil && !slices.Contains(s.Enum, any(v.Raw))
}

// wrongType reports a value of the wrong type. Quotes cannot turn a list or a mapping into the string that is wanted,
// so the error then describes that string.
func (c *schemaCheck) wrongType(s *jsonschema.Schema, v *Value, path, description string) {
	got, want := gotWantType(s.Type, v)
	if s.Type == "string" && (v.Shape == Sequence || v.Shape == Mapping) && description != "" {
		want += ": " + description
	}
	problem := v.Problem(path, got, want)
	problem.WantsCollection = s.Type == "object" || s.Type == "array"
	c.problems = append(c.problems, problem)
}

func (c *schemaCheck) mapping(s *jsonschema.Schema, v *Value, path string) {
	if s.MinProperties != nil && uint64(len(v.Keys)) < *s.MinProperties {
		c.beyond(v, path, "minProperties")
	}
	for _, name := range s.Required {
		if v.Key(name) == nil {
			want := "the key " + name
			if p := property(s, name); p != nil && p.Description != "" {
				want += ": " + p.Description
			}
			c.bad(v, Member(path, name), "nothing", want)
		}
	}
	for _, k := range v.Keys {
		switch p := property(s, k.Name); {
		case p != nil:
			c.check(p, k.Value, Member(path, k.Name))
		case s.AdditionalProperties == jsonschema.FalseSchema:
			problem := k.Problem(Member(path, k.Name), "the unknown key "+Shorten(k.Name, 60), known(s, k.Name))
			problem.UnknownKey = k.Name
			problem.mapping = s
			c.problems = append(c.problems, problem)
		default:
			c.check(s.AdditionalProperties, k.Value, Member(path, k.Name))
		}
	}
}

// property returns the schema of a key in a mapping, or nil if the key is unknown.
func property(s *jsonschema.Schema, name string) *jsonschema.Schema {
	if s.Properties == nil {
		return nil
	}
	return s.Properties.Value(name)
}

// known returns the "want" part of the error for an unknown key. If the key is the name of a kind, it suggests kind:
// NAME.
func known(s *jsonschema.Schema, name string) string {
	if kind := property(s, "kind"); kind != nil && slices.Contains(kind.Enum, any(name)) {
		return fmt.Sprintf("kind: %s, followed by the keys of that kind", name)
	}
	if name == "true" && property(s, "on") != nil {
		return `the key "on", in quotes: tools for YAML 1.1 turn it into true`
	}
	return OneOf(name, keysOf(s))
}

// keysOf returns the keys that the schema of a mapping allows, sorted.
func keysOf(s *jsonschema.Schema) []string {
	var keys []string
	for p := s.Properties.Oldest(); p != nil; p = p.Next() {
		keys = append(keys, p.Key)
	}
	slices.Sort(keys)
	return keys
}

func (c *schemaCheck) sequence(s *jsonschema.Schema, v *Value, path string) {
	n := uint64(len(v.Items))
	if s.MinItems != nil && n < *s.MinItems {
		c.bad(v, path, Counting(len(v.Items), "item"), fmt.Sprintf("at least %d", *s.MinItems))
	}
	if s.MaxItems != nil && n > *s.MaxItems {
		c.bad(v, path, Counting(len(v.Items), "item"), fmt.Sprintf("at most %d", *s.MaxItems))
	}
	if s.UniqueItems {
		seen := map[string]int{}
		for i, item := range v.Items {
			text := fmt.Sprintf("%#v", item.Plain())
			if f, ok := item.figure(); ok {
				text = fmt.Sprint(f)
			}
			if first, again := seen[text]; again {
				c.bad(v, path, fmt.Sprintf("the same item twice (%d and %d)", first, i), "different ones")
				break
			}
			seen[text] = i
		}
	}
	for i, item := range v.Items {
		if s.Items != nil && s.Items.Type == "string" && s.Items.Enum == nil && item.Shape != Text {
			c.wrongType(s.Items, item, Element(path, i), cmp.Or(s.Items.Description, s.Description))
			continue
		}
		c.check(s.Items, item, Element(path, i))
	}
}

func (c *schemaCheck) number(s *jsonschema.Schema, v *Value, path string) {
	f, _ := v.figure()
	for _, limit := range []struct {
		at      string
		allowed func(order int) bool // order compares the number with the limit
		words   string
	}{
		{string(s.Minimum), func(o int) bool { return o >= 0 }, "at least "},
		{string(s.Maximum), func(o int) bool { return o <= 0 }, "at most "},
		{string(s.ExclusiveMinimum), func(o int) bool { return o > 0 }, "more than "},
		{string(s.ExclusiveMaximum), func(o int) bool { return o < 0 }, "less than "},
	} {
		if limit.at == "" { // parsing it would allocate an error
			continue
		}
		if at, err := strconv.ParseFloat(limit.at, 64); err == nil && !limit.allowed(cmp.Compare(f, at)) {
			c.bad(v, path, v.String(), limit.words+strconv.FormatFloat(at, 'f', -1, 64))
		}
	}
}

// choices checks the keywords allOf, anyOf, oneOf and if.
func (c *schemaCheck) choices(s *jsonschema.Schema, v *Value, path string) {
	for _, part := range s.AllOf {
		c.check(part, v, path)
	}
	allowed := func(part *jsonschema.Schema) bool { return c.allows(part, v) }
	if s.AnyOf != nil && !slices.ContainsFunc(s.AnyOf, allowed) {
		for _, part := range s.AnyOf {
			c.check(part, v, path)
		}
	}
	if s.OneOf != nil {
		switch first := slices.IndexFunc(s.OneOf, allowed); {
		case first < 0:
			for _, part := range s.OneOf {
				c.check(part, v, path)
			}
		case slices.ContainsFunc(s.OneOf[first+1:], allowed):
			c.beyond(v, path, "oneOf")
		}
	}
	if s.If != nil && c.allows(s.If, v) {
		c.check(s.Then, v, path)
	} else if s.If != nil {
		c.check(s.Else, v, path)
	}
}

// is reports whether a value equals a constant from a schema.
func (v *Value) is(named any) bool {
	switch named := named.(type) {
	case string:
		return v.Shape == Text && v.Raw == named
	case bool:
		return v.Shape == Boolean && v.Raw == strconv.FormatBool(named)
	}
	f, ok := v.figure()
	at, err := strconv.ParseFloat(fmt.Sprint(named), 64)
	return ok && err == nil && f == at
}

// figure returns a number as a float64.
func (v *Value) figure() (f float64, ok bool) {
	switch n := v.numeral().(type) {
	case int64:
		f = float64(n)
	case uint64:
		f = float64(n)
	case float64:
		f = n
	}
	return f, v.Shape == Number
}

// isOf reports whether a value has the given JSON Schema type.
func (v *Value) isOf(name string) bool {
	if name == "integer" {
		f, ok := v.figure()
		return ok && f == math.Trunc(f)
	}
	return [...]string{"null", "boolean", "number", "string", "array", "object"}[v.Shape] == name
}

// typeNames describes the JSON Schema types in error messages.
var typeNames = map[string]string{"string": "a string", "number": "a number", "integer": "an integer", "boolean": "true or false",
	"array": "a list", "object": "a mapping", "null": "nothing"}

func gotWantType(name string, v *Value) (got, want string) {
	got, want = v.String(), typeNames[name]
	if v.Shape != Text && name == "string" && v.Raw != "" {
		want += fmt.Sprintf(": write %q, in quotes", v.Raw)
		got += ", which is " + v.Shape.String()
	}
	return got, want
}
