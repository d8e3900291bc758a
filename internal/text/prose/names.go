package prose

import (
	"regexp"
	"strconv"
)

// The IDs of a node and of a client in a history, such as n0 and c3.
var (
	NodeID   = regexp.MustCompile(`\bn(0|[1-9][0-9]*)\b`)
	ClientID = regexp.MustCompile(`\bc[0-9]+\b`)
)

// ReplaceIDs replaces each match of ids in text, such as n0, with that node's name if it has one.
func ReplaceIDs(ids *regexp.Regexp, text string, names []string) string {
	return ids.ReplaceAllStringFunc(text, func(name string) string {
		if id, err := strconv.Atoi(name[1:]); err == nil && id < len(names) && names[id] != "" {
			return names[id]
		}
		return name
	})
}
