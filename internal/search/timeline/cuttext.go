package timeline

import (
	"fmt"
	"reflect"
	"strings"

	"lightcone/sim"
	"lightcone/sim/trace"
)

// isCut reports whether a trace has left out the end of a value's text.
func isCut(text string) bool { return strings.HasSuffix(text, "…") }

// contentToTheEnd is like wholeContent, but restores the last fields of a struct whose text the trace has cut.
func (r *Run) contentToTheEnd(e *trace.Event) string {
	text := wholeContent(e)
	if !isCut(text) {
		return text
	}
	const depth = 6 // also ends a cycle of pointers
	if fields := outline(reflect.ValueOf(r.Watcher.messages[e.ID]), depth); strings.HasPrefix(fields, "{") {
		name, _, _ := strings.Cut(text, "{")
		return name + fields
	}
	return text
}

// outline returns the text of a value without the parts that are too long for a trace, such as the middle of a list. It looks
// for those parts down to some depth.
func outline(v reflect.Value, depth int) string {
	if !v.IsValid() {
		return omission
	}
	if text, isWhole := nestedText(v.Interface()); isWhole {
		return text
	}
	if _, hasText := v.Interface().(fmt.Stringer); hasText || depth == 0 {
		return omission
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		return outline(v.Elem(), depth-1)
	case reflect.Struct:
		copied := addressable(v)
		var fields []string
		for i := range v.NumField() {
			fields = append(fields, v.Type().Field(i).Name+":"+outline(openField(copied, i), depth-1))
		}
		return "{" + strings.Join(fields, " ") + "}"
	case reflect.Slice, reflect.Array:
		return "[" + strings.Join(endsOf(v, depth-1), " ") + "]"
	}
	return omission
}

// endsOf outlines the first and the last element of a list that is not empty, and counts the others.
func endsOf(list reflect.Value, depth int) []string {
	parts := []string{outline(list.Index(0), depth)}
	if list.Len() > 2 {
		parts = append(parts, fmt.Sprintf("(%d more)", list.Len()-2))
	}
	if list.Len() > 1 {
		parts = append(parts, outline(list.Index(list.Len()-1), depth))
	}
	return parts
}

// nestedText returns the text that a trace gives a value within a message, and reports whether that text is complete.
func nestedText(value any) (text string, isWhole bool) {
	var recorder trace.Recorder
	recorder.Observe(&sim.Event{ID: 1, Kind: sim.Note, Value: []any{value}})
	text = recorder.Trace().Events[0].Value.Text
	return strings.TrimSuffix(strings.TrimPrefix(text, "["), "]"), !isCut(text)
}
