package figure

import (
	"image/color"

	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// draw draws the whole figure, with its background.
func (l *layout) draw(c draw.Canvas) {
	c.SetColor(color.White)
	c.Fill(c.Rectangle.Path())
	l.drawOnWhite(c)
}

// drawOnWhite draws the figure on a canvas that is already white.
func (l *layout) drawOnWhite(c draw.Canvas) {
	y := l.height - margin
	y = lines(c, aligned(bold(titleSize), text.XLeft, text.YTop), margin, y, l.title)
	l.legend.draw(c, margin, y-2)
	for i, p := range l.panes {
		l.cells[i].draw(c, l.height, p)
	}
	if l.figure.Caption != "" {
		bottom := margin + vg.Length(len(l.caption))*leading(typeface(smallSize))
		lines(c, aligned(typeface(smallSize), text.XLeft, text.YTop), margin, bottom, l.caption)
	}
}
