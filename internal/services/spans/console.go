package spans

import "time"

// consoleMember reads the value of a key of a span as the OpenTelemetry SDKs print it: Go's stdouttrace exporter, whose
// keys are capitalized, and Python's ConsoleSpanExporter. It returns false for any other key.
func (r *reader) consoleMember(d *draft, key []byte) bool {
	switch string(key) {
	case "SpanContext", "context":
		if self := r.ref(); self.ID != 0 {
			d.Trace, d.ID, d.format = self.Trace, self.ID, "OpenTelemetry console"
			d.set(slot{attrTraceState, 1}, self.state)
		}
	case "Parent":
		d.Parent = r.ref().ID
	case "parent_id":
		d.Parent = spanID(r.text())
	case "Name":
		d.name = r.text()
	case "SpanKind":
		d.Kind = kindOf(r.text())
	case "StartTime", "start_time":
		d.Start = r.timestamp()
	case "EndTime", "end_time":
		d.end = r.timestamp()
	case "Attributes", "attributes":
		r.attributes(&d.attributes)
	case "Resource":
		r.attributes(&d.resource)
	case "resource":
		r.member("attributes", func() { r.attributes(&d.resource) })
	case "Status":
		r.member("Code", func() { d.failed = r.text() == "Error" })
	case "status":
		r.member("status_code", func() { d.failed = isError(r.text()) })
	case "Links", "links":
		r.links(d)
	default:
		return false
	}
	return true
}

// timestamp reads a time in the format of RFC 3339, and returns it as the method time does.
func (s *scanner) timestamp() int64 {
	t, err := time.Parse(time.RFC3339Nano, s.text())
	if err != nil || t.Unix() < 0 || t.Unix() >= maxTime/int64(time.Second) {
		return -1
	}
	return t.UnixNano()
}
