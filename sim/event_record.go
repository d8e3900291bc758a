package sim

import "math/bits"

// totals summarizes the run so far.
type totals struct {
	lastEventID   uint64 // the ID of the last Event
	handlers      uint64 // handlers and actions executed
	digest        digest
	contentDigest digest // in strict mode, the hash of the contents of messages, notes and writes
	stats         Stats
}

// observerState is what the world keeps for its observers.
type observerState struct {
	all           []subscriber
	byKind        [][]Observer     // those that want each kind; each list is made when first needed
	stepObservers []StepObserver   // those that inspect each step
	wanted        kinds            // the kinds of events that any observer or trigger wants
	event         Event            // reused for every call of Observe
	statuses      []reportedStatus // each node's last status; allocated when first wanted

	onBarrier func() // set only by a Solo; Env.Barrier has no event, so that a needless call cannot change a run

	assumesDisk bool // set only by a Solo, whose own writes are durable at once
}

// add registers an observer. The caller must then call updateSlowPaths.
func (s *observerState) add(o Observer) {
	s.all = append(s.all, newSubscriber(o))
	s.byKind = nil
	if stepper, ok := o.(StepObserver); ok {
		s.stepObservers = append(s.stepObservers, stepper)
	}
}

// of returns the observers that want a kind of event.
func (s *observerState) of(k Kind) []Observer {
	if s.byKind == nil {
		s.byKind = make([][]Observer, lastKind+1)
	}
	if s.byKind[k] == nil {
		s.byKind[k] = make([]Observer, 0, len(s.all))
		for _, o := range s.all {
			if o.wants.has(k) {
				s.byKind[k] = append(s.byKind[k], o.Observer)
			}
		}
	}
	return s.byKind[k]
}

// subscribe recomputes which kinds of events any observer or trigger wants. It runs whenever a lasting fault begins or
// ends, so it only combines the bit sets that were computed when they were added.
func (s *observerState) subscribe(triggers []armedTrigger) {
	s.wanted = 0
	for _, o := range s.all {
		s.wanted |= o.wants
	}
	for _, t := range triggers {
		s.wanted |= t.wants
	}
}

// note records a Note event of a node. In strict mode, it also adds the value to Result.Content.
func (w *World) note(id NodeID, v any) {
	if w.cfg.Strict {
		w.recordContent(id, w.checksum(v).hash)
	}
	w.recordDigest(Note, id, noDetail)
	if w.hasSubscriber(Note) {
		w.newEvent(Note, id, v)
		w.publishEvent()
	}
}

// recordEvent assigns the next event ID to e, updates the digest and notifies observers. The digest is updated even if no
// observer wants the event, so that observing a run cannot change its digest. Events about messages are recorded without
// this function.
func (w *World) recordEvent(e Event) {
	w.recordDigest(e.Kind, e.Node, uint64(e.Step)^e.Link) // no event has both a Step and a Link
	if w.hasSubscriber(e.Kind) {
		w.notify(e)
	}
}

// recordDigest assigns the next event ID and updates the digest, without notifying observers. Hot paths use it so that they
// build an Event only if an observer wants it.
func (w *World) recordDigest(k Kind, id NodeID, detail uint64) {
	w.totals.lastEventID++
	w.totals.digest.add(uint64(w.now), uint64(k)<<56|uint64(uint32(id)), detail)
}

// noDetail is the detail of an event whose time, kind and node are all that the digest covers.
const noDetail = 0

// recordContent adds the hash of a node's message, note or write to Result.Content, which only strict mode computes.
func (w *World) recordContent(id NodeID, hash uint64) {
	w.totals.contentDigest.add(uint64(uint32(id)), hash, uint64(w.now))
}

// notify fills in an event's common fields, such as its ID and time, and passes it to the observers. The same Event is
// reused for every call.
func (w *World) notify(record Event) {
	w.observers.event = record
	w.publishEvent()
}

// newEvent begins the event that publishEvent passes on. Frequent events use it instead of notify, since filling in the
// reused Event is faster than copying another one into it.
func (w *World) newEvent(k Kind, id NodeID, value any) *Event {
	e := &w.observers.event
	*e = Event{}
	e.Kind = k
	e.Node = id
	e.Value = value
	return e
}

// publishEvent completes the event in w.observers.event, and passes it to the observers and triggers that want it. It is
// separate so that notify is inlined, which saves a copy of the event.
func (w *World) publishEvent() {
	e := &w.observers.event
	e.ID = w.totals.lastEventID
	e.Time = w.now
	if !e.Kind.message() {
		e.From = Nobody
		e.To = Nobody
	} else if words, ok := e.Value.(Words); ok && w.cfg.Words != nil {
		e.Value = w.cfg.Words(words)
	}
	if e.At == 0 { // only Drop and TimerSet have a time of their own
		e.At = w.now
	}
	if e.Node >= 0 {
		e.Local = w.local(e.Node)
		e.Wall = w.wall(e.Node)
		if w.nodes[e.Node].hasProcessor() {
			w.extras[e.Node].processor.addTimes(e)
		}
	}
	// An observer that calls time.Now or math/rand must not use up the simulated node's random numbers.
	w.step.runtimeHooks.suspend()
	for _, o := range w.observers.of(e.Kind) {
		o.Observe(e)
	}
	w.step.runtimeHooks.resume()
	if len(w.faults.triggers) > 0 {
		w.notifyTriggers(e)
	}
}

// kinds is a bit set of event kinds.
type kinds uint32

func (s kinds) has(k Kind) bool { return s>>k&1 != 0 }

// hasSubscriber reports whether any observer wants events of this kind.
func (w *World) hasSubscriber(k Kind) bool { return w.observers.wanted.has(k) }

// subscriber is an Observer with the event kinds that it subscribes to.
type subscriber struct {
	Observer
	wants kinds
}

// newSubscriber asks an observer once which kinds of events it wants.
func newSubscriber(o Observer) subscriber { return subscriber{o, kindsOf(o)} }

// kindsOf returns the event kinds that x subscribes to: those that it selects if it implements Chooser, and otherwise
// all kinds.
func kindsOf(x any) (wanted kinds) {
	c, chooses := x.(Chooser)
	for k := Init; k <= lastKind; k++ {
		if !chooses || c.Wants(k) {
			wanted |= 1 << k
		}
	}
	return wanted
}

// reportedStatus is the status that a StatusReporter last reported.
type reportedStatus struct{ role, text string }

// readStatus asks a process for its role and status text after one of its steps, if an observer or a fault wants them.
func (w *World) readStatus(id NodeID) {
	isWanted := w.hasSubscriber(BadgeSet)
	if !isWanted && !w.faults.roles.tracked {
		return
	}
	reporter, ok := w.nodes[id].proc.(StatusReporter)
	if !ok {
		return
	}
	role, text := reporter.Badge()
	if isWanted {
		w.publishStatus(id, role, text)
	}
	if w.faults.roles.tracked {
		w.updateRole(id, role)
	}
}

// publishStatus emits a BadgeSet event if a process's role or status text, which diagrams show on its node, has changed.
func (w *World) publishStatus(id NodeID, role, text string) {
	if w.observers.statuses == nil {
		w.observers.statuses = make([]reportedStatus, len(w.nodes))
	}
	last := &w.observers.statuses[id]
	if last.role == role && last.text == text {
		return
	}
	last.role = role
	last.text = text
	e := w.newEvent(BadgeSet, id, nil)
	e.Role = role
	e.Text = text
	w.publishEvent()
}

// digest is a running hash of the run. Each record is mixed in with a 64-by-64-bit multiplication, and both halves of
// the product are kept.
type digest struct{ a, b uint64 }

// add mixes three words into the digest. The constants are arbitrary; without them, a zero state and zero words would
// give a zero product.
func (d *digest) add(x, y, z uint64) {
	hi, lo := bits.Mul64(d.a^x^0xa0761d6478bd642f, d.b^y^0xe7037ed1a0b428db)
	d.a, d.b = hi^z, lo^bits.RotateLeft64(d.a, 29)
}

// sum returns the digest as one word.
func (d digest) sum() uint64 { return mix(d.a ^ mix(d.b)) }

// rereadStatuses rereads every node's role and status text, which are tracked only while an observer or trigger wants
// them. This way a trigger sees the same status changes whether or not an observer is also tracking them.
func (w *World) rereadStatuses() {
	w.observers.statuses = make([]reportedStatus, len(w.nodes))
	for id := range w.nodes {
		if reporter, ok := w.nodes[id].proc.(StatusReporter); ok {
			w.observers.statuses[id].role, w.observers.statuses[id].text = reporter.Badge()
		}
	}
}
