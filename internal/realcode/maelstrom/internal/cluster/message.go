package cluster

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"lightcone/sim/check/jepsen"
)

var serviceNames = []string{"lin-kv", "seq-kv", "lww-kv", "lin-tso"}

// Message is a message of Maelstrom's protocol.
type Message struct {
	Src, Dest string
	Body      string // a JSON object

	bounces int      // how many responses in a row led to this one, each responding to the one before
	cascade *cascade // nil unless a node sent it to a node
	hops    int      // its distance from the first message of its cascade
	stale   bool     // a service sent it, and its latest state would have given another response
}

// cascade is the set of messages between nodes that follow from one client request or timer, each written while its
// sender handled an earlier one.
type cascade struct {
	inFlight int
	repeats  map[uint64]int // by link and content; counted only while inFlight is high, since that takes time
}

// body is a decoded message body, with values as in package jepsen.
type body = map[string]any

// String returns a label for diagrams: the type, and the other keys except the message ids.
func (m *Message) String() string {
	const limit = 120
	b := m.decode()
	text := fmt.Sprint(b["type"])
	for _, key := range slices.Sorted(maps.Keys(b)) {
		if key != "type" && key != "msg_id" && key != "in_reply_to" {
			text += " " + key + "=" + jepsen.Text(b[key])
		}
	}
	for _, name := range []string{m.Src, m.Dest} {
		if slices.Contains(serviceNames, name) {
			text = name + ": " + text
		}
	}
	if m.stale {
		return cut(text, limit) + " (stale)"
	}
	return cut(text, limit)
}

// Line returns the message as a node reads it.
func (m *Message) Line(id int) []byte {
	return fmt.Appendf(nil, `{"id":%d,"src":"%s","dest":"%s","body":%s}`, id, m.Src, m.Dest, m.Body) // names are validated
}

func (m *Message) involvesClient() bool { return m.Src[0] == 'c' || m.Dest[0] == 'c' }

var responseType = regexp.MustCompile(`"type"\s*:\s*"([^"]*_ok|error)"`)

// bounced reports whether a node sent the response m back to another node, in response to its response.
func (m *Message) bounced(cause *Message) bool {
	return m.Dest == cause.Src && !m.involvesClient() && responseType.MatchString(cause.Body) && responseType.MatchString(m.Body)
}

func (m *Message) decode() body {
	d := json.NewDecoder(strings.NewReader(m.Body))
	d.UseNumber()
	var b body
	_ = d.Decode(&b) // validated by parse
	plain(b)
	return b
}

// plain replaces the json.Numbers in a value.
func plain(v any) any {
	switch v := v.(type) {
	case json.Number:
		if n, err := v.Int64(); err == nil {
			return n
		}
		f, err := v.Float64()
		if err != nil || !strings.ContainsAny(v.String(), ".eE") {
			return v // too large for an int64; rounding it could make two ids equal
		}
		if f == math.Trunc(f) && math.Abs(f) < 1<<53 {
			return int64(f)
		}
		return f
	case []any:
		for i := range v {
			v[i] = plain(v[i])
		}
	case map[string]any:
		for key := range v {
			v[key] = plain(v[key])
		}
	}
	return v
}

func cut(text string, most int) string {
	if len(text) <= most {
		return text
	}
	for !utf8.RuneStart(text[most]) {
		most--
	}
	return text[:most] + "…"
}

// quoted returns the start of a line, without the characters that would control a terminal.
func quoted(line []byte) string {
	return strings.Map(func(r rune) rune {
		if strconv.IsPrint(r) {
			return r
		}
		return utf8.RuneError
	}, cut(strings.ToValidUTF8(string(line[:min(len(line), 400)]), "\ufffd"), 200))
}

// The error codes that the services return.
const (
	notSupported       = 10
	keyDoesNotExist    = 20
	preconditionFailed = 22
)

// errorCodes lists Maelstrom's error codes. After a definite error, the operation has not taken effect and never will.
// Any other code is indefinite.
var errorCodes = map[int64]struct {
	name     string
	definite bool
}{
	0: {"timeout", false}, 1: {"node-not-found", true}, notSupported: {"not-supported", true}, 11: {"temporarily-unavailable", true},
	12: {"malformed-request", true}, 13: {"crash", false}, 14: {"abort", true}, keyDoesNotExist: {"key-does-not-exist", true},
	21: {"key-already-exists", true}, preconditionFailed: {"precondition-failed", true}, 30: {"txn-conflict", true},
}
