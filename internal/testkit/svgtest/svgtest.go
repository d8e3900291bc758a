// Package svgtest checks the labels of a space-time diagram in SVG, for tests.
package svgtest

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
)

// MaxLabels is the most labels that a default diagram may have.
const MaxLabels = 40

// advances holds the widths of the printable ASCII characters in DejaVu Sans, the widest of the usual fonts, in
// hundredths of the font size.
var advances = [...]float64{
	32, 40, 46, 84, 64, 95, 78, 27, 39, 39, 50, 84, 32, 36, 32, 34, 64, 64, 64, 64, 64, 64, 64, 64, 64, 64, 34, 34, 84, 84, 84, 53,
	100, 68, 69, 70, 77, 63, 58, 77, 75, 29, 29, 66, 56, 86, 75, 79, 60, 79, 69, 63, 61, 73, 68, 99, 69, 61, 69, 39, 34, 39, 84, 50,
	50, 61, 63, 55, 63, 62, 35, 63, 63, 28, 28, 58, 28, 97, 63, 61, 63, 63, 41, 52, 39, 63, 59, 82, 59, 59, 52, 64, 34, 64, 84,
}

type text struct {
	Class     string  `xml:"class,attr"`
	X         float64 `xml:"x,attr"`
	Y         float64 `xml:"y,attr"`
	Transform string  `xml:"transform,attr"`
	Text      string  `xml:",chardata"`
}

func (t *text) is(class string) bool { return slices.Contains(strings.Fields(t.Class), class) }

// corners returns the rectangle that the text covers.
func (t *text) corners() (box [4][2]float64) {
	size, width := 11.0, 0.0
	switch {
	case t.is("name"):
		size = 13 // 12 pixels, bold
	case t.is("badgetext"):
		size = 9
	case t.is("axis"):
		size = 10
	}
	for _, r := range t.Text {
		if r >= ' ' && r <= '~' {
			width += advances[r-' '] * size / 100
		} else {
			width += 0.8 * size
		}
	}
	left := 0.0
	if t.is("mid") || t.is("badgetext") {
		left = -width / 2
	} else if t.is("end") {
		left = -width
	}
	m := [6]float64{1, 0, 0, 1, t.X, t.Y}
	fmt.Sscanf(t.Transform, "matrix(%g %g %g %g %g %g)", &m[0], &m[1], &m[2], &m[3], &m[4], &m[5])
	for i, c := range [4][2]float64{{left, -0.8 * size}, {left + width, -0.8 * size}, {left + width, 0.2 * size}, {left, 0.2 * size}} {
		box[i] = [2]float64{float64(m[0]*c[0]) + float64(m[2]*c[1]) + m[4], float64(m[1]*c[0]) + float64(m[3]*c[1]) + m[5]}
	}
	return box
}

// separated reports whether an edge of a separates it from b.
func separated(a, b [4][2]float64) bool {
	for i, p := range a {
		q, inside := a[(i+1)%4], math.Inf(-1)
		for _, c := range b {
			inside = max(inside, float64((q[0]-p[0])*(c[1]-p[1]))-float64((q[1]-p[1])*(c[0]-p[0])))
		}
		if inside <= 0 {
			return true
		}
	}
	return false
}

// Check returns the labels of a diagram: every text but the heading, the lane names, the axis and the legend. The error
// lists the labels that overlap any other text, and those that are cut to nothing.
func Check(svg []byte) (labels []string, err error) {
	var texts []text
	var boxes [][4][2]float64
	var errs []error
	isLabel := func(t *text) bool { return !t.is("title") && !t.is("sub") && !t.is("name") && !t.is("axis") }
	for d := xml.NewDecoder(bytes.NewReader(svg)); ; {
		token, err := d.Token()
		if err == io.EOF {
			return labels, errors.Join(errs...)
		}
		if err != nil {
			return nil, err
		}
		start, _ := token.(xml.StartElement)
		switch {
		case start.Name.Local == "g" && len(start.Attr) > 0 && start.Attr[0].Value == "legend":
			errs = append(errs, d.Skip())
		case start.Name.Local == "text":
			var t text
			errs = append(errs, d.DecodeElement(&t, &start))
			box := t.corners()
			for i := range texts {
				if (isLabel(&t) || isLabel(&texts[i])) && !separated(box, boxes[i]) && !separated(boxes[i], box) {
					errs = append(errs, fmt.Errorf("%q overlaps %q", t.Text, texts[i].Text))
				}
			}
			texts, boxes = append(texts, t), append(boxes, box)
			if !isLabel(&t) {
				continue
			}
			labels = append(labels, t.Text)
			if rest, cut := strings.CutSuffix(t.Text, "…"); t.Text == "" || cut && len(rest) < 12 {
				errs = append(errs, fmt.Errorf("%q is cut to nothing", t.Text))
			}
		}
	}
}

// Calm returns an error if a diagram fails [Check] or has more than [MaxLabels] labels.
func Calm(svg []byte) error {
	labels, err := Check(svg)
	if len(labels) > MaxLabels {
		err = errors.Join(err, fmt.Errorf("%d labels, want at most %d", len(labels), MaxLabels))
	}
	return err
}
