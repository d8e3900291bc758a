package amount

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// Error describes why a text could not be parsed.
type Error struct {
	Text   string
	Offset int    // the byte offset of the problem
	Want   string // what was expected
}

func (e *Error) Error() string { return fmt.Sprintf("amount: got %q, want %s", e.Text, e.Want) }

const spaces = " \t\u00a0\u202f"

// longest is the maximum length of a number, in bytes.
const longest = 400

// Plain normalizes a number for strconv by removing white space, underscores and leading zeros: 10 for 010, 1000 for
// 1_000. It returns false if s is not a decimal number.
func Plain(s string) (string, bool) {
	s = strings.Trim(s, spaces)
	n := figure(s)
	if n == 0 || n != len(s) || n > longest {
		return "", false
	}
	sign := ""
	if s[0] == '-' || s[0] == '+' {
		sign, s = strings.Trim(s[:1], "+"), s[1:]
	}
	s = strings.ReplaceAll(s, "_", "")
	for len(s) > 1 && s[0] == '0' && s[1] >= '0' && s[1] <= '9' {
		s = s[1:]
	}
	return sign + s, true
}

// figure returns the length of the decimal number at the start of s, or 0 if there is none. The number may have a sign,
// underscores, a point and an exponent.
func figure(s string) int {
	i := 0
	if i < len(s) && (s[i] == '-' || s[i] == '+') {
		i++
	}
	whole := digits(s[i:])
	i += whole
	if i < len(s) && s[i] == '.' {
		part := digits(s[i+1:])
		if whole+part == 0 {
			return 0
		}
		i += 1 + part
	} else if whole == 0 {
		return 0
	}
	if i < len(s) && (s[i] == 'e' || s[i] == 'E') {
		j := i + 1
		if j < len(s) && (s[j] == '-' || s[j] == '+') {
			j++
		}
		if n := len(s[j:]) - len(strings.TrimLeft(s[j:], "0123456789")); n > 0 {
			return j + n
		}
	}
	return i
}

// digits returns the length of the prefix of s that consists of digits and underscores between them.
func digits(s string) int {
	n := 0
	for i := range len(s) {
		switch {
		case s[i] >= '0' && s[i] <= '9':
			n = i + 1
		case s[i] != '_' || n != i:
			return n
		}
	}
	return n
}

// Split splits s into a leading number, normalized as by [Plain], and the rest, with white space trimmed. It returns
// false if s does not start with a number.
func Split(s string) (number, rest string, ok bool) {
	s = strings.Trim(s, spaces)
	n := figure(s)
	number, ok = Plain(s[:n])
	return number, strings.Trim(s[n:], spaces), ok
}

// Number parses a number.
func Number(s string) (float64, error) {
	plain, ok := Plain(s)
	x, err := strconv.ParseFloat(plain, 64)
	if !ok || err != nil || math.IsInf(x, 0) {
		return 0, &Error{s, 0, "a number" + Comma(s)}
	}
	return x, nil
}

// Whole parses an integer, which may have an exponent, such as 1e3.
func Whole(s string) (int64, error) {
	plain, ok := Plain(s)
	if n, err := strconv.ParseInt(plain, 10, 64); ok && err == nil {
		return n, nil
	}
	if x, fits := exact(plain); ok && fits {
		if n, whole, fits := x.times(1); whole && fits {
			return n, nil
		}
	}
	return 0, &Error{s, 0, "a whole number" + Comma(s)}
}

// Natural parses a nonnegative integer, such as a seed.
func Natural(s string) (uint64, error) {
	plain, _ := Plain(s)
	if n, err := strconv.ParseUint(plain, 10, 64); err == nil {
		return n, nil
	}
	n, err := Whole(s)
	if err != nil || n < 0 {
		return 0, &Error{s, 0, "a whole number of at least 0" + Comma(s)}
	}
	return uint64(n), nil
}

// Share parses a fraction, written as a number or a percentage: 0.05 or 5%.
func Share(s string) (float64, error) {
	number, ok := Percent(s)
	if !ok {
		number = s
	}
	x, err := Number(number)
	if err != nil {
		return 0, &Error{s, 0, "a fraction, such as 0.05 or 5%" + Comma(s)}
	}
	return x, nil
}

// Percent converts a percentage to a plain number: 0.05 for 5%. It returns false if s is not a percentage.
func Percent(s string) (string, bool) {
	number, unit, ok := Split(s)
	x, fits := exact(number)
	if !ok || unit != "%" || !fits {
		return "", false
	}
	if strings.Trim(x.digits, "0") == "" {
		return "0", true
	}
	f, _ := strconv.ParseFloat(x.sign+x.digits+"e"+strconv.Itoa(x.power-2), 64) // overflow gives infinity
	return strconv.FormatFloat(f, 'g', -1, 64), true
}

// Comma returns advice on rewriting a number that contains a comma, to be appended to the "want" part of an error. It
// returns "" for any other text.
func Comma(s string) string {
	s = strings.Trim(s, spaces)
	before, after, ok := strings.Cut(s, ",")
	n := digits(after)
	if lead := strings.TrimLeft(before, "+-"); !ok || n == 0 || lead == "" || digits(lead) != len(lead) || strings.Contains(after, ",") && n != 3 {
		return ""
	}
	if strings.ContainsAny(after, ",.") {
		return ", without commas: " + strings.ReplaceAll(s, ",", "")
	}
	point := before + "." + after
	if n == 3 {
		return ": the comma is ambiguous, write " + point + " or " + before + after
	}
	return ", with a decimal point: " + point
}
