package figure

import (
	"slices"

	"gonum.org/v1/plot/vg"
)

// lay computes the layout of a figure, or reports what is wrong with the figure.
func lay(f *Figure) (*layout, error) {
	if err := check(f); err != nil {
		return nil, err
	}
	l := layStretched(f, 1)
	if f.Height > 0 {
		l = l.withHeight(vg.Length(f.Height) * vg.Centimeter)
	}
	return l, l.checkRoom()
}

// layStretched computes the layout of a valid figure whose data areas are higher than by default, by the given factor.
func layStretched(f *Figure, stretch float64) *layout {
	l := &layout{figure: f, width: width, stretch: stretch}
	if f.Width > 0 {
		l.width = vg.Length(f.Width) * vg.Centimeter
	}
	inner := l.width - 2*margin
	if hasTitle(f) {
		l.title = wrap(bold(titleSize), f.Title, inner)
	}
	l.caption = wrap(typeface(smallSize), f.Caption, inner)
	looks := &look{}
	for i := range panelsOf(f) {
		l.panes = append(l.panes, newPane(&panelsOf(f)[i], looks))
	}
	l.scales()
	l.legend = newLegend(l.panes, looks, inner)
	top := margin + vg.Length(len(l.title))*leading(bold(titleSize)) + 2 + l.legend.height() + 4
	top = l.placePanels(top)
	if f.Caption != "" {
		top += 4 + vg.Length(len(l.caption))*leading(typeface(smallSize))
	}
	l.height = top + margin
	return l
}

// newPane assigns styles and category slots to the series of a panel.
func newPane(p *Panel, looks *look) *pane {
	out := &pane{panel: p, look: looks}
	for _, layer := range layersOf(p) {
		for _, k := range layer.keys(p) {
			looks.add(k.series, k.form)
		}
		if s, ok := layer.(slotted); ok && !slices.Contains(out.slots, s.slotName()) {
			out.slots = append(out.slots, s.slotName())
		}
		if d, ok := layer.(downward); ok && d.downward(p) {
			out.down = true
		}
	}
	return out
}

// scales sets the ranges of every panel.
func (l *layout) scales() {
	all := make([]extents, len(l.panes))
	for i, p := range l.panes {
		all[i] = extents{logX: p.panel.X.Log, logY: p.panel.Y.Log}
		for _, layer := range layersOf(p.panel) {
			layer.extent(&all[i])
		}
	}
	l.share(all, func(e *extents) *span { return &e.x })
	for i, p := range l.panes {
		p.x = newScale(p.panel.X, all[i].x, all[i].wishX)
		for _, layer := range layersOf(p.panel) {
			if b, ok := layer.(binned); ok {
				for _, y := range b.heights(p) {
					all[i].y.addPositive(y, all[i].logY)
				}
			}
		}
	}
	l.share(all, func(e *extents) *span { return &e.y })
	for i, p := range l.panes {
		p.y = newScale(p.panel.Y, all[i].y, all[i].wishY|rooted)
	}
}

// share gives all panels the same range if the figure sets Shared.
func (l *layout) share(all []extents, of func(*extents) *span) {
	if !l.figure.Shared {
		return
	}
	var joined span
	for i := range all {
		joined.join(*of(&all[i]))
	}
	for i := range all {
		*of(&all[i]) = joined
	}
}

// placePanels places the panels in rows from the top, and returns where they end.
func (l *layout) placePanels(top vg.Length) vg.Length {
	columns := max(l.figure.Columns, 1)
	l.cells = make([]cell, len(l.panes))
	labels := make([]vg.Length, columns)
	for i, p := range l.panes {
		c := &l.cells[i]
		c.yWrap = l.width / 3
		c.showY = !l.figure.Shared || i%columns == 0
		c.showX = !l.figure.Shared || i+columns >= len(l.panes)
		p.x.from, p.x.to = 0, l.width*3/4/vg.Length(columns)
		c.data = dataHeight(p, columns) * vg.Length(l.stretch)
		c.yTicks = p.y.ticks(p.panel.Y, max(2, int(c.data/30)))
		labels[i%columns] = max(labels[i%columns], l.labelWidth(p, c))
	}
	wide := l.width - 2*margin - vg.Length(columns-1)*gap - 8
	for _, w := range labels {
		wide -= w
	}
	wide /= vg.Length(columns)
	for row := 0; row < len(l.panes); row += columns {
		left, end := margin, top
		for i := row; i < min(row+columns, len(l.panes)); i++ {
			c := &l.cells[i]
			c.left, c.top, c.labels, c.wide = left, top, labels[i-row], wide
			l.size(l.panes[i], c, columns)
			left += c.labels + wide + gap
			end = max(end, top+c.head+c.data+c.foot)
		}
		top = end + gap/2
	}
	return top - gap/2
}

// labelWidth returns the width of the labels to the left of a panel's data.
func (l *layout) labelWidth(p *pane, c *cell) vg.Length {
	if !c.showY {
		return gap / 2
	}
	small := typeface(smallSize)
	widest := vg.Length(0)
	for _, t := range c.yTicks {
		for _, line := range wrap(small, t.Label, c.yWrap) {
			widest = max(widest, small.Width(line))
		}
	}
	widest += tickSize + 3
	if lines := c.yLabel(p); len(lines) > 0 {
		widest += vg.Length(len(lines))*leading(typeface(labelSize)) + 2
	}
	return widest
}

// yLabel returns the label of the vertical axis, wrapped to the height of the panel.
func (c *cell) yLabel(p *pane) []string {
	if p.panel.Y.Label == "" {
		return nil
	}
	return wrap(typeface(labelSize), p.panel.Y.Label, c.data+c.head+10)
}

// dataHeight returns the default height of a panel's data area.
func dataHeight(p *pane, columns int) vg.Length {
	for _, layer := range layersOf(p.panel) {
		if t, ok := layer.(tall); ok {
			if h := t.tall(p); h > 0 {
				return h
			}
		}
	}
	return [...]vg.Length{215, 165}[min(columns-1, 1)]
}

// size computes the height of a panel and of the labels below it.
func (l *layout) size(p *pane, c *cell, columns int) {
	if p.panel.Title != "" {
		c.head = vg.Length(len(wrap(bold(smallSize), p.panel.Title, c.wide)))*leading(bold(smallSize)) + 2
	}
	p.x.from, p.x.to = 0, c.wide
	c.data = dataHeight(p, columns) * vg.Length(l.stretch)
	c.xLabels(p)
	c.yTicks = p.y.ticks(p.panel.Y, max(2, int(c.data/30)))
	c.foot = 2
	if c.showX {
		c.foot = tickSize + 3 + c.xHeight()
		if p.panel.X.Label != "" {
			lines := len(wrap(typeface(labelSize), p.panel.X.Label, c.wide+c.labels))
			c.foot += vg.Length(lines)*leading(typeface(labelSize)) + 1
		}
	}
}
