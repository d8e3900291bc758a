package programs

import (
	"fmt"
	"strconv"
	"strings"

	"lightcone/internal/input/document"
)

const (
	joinStart = "{join "
	wantJoin  = "{join PROGRAM SEPARATOR TEXT}, such as {join db , {node}:2380}"
)

// expand replaces the placeholders in the text at a path with a node's values. All other braces stay, since the text may be
// JSON.
func (c *composer) expand(text string, n *node, path string) string {
	own := strings.NewReplacer("{node}", n.name, "{index}", strconv.Itoa(n.index), "{ip}", fmt.Sprint("10.0.0.", n.id+1))
	var b strings.Builder
	for {
		before, rest, found := strings.Cut(text, joinStart)
		b.WriteString(own.Replace(before))
		if !found {
			return b.String()
		}
		end := closingBrace(rest)
		if end < 0 {
			c.bad(path, "a {join without its closing brace", wantJoin)
			return b.String()
		}
		b.WriteString(c.join(rest[:end], path))
		text = rest[end+1:]
	}
}

// closingBrace returns the index of the first closing brace that has no opening one, or -1.
func closingBrace(text string) int {
	depth := 0
	for i, r := range text {
		switch {
		case r == '{':
			depth++
		case r == '}' && depth == 0:
			return i
		case r == '}':
			depth--
		}
	}
	return -1
}

// join evaluates "PROGRAM SEPARATOR TEXT": the text for each node of the program, with the separator in between. The
// separator is a word or a quoted Go string.
func (c *composer) join(arguments, path string) string {
	name, rest, _ := strings.Cut(arguments, " ")
	separator, item, _ := strings.Cut(rest, " ")
	if quoted, err := strconv.QuotedPrefix(rest); err == nil && rest[0] == '"' {
		separator, _ = strconv.Unquote(quoted) // QuotedPrefix has checked the syntax
		item = strings.TrimPrefix(rest[len(quoted):], " ")
	}
	p := c.program(name)
	switch {
	case p == nil:
		c.bad(path, "a join over "+strconv.Quote(document.Shorten(name, 60))+", which is not a program", document.OneOf(name, c.programNames()))
		return ""
	case item == "" || strings.HasPrefix(rest, " "):
		c.bad(path, "a join without a separator or a text", wantJoin)
		return ""
	case strings.Contains(item, joinStart):
		c.bad(path, "a join inside a join", "joins side by side")
		return ""
	}
	var items []string
	for _, n := range p.nodes {
		items = append(items, c.expand(item, n, path))
	}
	return strings.Join(items, separator)
}
