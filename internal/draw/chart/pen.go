package chart

import "errors"

// Pen draws figures.
type Pen struct {
	SVG, PNG func(*Figure) ([]byte, error)
	Alt      func(*Figure) string
	PDF      func(*Figure) ([]byte, error)
}

// pen is set by Draw during package initialization, which is sequential, and is not written afterward.
var pen Pen

// Draw installs the functions that draw figures. Package figure calls it when it is imported, so that programs that
// draw nothing include no fonts.
func Draw(by Pen) { pen = by }

// Drawn reports whether this program can draw figures.
func Drawn() bool { return pen.SVG != nil }

var errUndrawn = errors.New("chart: this program cannot draw figures; import lightcone/experiments")

// SVG returns the figure as SVG, with the text of Alt as its accessible description.
func (f *Figure) SVG() ([]byte, error) {
	if !Drawn() {
		return nil, errUndrawn
	}
	return pen.SVG(f)
}

// PNG returns the figure as PNG, at 144 dots per inch.
func (f *Figure) PNG() ([]byte, error) {
	if !Drawn() {
		return nil, errUndrawn
	}
	return pen.PNG(f)
}

// PDF returns the figure as a PDF of one page, with vector graphics and embedded fonts.
func (f *Figure) PDF() ([]byte, error) {
	if pen.PDF == nil {
		return nil, errUndrawn
	}
	return pen.PDF(f)
}

// Alt describes the figure in words: its axes, its series, and where they begin, end and turn. If the program cannot
// draw, Alt returns the title.
func (f *Figure) Alt() string {
	if !Drawn() {
		return f.Title
	}
	return pen.Alt(f)
}
