package figure

import (
	"bytes"
	"html"
	"image/png"
	"strings"

	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgimg"
	"gonum.org/v1/plot/vg/vgsvg"

	"lightcone/internal/draw/chart"
	"lightcone/internal/draw/svg"
)

// dotsPerInch is the resolution of a PNG, 1.5 times that of a standard screen.
const dotsPerInch = 144

// drawSVG renders the figure as SVG, including a text alternative for screen readers.
func drawSVG(f *Figure) ([]byte, error) {
	l, err := lay(f)
	if err != nil {
		return nil, err
	}
	c := vgsvg.New(l.width, l.height)
	l.draw(draw.New(c))
	var b bytes.Buffer
	if _, err := c.WriteTo(&b); err != nil {
		return nil, errorIn(f, err)
	}
	text := strings.ReplaceAll(fitted(b.String()), "font-family:Liberation Sans;font-variant:normal;", "font-family:'Liberation Sans',Arial,Helvetica,sans-serif;")
	head := strings.Index(text, "<svg")
	end := head + strings.Index(text[head:], ">")
	described := "\n<desc>" + html.EscapeString(alt(f)) + "</desc>"
	if hasTitle(f) {
		described = "\n<title>" + html.EscapeString(f.Title) + "</title>" + described
	}
	return []byte(svg.Clean(text[:end] + ` role="img">` + described + text[end+1:])), nil
}

// drawPNG renders the figure as a PNG at 144 dpi.
func drawPNG(f *Figure) ([]byte, error) {
	l, err := lay(f)
	if err != nil {
		return nil, err
	}
	c := vgimg.NewWith(vgimg.UseWH(l.width, l.height), vgimg.UseDPI(dotsPerInch))
	l.drawOnWhite(draw.New(c))
	var b bytes.Buffer
	if err := png.Encode(&b, paletted(c.Image())); err != nil {
		return nil, errorIn(f, err)
	}
	return b.Bytes(), nil
}

// Pen returns the functions that this package installs.
func Pen() chart.Pen { return chart.Pen{SVG: drawSVG, PNG: drawPNG, PDF: drawPDF, Alt: alt} }

func init() { chart.Draw(Pen()) }
