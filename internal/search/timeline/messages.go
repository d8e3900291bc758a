package timeline

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"lightcone/internal/text/spell"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// The lengths of a message's text, in characters.
const (
	shortMessage = 68  // leaves room for a step's changes on the same line
	lineMessage  = 100 // fills the first line of a step
	longMessage  = 160 // for a message whose handler needs more of its fields
)

// message names a message by its content and its link.
func (r *Run) message(e *trace.Event) string {
	return fmt.Sprintf("%s from %v to %v", r.content(e), e.From, e.To)
}

// content returns a short text for a message.
func (r *Run) content(e *trace.Event) string {
	text, _ := r.opened(e)
	return abridged(text, shortMessage)
}

// opened returns the whole text of a message. For an envelope, that is the type and the text of its body, and path leads to
// the body.
func (r *Run) opened(e *trace.Event) (text string, path []string) {
	text = r.contentToTheEnd(e)
	field := r.Watcher.bodies[e.Name()]
	if field == "" {
		return text, nil
	}
	fields := parsePhrase(text).parts[0].parts
	i := slices.IndexFunc(fields, func(p *phrase) bool { return p.fieldName() == field })
	if i < 0 { // the text of a large struct lacks its zero fields
		return r.typeOf(e), nil
	}
	// A String method may have written several words, which end at the next field.
	body := &phrase{parts: fields[i:]}
	if next := slices.IndexFunc(fields[i+1:], func(p *phrase) bool { return p.fieldName() != "" }); next >= 0 {
		body.parts = body.parts[:next+1]
	}
	text = strings.TrimPrefix(body.String(), field+":")
	switch name := r.typeOf(e); {
	case text == "{}":
		text = name
	case strings.HasPrefix(text, "{"):
		text = name + text
	case !strings.HasPrefix(text, name):
		text = name + "{" + text + "}"
	}
	return text, []string{field}
}

// bodyField returns the name of the field whose type gives an envelope its name, or "" if the message is no envelope. A
// message with a String method has chosen its own text.
func bodyField(m sim.Typed) string {
	v := reflect.Indirect(reflect.ValueOf(m))
	if _, hasText := m.(fmt.Stringer); hasText || v.Kind() != reflect.Struct {
		return ""
	}
	for i := range v.NumField() {
		if v.Field(i).Kind() != reflect.Interface {
			continue
		}
		body := reflect.Indirect(v.Field(i).Elem())
		if body.IsValid() && body.Type().Name() != "" && strings.HasSuffix(m.MessageType(), body.Type().Name()) {
			return v.Type().Field(i).Name
		}
	}
	return ""
}

// received returns the text of a handler's message. A long message loses the fields that the handler does not need, but only
// until it fits on a line: the bug may be that the handler ignores a field.
func (r *Run) received(h *handler) string {
	if h.messageText != "" {
		return h.messageText
	}
	text, path := r.opened(h.Event)
	text = spell.Line(text, len(text))
	if utf8.RuneCountInString(text) > shortMessage {
		whole := parsePhrase(text)
		whole.dropEmptyFields()
		whole.shortenLists()
		for _, f := range r.unreadFields(h, whole.parts[0], path) {
			if whole.length() > lineMessage {
				f.owner.drop(f.phrase)
			}
		}
		text = whole.String()
	}
	h.messageText = abridged(text, longMessage)
	return h.messageText
}

// messageField is a field in the text of a message.
type messageField struct {
	*phrase
	owner *phrase
	depth int
}

// unreadFields returns the fields of a message without which its handler does the same, the innermost first. path leads to
// the struct that the text shows. It returns nil if the handler cannot be repeated.
func (r *Run) unreadFields(h *handler, text *phrase, path []string) (unread []messageField) {
	if !r.hasSlice || h.cue == nil || h.cue.process == nil || !text.isStruct() {
		return nil
	}
	plain := r.repeatWith(h, h.cue.input)
	var visit func(owner *phrase, path []string)
	visit = func(owner *phrase, path []string) {
		for _, part := range owner.parts {
			inner := append(slices.Clip(path), part.fieldName())
			altered, found := withoutField(reflect.ValueOf(h.cue.input), inner)
			if !found {
				continue
			}
			if plain.process != nil && reflect.DeepEqual(r.repeatWith(h, altered.Interface()), plain) {
				unread = append(unread, messageField{part, owner, len(inner)})
			}
			if part.isStruct() {
				visit(part, inner)
			}
		}
	}
	visit(text, path)
	slices.SortStableFunc(unread, func(a, b messageField) int {
		return cmp.Or(cmp.Compare(b.depth, a.depth), cmp.Compare(b.length(), a.length()))
	})
	return unread
}

// repeatWith repeats a handler in its true state, with any message. The result has no process if the call does not return.
func (r *Run) repeatWith(h *handler, m sim.Message) repetition {
	p := r.Watcher.cues.copy(h.cue.process)
	var handled sim.Handled
	if !r.calls.make(func() { handled = h.cue.repeat(p, h.cue.disk, m) }) {
		return repetition{}
	}
	return repetition{process: p, effects: handled.Effects, panicked: handled.Err != nil}
}

// withoutField returns a copy of a value in which the field at a path is zero. It reports whether there is such a field.
func withoutField(v reflect.Value, path []string) (altered reflect.Value, found bool) {
	if len(path) == 0 {
		return reflect.Zero(v.Type()), true
	}
	switch v.Kind() {
	case reflect.Interface:
		return withoutField(v.Elem(), path)
	case reflect.Pointer:
		if altered, found = withoutField(v.Elem(), path); found {
			return addressable(altered).Addr(), true
		}
	case reflect.Struct:
		declared, exists := v.Type().FieldByName(path[0])
		if !exists || len(declared.Index) > 1 {
			break
		}
		copied := addressable(v)
		field := openField(copied, declared.Index[0])
		if altered, found = withoutField(field, path[1:]); found {
			field.Set(altered)
			return copied, true
		}
	}
	return reflect.Value{}, false
}
