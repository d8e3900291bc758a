package traffic

import (
	"errors"
	"fmt"
	"time"

	"lightcone/internal/exercise/given"
	"lightcone/sim"
)

// Clock stamps the events of one process with values of type S. Stamps are sent in messages, so they must be immutable.
type Clock[S any] interface {
	Local(env *sim.Env) S        // stamps a local event
	Send(env *sim.Env) S         // stamps the sending of a message, which carries the stamp
	Receive(env *sim.Env, m S) S // stamps the receipt of a message that carries m
	Clone() Clock[S]
}

// Restorer is a Clock that can resume from the stamp of its last event. Params.Durable requires one.
type Restorer[S any] interface{ Restore(last S) }

// Params configure the traffic that a process generates.
type Params struct {
	// Interval is the mean time between the events that a process initiates, on its own clock. Each gap is uniform in
	// [Interval/2, 3*Interval/2].
	Interval time.Duration
	// LocalShare is the probability that such an event is a local one; otherwise it sends a message.
	LocalShare float64
	// Durable persists each event's stamp before it is sent, and resumes from the last one after a crash. Without it, a
	// recovered process starts over, and its stamps are not ordered after those from before the crash.
	Durable bool
}

// Validate reports every problem with the parameters.
func (p Params) Validate() error {
	var errs []error
	if p.Interval <= 0 {
		errs = append(errs, fmt.Errorf("traffic: Params.Interval is %v, want more than 0", p.Interval))
	}
	if !(p.LocalShare >= 0 && p.LocalShare <= 1) {
		errs = append(errs, fmt.Errorf("traffic: Params.LocalShare is %v, want a probability in [0, 1]", p.LocalShare))
	}
	return errors.Join(errs...)
}

// Message is the only message between processes. It carries the stamp of its send.
type Message[S any] struct{ Stamp S }

func (m Message[S]) String() string { return fmt.Sprint(m.Stamp) }

// TraceType returns the message type's name in traces if its stamp type has a custom one, and "" otherwise.
func (m Message[S]) TraceType() string {
	if s, ok := any(m.Stamp).(interface{ TraceType() string }); ok {
		return "traffic.Message[lightcone/" + s.TraceType() + "]"
	}
	return ""
}

// Process generates traffic and stamps every event. Each handler is one local, send or receive event, and records its
// stamp, of type S, in a Note right afterward.
type Process[S any] struct {
	Params Params
	Clock  Clock[S]
	// Before reports whether stamp a is ordered before stamp b. It must hold whenever a's event directly preceded b's,
	// either in one process or as the send and receipt of a message. By transitivity it then holds for all of
	// happened-before. If Before is nil, the order is not checked.
	Before func(a, b S) bool

	Last                    S // the stamp of the last event
	Locals, Sends, Receives int

	given *given.Execution // replaces the random traffic; may be nil

	recalled Counts // durable counts from earlier incarnations
	broken   error  // the first pair that was out of order
	receipt  receipt[S]
}

// Counts holds the number of events of each kind.
type Counts struct{ Locals, Sends, Receives int }

// Counts returns the events of this incarnation. The fields Locals, Sends and Receives also include the durable events
// of earlier incarnations.
func (p *Process[S]) Counts() Counts {
	return Counts{p.Locals - p.recalled.Locals, p.Sends - p.recalled.Sends, p.Receives - p.recalled.Receives}
}

// Events returns the number of events so far.
func (p *Process[S]) Events() int { return p.Locals + p.Sends + p.Receives }

// Init starts the traffic, recovering any durable state.
func (p *Process[S]) Init(env *sim.Env) {
	if p.Params.Durable {
		p.recall(env)
	}
	if p.given != nil {
		p.given.SetTimers(env)
		return
	}
	p.wait(env)
}

// Receive stamps the receipt of a message.
func (p *Process[S]) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Message[S]:
		p.happened(env, p.stampReceipt(env, from, m.Stamp))
	case given.Message:
		p.finishGiven(env, p.given.Named(m.Receive), p.stampReceipt(env, from, m.Stamp.(S)))
	default:
		panic(fmt.Sprintf("traffic: message is a %T, want a %T", m, Message[S]{}))
	}
}

// stampReceipt returns the stamp for the receipt of a message that carries sent.
func (p *Process[S]) stampReceipt(env *sim.Env, from sim.NodeID, sent S) S {
	s := p.Clock.Receive(env, sent)
	p.Receives++
	p.receipt = receipt[S]{event: p.Events(), from: from, sent: sent, before: p.Last}
	p.keep(env, s)
	if !p.ordered(sent, s) {
		p.broken = fmt.Errorf("a message from %v was sent at %v and received at %v", from, sent, s)
	}
	return s
}

// Timeout initiates a local or send event.
func (p *Process[S]) Timeout(env *sim.Env, tag any) {
	if name, ok := tag.(given.Due); ok {
		p.initiateGiven(env, p.given.Named(string(name)))
		return
	}
	peers := env.Peers()
	if env.Rand().Bool(p.Params.LocalShare) || len(peers) == 0 {
		s := p.Clock.Local(env)
		p.Locals++
		p.keep(env, s)
		p.happened(env, s)
	} else {
		s := p.Clock.Send(env)
		p.Sends++
		p.keep(env, s)
		env.Send(peers[env.Rand().IntN(len(peers))], Message[S]{s})
		p.happened(env, s)
	}
	p.wait(env)
}

func (p *Process[S]) wait(env *sim.Env) {
	half := p.Params.Interval / 2
	env.After(env.Rand().Duration(half, 3*half), nil)
}

func (p *Process[S]) happened(env *sim.Env, s S) {
	p.advance(s)
	env.Note(s)
}

// advance makes s the stamp of the last event, and checks its order.
func (p *Process[S]) advance(s S) {
	if p.Events() > 1 && !p.ordered(p.Last, s) {
		p.broken = fmt.Errorf("event at %v is followed by one at %v", p.Last, s)
	}
	p.Last = s
}

// ordered reports whether the stamps of two directly successive events are in order. It returns true once a violation
// has been recorded.
func (p *Process[S]) ordered(a, b S) bool {
	return p.Before == nil || p.broken != nil || p.Before(a, b)
}

// Clone returns an independent copy.
func (p *Process[S]) Clone() sim.Process {
	c := *p
	c.Clock = p.Clock.Clone()
	return &c
}

// Badge is constant, since the notes show the stamps. A given execution has no role, which keeps its lanes plain.
func (p *Process[S]) Badge() (role, text string) {
	if p.given != nil {
		return "", ""
	}
	return "traffic", ""
}
