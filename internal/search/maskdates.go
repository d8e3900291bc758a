package search

import (
	"regexp"
	"strings"
	"sync"
)

// The parts of a date whose numbers have been masked. Masking dates afterward also shortens the identities in old files.
const (
	monthNames = `(?:Jan(?:uary)?|Feb(?:ruary)?|Mar(?:ch)?|Apr(?:il)?|May|June?|July?|Aug(?:ust)?|Sep(?:t|tember)?|Oct(?:ober)?|` +
		`Nov(?:ember)?|Dec(?:ember)?)`
	dayNames = `(?:Mon(?:day)?|Tue(?:s|sday)?|Wed(?:nesday)?|Thu(?:rs|rsday)?|Fri(?:day)?|Sat(?:urday)?|Sun(?:day)?)`

	dayFirst   = `N[ /-]` + monthNames + `(?:,? N|[/-]N)?` // 2 January 2006, 02/Jan/2006
	monthFirst = monthNames + `\.? +N(?:, N)?`             // Jan 2, 2006
	numeric    = `N-N-N|N/N/N`
	date       = `(?:` + dayNames + `,? )?(?:` + dayFirst + `|` + monthFirst + `|` + numeric + `)`

	offset = `(?:[+-]N(?::N)?| \+?N(?::N)?)?` // a minus sign after a space has been masked with its number
	zone   = `(?: (?:UTC|GMT|[A-Z]{1,3}[SD]?T))?`
	year   = `(?: N)?`
	clock  = `(?::N){1,3}(?: ?[AP]M)?` + offset + zone + year + `(?: m=[+-]N)?` // it follows the hour
)

// datePattern matches a date with an optional time of day, or a time with seconds. In 2006-01-02T15:04, the hour has been masked
// together with the day.
var datePattern = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`\b(?:` + date + `(?:(?:,? N| at N)?` + clock + `)?|N:N` + clock + `|N(?::N)? [AP]M)\b`)
})

// maskDates replaces each date and time in a text whose numbers have been masked. The names of months and days, and the offset of
// the time zone, would otherwise give one failure several identities.
func maskDates(text string) string {
	for mayHaveDate(text) {
		masked := datePattern().ReplaceAllString(text, "N")
		if masked == text {
			break
		}
		text = masked
	}
	return text
}

// mayHaveDate is a quick test, since a program's log has many lines.
func mayHaveDate(text string) bool {
	for _, sign := range []string{"N:N:N", "N-N-N", "N/N/N", "N AM", "N PM"} {
		if strings.Contains(text, sign) {
			return true
		}
	}
	const months = "JanFebMarAprMayJunJulAugSepOctNovDec"
	for i := 0; i < len(months); i += 3 {
		if strings.Contains(text, months[i:i+3]) {
			return true
		}
	}
	return false
}
