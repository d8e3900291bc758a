package document

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"

	"lightcone/internal/input/amount"
)

// converter converts a YAML syntax tree to Values, and collects problems.
type converter struct {
	src      *Source
	problems Problems
}

func (p *converter) bad(t *token.Token, path, got, want string) {
	p.problems = append(p.problems, p.src.at(t.Position.Line, t.Position.Column, path, got, want))
}

// convert converts a node. It returns nil if the node is invalid.
func (p *converter) convert(n ast.Node, path string, depth int) *Value {
	t := n.GetToken()
	v := &Value{Src: p.src, Line: t.Position.Line, Column: t.Position.Column}
	if depth > maxDepth {
		p.bad(t, "$", "values nested deeper than "+strconv.Itoa(maxDepth), "less")
		return nil
	}
	switch n := n.(type) {
	case *ast.MappingNode:
		return p.mapping(v, n.Values, path, depth)
	case *ast.MappingValueNode:
		return p.mapping(v, []*ast.MappingValueNode{n}, path, depth)
	case *ast.SequenceNode:
		return p.sequence(v, n, path, depth)
	case *ast.NullNode:
		return v
	case *ast.BoolNode:
		v.Shape, v.Raw = Boolean, strconv.FormatBool(n.Value)
		v.written = t.Value
		return v
	case *ast.IntegerNode:
		v.Shape, v.Raw, v.Integer = Number, decimal(n), true
		v.written = t.Value
		if plain, ok := amount.Plain(n.Token.Value); ok && octal(n.Token.Value) { // 010 means ten
			v.Typed = &Value{Shape: Number, Raw: n.Token.Value, octal: v.Raw}
			v.Raw = plain
		}
		return v
	case *ast.FloatNode, *ast.InfinityNode, *ast.NanNode:
		return p.float(v, t, path)
	case *ast.LiteralNode:
		v.Shape, v.Raw = Text, n.Value.Value
		return v
	case *ast.StringNode:
		return p.text(v, n, path)
	}
	p.bad(t, path, "a YAML "+strings.ToLower(n.Type().String()), "a plain value")
	return nil
}

// octal reports whether YAML 1.1 reads an integer as octal.
func octal(s string) bool {
	s = strings.TrimLeft(s, "+-")
	return len(s) > 1 && s[0] == '0'
}

// decimal returns an integer in the decimal form that the schema checker and strconv expect.
func decimal(n *ast.IntegerNode) string {
	switch i := n.Value.(type) {
	case int64:
		return strconv.FormatInt(i, 10)
	case uint64:
		return strconv.FormatUint(i, 10)
	}
	return n.Token.Value
}

func (p *converter) float(v *Value, t *token.Token, path string) *Value {
	f, err := strconv.ParseFloat(strings.ReplaceAll(t.Value, "_", ""), 64)
	if err != nil || math.IsInf(f, 0) || math.IsNaN(f) {
		p.bad(t, path, Shorten(t.Value, 60), "a finite number")
		return nil
	}
	v.Shape, v.Raw = Number, t.Value
	return v
}

// text converts a string node. That includes numbers in JSON's exponent form, which the parser treats as strings.
func (p *converter) text(v *Value, n *ast.StringNode, path string) *Value {
	v.quoted = n.Token.Type == token.SingleQuoteType || n.Token.Type == token.DoubleQuoteType
	v.Shape, v.Raw = Text, n.Value
	if !utf8.ValidString(v.Raw) || strings.ContainsRune(v.Raw, 0) { // an escape sequence can produce either
		p.bad(n.Token, path, "a string that is not UTF-8, or has a zero byte", "text")
		return nil
	}
	if !v.quoted && strings.ContainsAny(v.Raw, "eE") && strings.Trim(v.Raw, "0123456789+-.eE") == "" {
		if _, err := strconv.ParseFloat(v.Raw, 64); err == nil {
			return p.float(v, n.Token, path)
		}
	}
	return v
}

func (p *converter) sequence(v *Value, n *ast.SequenceNode, path string, depth int) *Value {
	v.Shape = Sequence
	for i, item := range n.Values {
		if item == nil {
			p.bad(n.GetToken(), Element(path, i), "nothing", "a value")
			continue
		}
		if child := p.convert(item, Element(path, i), depth+1); child != nil {
			v.Items = append(v.Items, child)
		}
	}
	return v
}

func (p *converter) mapping(v *Value, pairs []*ast.MappingValueNode, path string, depth int) *Value {
	v.Shape = Mapping
	seen := make(map[string]*Key, len(pairs))
	for i, pair := range pairs {
		k := p.key(pair.Key, path)
		if k == nil || pair.Value == nil {
			continue
		}
		if i == 0 && v.Column > k.Column && v.Line == k.Line {
			v.Column = k.Column // a block mapping starts at its first key, not at its colon
		}
		if first := seen[k.Name]; first != nil {
			p.problems = append(p.problems, k.Problem(Member(path, k.Name), "the key "+Shorten(k.Name, 60)+" a second time",
				fmt.Sprintf("it once (line %d)", first.Line)))
			continue
		}
		seen[k.Name] = k
		k.Value = p.convert(pair.Value, Member(path, k.Name), depth+1)
		if k.Value != nil {
			v.Keys = append(v.Keys, k)
		}
	}
	return v
}

func (p *converter) key(n ast.MapKeyNode, path string) *Key {
	t := n.GetToken()
	switch n := n.(type) {
	case *ast.StringNode:
		return &Key{Name: n.Value, Src: p.src, Line: t.Position.Line, Column: t.Position.Column}
	case *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode, *ast.NullNode:
		return &Key{Name: t.Value, Src: p.src, Line: t.Position.Line, Column: t.Position.Column}
	}
	p.bad(t, path, "a key that is not a name", "a name")
	return nil
}

const maxDepth = 32 // maximum nesting of mappings and lists
