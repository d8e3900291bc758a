package stress

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"lightcone/internal/draw/runreport"
	"lightcone/internal/input/document"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/spell"
)

// oneLine makes a user's name safe to print on a terminal.
func oneLine(name string) string { return spell.Line(name, math.MaxInt) }

// digits formats a number with at most n significant digits.
func digits(x float64, n int) string {
	return strconv.FormatFloat(document.Rounded(x, n), 'f', -1, 64)
}

// barePercent formats a share as a percentage without the sign. Only exactly 0 and 1 are shown as 0 and 100.
func barePercent(share float64) string {
	switch p := 100 * share; {
	case p == 0 || p == 100:
		return digits(p, 3)
	case p < 0.995:
		return fmt.Sprintf("%.2f", max(p, 0.01))
	case p >= 99.95:
		return fmt.Sprintf("%.2f", min(p, 99.99))
	default:
		return fmt.Sprintf("%.1f", p)
	}
}

func seconds(s float64) string { return runreport.Brief(time.Duration(s * 1e9)) }

// maxListed limits the items that a sentence lists.
const maxListed = 5

// list joins items with commas, and counts those beyond maxListed.
func list(items []string) string { return joined(items, ", ") }

func joined(items []string, separator string) string {
	if more := len(items) - maxListed; more > 1 {
		return strings.Join(items[:maxListed], separator) + fmt.Sprintf("%sand %d more", separator, more)
	}
	return strings.Join(items, separator)
}

// and joins names as in "a, b and c", and counts those beyond maxListed.
func and(names []string) string {
	if len(names) > maxListed+1 {
		return list(names)
	}
	return prose.And(names)
}

// provided puts a condition, which may be empty, before a clause.
func provided(condition, clause string) string {
	if condition == "" {
		return clause
	}
	return condition + ", " + clause
}

// capitalized starts a sentence. Its first word must not be a user's name.
func capitalized(text string) string { return strings.ToUpper(text[:1]) + text[1:] }
