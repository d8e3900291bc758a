package timeline

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"lightcone/internal/text/prose"
)

var (
	quotedValue = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`"([^"]+)"`) })
	mapKey      = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\[([^"\]]+)\]`) })
)

// findSubjects gives each handler the subject of the failure that it is about, such as the instance on which two replicas
// disagree, or the value that a read has missed. The steps for all instances look alike, and only those for that one explain
// the failure.
func (r *Run) findSubjects(all []*handler) {
	for _, subject := range r.subjects(all) {
		word := regexp.MustCompile(`(^|[^\w.])` + regexp.QuoteMeta(subject) + `($|[^\w.])`)
		names := func(text string) bool { return strings.Contains(text, subject) && word.MatchString(text) }
		for _, h := range all {
			changesEntry := slices.ContainsFunc(h.changes, func(c change) bool { return names(c.path) })
			if h.subject == "" && (changesEntry || names(h.Value.Text)) {
				h.subject = subject
			}
		}
	}
}

// subjects returns the values that the failure's message quotes, and the keys of maps that it names.
func (r *Run) subjects(all []*handler) (subjects []string) {
	for _, match := range quotedValue().FindAllStringSubmatch(r.Failure, -1) {
		subjects = append(subjects, match[1])
	}
	var keys []string
	for _, h := range all {
		for _, c := range h.changes {
			for _, match := range mapKey().FindAllStringSubmatch(c.path, -1) {
				keys = append(keys, match[1])
			}
		}
	}
	for _, key := range distinct(keys) {
		if mentions(r.Failure, key) {
			subjects = append(subjects, key)
		}
	}
	// A number or a node occurs in too many messages, and with too many meanings.
	return slices.DeleteFunc(subjects, func(subject string) bool {
		return !strings.ContainsFunc(subject, unicode.IsLetter) || prose.NodeID.FindString(subject) == subject
	})
}
