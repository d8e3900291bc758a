package document

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/invopop/jsonschema"
)

// Overrides is a list of scenario values by path, as for --set. It is written as a mapping: {seeds: 10000,
// network.loss: 0.1}.
type Overrides []Override

// Override sets one value.
type Override struct {
	Path  string
	Steps []Step
	Value *Value
}

// String returns the override in the form that --set accepts.
func (o Override) String() string { return o.Path + "=" + written(o.Value) }

// JSONSchema describes the mapping.
func (Overrides) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{Type: "object", AdditionalProperties: jsonschema.TrueSchema, Examples: []any{map[string]any{"network.loss": 0.1, "seeds": 1000}}}
}

// Fill reads a mapping from keys to values.
func (o *Overrides) Fill(d *Decoder, v *Value, path string) {
	*o = nil
	if v.Shape != Mapping {
		d.Bad(v, path, "", "a mapping from keys to values, such as {network.loss: 0.1}")
		return
	}
	for _, k := range v.Keys {
		if steps := pathOf(d, k, path); steps != nil {
			*o = append(*o, Override{k.Name, steps, k.Value})
		}
	}
}

// Sections returns the scenario keys that do not affect a single run.
func Sections() []string {
	return []string{"name", "about", "study", "vary", "seeds", "metrics", "measure", "baseline", "plot", "expect", "goals", "full", "swarm"}
}

// pathOf parses a key as a path. It reports a problem and returns nil if the path is invalid.
func pathOf(d *Decoder, k *Key, path string) []Step {
	steps, bad := k.Steps()
	if bad != nil {
		d.Problems = append(d.Problems, k.Problem(Member(path, k.Name), bad.Got, bad.Want))
		return nil
	}
	return steps
}

// Overlaps reports whether one path is a prefix of the other. Pass both through Settled first, since a value can
// have several paths.
func Overlaps(a, b []Step) bool {
	for i := range min(len(a), len(b)) {
		if a[i].Name != b[i].Name || a[i].index != b[i].index || a[i].Item != b[i].Item || a[i].More != Nothing || b[i].More != Nothing {
			return false
		}
	}
	return true
}

// Clone returns a deep copy of a value, with the same positions.
func (v *Value) Clone() *Value {
	c := *v
	c.Keys, c.Items = slices.Clone(v.Keys), slices.Clone(v.Items)
	for i, k := range c.Keys {
		copied := *k
		copied.Value = k.Value.Clone()
		c.Keys[i] = &copied
	}
	for i, item := range c.Items {
		c.Items[i] = item.Clone()
	}
	return &c
}

// Removal returns the null value with which an override removes a key, at the position of v.
func (v *Value) Removal() *Value {
	return &Value{removes: true, Src: &Source{SetFile, nil}, Line: v.Line, Column: v.Column}
}

// written formats a value as one line of YAML, for use in an override.
func written(v *Value) string {
	if v.Shape == Text && !v.quoted {
		if again, problems := Parse(SetFile, []byte(v.Raw)); len(problems) == 0 && again != nil && again.Shape == Text && again.Raw == v.Raw {
			return v.Raw
		}
	}
	return v.Flow()
}

// Flow formats a value as flow-style YAML. The result is also JSON, except for number forms that JSON lacks.
func (v *Value) Flow() string { return v.flow(func(*Value) bool { return false }) }

// flow is like Flow, and omits the quotes of the strings that bare selects.
func (v *Value) flow(bare func(*Value) bool) string {
	var parts []string
	switch v.Shape {
	case Null:
		return "null"
	case Text:
		if !bare(v) {
			return Quoted(v.Raw)
		}
	case Sequence:
		for _, item := range v.Items {
			parts = append(parts, item.flow(bare))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case Mapping:
		for _, k := range v.Keys {
			parts = append(parts, k.spelled()+": "+k.Value.flow(bare))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}
	return v.Raw
}

func (k *Key) spelled() string {
	if !isWord(k.Name) || strings.Trim(k.Name, "0123456789") == "" {
		return Quoted(k.Name)
	}
	return k.Name
}

// Quoted returns s as a quoted string that is valid in both JSON and YAML.
func Quoted(s string) string {
	b, err := json.Marshal(s)
	if err != nil {
		return strconv.Quote(s)
	}
	return string(b)
}

// Label returns a short, one-line form of v as it was written, for labeling one value of a varied parameter.
func (v *Value) Label() string {
	if v.Shape == Sequence || v.Shape == Mapping || v.Shape == Null || strings.TrimSpace(v.Raw) != v.Raw || v.Raw == "" {
		return Shorten(v.Flow(), 60)
	}
	return Shorten(v.Raw, 60)
}
