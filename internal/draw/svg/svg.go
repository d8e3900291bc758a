// Package svg writes SVG in which users' text cannot become markup.
//
// It imports only the standard library, so any package may use it.
package svg

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode"
)

// Markup is trusted SVG, which is written as it is. Never convert users' text to Markup.
type Markup string

// Writer collects the lines of an SVG document. The zero Writer is empty and ready to use.
type Writer struct{ out []byte }

// Bytes returns what has been written.
func (w *Writer) Bytes() []byte { return w.out }

// Put writes a line, as fmt.Printf does. It writes a [Markup] or an int as it is, and a float64, whose verb must be %v,
// to a tenth of a pixel. It escapes any other argument, for use as text or in an attribute in double quotes.
func (w *Writer) Put(format Markup, args ...any) {
	safe := make([]any, len(args))
	for i, arg := range args {
		switch arg := arg.(type) {
		case Markup, int:
			safe[i] = arg
		case float64:
			safe[i] = Pixels(arg)
		default:
			safe[i] = escape(fmt.Sprint(arg))
		}
	}
	w.out = fmt.Appendf(w.out, string(format), safe...)
	w.out = append(w.out, '\n')
}

// Append writes the content of another Writer. A drawing uses it to put a header, which depends on its final size,
// before its body.
func (w *Writer) Append(body *Writer) { w.out = append(w.out, body.out...) }

// Begin opens a document of the class "lightcone", with a title and a description for screen readers. Their IDs start
// with id.
func (w *Writer) Begin(id string, width, height float64, title, description string, style Markup) {
	w.Put(`<svg xmlns="http://www.w3.org/2000/svg" width="%v" height="%v" viewBox="0 0 %[1]v %[2]v" class="lightcone"`+
		` role="img" aria-labelledby="%[3]v-title %[3]v-desc">`, width, height, id)
	w.Put(`<title id="%v-title">%v</title>`, id, title)
	w.Put(`<desc id="%v-desc">%v</desc>`, id, description)
	w.Put("<style>\n%v</style>", style)
}

// Text writes a line of text whose baseline begins at x, y.
func (w *Writer) Text(class string, x, y float64, text string) {
	w.Put(`<text class="%v" x="%v" y="%v">%v</text>`, class, x, y, text)
}

// Pixels formats a length to a tenth of a pixel.
func Pixels(length float64) string {
	rounded := math.Round(float64(length*10)) / 10
	if rounded == 0 {
		return "0" // not -0
	}
	return strconv.FormatFloat(rounded, 'f', -1, 64)
}

var entities = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&quot;")

// escape makes text safe.
func escape(text string) string { return entities.Replace(strings.Map(printable, text)) }

// printable replaces the characters that XML forbids, or that break or reorder a line. strings.Map replaces invalid UTF-8.
func printable(r rune) rune {
	if unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) || r == 0xFFFE || r == 0xFFFF {
		return ' '
	}
	return r
}

// Clean replaces the characters that XML forbids in a document from another writer, which has escaped only markup.
func Clean(document string) string {
	return strings.Map(func(r rune) rune {
		if r == '\n' || r == '\t' {
			return r
		}
		return printable(r)
	}, document)
}
