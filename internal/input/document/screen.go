package document

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/goccy/go-yaml/token"
)

// refused lists the YAML features that no scenario needs, and that let a small file expand to a large value.
var refused = map[token.Type]string{
	token.AnchorType:    "an anchor",
	token.AliasType:     "an alias",
	token.TagType:       "a tag",
	token.MergeKeyType:  "a merge key",
	token.DirectiveType: "a directive",
}

// screen rejects input that must not reach the parser: multiple documents, anchors and aliases, and nesting deep enough
// to overflow the stack.
func screen(src *Source, tokens token.Tokens) Problems {
	s := screening{src: src, met: map[token.Type]bool{}}
	for _, t := range tokens {
		if !s.token(t) {
			break
		}
	}
	return s.problems
}

// screening holds the state of screen.
type screening struct {
	src      *Source
	problems Problems
	met      map[token.Type]bool // the refused token types seen so far, each reported once
	flow     int                 // open brackets and braces
	line     int
	dashes   int  // list items and complex keys opened on this line
	content  bool // whether any content has been seen
	blocks   []block
}

// block is an open block mapping: the column of its keys, and their number so far.
type block struct{ column, keys int }

func (s *screening) bad(t *token.Token, got, want string) {
	s.problems = append(s.problems, s.src.at(t.Position.Line, t.Position.Column, "", got, want))
}

// token examines one token, and reports whether to continue.
func (s *screening) token(t *token.Token) bool {
	if t.Position.Line != s.line {
		s.line, s.dashes = t.Position.Line, 0
	}
	if isEmptyItemBeforeKey(t) { // the library would put the following keys into the item
		s.bad(t, "an empty item", "a value after the dash, or no dash")
	}
	switch t.Type {
	case token.InvalidType:
		s.problems = append(s.problems, s.src.invalid(t.Position.Line, t.Position.Column, t.Error))
		return false
	case token.DocumentHeaderType:
		if s.content {
			s.bad(t, "a second document", "one")
			return false
		}
	}
	s.content = s.content || t.Type != token.CommentType
	if what, ok := refused[t.Type]; ok && !s.met[t.Type] {
		s.met[t.Type] = true
		s.bad(t, what+" ("+Shorten(t.Value, 20)+")", "plain values: scenarios have no anchors, aliases, tags or directives")
	}
	if s.nest(t) > maxDepth {
		s.bad(t, "values nested deeper than "+strconv.Itoa(maxDepth), "less")
		return false
	}
	if s.key(t) > maxKeys {
		s.bad(t, "a mapping of more than "+strconv.Itoa(maxKeys)+" keys", "fewer")
		return false
	}
	return true
}

// key returns the number of keys so far in the block mapping that t belongs to. The parser's time is quadratic in that
// number.
func (s *screening) key(t *token.Token) int {
	column := t.Position.Column
	if t.Type == token.MappingValueType && t.Prev != nil && t.Prev.Position.Line == t.Position.Line {
		column = t.Prev.Position.Column
	}
	if s.flow > 0 || t.Type != token.MappingValueType && t.Type != token.MappingKeyType && t.Type != token.SequenceEntryType {
		return 0
	}
	for len(s.blocks) > 0 && s.blocks[len(s.blocks)-1].column > column {
		s.blocks = s.blocks[:len(s.blocks)-1]
	}
	if t.Type == token.SequenceEntryType {
		return 0
	}
	if len(s.blocks) == 0 || s.blocks[len(s.blocks)-1].column < column {
		s.blocks = append(s.blocks, block{column, 0})
	}
	top := &s.blocks[len(s.blocks)-1]
	top.keys++
	return top.keys
}

// nest tracks open collections, and returns a lower bound on the nesting depth.
func (s *screening) nest(t *token.Token) int {
	switch t.Type {
	case token.MappingStartType, token.SequenceStartType:
		s.flow++
	case token.MappingEndType, token.SequenceEndType:
		s.flow--
	case token.SequenceEntryType, token.MappingKeyType:
		s.dashes++
	}
	return max(s.flow, s.dashes)
}

const maxKeys = 1000 // maximum keys in a mapping

// invalid returns the problem for text that is not valid YAML.
func (s *Source) invalid(line, column int, got string) Problem {
	for i, text := range s.Lines {
		for _, c := range copied {
			if at := strings.Index(text, c.is); at >= 0 {
				return s.at(i+1, 1+utf8.RuneCountInString(text[:at]), "", c.got, c.want)
			}
		}
	}
	return s.at(line, column, "", got, "valid YAML")
}

// copied lists artifacts of copying text from a web page. If invalid YAML has one, it is reported as the cause.
var copied = []struct{ is, got, want string }{
	{"\u00a0", "a non-breaking space (U+00A0), probably copied from a web page", "a plain space"},
	{"```", "a Markdown code fence", "only the YAML"},
	{"\u200b", "a zero-width space (U+200B)", "none"},
}

// isEmptyItemBeforeKey reports whether a token is a dash without a value, and a key in the dash's column follows.
func isEmptyItemBeforeKey(t *token.Token) bool {
	next := t.Next
	for next != nil && next.Type == token.CommentType {
		next = next.Next
	}
	if t.Type != token.SequenceEntryType || next == nil || next.NextType() != token.MappingValueType {
		return false
	}
	return next.Position.Line > t.Position.Line && next.Position.Column == t.Position.Column
}
