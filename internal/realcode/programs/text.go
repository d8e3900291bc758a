package programs

import (
	"github.com/invopop/jsonschema"

	"lightcone/internal/input/document"
)

func anyOf(types ...string) *jsonschema.Schema {
	s := &jsonschema.Schema{}
	for _, t := range types {
		s.AnyOf = append(s.AnyOf, &jsonschema.Schema{Type: t})
	}
	return s
}

// text is a string that may also be written as a number or a boolean.
type text string

// JSONSchema implements jsonschema's interface for custom types.
func (text) JSONSchema() *jsonschema.Schema { return anyOf("string", "number", "boolean") }

// Set decodes a value of a document.
func (t *text) Set(v *document.Value) *document.Complaint {
	switch v.Shape {
	case document.Text, document.Number, document.Boolean:
		*t = text(v.Verbatim())
		return nil
	case document.Mapping:
		return document.Wrong("", `text; put quotes around a value that has braces or a colon, as in "{node}"`)
	}
	return document.Wrong("", `text, such as info or ""`)
}
