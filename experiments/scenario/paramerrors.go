package scenario

import (
	"regexp"
	"strings"

	"lightcone/internal/input/document"
)

var (
	// goFieldError matches an error about a field of a Go struct, such as "raft: Config.Heartbeat is 1s, want ...".
	goFieldError = regexp.MustCompile(`^[a-z]+: [A-Z]\w*\.([A-Z].*)`)
	// goName matches an exported name, or a quoted value, which must stay as it is.
	goName    = regexp.MustCompile(`"(\\.|[^"])*"|\b[A-Z]\w*`)
	wordStart = regexp.MustCompile(`([a-z])([A-Z])`)
	// aboutValue matches the start of an error about the value of one key.
	aboutValue = regexp.MustCompile(`^(params\.[a-z-]+) is ([-\d"])`)
)

// keysOfFields holds the keys of the fields that have other names in a scenario.
var keysOfFields = map[string]string{"Servers": "nodes", "N": "replicas", "R": "read", "W": "write"}

// inScenarioTerms rewrites a line of a protocol's error with the scenario's keys in place of Go's names. The protocols
// validate their Go configuration, whose fields are named like the keys.
func inScenarioTerms(line string, params any) string {
	line = strings.TrimPrefix(line, "protocols: ")
	match := goFieldError.FindStringSubmatch(line)
	if match == nil {
		return line
	}
	keys := document.ParamsFormulaic(params)
	line = goName.ReplaceAllStringFunc(match[1], func(name string) string {
		if name[0] == '"' {
			return name
		}
		key, ok := keysOfFields[name]
		if !ok {
			key = strings.ToLower(wordStart.ReplaceAllString(name, "$1-$2"))
		}
		if _, isParam := keys[document.Identifier(key)]; isParam {
			return "params." + key
		}
		return key
	})
	return aboutValue.ReplaceAllString(strings.TrimPrefix(line, "nodes is "), "$1: $2")
}
