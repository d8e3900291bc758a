package figure

import (
	"fmt"
	"html"
	"regexp"
	"strconv"
)

// textElement matches an SVG text element and captures its position, style, weight, size and content.
var textElement = regexp.MustCompile(`<text (x="[^"]*" y="[^"]*") ([^>]*font-weight:(\w+);[^>]*font-size:([0-9.]+)px[^>]*)>([^<]*)</text>`)

// fitted sets the length of every text in an SVG, so that the text still fits when the viewer substitutes another font.
func fitted(svg string) string {
	return textElement.ReplaceAllStringFunc(svg, func(element string) string {
		m := textElement.FindStringSubmatch(element)
		size, err := strconv.ParseFloat(m[4], 64)
		if err != nil {
			return element
		}
		style := typeface(size)
		if m[3] == "bold" {
			style = bold(size)
		}
		long := style.Width(html.UnescapeString(m[5]))
		return fmt.Sprintf(`<text %s textLength="%.5g" lengthAdjust="spacingAndGlyphs" %s>%s</text>`, m[1], long.Points(), m[2], m[5])
	})
}
