package spans

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
)

// wantFormats ends the errors about input of another format.
const wantFormats = "want traces as OTLP JSON, Jaeger JSON or Zipkin v2 JSON"

// errNoSpans is wrapped by the errors about files that are not exports of traces.
var errNoSpans = errors.New(wantFormats)

// damagedError is an error in a file that is known to have spans.
type damagedError struct{ error }

func (e damagedError) Unwrap() error { return e.error }

// maxLinks is the number of links that are kept for one span.
const maxLinks = 16

// reader adds the spans of one file to a set. It recognizes the formats by their keys, so one file may mix them.
type reader struct {
	*scanner
	set      *Set
	nearMiss string // what the file holds instead of spans, if that is known
	skipped  Skips
	hadSpans bool // even if they were rolled back
}

// draft is a span that is being read.
type draft struct {
	Span
	attributes
	resource      attributes
	name          string
	end, duration int64 // a format has one of them; -1 if missing
	failed        bool
	childOf       Ref  // Jaeger's reference to the parent
	process       Text // the id of Jaeger's process
	format        string
}

func newDraft() draft { return draft{Span: Span{Start: -1}, end: -1, duration: -1} }

// Read adds the spans of a stream, which may be compressed with gzip. The name appears in errors. After an error, the
// set has none of the stream's spans.
func (s *Set) Read(name string, in io.Reader) error {
	text, err := decode(in)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	r := &reader{scanner: newScanner(text, &s.size), set: s}
	before := r.checkpoint()
	head, _ := text.Peek(512)
	head = bytes.TrimSpace(head)
	beginsAsJSON := len(head) == 0 || opens(head[0])
	if line, err := r.documents(name); err != nil {
		r.rollBack(before)
		switch {
		case r.hadSpans:
			err = damagedError{err}
		case !beginsAsJSON && !errors.As(err, new(limitError)):
			return fmt.Errorf("%s: the file is not JSON, %w", name, errNoSpans)
		}
		return fmt.Errorf("%s:%d: %w", name, line, err)
	}
	if len(s.Spans) == before.spans {
		return fmt.Errorf("%s: the file has %s, %w", name, cmp.Or(r.nearMiss, "no spans"), errNoSpans)
	}
	for _, skip := range r.skipped {
		s.Skipped.Add(skip.Count, skip.Unit, skip.Reason)
	}
	s.Files++
	return nil
}

type checkpoint struct{ spans, links, formats int }

func (r *reader) checkpoint() checkpoint {
	return checkpoint{len(r.set.Spans), len(r.set.Links), len(r.set.Formats)}
}

func (r *reader) rollBack(c checkpoint) {
	r.set.Spans, r.set.Links, r.set.Formats = r.set.Spans[:c.spans], r.set.Links[:c.links], r.set.Formats[:c.formats]
}

// document reads a value that may hold spans at any depth of lists and known wrappers.
func (r *reader) document() {
	if r.peek() == '[' {
		r.array(r.document)
		return
	}
	d := newDraft()
	var trace jaegerTrace
	r.object(func(key []byte) bool {
		switch string(key) {
		case "resourceSpans", "resource_spans", "batches":
			r.array(r.resourceSpans)
		case "data", "result", "trace", "traces", "hits", "_source": // the last two are Elasticsearch's
			r.document()
		case "resourceMetrics", "resource_metrics", "ScopeMetrics", "resourceLogs", "resource_logs":
			r.nearMiss = "OpenTelemetry metrics or logs"
			r.skipped.Add(1, "record", "metrics or logs")
			return false
		case "spanSet", "spanSets", "rootServiceName":
			r.nearMiss = "the results of a Tempo search, without whole traces (get each from /api/traces/ID)"
			return false
		case "resultType":
			r.nearMiss = "the results of a Prometheus or Loki query"
			return false
		case "binaryAnnotations":
			d.format = zipkinV1
			return false
		default:
			return r.jaegerMember(&trace, key) || r.jaegerSpanMember(&d, key) || r.zipkinMember(&d, key) || r.consoleMember(&d, key)
		}
		return true
	})
	r.closeJaeger(&trace)
	switch {
	case d.format == zipkinV1:
		r.nearMiss = "Zipkin v1 spans (get them from /api/v2/traces instead)"
		r.skipped.Add(1, "span", "in the Zipkin v1 format")
	case d.format != "":
		r.add(&d)
	}
}

// add completes a span and appends it to the set. It reports whether the span was usable.
func (r *reader) add(d *draft) bool {
	switch {
	case r.err != nil:
		return false
	case d.Trace == TraceID{} || d.ID == 0:
		r.nearMiss = "only spans without ids"
		r.skipped.Add(1, "span", "no trace id or span id")
		return false
	case len(r.set.Spans) >= MaxSpans:
		r.fail(limitError{fmt.Errorf("the input has more than %d spans, want fewer: export a shorter period", MaxSpans)})
		return false
	}
	if d.format == jaeger {
		d.adopt()
	}
	d.time()
	d.classify(r.set)
	if strings.HasPrefix(d.format, "Zipkin") { // Zipkin has the resource's attributes among the tags of each span
		for _, a := range []attribute{attrNamespace, attrEnvironment, attrInstance} {
			d.resource.set(slot{a, d.ranks[a]}, d.values[a])
		}
	}
	r.set.locate(&d.Span, &d.resource)
	r.set.found(d.format)
	r.set.Spans = append(r.set.Spans, d.Span)
	r.hadSpans = true
	for _, to := range d.links[:min(len(d.links), maxLinks)] {
		if to.ID != 0 {
			r.set.Links = append(r.set.Links, Link{Ref{d.Trace, d.ID}, Ref{cmp.Or(to.Trace, d.Trace), to.ID}})
		}
	}
	return true
}

// maxDuration is the longest plausible span. A longer one has lost its start or its end.
const maxDuration = 30 * 24 * time.Hour

func (d *draft) time() {
	if d.Duration = time.Duration(d.duration); d.end >= 0 {
		d.Duration = time.Duration(d.end - d.Start)
	}
	if d.Start < 0 || d.Duration < 0 || d.Duration > maxDuration {
		d.Start, d.Duration = max(d.Start, 0), 0
		d.Flags |= Untimed
	}
}

// connectionSteps lists the client spans that Node.js and Go's httptrace record for parts of a call.
var connectionSteps = []string{
	"dns.lookup", "tcp.connect", "tls.connect", "http.getconn", "http.dns", "http.connect", "http.tls", "http.headers", "http.send", "http.receive",
}

// classify sets the span's kind, names, weight and flags from its attributes.
func (d *draft) classify(set *Set) {
	if d.Kind = cmp.Or(d.Kind, kindOf(d.values[attrKind])); d.Kind == 0 {
		d.Kind = Internal
		d.Flags |= NoKind
		if d.values[attrDatabase] != "" || d.values[attrPeer] != "" {
			d.Kind = Client
		}
	}
	if d.Kind == Client && slices.Contains(connectionSteps, d.name) {
		d.Kind = Internal
	}
	var peer identity
	var flags Flags
	switch d.Kind {
	case Client:
		peer, flags = d.peer()
	case Producer, Consumer:
		peer, flags = d.queue()
	}
	if d.attributes.failed(d.failed) {
		flags |= Failed
	} else if d.Kind == Server && d.attributes.hasErrorCode() {
		flags |= Refused
	}
	if d.proxy() {
		flags |= Proxy
		d.Instance = set.Intern(d.values[attrInstance])
	}
	name := d.operation(strings.TrimSpace(d.name))
	if d.Kind == Consumer && flags&Broker == 0 && !strings.Contains(name, peer.name) { // Brave names every consumer span "poll"
		name = strings.TrimSpace(name + " " + peer.name)
	}
	weight, limited := d.sampling()
	d.Name, d.Peer, d.Weight, d.Flags = set.Intern(name), set.internIdentity(peer), weight, d.Flags|flags|limited
}

// locate sets a span's service and instance from its resource.
func (s *Set) locate(span *Span, resource *attributes) {
	service := identity{class: serviceClass, name: resource.values[attrService], namespace: resource.values[attrNamespace]}
	span.Service = cmp.Or(s.internIdentity(service), span.Service)
	if environment := resource.values[attrEnvironment]; environment != "" {
		if s.environments == nil {
			s.environments = map[string]bool{}
		}
		s.environments[environment] = true
	}
	span.Instance = cmp.Or(span.Instance, s.Intern(resource.values[attrInstance]))
}
