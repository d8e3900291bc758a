package reliability

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"lightcone/internal/input/amount"
)

// unitOf returns the length of a unit in hours.
func unitOf(name string) (per float64, ok bool) {
	_, length, ok := amount.Unit(name)
	return float64(length) / float64(time.Hour), ok
}

// plain removes digit separators for strconv.
func plain(digits string) string { return strings.ReplaceAll(digits, "_", "") }

const (
	wantTime        = "a time such as 1000h, in ms, s, min, h, d or y"
	wantProbability = "a probability from 0 to 1"
	maxDigits       = 400 // per number
)

// probability parses a probability p and returns p and 1 - p, each correctly rounded, so that 0.99999999999 keeps its
// eleven nines.
func probability(t token, negative bool) (p, rest float64, ok bool) {
	digits := plain(t.digits)
	percent := strings.HasSuffix(t.unit, "%")
	if rest := strings.TrimSuffix(t.unit, "%"); blanks(rest) != len(rest) || len(digits) > maxDigits {
		return 0, 0, false
	}
	near, err := strconv.ParseFloat(digits, 64)
	if err != nil || negative && near != 0 || near > 100 {
		return 0, 0, false
	}
	if near < 1e-300 {
		return near, 1, true
	}
	shift := 0
	if percent {
		shift = 2
	}
	x, y, ok := withComplement(digits, shift)
	p, _ = strconv.ParseFloat(x, 64)
	rest, _ = strconv.ParseFloat(y, 64)
	return p, rest, ok
}

// withComplement divides a decimal number by 10^shift and returns the result and 1 minus the result, both as exact
// decimals. ok is false if the result is above 1.
func withComplement(number string, shift int) (x, rest string, ok bool) {
	figure, exponent, _ := strings.Cut(strings.ToLower(number), "e")
	power, _ := strconv.Atoi(exponent) // no exponent gives 0
	whole, part, _ := strings.Cut(figure, ".")
	digits := strings.TrimLeft(whole+part, "0")
	zeros := len(part) + shift - power - len(digits) // zeros between the point and the digits
	switch digits = strings.TrimRight(digits, "0"); {
	case digits == "":
		return "0", "1", true
	case zeros < 0:
		return "1", "0", zeros == -1 && digits == "1"
	}
	digits = strings.Repeat("0", zeros) + digits
	nines := []byte(digits)
	for i, d := range nines {
		nines[i] = '9' - d + '0'
	}
	nines[len(nines)-1]++
	return "0." + digits, "0." + string(nines), true
}

// duration parses a time in hours, even one too long for a time.Duration. A year has 365 days.
func duration(t token) (float64, bool) {
	sum := 0.
	for s := t.text; s != ""; s = s[blanks(s):] {
		n := numeral(s)
		x, err := strconv.ParseFloat(plain(s[:n]), 64)
		if x == 0 && t.unit == "" {
			return 0, err == nil
		}
		s = s[n:]
		s = s[blanks(s):]
		n = word(s)
		per, known := unitOf(s[:n])
		v := float64(x * per)
		if !known || err != nil || v > 0 != (x > 0) {
			return 0, false
		}
		sum += v
		s = s[n:]
	}
	return sum, sum <= math.MaxFloat64/4
}

// count parses an integer.
func count(t token) (int, bool) {
	if t.kind != numberToken || t.text != t.digits {
		return 0, false
	}
	x, err := strconv.ParseFloat(plain(t.digits), 64)
	return int(x), err == nil && x == math.Trunc(x) && x <= 1<<31-1
}

// formatAvailability formats an unavailability as an availability that parses back to the same number. It returns false
// if that takes too many digits.
func formatAvailability(q float64) (string, bool) {
	if q != 0 && !(q >= 1e-15 && q <= 1) {
		return "", false
	}
	_, text, _ := withComplement(strconv.FormatFloat(math.Abs(q), 'g', -1, 64), 0)
	return text, len(text) <= len("0.")+17
}

// formatHours formats a time so that it parses back to the same number.
func formatHours(h float64) string { return fmt.Sprintf("%vh", h) }

// ParseHours parses a positive time such as 720h, 30 days, 1h30m or 1y, and returns it in hours.
func ParseHours(text string) (float64, error) {
	list := tokens(strings.TrimSpace(text))
	if len(list) == 2 && list[0].kind == numberToken {
		if h, ok := duration(list[0]); ok && h > 0 {
			return h, nil
		}
	}
	return 0, fmt.Errorf("reliability: time is %q, want more than 0, in ms, s, min, h, d or y, such as 720h", short(text))
}

// ParseUnavailability parses an availability such as 99.9% or 0.999, and returns the unavailability at full precision.
func ParseUnavailability(text string) (float64, error) {
	list := tokens(strings.TrimSpace(text))
	if len(list) == 2 && list[0].kind == numberToken {
		if _, q, ok := probability(list[0], false); ok {
			return q, nil
		}
	}
	return 0, fmt.Errorf("reliability: availability is %q, want %s, such as 99.9%%", short(text), wantProbability)
}

// wantProbabilityFor offers a percent sign for a number that is no probability, if that would make it one.
func wantProbabilityFor(t token, negative bool) string {
	if number, err := strconv.ParseFloat(t.text, 64); err == nil && !negative && 1 < number && number <= 100 {
		return wantProbability + ", or a percentage such as " + t.text + "%"
	}
	return wantProbability
}
