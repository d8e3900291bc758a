package fault

import (
	"fmt"
	"slices"

	"lightcone/sim"
)

// refuser is a message that a node sends to itself, and with which it may refuse an operator's request.
// raft.ChangeReply is one.
type refuser interface {
	// Refusal returns the reason if the value refuses a request for the operation, and otherwise "".
	Refusal(operation string) string
}

// scriptedRequest is an operator's request (sim.Ask) with a fixed time.
type scriptedRequest struct {
	at        sim.Time
	node      sim.NodeID // Nobody until a request to a role has found its node
	operation string
	planLine  string // empty for a recurring request

	askID   uint64 // the record of the Ask; 0 until it is made
	isSent  bool   // the process has turned the request into a message
	refusal string
}

// requestWatch follows scripted requests from the operator to their refusal.
type requestWatch struct {
	requests  []scriptedRequest
	delivered []int // indexes of requests, in the order of their delivery
}

// observe follows the requests through one event.
func (w *requestWatch) observe(e *sim.Event) {
	switch e.Kind {
	case sim.Custom:
		if ask, ok := e.Action().(sim.Ask); ok {
			w.onAsk(e, ask)
		}
	case sim.Send, sim.Deliver:
		if e.From == e.To {
			w.onOwnMessage(e)
		}
	}
}

func (w *requestWatch) onAsk(e *sim.Event, ask sim.Ask) {
	i := slices.IndexFunc(w.requests, func(r scriptedRequest) bool {
		isDue := r.node == ask.Node && r.at == e.Time || r.node == sim.Nobody && r.at <= e.Time // a role may be vacant for a while
		return r.askID == 0 && r.operation == ask.Operation && isDue
	})
	if i < 0 { // a recurring request, which is often refused; it is followed so that its refusal is not taken for another's
		i = len(w.requests)
		w.requests = append(w.requests, scriptedRequest{operation: ask.Operation})
	}
	w.requests[i].askID = e.ID
	w.requests[i].node = ask.Node
}

// onOwnMessage handles a node's message to itself. That of a request is the very next record after its Ask.
func (w *requestWatch) onOwnMessage(e *sim.Event) {
	for i := range w.requests {
		r := &w.requests[i]
		switch {
		case r.askID == 0:
		case e.Kind == sim.Send && e.ID == r.askID+1:
			r.isSent = true
			return
		case e.Kind == sim.Deliver && e.Link == r.askID+1:
			w.delivered = append(w.delivered, i)
			return
		}
	}
	if e.Kind == sim.Send {
		w.onAnswer(e)
	}
}

// onAnswer attributes a refusal to the latest request of its kind that the node has received and not refused. A process
// works on one at a time, and refuses any other at once.
func (w *requestWatch) onAnswer(e *sim.Event) {
	answer, ok := e.Value.(refuser)
	if !ok {
		return
	}
	for _, i := range slices.Backward(w.delivered) {
		r := &w.requests[i]
		if why := answer.Refusal(r.operation); r.node == e.Node && r.refusal == "" && why != "" {
			r.refusal = fmt.Sprintf("%v refused it, since %s", e.Node, why)
			return
		}
	}
}

// notes returns a warning for each request before end that was not carried out.
func (w *requestWatch) notes(end sim.Time) (notes []string) {
	for _, r := range w.requests {
		why := r.refusal
		awaitsRole := r.node == sim.Nobody // Hits.Notes reports that
		if !r.isSent && !awaitsRole && r.at < end {
			why = "the node was down, or its process refused the request"
		}
		if why != "" && r.planLine != "" {
			notes = append(notes, fmt.Sprintf("%q had no effect: %s", r.planLine, why))
		}
	}
	return notes
}
