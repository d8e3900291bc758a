// Package textfile turns the bytes of a user's file into text.
package textfile

import (
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decode returns a file's text. A byte order mark selects UTF-8 or UTF-16, and is removed. Without one, the file is UTF-8 if it
// is valid as such, and otherwise Windows-1252, in which Excel saves CSV files. A mixture of both is refused.
func Decode(data []byte) (string, error) {
	var unmarked encoding.Encoding = encoding.Nop
	notText := "\x00"
	if !utf8.Valid(data) {
		unmarked = charmap.Windows1252
		if valid := strings.ToValidUTF8(string(data), ""); utf8.RuneCountInString(valid) < len(valid) { // it is partly UTF-8
			unmarked = unicode.UTF8
		}
		notText += string(utf8.RuneError) // which a decoder puts in place of invalid bytes
	}
	text, _, err := transform.String(unicode.BOMOverride(unmarked.NewDecoder()), string(data))
	if at := strings.IndexAny(text, notText); at >= 0 {
		line := 1 + strings.Count(text[:at], "\n")
		return "", fmt.Errorf("bytes in line %d that are not text: save the file as UTF-8, or a workbook's sheet as CSV", line)
	}
	return text, err
}

// Reader is like Decode for a stream or a log. Without a byte order mark, the bytes stay as they are.
func Reader(r io.Reader) io.Reader { return transform.NewReader(r, unicode.BOMOverride(transform.Nop)) }
