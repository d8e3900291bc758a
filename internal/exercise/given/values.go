package given

import (
	"strings"
	"time"

	"lightcone/sim"
)

// The names of types in traces. sim/trace/viewer/textbook.js repeats StampedType and CutType.
const (
	MessageType = "given.Message"
	StampedType = "given.Stamped"
	CutType     = "given.Cut"

	// RecordedType is the note with a node's part of a snapshot. It is not in this package, because lightcone new copies
	// the snapshot into modules that cannot import it.
	RecordedType = "snapshot.recorded"
)

// Due is the tag of the timer for an event that a node initiates. Its value is the event's name.
type Due string

func (d Due) String() string { return string(d) }

// Message is a message of an Execution.
type Message struct {
	Receive string        // the name of its receive event
	Delay   time.Duration // its time in flight, or ByNetwork
	Stamp   any           // the stamp of its send
	Text    string        // the stamp as an exercise writes it
}

func (m Message) String() string { return m.Text }

// Stamped is the note that reports an event. A process emits it before the event's sends, so that the notes have the
// same happened-before order as the events.
type Stamped struct {
	Label string // the event's name, and after a space any input of the clock, as in "a (wall 5ms)"
	Stamp string // "" if it is hidden
}

func (s Stamped) String() string {
	if s.Stamp == "" {
		return s.Label
	}
	return s.Label + ": " + s.Stamp
}

// Name returns the name of the event.
func (s Stamped) Name() string {
	name, _, _ := strings.Cut(s.Label, " ")
	return name
}

// ParseStamped is the inverse of Stamped.String, for traces, which keep only the text of a note.
func ParseStamped(text string) Stamped {
	label, stamp, _ := strings.Cut(text, ": ")
	return Stamped{Label: label, Stamp: stamp}
}

// Receipt says what a node did when a multicast arrived. It follows the vector in Stamped.Stamp, so that diagrams show
// it and exams hide it.
type Receipt struct {
	Verb     string   // Delivers, Holds or Discards; "" if the event is not a receive
	Messages []string // each is named after its send event
}

// The verbs of a Receipt.
const (
	Delivers = "delivers"
	Holds    = "holds"
	Discards = "discards" // a duplicate
)

func (r Receipt) String() string {
	return strings.TrimSpace(r.Verb + " " + strings.Join(r.Messages, " "))
}

// SplitReceipt returns the parts of a stamp such as "[1 1 0] delivers a d".
func SplitReceipt(stamp string) (vector string, r Receipt) {
	end := strings.Index(stamp, "]") + 1
	if words := strings.Fields(stamp[end:]); len(words) > 0 {
		r = Receipt{Verb: words[0], Messages: words[1:]}
	}
	return stamp[:end], r
}

// Cut is the note that marks where the cut crosses a node's lane. It does not say whether the cut is consistent, so an
// exam can show it.
type Cut struct{}

func (Cut) String() string { return "cut" }

// Network delivers each Message after its given delay, and leaves all other messages to Inner.
type Network struct{ Inner sim.Network }

// Route implements sim.Network.
func (n Network) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	if m, ok := p.Message.(Message); ok && m.Delay != ByNetwork {
		return append(dst, sim.Copy{Delay: m.Delay})
	}
	return n.Inner.Route(dst, p, r)
}
