package notation

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"
)

// windows1252 holds the characters of the bytes from 0x80 to 0x9f, with 0 for those that the code page does not define.
// All other bytes are their own code points.
var windows1252 = [32]rune{
	'€', 0, '‚', 'ƒ', '„', '…', '†', '‡', 'ˆ', '‰', 'Š', '‹', 'Œ', 0, 'Ž', 0,
	0, '‘', '’', '“', '”', '•', '–', '—', '˜', '™', 'š', '›', 'œ', 0, 'ž', 'Ÿ',
}

// longestAccents is the most bytes above ASCII that Western text has in a row. Words of other scripts have more.
const longestAccents = 3

// FromWindows1252 converts a table that is not valid UTF-8 from Windows-1252, in which Excel saves CSV in Western
// Europe and the Americas. It rejects data that is evidently something else: a binary file, damaged UTF-8, or text in
// another script. It cannot recognize other Latin code pages, such as Windows-1250.
func FromWindows1252(data []byte) (string, error) {
	if bytes.HasPrefix(data, []byte("PK\x03\x04")) || bytes.HasPrefix(data, []byte("\xd0\xcf\x11\xe0")) {
		return "", errors.New("a workbook or an archive, not text: save the sheet as CSV")
	}
	if bytes.HasPrefix(data, []byte("\ufeff")) || mostlyUTF8(data) {
		return "", errors.New("UTF-8 mixed with another encoding: save it as UTF-8")
	}
	var text strings.Builder
	text.Grow(len(data))
	accents := 0
	for i, b := range data {
		r := rune(b)
		if 0x80 <= b && b < 0xa0 {
			r = windows1252[b-0x80]
		}
		accents++
		if b < utf8.RuneSelf || b == '\xa0' || i > 0 && b == data[i-1] { // padding and rules repeat a character
			accents = 0
		}
		if r == 0 || accents > longestAccents {
			line := 1 + bytes.Count(data[:i], []byte("\n"))
			return "", fmt.Errorf("text in line %d that is not UTF-8, UTF-16 or Windows-1252: save it as UTF-8", line)
		}
		text.WriteRune(r)
	}
	return text.String(), nil
}

// mostlyUTF8 reports whether at least half of the characters above ASCII are valid UTF-8. In Windows-1252 that happens
// only to a few odd pairs, such as ß followed by a closing quotation mark.
func mostlyUTF8(data []byte) bool {
	var valid, invalid int
	for len(data) > 0 {
		r, size := utf8.DecodeRune(data)
		if size > 1 {
			valid++
		} else if r == utf8.RuneError {
			invalid++
		}
		data = data[size:]
	}
	return valid > 0 && valid >= invalid
}
