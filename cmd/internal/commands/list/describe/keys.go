// Package describe collects what `lightcone list` prints about one protocol, or about the keys of a scenario.
package describe

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/invopop/jsonschema"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
)

// Key is a key of a scenario, or a parameter of a protocol.
type Key struct {
	Name    string   `json:"name"`
	About   string   `json:"about"`
	Default any      `json:"default,omitempty"`
	Choices []string `json:"choices,omitempty"`
	HasKeys bool     `json:"has_keys,omitempty"` // it is a section with keys of its own

	schema *jsonschema.Schema
}

// DefaultText returns the default as YAML, or "" if there is none.
func (k Key) DefaultText() string {
	if k.Default == nil {
		return ""
	}
	text, _ := json.Marshal(k.Default) // it is part of the schema, which is JSON
	return strings.Trim(string(text), `"`)
}

// Keys returns the keys of a section such as "clients.workload", or the top-level keys if path is empty.
func Keys(c *scenario.Catalog, path string) ([]Key, error) {
	root := c.Describe()
	document.CopyDescribedDefaults(root)
	keys := keysOf(root, root)
	if path == "" {
		return keys, nil
	}
	for name := range strings.SplitSeq(path, ".") {
		name, _, _ = strings.Cut(name, "[") // faults[0] has the keys of any fault
		i := slices.IndexFunc(keys, func(k Key) bool { return k.Name == name })
		if i < 0 {
			var names []string
			for _, k := range keys {
				names = append(names, k.Name)
			}
			return nil, fmt.Errorf("%q has the key %q, want %s", path, name, document.OneOf(name, names))
		}
		if !keys[i].HasKeys {
			return keys[i : i+1], nil
		}
		keys = keysOf(root, keys[i].schema)
	}
	return keys, nil
}

// keysOf returns the keys of a section in all of its forms.
func keysOf(root, section *jsonschema.Schema) []Key {
	keys := []Key{}
	for _, mapping := range mappings(root, section, map[*jsonschema.Schema]bool{}) {
		for p := mapping.Properties.Oldest(); p != nil; p = p.Next() {
			if slices.ContainsFunc(keys, func(k Key) bool { return k.Name == p.Key }) {
				continue
			}
			k := Key{Name: p.Key, About: p.Value.Description, Default: p.Value.Default, schema: p.Value}
			k.HasKeys = len(mappings(root, p.Value, map[*jsonschema.Schema]bool{})) > 0
			for _, choice := range p.Value.Enum {
				if choice != "" {
					k.Choices = append(k.Choices, fmt.Sprint(choice))
				}
			}
			keys = append(keys, k)
		}
	}
	return keys
}

// mappings returns the schemas with keys that a value can have, looking through references, alternatives, lists and
// mappings with free names.
func mappings(root, s *jsonschema.Schema, seen map[*jsonschema.Schema]bool) []*jsonschema.Schema {
	const distribution = "#/$defs/Law" // it is written as text, except for a histogram
	if s == nil || seen[s] || s.Ref == distribution {
		return nil
	}
	seen[s] = true
	if s.Properties.Len() > 0 {
		return []*jsonschema.Schema{s}
	}
	referred := root.Definitions[strings.TrimPrefix(s.Ref, "#/$defs/")]
	var found []*jsonschema.Schema
	for _, part := range slices.Concat([]*jsonschema.Schema{referred, s.Items, s.AdditionalProperties}, s.OneOf, s.AnyOf) {
		found = append(found, mappings(root, part, seen)...)
	}
	return found
}
