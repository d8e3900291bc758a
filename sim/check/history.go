package check

import (
	"fmt"

	"lightcone/sim"
)

// Kind is the type of an operation on a key.
type Kind uint8

// The kinds of operations.
const (
	Get            Kind = iota // returns the value
	Put                        // sets the value
	Append                     // appends to the value; a missing key counts as empty
	CompareAndSwap             // sets the value if it equals the expected one
	Delete                     // removes the key
)

var kindNames = [...]string{"get", "put", "append", "cas", "delete"}

func (k Kind) String() string {
	if int(k) < len(kindNames) {
		return kindNames[k]
	}
	return fmt.Sprintf("kind(%d)", uint8(k))
}

// Writes reports whether operations of this kind can change the value.
func (k Kind) Writes() bool { return k != Get }

// Op is an operation on a key-value store. It is comparable.
type Op struct {
	Kind   Kind
	Key    string
	Value  string // Put, Append, CompareAndSwap: the value to write
	Expect string // CompareAndSwap: the expected value; a missing key never matches
}

// Result is the result of an operation. It is comparable.
type Result struct {
	Value   string // Get: the value, or "" if the key is missing
	Found   bool   // Get, Delete: the key existed
	Swapped bool   // CompareAndSwap: the expected value matched
}

// Outcome is how a request ended, from the client's point of view.
type Outcome uint8

// The outcomes of a request. A request without a reply is Unknown, not Failed: it may have taken effect, or may still
// do so at any time after its invocation.
const (
	Unknown Outcome = iota // no conclusive reply; the operation stays open forever
	OK                     // it took effect exactly once and returned Result
	Failed                 // it has not taken effect and never will
)

var outcomeNames = [...]string{"unknown", "ok", "failed"}

func (o Outcome) String() string {
	if int(o) < len(outcomeNames) {
		return outcomeNames[o]
	}
	return fmt.Sprintf("outcome(%d)", uint8(o))
}

// Operation is one client request, with its outcome and its true times.
type Operation struct {
	ID      int // index in the history, from 0
	Client  int // a client has one request in flight at a time, unless it hedges or is open-loop
	Op      Op
	Outcome Outcome
	Result  Result   // valid if Outcome is OK
	Invoke  sim.Time // when the client sent the request
	Return  sim.Time // when the client learned the outcome; sim.Never if Unknown
}

// History lists the operations of a run, ordered by invocation time and then by ID.
type History []Operation

// LastWrite returns the time of the last invocation or response of a write, or -1 if there are no writes.
func (h History) LastWrite() sim.Time {
	last := sim.Time(-1)
	for i := range h {
		if w := &h[i]; w.Op.Kind.Writes() {
			last = max(last, w.Invoke)
			if w.Return != sim.Never {
				last = max(last, w.Return)
			}
		}
	}
	return last
}
