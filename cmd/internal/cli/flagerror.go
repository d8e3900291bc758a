package cli

import (
	"strings"

	"lightcone/internal/input/document"
)

// RecordFlag notes that the user has typed a flag, such as "--nodes 3,5", in place of one that names keys, such as
// "--vary nodes=3,5".
func (c *Env) RecordFlag(inFull, typed string) {
	if c.typedAs == nil {
		c.typedAs = map[string]string{}
	}
	c.typedAs[inFull] = typed
}

// ErrorText returns the text of an error. A problem with a recorded flag names that flag, and not the keys that it stands for.
func (c *Env) ErrorText(err error) string {
	text := err.Error()
	for _, p := range problemsIn(err) {
		inFull := p.File // a sweep puts --vary and its value there
		if p.File == document.SetFile {
			inFull += " " + p.Text
		}
		if typed, ok := c.typedAs[inFull]; ok {
			text = strings.Replace(text, p.String(), typed+": "+p.Mismatch(), 1)
		}
	}
	return text
}

// problemsIn returns the problems of all errors that err wraps or joins.
func problemsIn(err error) (all document.Problems) {
	switch e := err.(type) {
	case document.Problems:
		return e
	case interface{ Unwrap() error }:
		return problemsIn(e.Unwrap())
	case interface{ Unwrap() []error }:
		for _, part := range e.Unwrap() {
			all = append(all, problemsIn(part)...)
		}
	}
	return all
}
