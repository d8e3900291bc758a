package schematest

import (
	"bytes"
	"fmt"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"lightcone/internal/input/document"
)

// Prove validates schemas against the JSON Schema metaschema.
func Prove(schemas ...*document.Schema) error {
	for _, s := range schemas {
		if _, err := compile(s); err != nil {
			return err
		}
	}
	return nil
}

// Judge returns a function that reports whether the independent validator accepts a document. That function returns an
// error if (*document.Schema).Check disagrees.
func Judge(s *document.Schema) (func(root *document.Value) (allowed bool, err error), error) {
	c, err := compile(s)
	if err != nil {
		return nil, err
	}
	return func(root *document.Value) (bool, error) {
		theirs, ours := c.Validate(root.Plain()), s.Check(root)
		if (theirs == nil) != (len(ours) == 0) {
			return theirs == nil, fmt.Errorf("schematest: got %v\nwant %v", ours, theirs)
		}
		return theirs == nil, nil
	}, nil
}

func compile(s *document.Schema) (*jsonschema.Schema, error) {
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(s.Text()))
	if err != nil {
		return nil, err
	}
	c := jsonschema.NewCompiler()
	if err := c.AddResource("mem:///schema.json", doc); err != nil {
		return nil, err
	}
	return c.Compile("mem:///schema.json")
}
