package figure

import (
	"cmp"
	"image/color"
	"slices"
	"strings"

	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

const (
	leaderGap   vg.Length = 4  // between two leader lines
	noteIndent  vg.Length = 2  // between a leader line and its text
	straightLeg vg.Length = 3  // the height below the notes if all leader lines are straight
	slantedLeg  vg.Length = 14 // and if some are not
)

// place is the position of a note. Its leader line rises from the mark to the pole, and then along one end of the text.
type place struct {
	text       string
	row        int // counted from the bottom
	mark, pole vg.Length
	left, wide vg.Length
}

// noteLayout is the arrangement of all notes of a layer.
type noteLayout struct {
	places []place
	rows   int
	slant  vg.Length // the total distance between marks and poles
}

// layout arranges the notes so that no text covers a leader line, which would make it look like another mark's text.
// The texts all stand to the right of their lines, or all to the left if fewer lines must then slant.
func (l notes) layout(from, to vg.Length, at func(float64) vg.Length) noteLayout {
	mirror := func(x vg.Length) vg.Length { return from + to - x }
	rightward := l.stack(from, to, at)
	leftward := l.stack(from, to, func(x float64) vg.Length { return mirror(at(x)) })
	if rightward.slant <= leftward.slant {
		return rightward
	}
	for i := range leftward.places {
		n := &leftward.places[i]
		n.mark = mirror(n.mark)
		n.pole = mirror(n.pole)
		n.left = mirror(n.left + n.wide)
	}
	return leftward
}

// stack puts each text to the right of its leader line, and above the lines that it reaches over.
func (l notes) stack(from, to vg.Length, at func(float64) vg.Length) noteLayout {
	style := typeface(smallSize)
	marks := slices.Clone(l.Marks)
	slices.SortStableFunc(marks, func(a, b Note) int { return cmp.Compare(at(b.At), at(a.At)) })
	var all noteLayout
	lastPole := to + leaderGap
	for i, note := range marks {
		polesToTheLeft := vg.Length(len(marks)-1-i) * leaderGap
		n := place{text: shortened(style, note.Text, to-from-noteIndent-polesToTheLeft)}
		n.wide = style.Width(n.text)
		n.mark = min(max(at(note.At), from), to)
		n.pole = min(n.mark, to-n.wide-noteIndent, lastPole-leaderGap)
		n.pole = max(n.pole, from+polesToTheLeft)
		n.left = n.pole + noteIndent
		for _, other := range all.places {
			if other.pole < n.left+n.wide+leaderGap {
				n.row = max(n.row, other.row+1)
			}
		}
		lastPole = n.pole
		all.places = append(all.places, n)
		all.rows = max(all.rows, n.row+1)
		all.slant += max(n.mark-n.pole, n.pole-n.mark)
	}
	return all
}

// shortened cuts a text to a width, and marks the cut with an ellipsis.
func shortened(style text.Style, txt string, most vg.Length) string {
	for runes := []rune(txt); style.Width(txt) > most && len(runes) > 1; {
		runes = runes[:len(runes)-1]
		txt = string(runes) + "…"
	}
	return txt
}

// leg returns the height between the data and the lowest row of notes.
func (n noteLayout) leg() vg.Length {
	if n.slant > leaderGap {
		return slantedLeg
	}
	return straightLeg
}

func (l notes) room(p *pane) vg.Length {
	all := l.layout(p.x.from, p.x.to, p.x.at)
	if all.rows == 0 {
		return 0
	}
	return vg.Length(all.rows)*leading(typeface(smallSize)) + all.leg()
}

func (l notes) extent(*extents) {}

func (l notes) keys(*Panel) []key { return nil }

func (l notes) draw(p *pane) {
	style := aligned(typeface(smallSize), text.XLeft, text.YBottom)
	all := l.layout(p.x.from, p.x.to, p.x.at)
	base := p.Max.Y - vg.Length(all.rows)*leading(style)
	for _, n := range all.places {
		bottom := base + vg.Length(n.row)*leading(style)
		top := bottom + leading(style)
		p.SetColor(color.White)
		p.Fill(vg.Rectangle{Min: vg.Point{X: n.left - 1, Y: bottom}, Max: vg.Point{X: n.left + n.wide + 1, Y: top}}.Path())
		p.FillText(style, vg.Point{X: n.left, Y: bottom}, n.text)
		leader := []vg.Point{{X: n.mark, Y: base - all.leg()}, {X: n.pole, Y: base}, {X: n.pole, Y: top - 2}}
		p.StrokeLines(draw.LineStyle{Color: grey, Width: vg.Points(0.7)}, leader)
	}
}

func (l notes) words(p *Panel) string {
	var list []string
	for _, n := range l.Marks {
		list = append(list, n.Text+" at "+valueOn(p.X, n.At))
	}
	return strings.Join(list, "; ")
}
