package document

import (
	"bytes"
	"errors"
	"fmt"
	"unicode/utf8"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"
)

// MaxSize is the maximum size of a document in bytes. A scenario is a page or two, so a larger file is a mistake or an
// attack, and is rejected before parsing.
const MaxSize = 1 << 20

// Parse parses one YAML or JSON document into values with positions. It rejects anchors, aliases and tags, so that a
// document cannot expand to more than its size.
func Parse(file string, data []byte) (*Value, Problems) { return ParseWithin(file, data, MaxSize) }

// ParseWithin is like Parse with a limit of size bytes.
func ParseWithin(file string, data []byte, size int) (root *Value, problems Problems) {
	if len(data) > size {
		return nil, Problems{{File: file, Got: fmt.Sprintf("%d bytes", len(data)), Want: fmt.Sprintf("at most %d", size)}}
	}
	data = bytes.TrimPrefix(data, []byte("\ufeff")) // a byte order mark
	// The YAML library counts the CRLF after a comment as two lines.
	data = bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n"))
	src := newSource(file, string(data))
	if !utf8.Valid(data) {
		return nil, Problems{src.garbled()}
	}
	defer func() {
		if r := recover(); r != nil { // report a panic in the YAML library as a problem with the document
			root, problems = nil, Problems{src.at(1, 1, "$", "text that the YAML parser cannot handle", "plain YAML")}
		}
	}()
	tokens := tokenize(string(data))
	problems = screen(src, tokens)
	if len(problems) > 0 {
		return nil, problems
	}
	doc, err := parser.Parse(tokens, 0, parser.AllowDuplicateMapKey())
	if plain := maskPaths(data); err != nil && plain != nil {
		if again, wrong := parser.Parse(tokenize(string(plain)), 0, parser.AllowDuplicateMapKey()); wrong == nil {
			doc, err = again, nil
			defer func() { root.unmaskPaths() }()
		}
	}
	if err != nil {
		return nil, Problems{syntax(src, err)}
	}
	bodies := bodiesOf(doc)
	switch {
	case len(bodies) == 0:
		return nil, Problems{src.at(1, 1, "$", "an empty document", "a mapping")}
	case len(bodies) > 1:
		t := bodies[1].GetToken()
		return nil, Problems{src.at(t.Position.Line, t.Position.Column, "", "a second document", "one")}
	}
	p := &converter{src: src}
	root = p.convert(bodies[0], "$", 0)
	return root, p.problems
}

// garbled returns the problem for the first byte that is not valid UTF-8.
func (s *Source) garbled() Problem {
	for i, line := range s.Lines {
		for at, r := range line {
			if _, size := utf8.DecodeRuneInString(line[at:]); r == utf8.RuneError && size == 1 {
				return s.at(i+1, 1+utf8.RuneCountInString(line[:at]), "", "text that is not UTF-8", "UTF-8")
			}
		}
	}
	return s.at(1, 1, "", "text that is not UTF-8", "UTF-8")
}

// bodiesOf returns the documents that are not empty.
func bodiesOf(f *ast.File) (bodies []ast.Node) {
	for _, d := range f.Docs {
		if d.Body != nil && d.Body.Type() != ast.CommentType {
			bodies = append(bodies, d.Body)
		}
	}
	return bodies
}

// syntax converts an error from the YAML parser to a Problem.
func syntax(src *Source, err error) Problem {
	var e *yaml.SyntaxError
	if errors.As(err, &e) && e.Token != nil && e.Token.Position != nil {
		problem := src.invalid(e.Token.Position.Line, e.Token.Position.Column, e.Message)
		if before := e.Token.Prev; before != nil && isWrapped(before, e.Token) {
			// The library does not join the lines of a plain value inside braces.
			problem.Got, problem.Want = "a value that continues on the next line", "the value on one line, or in quotes"
		}
		return problem
	}
	return src.invalid(1, 1, Shorten(err.Error(), 200))
}

func isWrapped(first, next *token.Token) bool {
	return first.Type == token.StringType && next.Type == token.StringType && first.Position.Line < next.Position.Line
}

// About returns the value of a scenario's about key, or "" if it has none or cannot be parsed.
func About(text []byte) string {
	if v, problems := Parse("scenario.yaml", text); len(problems) == 0 && v.Get("about") != nil {
		return v.Get("about").Raw
	}
	return ""
}
