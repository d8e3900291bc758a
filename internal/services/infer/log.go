package infer

import (
	"time"

	"lightcone/internal/services/spans"
)

// role says how the traces show a service.
type role uint8

const (
	traced   role = iota // by its own spans
	external             // only by its callers' client spans
	queue                // by producer and consumer spans
)

// operation is a type of request, as the spans name it.
type operation struct {
	role    role
	service spans.Text // for a role other than traced, the caller's service
	name    spans.Text
	peer    spans.Text
	flags   spans.Flags // Database or Broker
	entry   bool        // only requests from outside the system have this operation; see splitEntries
}

// request is the work that a service did for one call or one message.
type request struct {
	operation   int32 // index in log.operations
	instance    spans.Text
	from, to    int32 // its calls are log.calls[from:to]
	start       int64
	duration    time.Duration // unless the role is traced, as the caller saw it
	gap         time.Duration // how much longer the client span was; -1 without a pair of spans
	own         time.Duration // set when the endpoint is fitted
	weight      float32       // as in spans.Span
	rateLimited bool
	failed      bool
	refused     bool // its response blames the caller
	abandoned   bool // it failed because its caller timed out or canceled it
	queued      bool // it found all workers of its instance busy, so its duration includes a wait
	dropped     bool
}

// call is one attempt that a request made. Its times are on the caller's clock.
type call struct {
	start, end int64
	callee     int32 // index in log.requests
	failed     bool
	clientless bool // the times are those of the callee's span
	follows    bool // the caller is known not to wait
	awaited    bool // the call outlasts its request only because their start times are rounded
}

// tree is the range of requests that descend from one root span. The first is the root's.
type tree struct {
	from, to int32
	root     *spans.Span
	orphan   bool // the root's parent is missing
}

// log holds the requests and calls that the spans describe.
type log struct {
	operations []operation
	requests   []request
	calls      []call
	trees      []tree
	answered   map[[2]int32]int // how often the operation of a client span, as an external one, led to each traced operation
}

func (l *log) callsOf(r *request) []call     { return l.calls[r.from:r.to] }
func (l *log) operationOf(i int32) operation { return l.operations[l.requests[i].operation] }

func (r *request) end() int64 { return r.start + int64(r.duration) }
