package sim

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
)

// Message is an immutable value that nodes send to each other. After Send, neither the message nor anything that it
// points to may be modified. Strict mode (Config.Strict) detects such changes.
type Message any

// Words is a small message that is sent without being boxed in an interface, so that sending it does not allocate. See
// Env.SendWords and [WordReceiver].
type Words struct{ A, B, C uint64 }

// Sizer is a message that reports its size in bytes, for networks with limited bandwidth. Other messages have 100
// bytes.
type Sizer interface{ Size() int }

// defaultSize is the size in bytes of a message that does not implement Sizer.
const defaultSize = 100

// SizeOf returns the size of m in bytes.
func SizeOf(m Message) int {
	if s, ok := m.(Sizer); ok {
		return s.Size()
	}
	return defaultSize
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
	m := MessageName{NodeID(f), NodeID(t), n}
	parsed := err1 == nil && err2 == nil && err3 == nil
	if parsed && n > 0 && m.String() == s { // printing again rejects other spellings, such as 0->1#03
		return m, nil
	}
	return MessageName{}, fmt.Errorf("sim: message is %.60q, want a name such as n0->n1#3", s)
}

// Typed is a message that names its own type. Implement it if one Go type carries several kinds of messages, so that a
// [Hold] or a [Block] can tell them apart.
type Typed interface{ MessageType() string }

// MessageType returns the name of a message's type without its package, such as "Prepare". A pointer has the name of the
// type that it points to, and a [Typed] message chooses its name.
func MessageType(m Message) string {
	if typed, ok := m.(Typed); ok {
		return typed.MessageType()
	}
	t := reflect.TypeOf(m)
	if t == nil {
		return ""
	}
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if name := t.Name(); name != "" {
		return name
	}
	return t.String()
}
