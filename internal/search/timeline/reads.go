package timeline

import (
	"fmt"
	"reflect"
	"strings"

	"lightcone/internal/search"
	"lightcone/internal/search/typenames"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// clientNote holds the fields of a note of a client of package kv. A trace has only the text of each note.
type clientNote struct {
	number     uint64 // the client's ID for the operation
	isResponse bool
	key        string // of a request
	isGet      bool   // of a request
	isEmpty    bool   // of a response: the operation has succeeded, and has no result
}

// clientNoteOf reads a kv.Invoked or a kv.Returned. It uses reflection, since this package must import neither a protocol nor
// sim/check, which is outside the standard library. The kinds and the outcomes have the names that history files use.
func clientNoteOf(value any) (note clientNote, ok bool) {
	v := reflect.ValueOf(value)
	if !v.IsValid() || v.Type().PkgPath() != typenames.KV {
		return note, false
	}
	switch v.Type().String() {
	case typenames.Invoked:
		op := v.FieldByName("Op")
		note.key = op.FieldByName("Key").String()
		note.isGet = fmt.Sprint(op.FieldByName("Kind")) == "get"
	case typenames.Returned:
		note.isResponse = true
		note.isEmpty = fmt.Sprint(v.FieldByName("Outcome")) == "ok" && v.FieldByName("Result").IsZero()
	default:
		return note, false
	}
	note.number = v.FieldByName("ID").Uint()
	return note, true
}

// request is the note of a client's request.
type request struct {
	*trace.Event
	key        string
	isNotFound bool // a response does not know its operation, so its text is the same for a write and for a read that has found nothing
}

// reads pairs the responses of clients with their requests.
type reads map[operation]*trace.Event

// operation identifies a client's request.
type operation struct {
	client sim.NodeID
	number uint64
}

// requestOf returns the request that an event responds to, or nil. It must see all events of a run, in order.
func (pending reads) requestOf(e *trace.Event, w *Watcher) *request {
	note, ok := w.clientNotes[e.ID]
	if !ok {
		return nil
	}
	op := operation{e.Node, note.number}
	if !note.isResponse {
		pending[op] = e
		return nil
	}
	start := pending[op]
	if start == nil {
		return nil
	}
	requested := w.clientNotes[start.ID]
	return &request{Event: start, key: requested.key, isNotFound: requested.isGet && note.isEmpty}
}

// responseText describes a whole operation, so that its request needs no line.
func responseText(r *request, response *trace.Event) string {
	result := afterNumber(response.Value.Text)
	if r.isNotFound {
		result += ", not found"
	}
	return fmt.Sprintf("%s, begun at %v, %s", afterNumber(r.Value.Text), search.Briefly(r.Time), result)
}

// afterNumber returns what follows the operation's number in the text of a note, such as "asks #2 put x 1".
func afterNumber(text string) string {
	_, numbered, _ := strings.Cut(text, "#")
	_, rest, _ := strings.Cut(numbered, " ")
	return rest
}
