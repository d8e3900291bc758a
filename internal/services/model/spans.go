package services

import "lightcone/sim"

// Span is a span of a distributed trace, as OpenTelemetry defines it. Each attempt has a client or producer span at its
// caller, and each request has a server or consumer span from its arrival, so including its time in the queue. Message
// queues record no spans: a consumer's parent is the producer's span. The copies that a store sends to its
// replicas have no spans, and the spans of an instance that crashes are lost.
type Span struct {
	Trace, ID, Parent uint64 // never 0, except the Parent of a root span
	Kind              SpanKind
	Place             Place  // where the span was recorded; the Service of a user's attempt is TheUsers
	Peer              int    // index in System.Services of the callee or, for a consumer, of the queue; unset for a server
	Endpoint          string // the callee's endpoint, or empty
	From, To          sim.Time
	Outcome           Outcome
	Canceled          bool // the caller canceled the request; the Outcome is then Late
}

// SpanKind is the role of a Span.
type SpanKind string

// The kinds of spans.
const (
	ClientSpan   SpanKind = "client"
	ServerSpan   SpanKind = "server"
	ProducerSpan SpanKind = "producer"
	ConsumerSpan SpanKind = "consumer"
)

// newTrace returns a placeholder that serves as the parent of a new trace's root spans.
func (b *Books) newTrace() *Span {
	b.spans++
	return &Span{Trace: b.spans}
}

func (d *recorder) beginSpan(parent *Span, kind SpanKind, endpoint string) *Span {
	d.stats.spans++
	return &Span{Trace: parent.Trace, ID: d.stats.spans, Parent: parent.ID, Kind: kind, Place: d.place, Endpoint: endpoint, From: d.stats.now}
}

func (d *recorder) beginAttemptSpan(c *callState, a *attempt) {
	e, kind := c.edge, ClientSpan
	if e.topic {
		a.is.span = c.stamps.span
		return
	}
	if e.posts {
		kind = ProducerSpan
	}
	a.is.span = d.beginSpan(c.stamps.span, kind, e.Endpoint)
	a.is.span.Peer = e.to.index
}

func (d *recorder) beginTaskSpan(t *task) {
	a, parent := d.attemptOf(t), d.stats.newTrace()
	if a != nil && a.is.span != nil {
		parent = a.is.span
	}
	if d.of.Messages != nil {
		t.is.stamps.span = parent
		return
	}
	s := d.beginSpan(parent, ServerSpan, t.is.endpoint.name)
	if a != nil && a.is.edge.topic {
		s.Kind, s.Peer = ConsumerSpan, a.is.edge.from.index
	}
	t.is.stamps.span = s
}

func (d *recorder) endSpan(s *Span, how Outcome) {
	if d.of.Messages == nil { // a queue only passes its producers' spans on
		s.To, s.Outcome = d.stats.now, how
		if how == canceled {
			s.Outcome, s.Canceled = Late, true
		}
		d.stats.Spans(*s)
	}
}
