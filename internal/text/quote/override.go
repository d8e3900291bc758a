package quote

import (
	"regexp"
	"strings"
)

// doubleQuoted matches a string in a YAML list or mapping that means the same in single quotes.
var doubleQuoted = regexp.MustCompile(`([\[{]|[,:] )"([^"]*)"`)

// SingleQuoted rewrites an argument of --set, such as faults=[{service: "db"}], with YAML's single quotes. No quoting
// lets a double quote through every shell. An override whose meaning might change is left as it is.
func SingleQuoted(override string) string {
	path, value, _ := strings.Cut(override, "=")
	isCollection := strings.HasPrefix(value, "[") || strings.HasPrefix(value, "{")
	if !isCollection || strings.ContainsAny(value, `'\`) {
		return override
	}
	rewritten := path + "=" + doubleQuoted.ReplaceAllString(value, "$1'$2'")
	if strings.Contains(rewritten, `"`) {
		return override
	}
	return rewritten
}
