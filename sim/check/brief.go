package check

import (
	"fmt"
	"regexp"
	"strconv"
)

// In Report.Detail, a value longer than longValue bytes is abbreviated to tip bytes from each end. A Witness keeps
// values in full.
const (
	longValue = 72
	tip       = 24
)

// quoted matches a string as %q formats it.
var quoted = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

// brief shortens the long values in a sentence.
func brief(sentence string) string {
	return quoted.ReplaceAllStringFunc(sentence, func(q string) string {
		value, err := strconv.Unquote(q)
		if err != nil || len(value) <= longValue {
			return q
		}
		return fmt.Sprintf("%q...%q (%d bytes)", value[:tip], value[len(value)-tip:], len(value))
	})
}
