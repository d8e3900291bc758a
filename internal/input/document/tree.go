package document

import (
	"cmp"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Source is the text that positions refer to.
type Source struct {
	File  string
	Lines []string
}

func newSource(file, text string) *Source { return &Source{file, strings.Split(text, "\n")} }

// at returns a problem at a line and column of the source.
func (s *Source) at(line, column int, path, got, want string) Problem {
	p := Problem{File: s.File, Line: max(line, 1), Column: max(column, 1), Path: path, Got: got, Want: want}
	if p.Line <= len(s.Lines) {
		p.Text = strings.TrimRight(s.Lines[p.Line-1], "\r")
	}
	return p
}

// shape is the type of a Value.
type shape uint8

// The types of a Value.
const (
	Null shape = iota
	Boolean
	Number
	Text
	Sequence
	Mapping
)

var shapeNames = [...]string{"nothing", "a boolean", "a number", "a string", "a list", "a mapping"}

func (s shape) String() string { return shapeNames[s] }

// Value is a node of a document, with its position. The keys of a mapping are unique and in document order.
type Value struct {
	Shape        shape
	Raw          string       // the text of a scalar
	Integer      bool         // the number has no fraction or exponent
	quoted       bool         // the string was in quotes
	written      string       // the text of a number or boolean in the file
	removes      bool         // the null comes from an override, and removes its key
	Typed        *Value       // the value as written, if that differs from its canonical spelling
	octal        string       // in Typed: the value that YAML 1.1 would read
	file         *metricsFile // the metrics that the string names: see LoadMetrics
	Keys         []*Key
	Items        []*Value
	Src          *Source
	Line, Column int
}

// metricsFile is the outcome of reading the file that a value names.
type metricsFile struct {
	name, text string // name is "" for inline text
	err        error
}

// Key is a key of a mapping, with its value and its position.
type Key struct {
	Name         string
	Value        *Value
	Src          *Source
	Line, Column int
	grafted      bool
}

// Grafted reports whether the key exists only because the path of an override names it.
func (k *Key) Grafted() bool { return k.grafted }

// Get returns the value of a key, or nil if there is none.
func (v *Value) Get(name string) *Value {
	if k := v.Key(name); k != nil {
		return k.Value
	}
	return nil
}

// Key returns a key of a mapping, or nil if there is none.
func (v *Value) Key(name string) *Key {
	for _, k := range v.Keys {
		if k.Name == name {
			return k
		}
	}
	return nil
}

// Problem returns a problem at the position of v.
func (v *Value) Problem(path, got, want string) Problem {
	return v.Src.at(v.Line, v.Column, path, got, want)
}

// ProblemAt returns a problem at a byte offset within a string.
func (v *Value) ProblemAt(offset int, path, got, want string) Problem {
	column := v.Column
	if offset >= 0 && offset <= len(v.Raw) {
		column += utf8.RuneCountInString(v.Raw[:offset])
		if v.quoted {
			column++
		}
	}
	return v.Src.at(v.Line, column, path, got, want)
}

// Problem returns a problem at the position of the key.
func (k *Key) Problem(path, got, want string) Problem {
	return k.Src.at(k.Line, k.Column, path, got, want)
}

// String describes a value in an error: a scalar as it was written, and anything else by its type.
func (v *Value) String() string {
	if v.Typed != nil {
		return v.Typed.String()
	}
	switch v.Shape {
	case Boolean, Number:
		return Shorten(v.Raw, 60)
	case Text:
		return strconv.Quote(Shorten(v.Raw, 60))
	}
	return v.Shape.String()
}

// Verbatim returns a scalar as it was written, for a value that is text even if it looks like a number or a boolean: 0755,
// 1_000 or True. The value then keeps that spelling when the document is saved.
func (v *Value) Verbatim() string {
	v.Typed = nil
	return cmp.Or(v.written, v.Raw)
}

// Plain converts v to maps, slices and scalars, for a JSON Schema validator.
func (v *Value) Plain() any {
	switch v.Shape {
	case Boolean:
		return v.Raw == "true"
	case Number:
		return v.numeral()
	case Text:
		return v.Raw
	case Sequence:
		list := make([]any, len(v.Items))
		for i, item := range v.Items {
			list[i] = item.Plain()
		}
		return list
	case Mapping:
		m := make(map[string]any, len(v.Keys))
		for _, k := range v.Keys {
			m[k.Name] = k.Value.Plain()
		}
		return m
	}
	return nil
}

// numeral returns the number as an int64 or uint64 if it is an integer that fits, and otherwise as a float64.
func (v *Value) numeral() any {
	if v.Integer {
		if i, err := strconv.ParseInt(v.Raw, 0, 64); err == nil {
			return i
		}
		if u, err := strconv.ParseUint(v.Raw, 0, 64); err == nil {
			return u
		}
	}
	f, _ := strconv.ParseFloat(strings.ReplaceAll(v.Raw, "_", ""), 64)
	return f
}

// Member extends a path by a key.
func Member(path, name string) string {
	if isWord(name) {
		return path + "." + name
	}
	return path + "[" + strconv.Quote(Shorten(name, 60)) + "]"
}

// Element extends a path by an index.
func Element(path string, i int) string { return path + "[" + strconv.Itoa(i) + "]" }

func isWord(s string) bool {
	for _, r := range s {
		if r != '-' && r != '_' && (r < '0' || r > '9') && (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') {
			return false
		}
	}
	return s != "" && len(s) <= 60
}

// Follow returns the value at a path or, if there is none, its nearest enclosing value.
func (v *Value) Follow(path string) *Value {
	var location []string
	for rest := strings.TrimLeft(strings.TrimPrefix(path, "$"), ".[]"); rest != ""; rest = strings.TrimLeft(rest, ".[]") {
		name := rest[:strings.IndexAny(rest+".", ".[]")]
		end := len(name)
		if quoted, err := strconv.QuotedPrefix(rest); err == nil && rest[0] == '"' {
			name, _ = strconv.Unquote(quoted) // QuotedPrefix has checked the syntax
			end = len(quoted)
		}
		location, rest = append(location, name), rest[end:]
	}
	found, _ := locate(v, location)
	return found
}

// locate follows a list of keys and indexes as far as it exists, and returns the value there and its path.
func locate(v *Value, location []string) (*Value, string) {
	path := "$"
	for _, name := range location {
		switch v.Shape {
		case Mapping:
			child := v.Get(name)
			if child == nil {
				return v, path
			}
			v, path = child, Member(path, name)
		case Sequence:
			i, err := strconv.Atoi(name)
			if err != nil || i < 0 || i >= len(v.Items) {
				return v, path
			}
			v, path = v.Items[i], Element(path, i)
		}
	}
	return v, path
}
