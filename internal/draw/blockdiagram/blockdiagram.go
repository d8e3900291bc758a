// Package blockdiagram draws reliability block diagrams as SVG.
package blockdiagram

import (
	"fmt"
	"slices"
	"unicode/utf8"

	"lightcone/internal/draw/svg"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/spell"
)

// Block has the fields of reliability.Block, which this layer may not import.
type Block struct {
	Kind     string
	Name     string
	Need     int
	Children []int
}

// Diagram is a system to draw.
type Diagram struct {
	Heading []string          // lines above the drawing; may be empty
	Blocks  []Block           // children before parents, so the last is the system
	Shares  map[string]string // the availability of each component
	Weakest string            // the component to highlight; may be empty

	Standbys map[string]Standby // the components that are standby groups
}

// Standby is a component that consists of an active unit and spares.
type Standby struct {
	Rule  string // such as "cold standby"
	Units []Unit
}

// Unit is a member of a standby group. Its name may be empty.
type Unit struct{ Name, Role, Life string }

// The sizes of the drawing, in pixels.
const (
	letter      = 7.4 // the width of a character
	boxHeight   = 40.0
	gap         = 14.0
	titleHeight = 20.0
	rowWidth    = 680.0 // of several diagrams side by side
)

// Limits that keep a large diagram legible. The path to the weakest component is always drawn.
const (
	maxChildren = 7
	maxShapes   = 120
)

const style svg.Markup = `.lightcone text{font:12px monospace;fill:#222}
.lightcone .paper{fill:#fff}
.lightcone .wire{stroke:#555;fill:none}
.lightcone .part{fill:#f1f4f8;stroke:#555}
.lightcone .weakest{fill:#fde3d3;stroke:#c2410c;stroke-width:2.5}
.lightcone .frame{fill:none;stroke:#999;stroke-dasharray:4 3}
`

// shape is a block with its size. Wires enter and leave it at half its height.
type shape struct {
	class         svg.Markup // of a box
	lines         []string   // the text of a box
	title         string     // of a group's frame; empty for none
	footer        string     // at the bottom of the frame; empty for none
	kind          string     // of a group
	children      []shape
	width, height float64
}

// layout turns blocks into shapes.
type layout struct {
	blocks   []Block
	shares   map[string]string // the availability of each component
	standbys map[string]Standby
	weakest  string
	leadsTo  []bool // by block: it contains the weakest component, and has not been drawn yet
	shapes   int
}

// SVG draws diagrams in rows. The description is for screen readers.
func SVG(description string, diagrams ...Diagram) []byte {
	type placed struct {
		shape
		left, right, top float64
	}
	var all []placed
	var left, top, width, height float64
	for _, d := range diagrams {
		root := d.shape()
		wide := root.width + 4*gap
		for _, line := range d.Heading {
			wide = max(wide, textWidth(line)+gap)
		}
		if left > 0 && left+wide > rowWidth {
			left = 0
			top = height
		}
		all = append(all, placed{shape: root, left: left, right: left + wide, top: top})
		width = max(width, left+wide)
		height = max(height, top+d.headingHeight()+root.height+2*gap)
		left += wide + 2*gap
	}
	var w svg.Writer
	w.Begin("diagram", width, height, "Block diagram", description, style)
	w.Put(`<rect class="paper" width="%v" height="%v"/>`, width, height)
	for i, p := range all {
		for n, line := range diagrams[i].Heading {
			w.Put(`<text style="font-weight:bold" x="%v" y="%v">%v</text>`, p.left, p.top+gap*float64(n+1), line)
		}
		p.drawBetween(&w, p.left, p.right, p.top+diagrams[i].headingHeight()+gap+p.height/2)
	}
	w.Put("</svg>")
	return w.Bytes()
}

func (d Diagram) headingHeight() float64 { return gap * float64(len(d.Heading)) }

// shape lays out the whole system.
func (d Diagram) shape() shape {
	l := layout{blocks: d.Blocks, shares: d.Shares, standbys: d.Standbys, weakest: d.Weakest}
	for _, b := range l.blocks {
		below := slices.ContainsFunc(b.Children, func(child int) bool { return l.leadsTo[child] })
		l.leadsTo = append(l.leadsTo, below || b.Kind == "part" && b.Name == l.weakest)
	}
	return l.shape(len(l.blocks) - 1)
}

func box(class svg.Markup, lines ...string) shape {
	s := shape{class: class, lines: lines, height: boxHeight}
	for _, line := range lines {
		s.width = max(s.width, textWidth(line))
	}
	return s
}

func textWidth(text string) float64 { return letter*float64(utf8.RuneCountInString(text)) + gap }

func (l *layout) shape(index int) shape {
	b := l.blocks[index]
	name := spell.Line(b.Name, 24)
	l.shapes++
	defer func() { l.leadsTo[index] = false }() // or shared blocks could make the drawing grow exponentially
	group, isStandby := l.standbys[b.Name]
	switch {
	case isStandby && (l.shapes <= maxShapes || l.leadsTo[index]):
		return l.standby(b.Name, group)
	case b.Kind == "part" && b.Name == l.weakest:
		return box("weakest", name+" (weakest)", l.shares[b.Name])
	case b.Kind == "part":
		return box("part", name, l.shares[b.Name])
	case l.shapes > maxShapes && !l.leadsTo[index]:
		return box("frame", name, b.Kind+" of "+prose.Count(len(b.Children), "block"))
	}
	s := shape{kind: b.Kind, title: titleOf(b)}
	hidden := 0
	for i, child := range b.Children {
		if len(b.Children) > maxChildren && i >= maxChildren-2 && !l.leadsTo[child] {
			hidden++
			continue
		}
		s.children = append(s.children, l.shape(child))
	}
	return s.sized(hidden)
}

// standby lays out the units of a standby group, in a frame with the figure of the whole group.
func (l *layout) standby(name string, group Standby) shape {
	s := shape{kind: "standby", title: spell.Line(name, 24), footer: group.Rule}
	if name == l.weakest {
		s.title += " (weakest)"
	}
	if share := l.shares[name]; share != "" {
		s.title += ": " + share
	}
	shown := group.Units
	if len(shown) > maxChildren {
		shown = shown[:maxChildren-2]
	}
	for _, unit := range shown {
		label := unit.Role
		if unit.Name != "" {
			label = spell.Line(unit.Name, 24) + " (" + unit.Role + ")"
		}
		s.children = append(s.children, box("part", label, unit.Life))
	}
	l.shapes += len(shown)
	return s.sized(len(group.Units) - len(shown))
}

// sized returns a group with its size, and with a box for the children that are hidden.
func (s shape) sized(hidden int) shape {
	if hidden > 0 {
		s.children = append(s.children, box("frame", "...", fmt.Sprint(hidden, " more")))
	}
	for _, c := range s.children {
		if s.kind == "series" {
			s.width += c.width + gap
			s.height = max(s.height, c.height)
		} else {
			s.width = max(s.width, c.width+4*gap)
			s.height += c.height + gap
		}
	}
	if s.kind != "series" {
		s.height -= gap
	}
	if s.title != "" {
		s.width = max(s.width, textWidth(s.title), textWidth(s.footer))
		s.height += 2 * titleHeight
	}
	return s
}

// titleOf returns the name of a group, and what its wires cannot show.
func titleOf(b Block) string {
	rule := b.Kind
	switch b.Kind {
	case "series", "parallel":
		return spell.Line(b.Name, 24)
	case "kofn":
		rule = fmt.Sprintf("%d of %d", b.Need, len(b.Children))
	case "vote":
		rule = fmt.Sprintf("a weight of %d", b.Need)
	}
	if b.Name == "" {
		return rule
	}
	return spell.Line(b.Name, 24) + ": " + rule
}

// drawBetween centers a shape on a wire from left to right, at the height y.
func (s shape) drawBetween(w *svg.Writer, left, right, y float64) {
	x := (left + right - s.width) / 2
	top := y - s.height/2
	w.Put(`<path class="wire" d="M%v %vH%vM%v %[2]vH%[5]v"/>`, left, y, x, x+s.width, right)
	if s.children == nil {
		w.Put(`<rect class="%v" x="%v" y="%v" width="%v" height="%v" rx="3"/>`, s.class, x, top, s.width, s.height)
		w.Text("name", x+gap/2, y-4, s.lines[0])
		w.Text("share", x+gap/2, y+12, s.lines[1])
		return
	}
	if s.title != "" {
		w.Put(`<rect class="frame" x="%v" y="%v" width="%v" height="%v" rx="6"/>`, x, top, s.width, s.height)
		w.Text("title", x+gap/2, top+gap, s.title)
		if s.footer != "" {
			w.Text("title", x+gap/2, top+s.height-gap/2+1, s.footer)
		}
		top += titleHeight
	}
	if s.kind == "series" {
		end := x + s.width
		for _, c := range s.children {
			c.drawBetween(w, x, x+c.width+gap, y)
			x += c.width + gap
		}
		w.Put(`<path class="wire" d="M%v %vH%v"/>`, x, y, end)
		return
	}
	// Parallel wires would misstate a network, a grid or a negation, so their frames only list the blocks.
	isWired := slices.Contains([]string{"parallel", "kofn", "vote", "standby"}, s.kind)
	for _, c := range s.children {
		middle := top + c.height/2
		if isWired {
			w.Put(`<path class="wire" d="M%v %vh%vV%vM%v %[2]vh-%[3]vV%[4]v"/>`, x, y, gap, middle, x+s.width)
			c.drawBetween(w, x+gap, x+s.width-gap, middle)
		} else {
			c.drawBetween(w, x+(s.width-c.width)/2, x+(s.width+c.width)/2, middle)
		}
		top += c.height + gap
	}
}
