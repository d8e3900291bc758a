package sim

import "time"

// Event is a record of one thing that happened in a run. Records are numbered 1, 2, ... in order, whether or not they
// are observed. An Event passed to an [Observer] is valid only during the call; copy the struct to keep it.
type Event struct {
	ID    uint64 // the record number; a BadgeSet repeats the number of the preceding record
	Time  Time   // true time
	Kind  Kind
	Node  NodeID // where it happened; Nobody for Drop, Held, Released, CutMade, CutHealed and Custom events without a node
	Local Local  // Node's monotonic clock reading; 0 for Nobody
	Wall  Local  // Node's wall clock reading; 0 for Nobody

	From, To NodeID // Send, Deliver, Drop, Held, Released: the sender and receiver; otherwise Nobody
	K        uint64 // Send, Deliver, Drop, Held, Released: the message's number on its link
	Copy     uint8  // Deliver, Drop: 0 for the original message; 1, 2, ... for its duplicates
	Cause    Cause  // Drop: why the copy was lost
	At       Time   // Drop: when the copy was lost (after Time if in transit); TimerSet: when the timer is due; otherwise Time

	// Link is the ID of the record that caused this one, or 0 if there is none. Deliver, Drop, Held and Released link to
	// their Send, Timeout and TimerStopped to their TimerSet, and Durable and WriteLost to their Persist.
	Link uint64

	Value any       // the message, timer tag, note or persisted value
	Text  string    // the key of a write, the name of a cut or hold, the status text of a BadgeSet, or the text of a Custom event
	Role  string    // BadgeSet: the role
	Cut   *Cut      // CutMade: the partition
	Step  Local     // WallStepped: the size of the step
	Fate  WriteFate // WriteLost: whether the write was lost or torn

	// On a node with a [Processor], a Deliver, Timeout, Send or [Charged] note ends a job. Worked is the time that the
	// processor spent on the job, and Waited is the rest of the time since the job arrived.
	Waited, Worked time.Duration

	// Impairment is set on a Custom event that starts or ends a lasting fault. It is immutable.
	Impairment *Impairment

	// Injected holds what [Event.Action] returns. It is a pointer so that == on events cannot panic, as it would on an
	// action with a slice.
	Injected *Action
}

// Action returns the action of a Custom event. It returns nil if the event has only a text, or is of another kind.
func (e *Event) Action() Action {
	if e.Injected == nil {
		return nil
	}
	return *e.Injected
}

// Name returns the name of the message in a Send, Deliver, Drop, Held or Released event.
func (e *Event) Name() MessageName { return MessageName{e.From, e.To, e.K} }

// Kind is the type of an [Event].
type Kind uint8

// The kinds of events. Init, Deliver and Timeout run a handler. The handler's effects (Send, Persist, TimerSet, Note
// and so on) follow as events on the same node.
const (
	Init         Kind = 1 + iota // a process started or restarted
	Deliver                      // a message arrived and was handled
	Timeout                      // a timer fired and was handled
	Send                         // a message left its sender, after any writes and work that it waited for
	Drop                         // a copy of a message was lost
	TimerSet                     // a timer was armed or re-armed
	TimerStopped                 // a timer was canceled
	Persist                      // a write was issued
	Durable                      // a write became durable
	WriteLost                    // a crash lost or tore a write in flight
	Note                         // the process logged a note
	BadgeSet                     // the process changed its role or status text (StatusReporter)
	Crashed                      // a node crashed and lost its volatile state
	Recovered                    // a node restarted; Init follows
	Paused                       // a node was suspended, keeping its state
	Resumed                      // a paused node resumed
	CutMade                      // a partition started
	CutHealed                    // a partition ended
	WallStepped                  // a wall clock was stepped
	Custom                       // an Action reported what it did (Control.Record and RecordAction)
	Held                         // a Hold caught a message
	Released                     // a held message entered the network

	lastKind = Released
)

var kindNames = [...]string{"", "init", "deliver", "timeout", "send", "drop", "timer-set", "timer-stopped", "persist", "durable",
	"write-lost", "note", "badge", "crash", "recover", "pause", "resume", "cut", "heal", "wall-step", "custom", "held", "released"}

func (k Kind) String() string {
	if k > 0 && int(k) < len(kindNames) {
		return kindNames[k]
	}
	return "kind?"
}

// Handler reports whether events of this kind run a handler of the process.
func (k Kind) Handler() bool { return k >= Init && k <= Timeout }

// message reports whether events of this kind are about one message.
func (k Kind) message() bool {
	return k == Send || k == Deliver || k == Drop || k == Held || k == Released
}

// Fault reports whether events of this kind are injected faults or losses. These are Drop, WriteLost, and Crashed and all
// kinds after it.
func (k Kind) Fault() bool { return k == Drop || k == WriteLost || k >= Crashed }

// ParseKind returns the kind with the given name.
func ParseKind(name string) (Kind, bool) {
	for i, s := range kindNames {
		// Kinds start at 1, and entry 0 has the empty name.
		if i > 0 && s == name {
			return Kind(i), true
		}
	}
	return 0, false
}

// ParseCause returns the cause with the given name.
func ParseCause(name string) (Cause, bool) {
	for i, s := range causeNames {
		if s == name {
			return Cause(i), true
		}
	}
	return 0, false
}

// Observer receives every event of a run in order, for example to build a trace, statistics or a diagram. It cannot
// change the run. The event is valid only until Observe returns, so an observer that keeps it must copy it.
type Observer interface{ Observe(*Event) }

// Chooser is an [Observer] that receives only the kinds of events that it wants. Wants is called once for each kind. If
// no observer wants BadgeSet events, they are not generated.
type Chooser interface{ Wants(Kind) bool }

// StepObserver is an [Observer] that also inspects the world after each step: a handler, a completed write or a fault.
// Events are reported in the middle of a step, while the state may be half updated. See [View.Touched].
type StepObserver interface{ Stepped(View) }

// ObserverFunc adapts a function to the [Observer] interface.
type ObserverFunc func(*Event)

// Observe calls f.
func (f ObserverFunc) Observe(e *Event) { f(e) }
