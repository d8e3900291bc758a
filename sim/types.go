package sim

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Time is true simulated time, in nanoseconds since the start of the run. Observers, checkers and models can see it;
// processes cannot.
type Time int64

// Local is a reading of one node's own clock, in nanoseconds. It is the only kind of time that a process sees. A clock
// that runs behind reads less than zero at the start of a run, so the zero Local can be in the future. Do not use it to
// mean "no deadline": keep a separate flag next to a lease's expiry time, for example.
type Local int64

// Never is later than every event.
const Never Time = 1<<63 - 1

func (t Time) String() string  { return time.Duration(t).String() }
func (t Local) String() string { return time.Duration(t).String() }

// Add returns t + d, saturating at Never.
func (t Time) Add(d time.Duration) Time {
	if s := t + Time(d); d < 0 || s >= t {
		return s
	}
	return Never
}

// Sub returns t - u.
func (t Time) Sub(u Time) time.Duration { return time.Duration(t - u) }

// Sub returns t - u.
func (t Local) Sub(u Local) time.Duration { return time.Duration(t - u) }

// NodeID identifies a node: 0, 1, ..., Config.Nodes-1.
type NodeID int32

// Nobody is the NodeID of an event that belongs to no particular node, such as a partition.
const Nobody NodeID = -1

func (id NodeID) String() string {
	if id == Nobody {
		return "nobody"
	}
	return "n" + strconv.Itoa(int(id))
}

// Message is an immutable value that nodes send to each other. After Send, neither the message nor anything that it
// points to may be modified. Strict mode (Config.Strict) detects such changes.
type Message any

// Words is a small message that is sent without being boxed in an interface, so that sending it does not allocate. See
// Env.SendWords and [WordReceiver].
type Words struct{ A, B, C uint64 }

// Process is the code of one node, written as a deterministic state machine. The world calls one handler at a time and
// runs it to completion. A handler interacts with the world only through its [Env], which it must not keep.
type Process interface {
	// Init starts the process. It is called at the start of the run, and on a new Process after every restart.
	// Env.Incarnation tells the two cases apart, and Env.Recall returns the state that survived.
	Init(env *Env)
	// Receive handles a message. It should panic on an unknown message type, which is always a bug.
	Receive(env *Env, from NodeID, m Message)
	// Timeout handles an expired timer. tag is the value that was passed to Env.After.
	Timeout(env *Env, tag any)
}

// Cloner is a process that can be copied. Fork, time travel and model checking require it. The clone must share no
// mutable state with the original.
type Cloner interface{ Clone() Process }

// Wrapper is a process that adds behavior to an inner process, such as clock synchronization, and delegates the rest.
// View.Process returns the inner process.
type Wrapper interface{ Inner() Process }

// Layered is a process that is built on a process of a library, such as a state machine on a raft.Server. It passes the lower
// layer the messages and timers that it does not know. Unlike with a [Wrapper], View.Process returns the upper layer.
//
// The properties of package consensus check the lower layer, and a failure summary leaves out its routine steps. No version can
// stand for both layers, so a property with OnChange is checked after every step of such a process.
type Layered interface {
	// LowerLayer returns the library's process, which the caller must not change. It is called only after Init.
	LowerLayer() Process
}

// Versioned is a process that tells properties when its state has changed (see Property.OnChange). Version must change
// whenever any state that a property checks has changed.
type Versioned interface{ Version() uint64 }

// Observable is a [Versioned] process that can say what its version stands for. The untimed model checker then checks a
// property with OnChange only once for all states that look the same to it, which can make a search several times faster.
type Observable interface {
	// Observed returns a plain value with everything that such a property may read.
	Observed() any
}

// StatusReporter is a process that reports its status: a one-word role ("leader") and a short text ("term 7").
// Diagrams label the node with its status, and faults can target a node by its role.
type StatusReporter interface{ Badge() (role, text string) }

// Badger is the former name of [StatusReporter].
//
// Deprecated: Use StatusReporter.
type Badger interface{ Badge() (role, text string) }

// WordReceiver is a process that receives [Words] unboxed. Other processes get them boxed, through Receive.
type WordReceiver interface {
	ReceiveWords(env *Env, from NodeID, w Words)
}

// Sizer is a message that reports its size in bytes, for networks with limited bandwidth. Other messages have size
// [DefaultSize].
type Sizer interface{ Size() int }

// DefaultSize is the size in bytes of a message that does not implement Sizer.
const DefaultSize = 100

// SizeOf returns the size of m in bytes.
func SizeOf(m Message) int {
	if s, ok := m.(Sizer); ok {
		return s.Size()
	}
	return DefaultSize
}

// MessageName identifies one message of a run: the K-th message, counting from 1, that From sent to To. The name is not
// affected by edits elsewhere in the run.
type MessageName struct {
	From, To NodeID
	K        uint64
}

func (m MessageName) String() string {
	return m.From.String() + "->" + m.To.String() + "#" + strconv.FormatUint(m.K, 10)
}

// ParseMessageName parses the format that String returns, such as n0->n1#3.
func ParseMessageName(s string) (MessageName, error) {
	ends, k, _ := strings.Cut(s, "#")
	from, to, _ := strings.Cut(ends, "->")
	f, err1 := strconv.ParseUint(strings.TrimPrefix(from, "n"), 10, 31)
	t, err2 := strconv.ParseUint(strings.TrimPrefix(to, "n"), 10, 31)
	n, err3 := strconv.ParseUint(k, 10, 64)
	if m := (MessageName{NodeID(f), NodeID(t), n}); err1 == nil && err2 == nil && err3 == nil && n > 0 && m.String() == s {
		return m, nil
	}
	return MessageName{}, fmt.Errorf("sim: message is %.60q, want a name such as n0->n1#3", s)
}
