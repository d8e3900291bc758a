package sim

import (
	"iter"
	"runtime/debug"
	"time"
)

// Script returns a process that runs body as straight-line code. It lets a client or a test send a message, wait for a
// reply or a timeout, and continue, without being split into handlers. The body starts at Init, in a coroutine that
// runs only during this node's handlers, and starts over when the node restarts. Its state is on its stack, so a world
// with a running Script cannot be forked.
//
//	sim.Script(func(s *sim.Line) {
//		s.Send(1, "ping")
//		if _, m, ok := s.ReceiveWithin(50 * time.Millisecond); ok {
//			s.Notef("got %v", m)
//		}
//	})
func Script(body func(*Line)) Process { return &script{body: body} }

// Line is how the body of a [Script] interacts with the world. It embeds the Env of the current handler and adds
// blocking calls. Unlike an Env, a Line is valid for the whole body.
type Line struct {
	*Env
	s *script
}

// Receive waits for the next message. Messages that arrive while the script is waiting for something else are queued in
// order.
func (l *Line) Receive() (from NodeID, m Message) {
	for len(l.s.inbox) == 0 {
		l.wait(waitMessage)
	}
	return l.s.pop()
}

// ReceiveWithin waits up to d, on the node's own clock, for the next message. ok is false if no message arrived.
func (l *Line) ReceiveWithin(d time.Duration) (from NodeID, m Message, ok bool) {
	// Wait until a message arrives or the timer expires, unless a message is already queued.
	if len(l.s.inbox) == 0 {
		l.s.expired = false
		t := l.After(d, scriptTimer{})
		for len(l.s.inbox) == 0 && !l.s.expired {
			l.wait(waitBoth)
		}
		l.Cancel(t)
	}
	if len(l.s.inbox) == 0 {
		return 0, nil, false
	}
	from, m = l.s.pop()
	return from, m, true
}

// Sleep waits until d has passed on the node's own clock.
func (l *Line) Sleep(d time.Duration) {
	l.s.expired = false
	l.After(d, scriptTimer{})
	for !l.s.expired {
		l.wait(waitTimer)
	}
}

type waiting uint8

const (
	waitNothing waiting = iota
	waitMessage
	waitTimer
	waitBoth
)

// scriptTimer is the tag of a script's timer: at most one is pending.
type scriptTimer struct{}

// scriptPanic is a panic in the body of a script, with the body's stack.
type scriptPanic struct {
	value any
	stack string
}

// scriptOver unwinds the body of a script whose node crashed.
type scriptOver struct{}

type envelope struct {
	from NodeID
	m    Message
}

// script is the Process that runs a Script's body as a coroutine. Its handlers resume the body if it waits for their
// event.
type script struct {
	body    func(*Line)
	line    Line
	resume  func() (struct{}, bool)
	cancel  func()
	yield   func(struct{}) bool
	inbox   []envelope
	waits   waiting
	expired bool
	over    bool // the node crashed, or the world was closed
}

// pop removes the oldest message from the inbox, and returns it.
func (s *script) pop() (NodeID, Message) {
	e := s.inbox[0]
	s.inbox = s.inbox[1:]
	return e.from, e.m
}

// wait yields to the world until an event of the given kind resumes the script. If the script is stopped instead, wait
// unwinds the body with a panic.
func (l *Line) wait(wakeOn waiting) {
	l.s.waits = wakeOn
	if !l.s.yield(struct{}{}) {
		panic(scriptOver{})
	}
	l.s.waits = waitNothing
}

// Init starts the body as a coroutine, and runs it until it first waits.
func (s *script) Init(env *Env) {
	s.line = Line{Env: env, s: s}
	s.resume, s.cancel = iter.Pull(func(yield func(struct{}) bool) {
		s.yield = yield
		defer func() { s.rethrow(recover()) }()
		s.body(&s.line)
	})
	s.run(env)
}

// rethrow propagates a panic from the body together with the body's stack, which is separate from the event loop's
// stack. p is the result of recover. The engine's own panics need no stack, and pass unchanged.
func (s *script) rethrow(p any) {
	switch p.(type) {
	case nil, scriptOver: // the body has returned, or stop has unwound it
		return
	case misuse:
		if s.over { // a deferred function has used the Env after the crash
			return
		}
		panic(p)
	case limitHit:
		panic(p)
	}
	panic(scriptPanic{p, string(debug.Stack())})
}

// run resumes the body with the current handler's Env, until the body waits or returns.
func (s *script) run(env *Env) {
	s.line.Env = env
	s.resume()
}

// Receive queues the message, and resumes the body if it waits for one.
func (s *script) Receive(env *Env, from NodeID, m Message) {
	s.inbox = append(s.inbox, envelope{from, m})
	if s.waits == waitMessage || s.waits == waitBoth {
		s.run(env)
	}
}

// Timeout resumes the body if it waits for the timer of Sleep or ReceiveWithin. Timers that the body has set itself are
// ignored.
func (s *script) Timeout(env *Env, tag any) {
	if tag != (scriptTimer{}) {
		return
	}
	s.expired = true
	if s.waits == waitTimer || s.waits == waitBoth {
		s.run(env)
	}
}

// stop unwinds the body. Its deferred functions run but have no effects, because their Env is invalid.
func (s *script) stop() {
	if s.cancel == nil {
		return // it never started
	}
	s.over = true
	s.line.Env = &Env{id: s.line.Env.id} // an Env without a world is invalid
	s.cancel()
}
