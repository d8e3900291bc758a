package spans

import "cmp"

// resourceSpans reads the spans of one resource in OTLP. The resource may come after its spans.
func (r *reader) resourceSpans() {
	var resource attributes
	first := len(r.set.Spans)
	r.object(func(key []byte) bool {
		switch string(key) {
		case "resource":
			r.member("attributes", func() { r.attributes(&resource) })
		case "scopeSpans", "scope_spans", "instrumentationLibrarySpans", "instrumentation_library_spans":
			r.array(func() { r.member("spans", func() { r.array(r.otlpSpan) }) })
		default:
			return false
		}
		return true
	})
	var located Span
	r.set.locate(&located, &resource)
	for i := first; i < len(r.set.Spans); i++ {
		s := &r.set.Spans[i]
		s.Service = cmp.Or(located.Service, s.Service)
		s.Instance = cmp.Or(s.Instance, located.Instance)
	}
}

func (r *reader) otlpSpan() {
	d := newDraft()
	d.format = "OTLP"
	r.object(func(key []byte) bool {
		switch string(key) {
		case "traceId", "trace_id", "traceID":
			d.Trace = traceID(r.text())
		case "spanId", "span_id", "spanID":
			d.ID = spanID(r.text())
		case "parentSpanId", "parent_span_id", "parentSpanID":
			d.Parent = spanID(r.text())
		case "traceState", "trace_state":
			d.set(slot{attrTraceState, 1}, r.text())
		case "name":
			d.name = r.text()
		case "kind":
			d.Kind = kindOf(r.text())
		case "startTimeUnixNano", "start_time_unix_nano":
			d.Start = r.time(1)
		case "endTimeUnixNano", "end_time_unix_nano":
			d.end = r.time(1)
		case "attributes":
			r.attributes(&d.attributes)
		case "status":
			r.member("code", func() { d.failed = isError(r.text()) })
		case "links":
			r.links(&d)
		default:
			return false
		}
		return true
	})
	r.add(&d)
}

// links reads a list of links.
func (r *reader) links(d *draft) {
	r.array(func() { d.links = append(d.links, r.ref().Ref) })
}

// ref reads an object that identifies a span: a link, a span context, or one of Jaeger's references.
func (s *scanner) ref() (to reference) {
	s.object(func(key []byte) bool {
		switch string(key) {
		case "traceId", "trace_id", "traceID", "TraceID":
			to.Trace = traceID(s.text())
		case "spanId", "span_id", "spanID", "SpanID":
			to.ID = spanID(s.text())
		case "SpanContext", "context":
			to = s.ref()
		case "TraceState":
			to.state = s.text()
		case "refType":
			to.follows = s.text() == "FOLLOWS_FROM"
		default:
			return false
		}
		return true
	})
	return to
}

// reference is a Ref with the details that only some formats have.
type reference struct {
	Ref
	follows bool   // Jaeger's FOLLOWS_FROM
	state   string // the W3C trace state
}
