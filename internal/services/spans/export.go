package spans

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"strconv"

	"github.com/go-json-experiment/json/jsontext"

	services "lightcone/internal/services/model"
)

const (
	batchSize = 512                 // spans per line, as in the OpenTelemetry SDKs
	epoch     = 1577836800000000000 // the Unix time of a run's start: 2020-01-01, since tools take 0 for a missing time
)

// Exporter writes the spans of a simulated system as OTLP JSON Lines, the format of the collector's file exporter.
type Exporter struct {
	Count int // spans so far

	system  *services.System
	seed    uint64
	out     *bufio.Writer
	places  []services.Place          // in the current batch
	batches map[services.Place][]byte // each place's spans, separated by commas
}

// NewExporter returns an exporter for one run. The seed becomes the high half of the trace ids, so that the exports of
// several runs can be combined.
func NewExporter(w io.Writer, system *services.System, seed uint64) *Exporter {
	return &Exporter{system: system, seed: seed, out: bufio.NewWriterSize(w, 1<<16), batches: map[services.Place][]byte{}}
}

var exportedKinds = map[services.SpanKind]Kind{
	services.ServerSpan: Server, services.ClientSpan: Client, services.ProducerSpan: Producer, services.ConsumerSpan: Consumer,
}

// Add exports a span. Close reports any error.
func (x *Exporter) Add(s services.Span) {
	b, known := x.batches[s.Place]
	if known {
		b = append(b, ',')
	} else {
		x.places = append(x.places, s.Place)
	}
	b = fmt.Appendf(b, `{"traceId":"%016x%016x","spanId":"%016x",`, x.seed, s.Trace, s.ID)
	if s.Parent != 0 {
		b = fmt.Appendf(b, `"parentSpanId":"%016x",`, s.Parent)
	}
	name, peerKey := x.describe(s)
	b = appendText(append(b, `"name":`...), name)
	b = fmt.Appendf(b, `,"kind":%d,"startTimeUnixNano":"%d","endTimeUnixNano":"%d"`, exportedKinds[s.Kind], epoch+int64(s.From), epoch+int64(s.To))
	if peerKey != "" {
		b = append(appendAttribute(append(b, `,"attributes":[`...), peerKey, x.name(s.Peer)), ']')
	}
	if !s.Outcome.Good() {
		b = append(appendText(append(b, `,"status":{"code":2,"message":`...), s.Outcome.String()), '}')
	}
	x.batches[s.Place] = append(b, '}')
	if x.Count++; x.Count%batchSize == 0 {
		x.flush()
	}
}

// describe returns a span's name, and the key of the attribute that names its peer.
func (x *Exporter) describe(s services.Span) (name, peerKey string) {
	switch s.Kind {
	case services.ClientSpan:
		return cmp.Or(s.Endpoint, x.name(s.Peer)), "peer.service"
	case services.ProducerSpan:
		return "send " + x.name(s.Peer), "messaging.destination.name"
	case services.ConsumerSpan:
		return cmp.Or(s.Endpoint, x.name(s.Place.Service)), "messaging.destination.name"
	}
	return cmp.Or(s.Endpoint, x.name(s.Place.Service)), ""
}

// name returns a service's name. The users are called clients, with a suffix if a service has that name.
func (x *Exporter) name(service int) string {
	if service != services.TheUsers {
		return x.system.Services[service].Name
	}
	name := "clients"
	for i := 0; i < len(x.system.Services); i++ {
		if x.system.Services[i].Name == name {
			name, i = name+"_", -1
		}
	}
	return name
}

func (x *Exporter) flush() {
	if len(x.places) == 0 {
		return
	}
	line := []byte(`{"resourceSpans":[`)
	for i, p := range x.places {
		if i > 0 {
			line = append(line, ',')
		}
		name := x.name(p.Service)
		line = appendAttribute(append(line, `{"resource":{"attributes":[`...), "service.name", name)
		line = appendAttribute(append(line, ','), "service.instance.id", name+"/"+strconv.Itoa(p.Instance))
		line = append(line, `]},"scopeSpans":[{"scope":{"name":"lightcone"},"spans":[`...)
		line = append(append(line, x.batches[p]...), "]}]}"...)
	}
	_, _ = x.out.Write(append(line, "]}\n"...)) // the writer keeps its error for Close
	x.places = x.places[:0]
	clear(x.batches)
}

// Close writes the last line, and returns the first error of any write.
func (x *Exporter) Close() error {
	x.flush()
	return x.out.Flush()
}

func appendText(b []byte, text string) []byte {
	b, _ = jsontext.AppendQuote(b, text) // invalid UTF-8 is replaced
	return b
}

func appendAttribute(b []byte, key, value string) []byte {
	b = appendText(append(b, `{"key":`...), key)
	return append(appendText(append(b, `,"value":{"stringValue":`...), value), "}}"...)
}
