package timeline

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"

	"lightcone/internal/text/spell"
)

// phrase is the text of a value, split at its spaces and brackets, so that it can be shortened by whole fields. It is a word
// such as Seq:2, or a group such as Op:{Kind:put Key:"k"}. The text is parsed because a String method may have written it.
type phrase struct {
	head        string // the word, or what precedes the bracket of a group
	open, close string // the brackets; empty for a word, and for the whole text
	parts       []*phrase
	tail        string // follows the closing bracket, such as a comma
	isJoined    bool   // no space precedes it, as for the second group of votes[1]={n0}
	isPartial   bool   // some parts are left out
}

// omission stands for the parts that a group leaves out.
const omission = "..."

// parsePhrase returns a group without brackets, whose parts are the words and groups of a text.
func parsePhrase(text string) *phrase {
	whole := &phrase{}
	whole.parseParts(text, "")
	return whole
}

// parseParts reads the parts of a group up to a closing bracket, and returns the rest of the text.
func (p *phrase) parseParts(text, closing string) string {
	for {
		isJoined := len(p.parts) > 0 && !strings.HasPrefix(text, " ")
		text = strings.TrimLeft(text, " ")
		if text == "" {
			return ""
		}
		if closing != "" && strings.HasPrefix(text, closing) {
			p.close = closing
			return text[1:]
		}
		part := &phrase{isJoined: isJoined}
		p.parts = append(p.parts, part)
		part.head, text = cutWord(text, " {["+closing)
		for _, brackets := range []string{"{}", "[]"} {
			if part.open == "" && strings.HasPrefix(text, brackets[:1]) {
				part.open = brackets[:1]
				text = part.parseParts(text[1:], brackets[1:])
				part.tail, text = cutWord(text, " {["+closing)
			}
		}
	}
}

// cutWord splits a text before the first of some characters that is not within quotes.
func cutWord(text, ends string) (word, rest string) {
	i := 0
	for i < len(text) && strings.IndexByte(ends, text[i]) < 0 {
		if quoted, err := strconv.QuotedPrefix(text[i:]); err == nil && text[i] == '"' {
			i += len(quoted)
		} else {
			i++
		}
	}
	return text[:i], text[i:]
}

func (p *phrase) String() string { return p.head + p.open + p.inside() + p.close + p.tail }

// inside returns the text between the brackets.
func (p *phrase) inside() string {
	var b strings.Builder
	for _, part := range p.parts {
		if !part.isJoined {
			b.WriteString(" ")
		}
		b.WriteString(part.String())
	}
	if p.isPartial {
		b.WriteString(" " + omission)
	}
	return strings.TrimPrefix(b.String(), " ")
}

func (p *phrase) length() int { return utf8.RuneCountInString(p.String()) }

var fieldLabel = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^([\pL_][\pL\d_]*):`) })

// fieldName returns the name of the field that a phrase shows, or "".
func (p *phrase) fieldName() string {
	match := fieldLabel().FindStringSubmatch(p.head)
	if match == nil || match[0] == p.head && p.open == "" { // a colon before a space is punctuation
		return ""
	}
	return match[1]
}

// isStruct reports whether all parts of a phrase are fields.
func (p *phrase) isStruct() bool {
	return p.open == "{" && !slices.ContainsFunc(p.parts, func(part *phrase) bool { return part.fieldName() == "" })
}

// drop leaves out a part.
func (p *phrase) drop(part *phrase) {
	p.parts = slices.DeleteFunc(p.parts, func(other *phrase) bool { return other == part })
	p.isPartial = true
}

// dropEmptyFields leaves out the fields with a zero value. A library's one type for all messages has many.
func (p *phrase) dropEmptyFields() {
	for _, part := range p.parts {
		part.dropEmptyFields()
	}
	if p.isStruct() {
		p.parts = slices.DeleteFunc(p.parts, (*phrase).isEmptyField)
	}
}

func (p *phrase) isEmptyField() bool {
	value := strings.TrimPrefix(p.head, p.fieldName()+":")
	if p.open != "" { // a list of zeros is not empty: Slots:[0] names a slot
		return value == "" && len(p.parts) == 0
	}
	return slices.Contains([]string{"0", "false", "nil", "<nil>", `""`}, value)
}

// shortenLists keeps only the ends of each long list, which tell most about a log.
func (p *phrase) shortenLists() {
	const (
		maxGroups = 3  // in a row, such as the entries of a log
		maxWords  = 12 // of a list, such as the numbers of a vector
	)
	isEntry := func(part *phrase) bool { return part.open != "" && part.head == "" }
	first := slices.IndexFunc(p.parts, isEntry)
	end := first
	for end >= 0 && end < len(p.parts) && isEntry(p.parts[end]) {
		end++
	}
	switch {
	case end-first > maxGroups:
		p.keepEnds(first, end)
	case p.open == "[" && len(p.parts) > maxWords:
		p.keepEnds(0, len(p.parts))
	}
	for _, part := range p.parts {
		part.shortenLists()
	}
}

// keepEnds replaces the parts in a range by their number, except for the first and the last. Of a list that a trace has cut, it
// keeps only the first, since the number and the last are unknown.
func (p *phrase) keepEnds(first, end int) {
	if isCut(p.String()) && end >= len(p.parts)-1 { // the cut may have left a word of the next part
		p.parts = p.parts[:first+1]
		p.isPartial = true
		return
	}
	count := &phrase{head: fmt.Sprintf("(%d more)", end-first-2)}
	p.parts = slices.Replace(p.parts, first+1, end-1, count)
}

// fit leaves out parts until the phrase has at most some number of characters, or has no parts left. It begins within the
// nested groups, which hold the payload. The outer fields of a message, such as its term, are those that a protocol compares.
func (p *phrase) fit(room int) {
	for len(p.parts) > 0 {
		excess := p.length() - room
		if excess <= 0 {
			return
		}
		groups := slices.DeleteFunc(slices.Clone(p.parts), func(part *phrase) bool { return len(part.inside()) <= len(omission) })
		switch {
		case len(groups) > 0:
			group := longest(groups)
			group.fit(group.length() - excess)
		case p.isStruct():
			p.drop(longest(p.parts))
		case p.open == "[" && p.fieldName() != "": // the start of a vector would look like the whole
			p.dropLast(p.length())
		default: // words make sense only in their order
			p.dropLast(excess)
		}
	}
}

func longest(phrases []*phrase) *phrase {
	return slices.MaxFunc(phrases, func(a, b *phrase) int { return a.length() - b.length() })
}

// dropLast leaves out the last parts, which together have at least some number of characters.
func (p *phrase) dropLast(characters int) {
	for characters > 0 && len(p.parts) > 0 {
		last := len(p.parts) - 1
		characters -= p.parts[last].length() + len(" ")
		p.parts = p.parts[:last]
	}
	p.isPartial = true
}

// abridged returns a text on one line of at most some number of characters. It cuts a word only if no whole word fits.
func abridged(text string, room int) string {
	text = spell.Line(text, len(text))
	if utf8.RuneCountInString(text) <= room {
		return text
	}
	p := parsePhrase(text)
	p.dropEmptyFields()
	p.shortenLists()
	p.fit(room)
	if len(p.parts) == 0 {
		return spell.Line(text, room)
	}
	return p.String()
}
