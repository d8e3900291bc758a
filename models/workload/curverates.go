package workload

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"lightcone/internal/input/amount"
	"lightcone/internal/input/sheet"
)

// countWords name a number of requests, without saying in how much time.
var countWords = []string{"count", "requests", "reqs", "queries", "operations", "calls", "hits", "arrivals", "total", "increase", "n"}

// wordsOf splits a heading into lowercase words. A slash becomes the word "per", and numbers are words of their own.
func wordsOf(heading string) []string {
	var b strings.Builder
	var last rune
	for _, r := range strings.ReplaceAll(heading, "/", " per ") {
		if unicode.IsDigit(r) != unicode.IsDigit(last) || unicode.IsUpper(r) && unicode.IsLower(last) {
			b.WriteByte(' ')
		}
		b.WriteRune(unicode.ToLower(r))
		last = r
	}
	return strings.FieldsFunc(b.String(), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

func hasAny(words []string, some ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return slices.Contains(some, w) })
}

// namesLoad reports whether a heading names a rate or a count of requests, or is a Prometheus series or query.
func namesLoad(heading string) bool {
	words := wordsOf(heading)
	if strings.Contains(heading, "{") || strings.Contains(heading, "rate(") {
		return true
	}
	if hasAny(words, "error", "errors", "failed", "failure", "success", "retry", "cpu", "bytes", "latency") {
		return false
	}
	return perSecond(words) > 0 || hasAny(words, countWords...) || hasAny(words, "rate", "load", "throughput", "traffic", "ops")
}

// namesValue reports whether a heading is what exports call a series without a name.
func namesValue(heading string) bool {
	words := wordsOf(heading) // such as Value #A or _value
	return len(words) > 0 && words[0] == "value" && len(strings.Join(words[1:], "")) <= 1
}

// isRateColumn reports whether a column, given with its heading, could hold the rates of a load curve.
func isRateColumn(column []sheet.Cell) bool {
	return holdsRates(column) && (namesLoad(column[0].Text) || namesValue(column[0].Text))
}

// holdsRates reports whether some cell below a column's heading starts with a number.
func holdsRates(column []sheet.Cell) bool {
	return len(column) == 1 || slices.ContainsFunc(column[1:], func(c sheet.Cell) bool { return isNumber(c.Text) })
}

// perSecond returns the rate per second of the unit that the words name, such as 1/60 for rpm or "req per min", or 0.
func perSecond(words []string) float64 {
	for i, w := range words {
		switch w {
		case "rps", "qps", "tps", "iops", "reqps", "cps":
			return 1
		case "krps", "kqps", "ktps":
			return 1000
		case "rpm", "qpm", "tpm", "opm", "cpm", "reqpm":
			return 1.0 / 60
		case "rph", "qph", "tph":
			return 1.0 / 3600
		}
		if rest := words[i+1:]; w == "per" && len(rest) > 0 {
			n, err := strconv.Atoi(rest[0])
			hasNumber := err == nil && len(rest) > 1
			if hasNumber {
				rest = rest[1:]
			}
			if _, unit, ok := amount.Unit(rest[0]); ok {
				period := float64(float64(max(n, 1)) * unit.Seconds())
				if hasNumber {
					period += furtherSeconds(rest[1:], unit)
				}
				return 1 / period
			}
		}
	}
	return 0
}

// furtherSeconds returns the rest of a period such as 1m30s, given the words that follow a part with the given unit.
func furtherSeconds(words []string, after time.Duration) float64 {
	if len(words) < 2 {
		return 0
	}
	n, err := strconv.Atoi(words[0])
	_, unit, isUnit := amount.Unit(words[1])
	isRemainder := err == nil && isUnit && n < int(after/unit) // as opposed to "per 1m, 5m average"
	if !isRemainder {
		return 0
	}
	return float64(float64(n)*unit.Seconds()) + furtherSeconds(words[2:], unit)
}

// missing lists the ways in which exports write that a sample is missing.
var missing = []string{"", "nan", "null", "none", "undefined", "na", "n/a", "#n/a", "-", "no data"}

// readRate returns the rate per second in a cell, such as 150 or "1.2K req/s". unit applies if the cell has none.
func readRate(t *sheet.Table, c sheet.Cell, unit float64) (rate float64, given bool, wrong *sheet.Problem) {
	if slices.Contains(missing, strings.ToLower(c.Text)) {
		return 0, false, nil
	}
	bad := func(want string) (float64, bool, *sheet.Problem) {
		return 0, false, c.Wrong(fmt.Sprintf("%.60q", c.Text), want)
	}
	const want = "a rate, such as 150 or 1.2K req/s"
	plain, wrong := t.Plain(c)
	if wrong != nil {
		return 0, false, wrong
	}
	number, factor, suffix := splitRate(plain)
	rate, err := strconv.ParseFloat(number, 64)
	if err != nil {
		return bad(want)
	}
	if suffix != "" {
		if unit = unitOfCell(suffix); unit == 0 {
			return bad(want)
		}
	}
	if unit == 0 {
		return 0, false, &sheet.Problem{Line: t.Header.Line, Column: 1, Got: "a count of requests without a period",
			Want: `a heading with the unit, such as rps, "requests per minute" or "requests per row"; export a counter with rate(...)`}
	}
	if rate = float64(float64(rate*factor) * unit); !(rate >= 0 && rate <= fastest) {
		return bad(fmt.Sprintf("a rate from 0 to %v per second", fastest))
	}
	return rate, true, nil
}

// splitRate splits a cell such as "1.2K req/s" into its number, its multiple and its unit.
func splitRate(text string) (number string, factor float64, unit string) {
	number = text[:len(text)-len(strings.TrimLeft(text, "0123456789.,+-eE"))]
	factor, unit = multiple(strings.TrimSpace(text[len(number):]))
	return number, factor, unit
}

// requestWords are what the unit of a cell may count, besides the countWords.
var requestWords = []string{"r", "req", "request", "q", "op", "ops", "c", "counts", "tx", "transactions", "msg", "msgs", "messages",
	"events", "io", "rd", "reads", "wr", "writes"}

// unitOfCell returns the rate per second of a unit such as rpm or req/s. It returns 0 for a unit that does not count
// requests, such as B/s.
func unitOfCell(unit string) float64 {
	words := wordsOf(unit)
	for _, w := range words {
		if w == "per" {
			break
		}
		if perSecond([]string{w}) == 0 && !slices.Contains(countWords, w) && !slices.Contains(requestWords, w) {
			return 0
		}
	}
	return perSecond(words)
}

// multiple splits off a prefix such as the K in "K req/s", and returns its value.
func multiple(suffix string) (factor float64, rest string) {
	for _, m := range []struct {
		prefix string
		factor float64
	}{{"K", 1e3}, {"k", 1e3}, {"Mil", 1e6}, {"M", 1e6}} {
		if rest, ok := strings.CutPrefix(suffix, m.prefix); ok {
			return m.factor, strings.TrimSpace(rest)
		}
	}
	return 1, suffix
}
