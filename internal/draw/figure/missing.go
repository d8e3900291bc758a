package figure

import (
	"html"
	"regexp"
	"slices"

	"golang.org/x/image/font/sfnt"
	"gonum.org/v1/plot/font"
)

var anyText = regexp.MustCompile(`<text[^>]*>([^<]*)</text>`)

// Missing returns the texts in a figure's SVG that its PNG cannot show. The built-in font has only Latin, Greek and
// Cyrillic letters, whereas an SVG uses the viewer's fonts.
func Missing(svg []byte) []string {
	var list []string
	face := font.DefaultCache.Lookup(typeface(10).Font, 10).Face
	var buffer sfnt.Buffer
	for _, m := range anyText.FindAllSubmatch(svg, -1) {
		text := html.UnescapeString(string(m[1]))
		lacks := slices.ContainsFunc([]rune(text), func(r rune) bool {
			glyph, err := face.GlyphIndex(&buffer, r)
			return err != nil || glyph == 0
		})
		if lacks && !slices.Contains(list, text) {
			list = append(list, text)
		}
	}
	return list
}
