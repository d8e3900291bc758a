package spans

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/internal/stats/fnv1a"
)

// Span is one timed operation of a trace, reduced to what a model of the system needs. It has no pointers, so that
// millions of spans cost the garbage collector nothing.
type Span struct {
	Trace      TraceID
	ID, Parent uint64 // Parent is 0 for a root span
	Start      int64  // Unix time in nanoseconds, on the clock of the span's host
	Duration   time.Duration

	Service  Text
	Instance Text    // the process, pod or host; 0 if unknown
	Name     Text    // the operation, with ids replaced by {id}
	Peer     Text    // the database, service or host that a client calls, or the queue of a producer or consumer
	Weight   float32 // how many spans this one stands for: 1 / the sampling probability; 0 if the span does not say
	Kind     Kind
	Flags    Flags
}

// End returns the time at which the span ended.
func (s *Span) End() int64 { return s.Start + int64(s.Duration) }

// Is reports whether the span has any of the flags.
func (s *Span) Is(f Flags) bool { return s.Flags&f != 0 }

// Kind is a span's role. The values are those of OTLP, except that an unspecified kind is Internal.
type Kind uint8

// The kinds of spans.
const (
	Internal Kind = iota + 1
	Server
	Client
	Producer
	Consumer
)

// Flags are a span's yes-or-no properties.
type Flags uint16

// The flags.
const (
	Failed      Flags = 1 << iota // the operation failed; HTTP 4xx or a gRPC status like it is not a failure
	Follows                       // the parent does not wait for the span (FOLLOWS_FROM)
	Untimed                       // the start or the duration is missing or negative, and Duration is 0
	Database                      // Peer is a database
	Broker                        // Peer is a messaging system, because the queue has no name
	Proxy                         // a proxy such as Envoy recorded the span
	NoKind                        // the span states no kind
	RateLimited                   // a rate limiter sampled the trace, so its sampling probability is unknown
	Linked                        // the span begins a request whose parent is known only from a link
	Refused                       // a server's response blames the caller: HTTP 4xx, or a gRPC status like it
)

// TraceID identifies a trace. The high half comes first.
type TraceID [2]uint64

// Compare orders trace ids as numbers.
func (t TraceID) Compare(u TraceID) int {
	if t[0] != u[0] {
		return cmp.Compare(t[0], u[0])
	}
	return cmp.Compare(t[1], u[1])
}

func (t TraceID) String() string { return fmt.Sprintf("%016x%016x", t[0], t[1]) }

// Ref identifies a span.
type Ref struct {
	Trace TraceID
	ID    uint64
}

// Link says that the span From was caused by the span To, which may be in another trace.
type Link struct{ From, To Ref }

// Text is a string's index in a Set. The empty string is 0.
type Text uint32

// Set holds the spans of one or more files. The zero value is an empty set.
type Set struct {
	Spans   []Span
	Links   []Link   // those of one span are in their original order
	Formats []string // in order of first appearance
	Files   int      // the number of files that had spans
	Skipped Skips

	texts        []string
	indexes      map[string]Text
	identities   map[identity]Text // the Texts that Identify replaces
	environments map[string]bool
	size         int64 // bytes read so far, after decompression
}

// Text returns the string with the given index.
func (s *Set) Text(t Text) string {
	if t == 0 {
		return ""
	}
	return s.texts[t-1]
}

// maxText is the length in bytes beyond which the rest of a string is replaced by a hash.
const maxText = 128

// Intern returns the index of a string, and adds the string if it is new.
func (s *Set) Intern(text string) Text {
	if text == "" {
		return 0
	}
	if len(text) > maxText {
		text = strings.ToValidUTF8(text[:maxText-16], "") + strconv.FormatUint(fnv1a.Sum(text), 16)
	}
	t, ok := s.indexes[text]
	if !ok {
		if s.indexes == nil {
			s.indexes = map[string]Text{}
		}
		text = strings.Clone(text) // text may be a small part of a long attribute
		s.texts = append(s.texts, text)
		t = Text(len(s.texts))
		s.indexes[text] = t
	}
	return t
}

func (s *Set) found(format string) {
	if !slices.Contains(s.Formats, format) {
		s.Formats = append(s.Formats, format)
	}
}

// Skip counts input that was left out or repaired for one reason.
type Skip struct {
	Count  int    `json:"count"`
	Unit   string `json:"unit"` // singular, such as span or file
	Reason string `json:"reason"`
}

// Skips lists reasons in order of first appearance.
type Skips []Skip

// Add adds n to the count of a reason.
func (list *Skips) Add(n int, unit, reason string) {
	for i := range *list {
		if s := &(*list)[i]; s.Unit == unit && s.Reason == reason {
			s.Count += n
			return
		}
	}
	if n > 0 {
		*list = append(*list, Skip{n, unit, reason})
	}
}

// traceID reads an id in hexadecimal, with or without leading zeros, or in base64. Any other text is hashed.
func traceID(text string) TraceID {
	text = strings.TrimPrefix(text, "0x")
	if text == "" {
		return TraceID{}
	}
	if cut := max(len(text)-16, 0); cut <= 16 {
		high, errHigh := strconv.ParseUint(cmp.Or(text[:cut], "0"), 16, 64)
		low, errLow := strconv.ParseUint(text[cut:], 16, 64)
		if errHigh == nil && errLow == nil {
			return TraceID{high, low}
		}
	}
	if b, err := base64.StdEncoding.DecodeString(text); err == nil && len(b) <= 16 {
		var full [16]byte
		copy(full[16-len(b):], b)
		return TraceID{binary.BigEndian.Uint64(full[:8]), binary.BigEndian.Uint64(full[8:])}
	}
	return TraceID{0, fnv1a.Sum(text)}
}

// spanID reads an id as traceID does. Some exports have span ids of more than 64 bits.
func spanID(text string) uint64 {
	id := traceID(text)
	return id[0]*0x9e3779b97f4a7c15 + id[1]
}
