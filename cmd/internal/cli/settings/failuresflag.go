package settings

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"lightcone/internal/text/prose"
)

// failuresItem matches one item of --failures, such as server=1h/90d or server.mtbf=90d.
var failuresItem = regexp.MustCompile(`^\s*(\w+)(?:\.(\w+))?\s*[=:]\s*(\w[\w.µ/ ]*)$`)

// setsFailures returns the override for a value of --failures. The scenario validates the names and the times.
func setsFailures(value string) (string, error) {
	if isYAML(value) {
		return "failures=" + value, nil
	}
	var entries, levels []string
	means := map[string][]string{}
	for item := range strings.SplitSeq(value, ",") {
		parts := failuresItem.FindStringSubmatch(item)
		if strings.HasSuffix(item, "%") {
			return "", errors.New("two times, since a percentage does not tell how often a server fails; " +
				"--failures server=1h/1000h is down for an hour in a thousand, or 99.9% available")
		}
		if parts == nil {
			return "", errors.New("for each of server, zone and site, how long a failure lasts and how often it comes, as in --failures server=1h/90d,site=8h/5y")
		}
		level, mean, times := parts[1], parts[2], strings.TrimSpace(parts[3])
		if mean == "" {
			entries = append(entries, level+": "+times)
			continue
		}
		if !slices.Contains(levels, level) {
			levels = append(levels, level)
		}
		means[level] = append(means[level], mean+": "+times)
	}
	entries = append(entries, prose.Strings(levels, func(level string) string { return level + ": " + flowMapping(means[level]) })...)
	return "failures=" + flowMapping(entries), nil
}
