package figure

import (
	"gonum.org/v1/plot/vg"
)

// Distances.
const (
	margin   vg.Length = 6
	tickSize vg.Length = 4
)

// layout is a figure with the positions of all its parts.
type layout struct {
	figure  *Figure
	title   []string
	caption []string
	legend  legend
	panes   []*pane
	cells   []cell
	width   vg.Length
	height  vg.Length
	stretch float64 // the factor by which the data areas are higher than by default
}

// cell is the area of one panel. From top to bottom it holds the title, the data, and the labels of the horizontal
// axis.
type cell struct {
	left, top    vg.Length // its origin; top is measured from the top of the figure
	head         vg.Length // height of the title
	labels       vg.Length // width of the labels to the left of the data
	data         vg.Length // height of the data
	wide         vg.Length // width of the data
	foot         vg.Length // height of the labels below the data
	yWrap        vg.Length // the width at which the labels of the vertical axis wrap
	showX, showY bool
	xTicks       []Tick
	yTicks       []Tick
	xLines       [][]string
	rotated      bool
}

// slotted is implemented by layers whose series are drawn side by side within a category.
type slotted interface{ slotName() string }

// downward is implemented by layers that want the first category of the vertical axis at the top.
type downward interface{ downward(p *Panel) bool }

// tall is implemented by layers that determine the height of their panel.
type tall interface {
	tall(p *pane) vg.Length
}

// binned is implemented by layers whose heights depend on the range of the horizontal axis.
type binned interface{ heights(p *pane) []float64 }
