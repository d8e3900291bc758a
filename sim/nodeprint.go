package sim

import "reflect"

// Fingerprint returns a hash of a node's state: its process, its disk, the writes and messages waiting for the disk,
// its random stream, and whether it is up. A Timer is hashed by the timer that it refers to, not by its numeric value.
// The result whole is false if the process holds something that cannot be inspected: a function, a channel or the stack
// of a Script.
func (s Steering) Fingerprint(id NodeID) (print uint64, whole bool) {
	w, n := s.w, &s.w.nodes[id]
	f := printer{node: &nodePrint{w: w, id: id}}
	f.word(uint64(n.incarnation)<<8 | uint64(n.status))
	f.word(n.rand.n)
	f.value(reflect.ValueOf(&n.proc).Elem(), 0)
	if x := w.cold[id]; x != nil {
		f.word(uint64(x.step))
		f.word(uint64(x.armed))
		if n.status&statusUp == 0 && w.cfg.FailStop != nil && w.cfg.FailStop.Within > 0 {
			f.word(uint64(x.failed))
		}
		w.printDisk(&f, id, &x.store)
	}
	return mix(f.h), !f.node.opaque
}

// Drew reports whether a node has drawn a random number.
func (s Steering) Drew(id NodeID) bool { return s.w.nodes[id].rand.n != 0 }

func (w *World) printDisk(f *printer, id NodeID, st *storage) {
	if data := st.data.contents(); len(data) > 0 {
		f.word(fingerprint(data))
	}
	if len(st.flight) == 0 {
		return
	}
	flight := st.flight
	for _, k := range w.diskQueue(id) {
		if s := &w.slots[k.slot()]; s.kind == slotDurable {
			f.text(flight[0].key)
			f.word(fingerprint(flight[0].value))
			flight = flight[1:]
		} else {
			f.word(^uint64(s.to))
			f.word(fingerprint(s.message()))
		}
	}
}

// nodePrint is the extra context needed to fingerprint a node's state: the node, and whether any part of its state
// could not be hashed.
type nodePrint struct {
	w      *World
	id     NodeID
	opaque bool
}

// special hashes values that need special treatment in a node's fingerprint, such as Timer handles, and reports whether
// v is such a value.
func (p *nodePrint) special(f *printer, v reflect.Value, depth int) bool {
	p.opaque = p.opaque || depth > maxPrintDepth
	switch v.Kind() {
	case reflect.Uint64:
		if v.Type() == reflect.TypeFor[Timer]() && v.Uint() != 0 {
			p.timer(f, Timer(v.Uint()))
			return true
		}
	case reflect.Struct:
		return v.NumField() > 0 && v.Field(0).Type() == reflect.TypeFor[InspectOnly]()
	case reflect.Pointer:
		return v.Type() == reflect.TypeFor[*Env]()
	case reflect.Func, reflect.Chan, reflect.UnsafePointer:
		p.opaque = p.opaque || !v.IsNil()
	}
	return false
}

// timer hashes a timer by its tag and by the number of the node's timers with that tag that were armed before it.
func (p *nodePrint) timer(f *printer, t Timer) {
	s := p.w.pending(p.id, t)
	if s == nil {
		f.word(0)
		return
	}
	tag, before := fingerprint(s.value), uint64(0)
	for k := range p.w.queued {
		if o, ok := p.w.pendingAt(k); ok && o.Kind == Timeout && o.Node == p.id && o.Link < s.link && fingerprint(o.Value) == tag {
			before++
		}
	}
	f.word(1 + before)
	f.word(tag)
}
