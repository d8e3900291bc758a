package reliability

import (
	"slices"
	"strconv"
	"strings"
)

// String returns the diagram on one line, in the syntax of Parse. Parsing it gives a diagram with the same components
// and the same String. Copies, groups and domains are expanded.
func (d *Diagram) String() string {
	if len(d.blocks) == 0 {
		return "series()"
	}
	f := &formatter{names: map[*node]string{}, done: map[*node]bool{}}
	f.nameAll(d)
	f.item(d.root)
	return f.text.String()
}

// formatter writes a diagram from left to right. A named block is defined at its first occurrence.
type formatter struct {
	text  strings.Builder
	names map[*node]string // the blocks that need a name
	done  map[*node]bool   // already written
}

// nameAll assigns a name to every block that has one or occurs more than once.
func (f *formatter) nameAll(d *Diagram) {
	uses := make([]int, len(d.blocks))
	for _, kids := range d.kids {
		for _, k := range kids {
			uses[k]++
		}
	}
	taken := map[string]bool{}
	for _, n := range d.blocks {
		taken[n.name] = true
	}
	for _, p := range d.parts {
		taken[p.Name] = true
		g, _ := p.Standby()
		for _, unit := range g.Units {
			taken[unit.Name] = true
		}
	}
	part, next := 0, 0
	for i, n := range d.blocks {
		name := n.name
		if n.op == opPart {
			if uses[i] > 1 {
				name = d.parts[part].Name
			}
			part++
		} else if name == "" && uses[i] > 1 {
			for name == "" || taken[name] {
				next++
				name = "block" + strconv.Itoa(next)
			}
		}
		if name != "" {
			f.names[n] = name
		}
	}
}

// formatName returns a name, quoted if necessary.
func formatName(name string) string {
	plain := name != "" && isLetter(name[0]) && kind(name) == nil && !slices.Contains([]string{"part", "not", "xor"}, name)
	for i := range len(name) {
		plain = plain && (isLetter(name[i]) || isDigit(name[i]) || name[i] == '.')
	}
	if plain {
		return name
	}
	return strconv.Quote(name)
}

func (f *formatter) write(s ...string) {
	for _, s := range s {
		f.text.WriteString(s)
	}
}

func (f *formatter) item(n *node) {
	name := f.names[n]
	if name != "" {
		f.write(formatName(name))
		if f.done[n] {
			return
		}
		f.done[n] = true
	}
	if n.op == opPart && n.part.standby == nil {
		f.part(n.part, name)
		return
	}
	if name != "" {
		f.write("=")
	}
	if g, ok := n.part.Standby(); ok {
		f.standby(g)
		return
	}
	f.block(n)
}

func (f *formatter) standby(g StandbyGroup) {
	f.write("standby(")
	for i, unit := range g.Units {
		if i > 0 {
			f.write(", ")
		}
		if standbyOptions[unit.Name] != "" {
			f.write(strconv.Quote(unit.Name))
		} else if unit.Name != "" {
			f.write(formatName(unit.Name))
		}
		f.part(unit, unit.Name)
	}
	if g.Switch != 1 {
		f.write(", switch=", strconv.FormatFloat(g.Switch, 'g', -1, 64))
	}
	if g.Dormant != 0 {
		f.write(", dormant=", strconv.FormatFloat(g.Dormant, 'g', -1, 64))
	}
	f.write(")")
}

// part writes a component's definition after its name.
func (f *formatter) part(p Part, name string) {
	text, short := formatAvailability(p.Q)
	switch {
	case p.MTTF == 0 && short:
		if name != "" {
			f.write("=")
		}
		f.write(text)
		return
	case name == "":
		f.write("part")
	}
	if p.MTTF > 0 && p.Unrepaired() {
		f.write("(mttf=", formatHours(p.MTTF), ")")
		return
	}
	if p.MTTF > 0 {
		f.write("(mttf=", formatHours(p.MTTF), ", mttr=", formatHours(p.MTTR), ")")
		return
	}
	f.write("(u=", strconv.FormatFloat(p.Q, 'g', -1, 64), ")")
}

func (f *formatter) block(n *node) {
	f.write(opNames[n.op], "(")
	comma := ""
	sep := func() {
		f.write(comma)
		comma = ", "
	}
	number := func(i int) {
		sep()
		f.write(strconv.Itoa(i))
	}
	switch n.op {
	case opKofN, opVote:
		number(n.need)
	case opGrid:
		number(n.rows)
		number(len(n.kids) / max(n.rows, 1))
	case opNetwork, opSeparated:
		sep()
		f.write(formatVertex(n.graph.vertices[n.graph.from]))
		sep()
		f.write(formatVertex(n.graph.vertices[n.graph.to]))
	}
	for i, k := range n.kids {
		sep()
		switch n.op {
		case opVote:
			f.write(strconv.Itoa(n.weights[i]), ": ")
		case opNetwork, opSeparated:
			f.write(n.graph.format(i), ": ")
		}
		f.operand(n.op, k)
	}
	f.write(")")
}

// operand writes a child of a block. In not(u=0.9), u could be read as an attribute, so such a child is parenthesized.
func (f *formatter) operand(op op, n *node) {
	if name := f.names[n]; (op == opNot || op == opXor) && !f.done[n] && slices.Contains(attributeNames, name) {
		f.write("(")
		defer f.write(")")
	}
	f.item(n)
}

// format formats link i.
func (g *graph) format(i int) string {
	l := g.links[i]
	text := formatVertex(g.vertices[l.a])
	switch {
	case l.a == l.b:
		return text
	case l.oneWay:
		text += "->"
	default:
		text += "-"
	}
	return text + formatVertex(g.vertices[l.b])
}

// formatVertex formats a vertex name, which may be an integer.
func formatVertex(name string) string {
	for i := range len(name) {
		if !isDigit(name[i]) {
			return formatName(name)
		}
	}
	if name == "" {
		return strconv.Quote(name)
	}
	return name
}
