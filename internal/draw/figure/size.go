package figure

import (
	"fmt"

	"gonum.org/v1/plot/vg"
)

// minData is the smallest width and height of a data area that has room for two labels.
const minData vg.Length = 30

// withHeight returns the layout with the given height. Text keeps its size, so the data areas take up the difference.
func (l *layout) withHeight(height vg.Length) *layout {
	const passes = 3 // a label may wrap differently after each
	for range passes {
		data := vg.Length(0)
		for i := 0; i < len(l.cells); i += max(l.figure.Columns, 1) {
			data += l.cells[i].data
		}
		wanted := max(data+height-l.height, 1)
		l = layStretched(l.figure, l.stretch*float64(wanted/data))
	}
	l.height = height
	return l
}

// checkRoom returns an error if the size that the figure sets leaves too little room for its data.
func (l *layout) checkRoom() error {
	f := l.figure
	for _, c := range l.cells {
		if f.Height > 0 && c.data < minData {
			return errorIn(f, fmt.Errorf("a height of %.3g cm leaves no room for the data, want more height or width, or no caption", f.Height))
		}
		if f.Width > 0 && c.wide < minData {
			return errorIn(f, fmt.Errorf("a width of %.3g cm leaves no room for the data, want more width, or fewer panels", f.Width))
		}
	}
	return nil
}
