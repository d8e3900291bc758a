package simtest

import (
	"fmt"
	"testing"
	"time"

	"lightcone/sim"
)

// Recorder gives a process one input at a time, in an otherwise idle world, and returns the effects as data. It does
// for processes what httptest.ResponseRecorder does for HTTP handlers.
//
//	r := simtest.Record(t, &pingpong.Process{Rounds: 1, Retry: time.Second}, 0, 2)
//	did := r.Init()
//	// did.Sends is [{To: 1, Message: Ping{0}}], did.Timers is [{After: 1s}]
//
// Messages that the process sends are never delivered, and its timers never fire. The test calls Receive and Timeout
// itself. If the process panics, the test fails. Clocks read true time, and writes are durable immediately, so
// Env.Barrier has no effect.
type Recorder struct {
	t       testing.TB
	world   *sim.World
	invoker *invoker
	id      sim.NodeID
	did     Effects
}

// Effects lists what one handler did. Each list is in call order.
type Effects struct {
	Sends   []Sent
	Timers  []Armed
	Stopped []any // the tags of the canceled timers
	Writes  []Write
	Notes   []any
	Steps   []time.Duration // wall clock steps
}

// Sent is a message that was sent.
type Sent struct {
	To      sim.NodeID
	Message sim.Message
}

// Armed is a timer that was set or reset.
type Armed struct {
	After time.Duration
	Tag   any
}

// Write is a value that was persisted.
type Write struct {
	Key   string
	Value any
}

// Record returns a [Recorder] for process p, which runs as node id in a world with the given number of nodes.
func Record(t testing.TB, p sim.Process, id sim.NodeID, nodes int) *Recorder {
	t.Helper()
	r, err := newRecorder(p, id, sim.Config{Nodes: nodes})
	if err != nil {
		t.Fatal(err)
	}
	r.t = t
	return r
}

// newRecorder returns a recorder whose world has the settings of cfg, apart from those that would act on their own.
func newRecorder(p sim.Process, id sim.NodeID, cfg sim.Config) (*Recorder, error) {
	if id < 0 || int(id) >= cfg.Nodes {
		return nil, fmt.Errorf("simtest: Record was given node %v of %d, want n0 to n%d", id, cfg.Nodes, cfg.Nodes-1)
	}
	r := &Recorder{invoker: &invoker{process: p}, id: id}
	cfg.New = func(n sim.NodeID) sim.Process {
		if n == id {
			return r.invoker
		}
		return idle{}
	}
	cfg.Network = nowhere{}
	cfg.Observers = []sim.Observer{sim.ObserverFunc(r.observe)}
	cfg.Strict = true
	cfg.Faults = nil
	cfg.Processor = nil // an input must be handled at once, and so must not wait for a write either
	cfg.Disk = nil
	cfg.Limits = sim.Limits{}
	w, err := sim.New(cfg)
	if err != nil {
		return nil, err
	}
	r.world = w
	return r, w.RunUntil(0)
}

// Init starts the process.
func (r *Recorder) Init() Effects { return r.give(input{kind: sim.Init}) }

// Receive delivers a message to the process.
func (r *Recorder) Receive(from sim.NodeID, m sim.Message) Effects {
	return r.give(input{kind: sim.Deliver, from: from, value: m})
}

// Timeout calls the process's Timeout method with tag, whether or not the process set such a timer.
func (r *Recorder) Timeout(tag any) Effects { return r.give(input{kind: sim.Timeout, value: tag}) }

// Sleep advances time. Timers that expire in the meantime are no longer pending, but the process is not called.
func (r *Recorder) Sleep(d time.Duration) {
	r.t.Helper()
	if err := r.world.RunUntil(r.world.Now().Add(d)); err != nil {
		r.t.Fatal(err)
	}
}

func (r *Recorder) give(in input) Effects {
	r.t.Helper()
	if err := r.do(in); err != nil {
		r.t.Fatal(err)
	}
	return r.did
}

// do gives an input to the process and records its effects.
func (r *Recorder) do(in input) error {
	if err := r.world.Inject(r.id, r.id, in); err != nil {
		return err
	}
	r.did = Effects{}
	return r.world.RunUntil(r.world.Now())
}

func (r *Recorder) observe(e *sim.Event) {
	if e.Node != r.id {
		return
	}
	d := &r.did
	switch e.Kind {
	case sim.Send:
		d.Sends = append(d.Sends, Sent{e.To, e.Value})
	case sim.TimerSet:
		d.Timers = append(d.Timers, Armed{e.At.Sub(e.Time), e.Value})
	case sim.TimerStopped:
		d.Stopped = append(d.Stopped, e.Value)
	case sim.Persist:
		d.Writes = append(d.Writes, Write{e.Text, e.Value})
	case sim.Note:
		d.Notes = append(d.Notes, e.Value)
	case sim.WallStepped:
		d.Steps = append(d.Steps, time.Duration(e.Step))
	}
}

// input is a Recorder's input to its process, sent as a message from the node to itself.
type input struct {
	kind  sim.Kind // Init, Deliver or Timeout
	from  sim.NodeID
	value any
}

// invoker passes inputs to the process and discards all other events.
type invoker struct{ process sim.Process }

func (d *invoker) Init(*sim.Env)         {}
func (d *invoker) Timeout(*sim.Env, any) {}
func (d *invoker) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	in, ok := m.(input)
	if !ok {
		return
	}
	switch in.kind {
	case sim.Init:
		d.process.Init(env)
	case sim.Deliver:
		receive(d.process, env, in)
	case sim.Timeout:
		d.process.Timeout(env, in.value)
	}
}

// receive delivers a message as a world would.
func receive(p sim.Process, env *sim.Env, in input) {
	if words, ok := in.value.(sim.Words); ok {
		if r, ok := p.(sim.WordReceiver); ok {
			r.ReceiveWords(env, in.from, words)
			return
		}
	}
	p.Receive(env, in.from, in.value)
}

// idle is a process that does nothing.
type idle struct{}

func (idle) Init(*sim.Env)                             {}
func (idle) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (idle) Timeout(*sim.Env, any)                     {}

// nowhere is a network that loses every message.
type nowhere struct{}

func (nowhere) Route(dst []sim.Copy, _ *sim.Packet, _ *sim.Rand) []sim.Copy { return dst }
