package timeline

import (
	"slices"
	"strings"
	"unicode"

	"lightcone/internal/search"
	"lightcone/sim"
)

// markConflict marks the handler at which a safety failure shows, and those that it conflicts with.
func (r *Run) markConflict(all []*handler) {
	last := r.failing(all)
	last.marked = true
	failure := wordsOf(r.Failure)
	r.findQuotes(all, last)
	isNamed := false
	for _, h := range all {
		if h != last && r.pointsTo(h, failure) {
			h.conflictWith(last)
			isNamed = true
		}
	}
	if h := r.remembered(all); h != nil && h != last {
		h.conflictWith(last)
		h.remembered = true
		return
	}
	if isNamed || r.Panic != nil {
		return
	}
	if other := r.counterpart(all, last); other != nil {
		other.conflictWith(last)
		other.guessed = true
	}
}

// conflictWith marks a handler. The conflict is probably about the variables that both handlers change.
func (h *handler) conflictWith(last *handler) {
	h.marked = true
	for _, c := range h.changes {
		if slices.ContainsFunc(last.changes, func(other change) bool { return other.path == c.path }) {
			h.decisive = append(h.decisive, c.path)
			last.decisive = append(last.decisive, c.path)
		}
	}
}

// failing returns the handler at which the failure shows.
func (r *Run) failing(all []*handler) *handler {
	last := all[len(all)-1]
	involved := r.involved()
	if r.Panic != nil || involved == nil {
		return last
	}
	// A property may see a change only once its write is durable, and other handlers may have run by then.
	for _, h := range slices.Backward(all) {
		if h.Node == involved[len(involved)-1] && (h.changesState() || h == last && h.From != h.Node) {
			return h
		}
	}
	return last
}

// pointsTo reports whether a handler is in the counterexample, or the failure's words give its node and its time.
func (r *Run) pointsTo(h *handler, failure []string) bool {
	if slices.ContainsFunc(h.effects, func(s step) bool { return slices.Contains(r.Marked, s.ID) }) {
		return true
	}
	if !h.changesState() || h.Time == 0 || !slices.Contains(failure, h.Node.String()) {
		return false
	}
	// A client may finish an operation on another key within the precision of the failure's times.
	if slices.ContainsFunc(h.effects, func(s step) bool { return s.request != nil && !strings.Contains(r.Failure, s.request.key) }) {
		return false
	}
	return slices.Contains(failure, search.Briefly(h.Time).String()) || slices.Contains(failure, h.Time.String())
}

// findQuotes finds the first handler to set each value that the failure's message recalls, however long ago and however routine
// that was. A plain number counts only with the name of its variable, and only if the last handler does not account for it.
func (r *Run) findQuotes(all []*handler, last *handler) {
	own := wordsOf(strings.Join(last.said(), " "))
	recalled := without(wordsOf(r.Failure), own)
	var structs []string
	for _, rest := range strings.Split(r.Failure, "{")[1:] {
		fields, _, _ := strings.Cut(rest, "}")
		structs = append(structs, numbersOf(fields))
	}
	seen := map[string]bool{}
	for _, h := range all {
		for _, c := range h.changes {
			isQuoted := slices.Contains(recalled, c.value) && c.isNamedIn(recalled) && !slices.Contains(last.outcomes, c.field)
			if strings.HasPrefix(c.value, "{") && hasDigit(c.value) {
				isQuoted = slices.Contains(structs, numbersOf(c.value))
			}
			if isQuoted && !c.undoes && !seen[c.value] {
				seen[c.value] = true
				h.quoted = true
				h.decisive = append(h.decisive, c.path)
			}
		}
	}
}

// numbersOf returns the numbers of a text in order, so that {Term:2 Index:7} matches {2 7}.
func numbersOf(text string) string {
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsDigit(r) }), " ")
}

// counterpart returns the handler that seems to be the other half of a violation, or nil. Such a handler is quoted, or does
// what the last one does, as the election of the other leader.
func (r *Run) counterpart(all []*handler, last *handler) (best *handler) {
	if i := slices.IndexFunc(all, func(h *handler) bool { return h.quoted && h != last }); i >= 0 {
		return all[i]
	}
	recalled := without(wordsOf(r.Failure), last.words())
	others := slices.DeleteFunc(r.named(), func(id sim.NodeID) bool { return id == last.Node })
	bestScore := 0.5
	for _, h := range all {
		if h == last || h.Kind == sim.Init && h.Time == 0 || len(others) > 0 && !slices.Contains(others, h.Node) {
			continue
		}
		score := float64(len(common(h.outcomes, last.outcomes))) / float64(max(len(last.outcomes), 1))
		if score > 0 || len(others) > 0 {
			score += float64(len(common(h.words(), recalled)))
		}
		if score >= bestScore {
			best = h
			bestScore = score
		}
	}
	return best
}

func common(words, others []string) []string {
	return slices.DeleteFunc(slices.Clone(words), func(word string) bool { return !slices.Contains(others, word) })
}

func without(words, others []string) []string {
	return slices.DeleteFunc(slices.Clone(words), func(word string) bool { return slices.Contains(others, word) })
}

func (c change) isNamedIn(words []string) bool { return len(common(wordsOf(c.lastField()), words)) > 0 }

// words returns the words in a handler's notes, badge and new values.
func (h *handler) words() []string {
	var texts []string
	for _, s := range h.effects {
		if s.detail != write {
			texts = append(texts, s.Role, s.Text, s.Value.Text)
		}
	}
	for _, c := range h.changes {
		if !c.undoes {
			texts = append(texts, c.lastField(), c.value)
		}
	}
	return wordsOf(strings.Join(texts, " "))
}

// wordsOf returns the numbers of a text and the stems of its words, so that "committed" matches "commits".
func wordsOf(text string) (words []string) {
	const shortest, stem = 4, 5
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '.' }
	text = strings.ReplaceAll(strings.ToLower(text), "..", " ")
	for _, word := range strings.FieldsFunc(text, isSeparator) {
		word = strings.Trim(word, ".")
		if hasDigit(word) {
			words = append(words, word)
		} else if len(word) >= shortest {
			words = append(words, word[:min(len(word), stem)])
		}
	}
	return distinct(words)
}

func hasDigit(word string) bool { return strings.ContainsFunc(word, unicode.IsDigit) }
