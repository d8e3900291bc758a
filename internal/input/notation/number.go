package notation

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"lightcone/internal/input/amount"
)

const digits = "0123456789"

// figure is the number at the start of a cell.
type figure struct {
	sign   string
	text   string // digits, points and commas
	suffix string // an exponent or a unit
	spaced bool   // text was grouped with spaces or apostrophes, which have been removed
}

// splitNumber returns the number at the start of a cell. It reports false for other text, such as a date or an address.
func splitNumber(cell string) (f figure, ok bool) {
	unsigned := strings.TrimLeft(cell, "+-")
	f.sign = cell[:len(cell)-len(unsigned)]
	joined := withoutSpaces(unsigned)
	f.spaced = len(joined) < len(unsigned)
	f.suffix = strings.TrimLeft(joined, digits+".,")
	f.text = joined[:len(joined)-len(f.suffix)]
	if strings.Trim(f.text, ".,") == "" || strings.ContainsAny(f.suffix, ":.,") {
		return f, false
	}
	isDate := len(f.suffix) > 1 && (f.suffix[0] == '-' || f.suffix[0] == '/' && isDigit(f.suffix[1]))
	return f, !isDate
}

func isDigit(b byte) bool { return '0' <= b && b <= '9' }

// leadingDigits returns the number of digits at the start of s.
func leadingDigits(s string) (n int) {
	for n < len(s) && isDigit(s[n]) {
		n++
	}
	return n
}

// withoutSpaces removes the spaces or apostrophes that group a leading number's digits in threes, as in 1 250.
func withoutSpaces(s string) string {
	end := leadingDigits(s)
	if end == 0 || end > 3 {
		return s
	}
	const maxGroups = 6 // enough for 64 bits
	for range maxGroups {
		r, size := utf8.DecodeRuneInString(s[end:])
		if !strings.ContainsRune(" '’\u00a0\u2009\u202f", r) || leadingDigits(s[end+size:]) != 3 {
			break
		}
		s = s[:end] + s[end+size:]
		end += 3
	}
	return s
}

// read returns the figure in plain notation, given its decimal mark. It reports false if that cannot be its mark.
func (f figure) read(mark byte) (string, bool) {
	whole, fraction, marked := strings.Cut(f.text, string(mark))
	if leadingDigits(fraction) < len(fraction) {
		return "", false
	}
	if separator := string(otherMark(mark)); strings.Contains(whole, separator) {
		if f.spaced || !wellGrouped(strings.Split(whole, separator)) {
			return "", false
		}
		whole = strings.ReplaceAll(whole, separator, "")
	}
	if marked {
		return f.sign + whole + "." + fraction + f.suffix, true
	}
	return f.sign + whole + f.suffix, true
}

func otherMark(mark byte) byte {
	if mark == '.' {
		return ','
	}
	return '.'
}

// wellGrouped reports whether digits are grouped in threes, or as in India: 12,34,567.
func wellGrouped(groups []string) bool {
	first := groups[0]
	last := groups[len(groups)-1]
	if first == "" || len(first) > 3 || first[0] == '0' || len(last) != 3 {
		return false
	}
	for _, g := range groups[1 : len(groups)-1] {
		if len(g) != len(groups[1]) || len(g) < 2 || len(g) > 3 {
			return false
		}
	}
	return true
}

// marks reports which decimal marks the figure allows.
func (f figure) marks() (point, comma bool) {
	// Most numbers of a large table take this path, which does not allocate.
	if whole, fraction, _ := strings.Cut(f.text, "."); leadingDigits(whole)+leadingDigits(fraction)+1 == len(f.text) && len(whole) < len(f.text) {
		return true, !f.spaced && wellGrouped([]string{whole, fraction})
	}
	_, point = f.read('.')
	_, comma = f.read(',')
	return point, comma
}

func (f figure) isWhole() bool { return leadingDigits(f.text) == len(f.text) }

// isDuration reports whether a unit of time follows the number, as in the durations that Go prints.
func (f figure) isDuration() bool {
	unit := strings.TrimSpace(f.suffix)
	if end := strings.IndexFunc(unit, unicode.IsDigit); end >= 0 {
		unit = unit[:end]
	}
	if unit == "" {
		return false
	}
	_, _, ok := amount.Unit(unit)
	return ok
}

func (c *Column) addNumber(cell string) {
	f, ok := splitNumber(cell)
	if !ok {
		return
	}
	if f.isWhole() {
		c.hundreds = c.hundreds || len(f.text) == 3 && !f.isDuration()
		c.ungrouped = c.ungrouped || len(f.text) > 3
		return
	}
	switch point, comma := f.marks(); {
	case point && comma:
		c.doubtful = true
		c.padded = c.padded || strings.HasSuffix(f.text, "0")
	case point:
		c.point = true
	case comma:
		c.comma = true
	}
}

// Number rewrites the number at the start of a cell with a decimal point and without grouping. It returns any other
// text unchanged.
func (s Style) Number(cell string) (string, *Problem) {
	f, ok := splitNumber(cell)
	switch {
	case !ok:
		return cell, nil
	case f.isWhole() && f.spaced:
		return f.sign + f.text + f.suffix, nil
	case f.isWhole():
		return cell, nil
	}
	var mark byte
	switch point, comma := f.marks(); {
	case point && comma:
		mark = s.decimalMark(f)
	case point:
		mark = '.'
	case comma:
		mark = ','
	default:
		return "", &Problem{fmt.Sprintf("%.60q", cell), "a number, with any thousands separators between groups of three digits"}
	}
	if mark == 0 {
		return "", ambiguous(cell, f)
	}
	if mark == '.' && !f.spaced && !strings.Contains(f.text, ",") {
		return cell, nil
	}
	plain, _ := f.read(mark)
	return plain, nil
}

func ambiguous(cell string, f figure) *Problem {
	fraction := strings.Replace(f.text, ",", ".", 1)
	whole := strings.Replace(fraction, ".", "", 1)
	short := strings.TrimSuffix(strings.TrimRight(fraction, "0"), ".")
	return &Problem{
		Got:  fmt.Sprintf("%.60q, which could be %s or %s", cell, short, whole),
		Want: fmt.Sprintf("an unambiguous number, such as %s0 or %s", fraction, whole),
	}
}

// decimalMark returns the decimal mark of a figure such as 1.200 or 1,200, or 0 if the table does not show it.
func (s Style) decimalMark(f figure) byte {
	for _, c := range [...]*Column{s.Column, s.Table} {
		switch {
		case c.point && c.comma:
			return s.presumedMark(f)
		case c.point:
			return '.'
		case c.comma:
			return ','
		}
	}
	return s.presumedMark(f)
}

// presumedMark is decimalMark for a table in which no number decides. It takes two signs to read a mark as a thousands
// separator. One is the field separator: spreadsheets use semicolons where the decimal mark is a comma, and otherwise
// commas. The other is a column that mixes such figures with numbers like 600, or a date such as 31.01.2026.
func (s Style) presumedMark(f figure) byte {
	c := s.Column
	hasPoint := strings.Contains(f.text, ".")
	fitsGrouping := (c.hundreds || s.Table.grouped) && !c.ungrouped
	switch {
	case hasPoint && (f.isDuration() || c.ungrouped):
		return '.'
	case c.point && c.comma:
		return 0
	case hasPoint && s.Separator == ';':
		if fitsGrouping || s.Table.dotted {
			return ','
		}
		return 0
	case hasPoint && c.hundreds && c.padded: // whoever writes 600 would write 1.2, not 1.200
		return 0
	case hasPoint, s.Separator == ',' && fitsGrouping && !f.isDuration():
		return '.'
	}
	return 0
}
