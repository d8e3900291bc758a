package timeline

import (
	"fmt"
	"strings"

	"lightcone/internal/search"
	"lightcone/internal/search/typenames"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// reads pairs the notes of the clients of package kv. The note of a response does not know its operation, so it reads "#2 is
// ok" both for a write and for a read that has found nothing. A trace has only the text of each note.
type reads map[operation]*trace.Event

// operation is a client's request, with its number as the notes print it.
type operation struct {
	client sim.NodeID
	number string
}

// requestOf returns the note of the request that an event responds to, or nil. It must see all events of a run, in order.
func (pending reads) requestOf(e *trace.Event) *trace.Event {
	number, _, _ := strings.Cut(strings.TrimPrefix(e.Value.Text, "asks "), " ")
	switch e.Value.Type {
	case typenames.Invoked:
		pending[operation{e.Node, number}] = e
	case typenames.Returned:
		return pending[operation{e.Node, number}]
	}
	return nil
}

// keyOf returns the key in the note of a request, such as "asks #2 put x 1".
func keyOf(request *trace.Event) string {
	const position = 3
	if words := strings.Fields(request.Value.Text); len(words) > position {
		return words[position]
	}
	return ""
}

// responseText describes a whole operation, so that its request needs no line.
func responseText(request, response *trace.Event) string {
	_, asked, _ := strings.Cut(strings.TrimPrefix(request.Value.Text, "asks "), " ")
	_, result, _ := strings.Cut(response.Value.Text, " ")
	if strings.HasPrefix(asked, "get ") && result == "is ok" {
		result += ", not found"
	}
	return fmt.Sprintf("%s, begun at %v, %s", asked, search.Briefly(request.Time), result)
}
