package document

import (
	"slices"

	"github.com/invopop/jsonschema"
)

// Switches is true or false for all nodes, or a list with a value for each node.
type Switches struct {
	all    bool
	byNode []bool
}

// JSONSchema returns a schema that accepts a boolean or a list of them.
func (Switches) JSONSchema() *jsonschema.Schema {
	one := &jsonschema.Schema{Type: "boolean"}
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{one, {Type: "array", Items: one}}, Description: "true, false, or a list with one for each node"}
}

// Set reads a boolean or a list of them.
func (s *Switches) Set(v *Value) *Complaint {
	const want = "true, false, or a list with one for each node"
	if v.Shape == Boolean {
		*s = Switches{all: v.Raw == "true"}
		return nil
	}
	if v.Shape != Sequence {
		return Wrong("", want)
	}
	*s = Switches{}
	for _, item := range v.Items {
		if item.Shape != Boolean {
			return Wrong("", want)
		}
		s.byNode = append(s.byNode, item.Raw == "true")
	}
	return nil
}

// IsOn reports whether a node has the setting. A node that the list leaves out has not.
func (s Switches) IsOn(node int) bool { return s.all || node < len(s.byNode) && s.byNode[node] }

// IsAnyOn reports whether some node has the setting.
func (s Switches) IsAnyOn() bool { return s.all || slices.Contains(s.byNode, true) }
