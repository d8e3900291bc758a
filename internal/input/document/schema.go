package document

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"time"

	"github.com/invopop/jsonschema"
)

// Typed modifies a schema to accept strings in place of numbers. Limits on the value then apply only to actual numbers.
// The schema also accepts 0 in place of a duration or a drift.
func Typed(s *jsonschema.Schema) {
	pattern := map[string]string{"integer": `^[-+_ .0-9eE]+$`, "number": `^[-+_ .0-9eE%]+$`}[s.Type]
	isZero := s.Minimum == "0" && s.Maximum == "0" // it has a string as its alternative
	if pattern != "" && !isZero {
		s.Extras = map[string]any{"type": []string{s.Type, "string"}, "pattern": pattern}
		s.Type = ""
	}
	takesZero := []string{Duration(0).JSONSchema().Pattern, SignedDuration(0).JSONSchema().Pattern, Drift(0).JSONSchema().Pattern}
	if s.Type == "string" && slices.Contains(takesZero, s.Pattern) {
		s.Extras = map[string]any{"type": []string{"string", "number"}, "minimum": 0, "maximum": 0}
		s.Type = ""
	}
	for _, part := range partsOf(s) {
		Typed(part)
	}
}

// partsOf returns the direct subschemas of a schema.
func partsOf(s *jsonschema.Schema) []*jsonschema.Schema {
	list := slices.Concat(s.AllOf, s.AnyOf, s.OneOf, []*jsonschema.Schema{s.If, s.Then, s.Else, s.Items, s.AdditionalProperties}, slices.Collect(maps.Values(s.Definitions)))
	for p := s.Properties.Oldest(); p != nil; p = p.Next() {
		list = append(list, p.Value)
	}
	return slices.DeleteFunc(list, func(p *jsonschema.Schema) bool { return p == nil })
}

// Schema is a compiled JSON Schema.
type Schema struct {
	root     *jsonschema.Schema
	parts    map[string]*jsonschema.Schema // by reference
	patterns map[string]*regexp.Regexp
}

// Reflector returns a reflector that builds schemas from yaml and jsonschema struct tags. Structs allow no additional
// keys.
func Reflector() *jsonschema.Reflector {
	return &jsonschema.Reflector{
		Anonymous: true, ExpandedStruct: true, RequiredFromJSONSchemaTags: true, FieldNameTag: "yaml",
		Mapper: func(t reflect.Type) *jsonschema.Schema {
			if t == DurationType {
				return Duration(0).JSONSchema()
			}
			return nil
		},
	}
}

// InsteadOfRequired changes the schema of a mapping so that its required keys may be left out if it has the given key.
func InsteadOfRequired(s *jsonschema.Schema, key string) {
	has := &jsonschema.Schema{Required: []string{key}}
	if s.If != nil { // another key can replace them too
		s.Else = &jsonschema.Schema{If: has, Else: s.Else}
		return
	}
	s.If = has
	s.Else = &jsonschema.Schema{Required: s.Required}
	s.Required = nil
}

// Compile compiles a schema. It panics on an invalid reference or pattern, which is a programming error.
func Compile(root *jsonschema.Schema) *Schema {
	s := &Schema{root, map[string]*jsonschema.Schema{}, map[string]*regexp.Regexp{}}
	for name, part := range root.Definitions {
		s.parts["#/$defs/"+name] = part
	}
	s.ready(root)
	return s
}

// ready compiles the patterns of a schema and its subschemas, and checks their references.
func (s *Schema) ready(part *jsonschema.Schema) {
	if part.Ref != "" && s.parts[part.Ref] == nil {
		panic("experiments: schema refers to " + part.Ref + ", which is not defined")
	}
	if part.Pattern != "" {
		s.patterns[part.Pattern] = regexp.MustCompile(part.Pattern)
	}
	for _, p := range partsOf(part) {
		s.ready(p)
	}
}

// Text returns the schema as indented JSON.
func (s *Schema) Text() []byte {
	body, err := json.MarshalIndent(s.root, "", "  ")
	if err != nil {
		panic(fmt.Sprintf("experiments: schema does not marshal: %v", err))
	}
	return append(body, '\n')
}

// DurationType is the type time.Duration, which protocol parameters use. It is parsed like a Duration.
var DurationType = reflect.TypeFor[time.Duration]()
