package spans

import (
	"cmp"
	"strings"
)

const zipkinV1 = "Zipkin v1"

// zipkinLinkTag begins the tags in which the OpenTelemetry Collector writes links, since Zipkin has none.
const zipkinLinkTag = "otlp.link."

// zipkinLink reads the value of such a tag: the trace id, the span id and further fields, separated by bars.
func zipkinLink(text string) Ref {
	trace, rest, _ := strings.Cut(text, "|")
	span, _, _ := strings.Cut(rest, "|")
	return Ref{traceID(trace), spanID(span)}
}

// zipkinMember reads the value of a key of a Zipkin span. It returns false for any other key. The key "shared" is not
// needed: a server span that has the id of a client span is shared.
func (r *reader) zipkinMember(d *draft, key []byte) bool {
	switch string(key) {
	case "traceId":
		d.Trace, d.format = traceID(r.text()), cmp.Or(d.format, "Zipkin")
	case "id":
		d.ID = spanID(r.text())
	case "parentId":
		d.Parent = spanID(r.text())
	case "name":
		d.name = r.text()
	case "kind":
		d.Kind = kindOf(r.text())
	case "timestamp":
		d.Start = r.time(microsecond)
	case "duration":
		d.duration = r.time(microsecond)
	case "tags":
		r.attributes(&d.attributes)
	case "localEndpoint":
		r.zipkinEndpoint(&d.resource, attrService, attrInstance)
	case "remoteEndpoint":
		r.zipkinEndpoint(&d.attributes, attrPeer, attrNode)
	case "annotations":
		r.array(func() { r.member("endpoint", func() { d.format = zipkinV1; r.skip() }) })
	default:
		return false
	}
	return true
}

// zipkinEndpoint reads an endpoint's service name and address into the given attributes.
func (r *reader) zipkinEndpoint(a *attributes, service, address attribute) {
	r.object(func(key []byte) bool {
		switch string(key) {
		case "serviceName":
			if name := r.text(); name != "" && name != "unknown" {
				a.set(slot{service, 1}, name)
			}
		case "ipv4", "ipv6":
			a.set(slot{address, 1}, r.text())
		case "port":
			a.set(slot{attrPort, 1}, r.text())
		default:
			return false
		}
		return true
	})
}
