package search

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Peers holds the names of nodes that run the same code as another node. One bug can hit any of them.
type Peers []string

// Add adds the nodes of one program, unless [Mask] already makes their names equal, as it does db-0 and db-1.
func (p *Peers) Add(names []string) {
	if slices.ContainsFunc(names, func(name string) bool { return Mask(name) != Mask(names[0]) }) {
		*p = append(*p, names...)
	}
	slices.SortStableFunc(*p, func(a, b string) int { return len(b) - len(a) }) // east-b before b
}

// Mask replaces each of the names in a text by N.
func (p Peers) Mask(text string) string {
	for _, name := range p {
		for from := 0; ; {
			i := strings.Index(text[from:], name)
			if i < 0 {
				break
			}
			before := text[:from+i]
			after := text[from+i+len(name):]
			if isName(before, name, after) {
				text = before + "N" + after
			}
			from = len(before) + 1
		}
	}
	return text
}

// isName reports whether the text between two others is a whole word, and no article.
func isName(before, word, after string) bool {
	continuesWord := before != "" && wordLength(before[len(before)-1:]) > 0
	if continuesWord || wordLength(after) > 0 {
		return false
	}
	mayBeArticle := word == "a" && strings.HasPrefix(after, " ") && wordLength(after[1:]) > 0
	return !mayBeArticle || precedesName().MatchString(before) || followsName().MatchString(after)
}

// These tell "node a lags" and "cannot reach a after 3 tries" from "found a torn record".
var (
	precedesName = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`(?i)(\b(node|peer|server|host|replica|member|leader|follower|primary|backup) |[=/@-])$`)
	})
	followsName = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^( \w+ed($|[:,;])|( \w+ed)? (is|was|has|had|did|does|will|can|cannot|could|not|and|or|but|` +
			`as|at|after|because|before|by|for|from|in|on|since|to|with|within)\b)`)
	})
)
