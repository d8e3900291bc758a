package sim

import "time"

// Solo runs the handlers of one node outside any run, and returns their effects. It is for model checkers. Time does not
// advance, writes are durable at once, and messages go nowhere.
type Solo struct {
	w         *World
	id        NodeID
	handled   Handled
	checksums []checksum // of the values in handled.Effects
	hasher    hasher
	nodeHash  nodeHash
	onEffect  func() // may be nil
}

// Handled describes what one handler did. Its slices are valid until the next handler.
type Handled struct {
	Effects   []Effect        // in order; [CrashDuring] counts these, except for the barriers
	Timers    []time.Duration // the lengths of the timers that it set or reset
	Chosen    Chosen
	ReadClock bool
	Err       error // the handler panicked or broke a rule; only Start may be called next

	// BlindSpots describes the choices that the handler made through the standard library, which [Choices] cannot vary.
	// They are seen only under simtest.Main.
	BlindSpots []string
}

// Effect is one effect of a handler. A call of [Env.Barrier] has the kind Durable.
type Effect struct {
	Kind  Kind   // Send, Persist, Note, WallStepped or Durable
	To    NodeID // for Send
	Key   string // for Persist
	Value any

	Changed bool // the handler modified Value after it had sent or persisted it
}

// NewSolo returns a node of the world that cfg describes, before its start. Only Nodes, Servers, New and ChooseSetting are
// used, and [Env.Syncing] is true if there is a Disk. The node runs in a private world, which the Solo observes to collect the effects of each handler.
func NewSolo(cfg Config, id NodeID) (*Solo, error) {
	// PerSender naming saves the table of links.
	w, err := New(Config{Nodes: cfg.Nodes, Servers: cfg.Servers, New: cfg.New, ChooseSetting: cfg.ChooseSetting, Naming: PerSender})
	if err != nil {
		return nil, err
	}
	w.observers.assumesDisk = cfg.Disk != nil
	s := &Solo{w: w, id: id}
	s.nodeHash = nodeHash{w: w, id: id}
	s.hasher = hasher{node: &s.nodeHash, cache: &hashCache{}}
	w.Observe(soloObserver{s})
	w.observers.onBarrier = s.recordBarrier
	return s, nil
}

// hasSlowWrites reports whether a model checker may delay a write.
func (w *World) hasSlowWrites() bool { return w.cfg.Disk != nil || w.observers.assumesDisk }

// soloObserver collects the effects and timers of a Solo's handler.
type soloObserver struct{ *Solo }

// Wants selects the events that make up Handled.Effects and Handled.Timers.
func (soloObserver) Wants(k Kind) bool {
	return k == Send || k == Persist || k == Note || k == WallStepped || k == TimerSet
}

// Observe adds an event to the handler's timers or effects. It checksums each sent or persisted value, so that Solo.run can
// detect a later change.
func (o soloObserver) Observe(e *Event) {
	if e.Kind == TimerSet {
		// The time is 0, so a timer's due time is also its length. Only rehearsal.Cue sets another time.
		o.handled.Timers = append(o.handled.Timers, time.Duration(e.At))
		return
	}
	if o.onEffect != nil && e.Kind != Durable {
		o.onEffect()
	}
	o.handled.Effects = append(o.handled.Effects, Effect{Kind: e.Kind, To: e.To, Key: e.Text, Value: e.Value})
	var sum checksum
	if e.Kind == Send || e.Kind == Persist {
		sum = o.w.strict.checksum(e.Value)
	}
	o.checksums = append(o.checksums, sum) // one for each effect, so that the indexes match
}

// recordBarrier adds a call of Env.Barrier to the effects, unless the Solo is quiet. It records every call, since only
// the model checker knows whether a write is in flight.
func (s *Solo) recordBarrier() {
	if isRecording := s.w.observers.wanted != 0; isRecording {
		soloObserver{s}.Observe(&Event{Kind: Durable, To: Nobody})
	}
}

// Quiet turns the recording of effects and timers off or on. A quiet Solo is faster.
func (s *Solo) Quiet(quiet bool) {
	s.w.observers.wanted = 0
	if !quiet {
		s.w.observers.wanted = s.w.observers.all[0].wants
	}
}

// OnEffect sets a function to call at each effect that [CrashDuring] counts, unless the Solo is quiet. The process is then as
// a crash before that effect would find it. Nil removes the function.
func (s *Solo) OnEffect(f func()) { s.onEffect = f }

// Start replaces the process with a new one, on a disk with the given contents, and runs its Init. The earlier process
// is not changed, and may be kept.
func (s *Solo) Start(incarnation int, disk []Stored, c Choices) Handled {
	s.Close()
	w := s.w
	w.status = runStatus{}                      // forget an earlier handler's error
	s.discard(func(*slot) bool { return true }) // the earlier process's timers
	w.nodes[s.id] = node{incarnation: uint32(incarnation)}
	w.extras[s.id] = nil
	for _, x := range disk {
		w.extrasOf(s.id).store.data.put(x.Key, x.Value, checksum{})
	}
	return s.run(c, func() { w.startProcess(s.id) })
}

// Receive passes a message to the process.
func (s *Solo) Receive(from NodeID, m Message, c Choices) Handled {
	return s.run(c, func() {
		n := &s.w.nodes[s.id]
		env := s.w.beginHandler(s.id)
		if words, ok := m.(Words); ok && n.wordReceiver != nil {
			n.wordReceiver.ReceiveWords(env, from, words)
		} else {
			n.proc.Receive(env, from, m)
		}
	})
}

// Timeout fires one of [Solo.Timers].
func (s *Solo) Timeout(timer Pending, c Choices) Handled {
	return s.run(c, func() {
		// A timer is identified by the ID of the TimerSet event that started it.
		for k := range s.w.queued {
			if slot := &s.w.pending.slots[k.slot()]; slot.kind == slotTimer && slot.causeID == timer.Link {
				s.w.fireTimer(k.slot(), slot)
				return
			}
		}
	})
}

// run calls a handler with the given random choices, and returns what it did. The Solo's observer fills in the effects
// and timers meanwhile. Of the events that the handler schedules, only the timers stay pending, since the model checker
// delivers the messages itself.
func (s *Solo) run(c Choices, handler func()) Handled {
	w := s.w
	h := &s.handled
	*h = Handled{Effects: h.Effects[:0], Timers: h.Timers[:0]} // reuse the memory of the last handler
	s.checksums = s.checksums[:0]
	w.Steer().Dictate(s.id, c)
	reads := w.checks.clockReads
	h.Err = w.betweenEvents(s.id, handler)
	for i, sum := range s.checksums {
		h.Effects[i].Changed = w.isModified(sum)
	}
	h.Chosen = w.nodes[s.id].rand.chosen()
	h.BlindSpots = w.step.runtimeHooks.blindSpots()
	h.ReadClock = w.checks.clockReads != reads
	s.discard(func(x *slot) bool { return !x.isTimer() })
	return *h
}

// discard removes the pending events for which the function returns true.
func (s *Solo) discard(which func(*slot) bool) {
	for k := range s.w.queued {
		if i := k.slot(); which(&s.w.pending.slots[i]) {
			s.w.pending.slots[i].kind = slotDeadTimer
			s.w.pending.queue.tree.remove(i)
			s.w.freeSlot(i)
		}
	}
}

// Timers returns the pending timers, in the order in which they were last set or reset.
func (s *Solo) Timers() []Pending { return s.w.Steer().Pending() }

// Process returns the process, with its wrappers.
func (s *Solo) Process() Process { return s.w.nodes[s.id].proc }

// ProcessPrint describes the state of a process.
type ProcessPrint struct {
	Hash       uint64 // see Steering.Fingerprint
	Whole      bool   // the hash covers all of the state
	Values     int    // the number of values in the state, as a measure of its size
	CopiesRand bool   // the process holds a copy of its random stream, whose choices cannot be counted
}

// Print returns a hash of the process alone.
func (s *Solo) Print() ProcessPrint {
	s.nodeHash = nodeHash{w: s.w, id: s.id}
	hash := s.hasher.fingerprint(&s.w.nodes[s.id].proc)
	return ProcessPrint{Hash: hash, Whole: !s.nodeHash.hasUnhashable, Values: s.nodeHash.values, CopiesRand: s.nodeHash.copiesRand}
}

// Close releases the coroutine of a Script.
func (s *Solo) Close() { stopScript(s.Process()) }
