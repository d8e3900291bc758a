package figure

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/stats"
)

// alt returns a text alternative for the figure: its axes, its series, and where they start, end and turn.
func alt(f *Figure) string {
	var b strings.Builder
	if hasTitle(f) {
		b.WriteString(f.Title + ".")
	}
	for i := range panelsOf(f) {
		p := &panelsOf(f)[i]
		if p.Title != "" {
			b.WriteString(" " + p.Title + ":")
		}
		b.WriteString(altOf(p))
	}
	if f.Caption != "" {
		b.WriteString(" " + strings.ReplaceAll(f.Caption, "\n", " ") + ".")
	}
	return strings.TrimPrefix(b.String(), " ")
}

func altOf(p *Panel) string {
	var b strings.Builder
	for _, a := range []struct {
		name string
		axis Axis
	}{{"X axis", p.X}, {"Y axis", p.Y}} {
		switch {
		case len(a.axis.Categories) > 0:
			names := a.axis.Categories
			if len(names) > 12 {
				names = append(slices.Clone(names[:11]), fmt.Sprintf("%d more", len(names)-11))
			}
			fmt.Fprintf(&b, " %s: %s.", a.name, strings.ReplaceAll(strings.Trim(a.axis.Label+" "+strings.Join(names, ", "), " "), "\n", " "))
		case a.axis.Label != "":
			scale := ""
			if a.axis.Log {
				scale = ", logarithmic"
			}
			fmt.Fprintf(&b, " %s: %s%s.", a.name, a.axis.Label, scale)
		}
	}
	for _, layer := range layersOf(p) {
		if words := layer.words(p); words != "" {
			b.WriteString(" " + words + ".")
		}
	}
	return b.String()
}

// called returns the prefix for the description of a series. A figure's only series may have no name.
func called(name string) string {
	if name == "" {
		return ""
	}
	return name + ": "
}

// course describes where a series of points starts, ends and turns.
func course(p *Panel, name string, n int, at func(int) XY) string {
	if n == 0 {
		return called(name) + "nothing"
	}
	tell := func(e XY) string { return moreThan(p, name, e) + valueOn(p.Y, e.Y) + " at " + valueOn(p.X, e.X) }
	if n <= 4 {
		var list []string
		for i := range n {
			list = append(list, tell(at(i)))
		}
		return called(name) + strings.Join(list, ", ")
	}
	least, most := 0, 0
	for i := range n {
		if at(i).Y < at(least).Y {
			least = i
		}
		if at(i).Y > at(most).Y {
			most = i
		}
	}
	text := fmt.Sprintf("%sfrom %s to %s", called(name), tell(at(0)), tell(at(n-1)))
	if inner := func(i int) bool { return at(i).Y != at(0).Y && at(i).Y != at(n-1).Y }; inner(most) {
		text += ", highest " + tell(at(most))
	} else if inner(least) {
		text += ", lowest " + tell(at(least))
	}
	return text
}

func courseOf(p *Panel, name string, data []Estimate) string {
	return course(p, name, len(data), func(i int) XY { return XY{X: data[i].X, Y: data[i].Y} })
}

func courseOfXY(p *Panel, name string, data []XY) string {
	return course(p, name, len(data), func(i int) XY { return data[i] })
}

func (l points) words(p *Panel) string { return courseOf(p, l.Name, l.Data) }

func (l line) words(p *Panel) string { return courseOf(p, l.Name, l.Data) }

func (l path) words(p *Panel) string { return courseOf(p, l.Name, l.vertical()) }

func (l curve) words(p *Panel) string {
	return courseOfXY(p, strings.Trim(l.Name+", "+l.Form, ", "), l.Data)
}

func (l rule) words(p *Panel) string {
	if l.Vertical {
		return l.Form + " across at " + valueOn(p.X, l.At)
	}
	return l.Form + " at " + valueOn(p.Y, l.At)
}

func (l dots) words(p *Panel) string {
	var x, y span
	for _, e := range l.Data {
		x.add(e.X)
		y.add(e.Y)
	}
	return fmt.Sprintf("%s%d points, from %s to %s", called(l.Name), len(l.Data), valueOn(p.Y, y.min), valueOn(p.Y, y.max))
}

func (l rug) words(p *Panel) string {
	var x span
	for _, v := range l.At {
		x.add(v)
	}
	return fmt.Sprintf("%s%d, from %s to %s", called(l.Name), len(l.At), valueOn(p.X, x.min), valueOn(p.X, x.max))
}

func (l steps) words(p *Panel) string { return courseOfXY(p, l.Name, l.Data) }

// spread describes the distribution of values.
func spread(name string, values []float64, a Axis) string {
	if len(values) == 0 {
		return called(name) + "nothing"
	}
	v := sorted(values)
	if len(v) < 5 {
		return fmt.Sprintf("%s%d values, median %s", called(name), len(v), valueOn(a, stats.InterpolatedQuantile(v, 0.5)))
	}
	return fmt.Sprintf("%s%d values, median %s, 90th percentile %s, highest %s", called(name), len(v), valueOn(a, stats.InterpolatedQuantile(v, 0.5)), valueOn(a, stats.InterpolatedQuantile(v, 0.9)), valueOn(a, v[len(v)-1]))
}

func (l cdf) words(p *Panel) string { return spread(l.Name, l.Values, p.X) }

func (l histogram) words(p *Panel) string { return spread(l.Name, l.Values, p.X) }

func (l bars) words(p *Panel) string {
	x, y := p.X, p.Y
	if l.lying(p) {
		x, y = y, x
	}
	var list []string
	for _, e := range l.Data {
		list = append(list, valueOn(x, e.X)+" "+moreThan(p, l.Name, XY{X: e.X, Y: e.Y})+valueOn(y, e.Y))
	}
	return called(l.Name) + strings.Join(list, ", ")
}

func spreads(p *Panel, name string, data []Sample) string {
	var list []string
	for _, s := range data {
		list = append(list, spread(strings.Trim(name+" at "+valueOn(p.X, s.X), " "), s.Values, p.Y))
	}
	return strings.Join(list, "; ")
}

func (l box) words(p *Panel) string { return spreads(p, l.Name, l.Data) }

func (l violin) words(p *Panel) string { return spreads(p, l.Name, l.Data) }

func (l heat) words(p *Panel) string {
	var list []string
	for _, c := range l.Cells {
		text := strings.Join(c.Text, " ")
		if text == "" {
			text = valueIn(l.Name, c.Value)
		}
		list = append(list, fmt.Sprintf("%s, %s: %s", valueOn(p.X, float64(c.X)), valueOn(p.Y, float64(c.Y)), text))
	}
	return strings.Trim(l.Name+" "+strings.Join(list, "; "), " ")
}

func (l lanes) words(p *Panel) string {
	var list []string
	for state := Paused; state <= Outage; state++ {
		n := 0
		for _, s := range l.Spans {
			if s.State == state {
				n++
			}
		}
		if n > 0 {
			list = append(list, fmt.Sprintf("%s %d times", stateName(state, l.Role), n))
		}
	}
	for _, s := range l.Spans {
		if s.Label != "" {
			list = append(list, fmt.Sprintf("%s: %s (%s)", p.Y.Categories[s.Lane], stateName(s.State, l.Role), s.Label))
		}
	}
	return strings.Join(list, ", ")
}

func (l bands) words(p *Panel) string {
	var list []string
	for _, b := range l.Spans {
		end := "to " + valueOn(p.X, b.To)
		if b.IsOpen {
			end = "on"
		}
		list = append(list, fmt.Sprintf("%s from %s %s", strings.Trim(l.Name+" "+b.Label, " "), valueOn(p.X, b.From), end))
	}
	return strings.Join(list, ", ")
}
