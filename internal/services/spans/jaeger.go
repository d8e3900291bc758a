package spans

import (
	"cmp"
	"slices"
)

const jaeger = "Jaeger"

// jaegerTrace holds what is needed to give a trace's spans their processes, which usually come after them.
type jaegerTrace struct {
	spans     []jaegerSpan
	processes map[Text]Span // by id; only Service and Instance are set
}

type jaegerSpan struct {
	index   int // in Set.Spans
	process Text
}

// jaegerMember reads the value of a key of a Jaeger trace. It returns false for any other key.
func (r *reader) jaegerMember(t *jaegerTrace, key []byte) bool {
	switch string(key) {
	case "spans":
		r.array(func() { r.jaegerSpan(t) })
	case "processes":
		t.processes = map[Text]Span{}
		r.object(func(key []byte) bool {
			id := r.set.Intern(string(key))
			var resource attributes
			var located Span
			r.jaegerProcess(&resource)
			r.set.locate(&located, &resource)
			t.processes[id] = located
			return true
		})
	default:
		return false
	}
	return true
}

func (r *reader) closeJaeger(t *jaegerTrace) {
	for _, j := range t.spans {
		s, p := &r.set.Spans[j.index], t.processes[j.process]
		s.Service, s.Instance = cmp.Or(s.Service, p.Service), cmp.Or(s.Instance, p.Instance)
	}
}

func (r *reader) jaegerProcess(resource *attributes) {
	r.object(func(key []byte) bool {
		switch string(key) {
		case "serviceName":
			resource.set(slot{attrService, 2}, r.text())
		case "tags":
			r.attributes(resource)
		default:
			return false
		}
		return true
	})
}

func (r *reader) jaegerSpan(t *jaegerTrace) {
	d := newDraft()
	r.object(func(key []byte) bool { return r.jaegerSpanMember(&d, key) || r.zipkinMember(&d, key) })
	if d.format = cmp.Or(d.format, jaeger); r.add(&d) {
		t.spans = append(t.spans, jaegerSpan{len(r.set.Spans) - 1, d.process})
	}
}

// jaegerSpanMember reads the value of a key of a Jaeger span. It returns false for any other key, and for the keys
// duration and tags, which Zipkin has too.
func (r *reader) jaegerSpanMember(d *draft, key []byte) bool {
	switch string(key) {
	case "traceID":
		d.Trace = traceID(r.text())
	case "spanID", "spanId":
		d.ID, d.format = spanID(r.text()), jaeger
	case "parentSpanID", "parentSpanId":
		d.Parent = spanID(r.text())
	case "operationName":
		d.name = r.text()
	case "startTime":
		d.Start = r.time(microsecond)
	case "processID":
		d.process = r.set.Intern(r.text())
	case "process":
		r.jaegerProcess(&d.resource)
	case "references":
		r.array(func() {
			if to := r.ref(); to.follows || d.childOf.ID != 0 {
				d.links = append(d.links, to.Ref)
			} else {
				d.childOf = to.Ref
			}
		})
	default:
		return false
	}
	return true
}

// adopt sets the parent from a span's CHILD_OF reference or, failing that, from its FOLLOWS_FROM reference. A
// reference to another trace stays a link.
func (d *draft) adopt() {
	local := func(to Ref) bool { return to.ID != 0 && cmp.Or(to.Trace, d.Trace) == d.Trace }
	if local(d.childOf) {
		d.Parent = d.childOf.ID
		return
	}
	if i := slices.IndexFunc(d.links, local); d.Parent == 0 && i >= 0 {
		d.Parent = d.links[i].ID
		d.Flags |= Follows
		d.links = slices.Delete(d.links, i, i+1)
	}
	if d.childOf.ID != 0 {
		d.links = slices.Insert(d.links, 0, d.childOf)
	}
}
