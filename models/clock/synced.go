package clock

import (
	"fmt"
	"slices"
	"time"

	"lightcone/sim"
)

// Synced wraps a process and keeps its node's wall clock synchronized. It passes all other messages and timers through
// unchanged. Every Synced responds to time queries, not only the server. It does not use the node's random stream.
//
// Its messages use up message numbers on the links to and from the server. The inner process's messages on those links
// therefore get different names, and different random outcomes, than they would without it.
type Synced struct {
	inner sim.Process
	opt   Sync

	seq    uint64    // the number of the last exchange
	open   bool      // the last exchange is still awaiting its reply
	sent   sim.Local // when the last exchange started, on the monotonic clock
	late   sim.Timer // the timeout of the last exchange
	tries  int       // exchanges in this poll
	filter filter    // for NTP
	trend  trend     // for NTP, and with CorrectRate

	// With Berkeley, the master's exchange is with all other nodes at once. At those, seq is that of the last query, and
	// open means that they await its adjustment.
	polled   *poll         // at the master
	missing  int           // at the master: the nodes that have not replied in this round
	ended    sim.Local     // at the master: when the last round ended, on the monotonic clock
	slowest  time.Duration // at the master: the longest round trip so far, since a node that is silent now may be far away
	reported sim.Local     // at the other nodes: the wall time in the last reply
	readAt   sim.Local     // at the other nodes: the monotonic time of that reply
}

// Process wraps inner so that its wall clock is synchronized. Use it for the server and for every node that
// synchronizes. It panics if s is invalid, so call Validate first.
func (s Sync) Process(inner sim.Process) *Synced {
	if err := s.Validate(max(int(s.Server)+1, 1)); err != nil {
		panic(err)
	}
	return &Synced{inner: inner, opt: s.withDefaults()}
}

// Correction is the note that a [Synced] emits each time it accepts a reading of the server's clock, or applies an
// adjustment of the Berkeley algorithm.
type Correction struct {
	By     time.Duration // the estimated amount by which the clock was behind
	Delay  time.Duration // the round-trip time of the exchange; 0 with Berkeley, whose Round has it
	Slewed bool          // the correction is applied gradually instead of immediately
	Rate   PPB           // with Sync.CorrectRate, what the wall clock gains on the monotonic clock from now on
	Sample Sample        // with NTP, the timestamps of the exchange
}

func (c Correction) String() string {
	how := "stepped"
	if c.Slewed {
		how = "slewed"
	}
	if c.Delay == 0 && c.Sample == (Sample{}) {
		return fmt.Sprintf("clock %s by %v", how, c.By)
	}
	timestamps := ""
	if x := c.Sample; x != (Sample{}) {
		timestamps = fmt.Sprintf("; T1 %v, T2 %v, T3 %v, T4 %v", x.T1, x.T2, x.T3, x.T4)
	}
	return fmt.Sprintf("clock %s by %v (round trip %v%s)", how, c.By, c.Delay, timestamps)
}

// tag identifies the timers of a Synced.
type tag uint8

const (
	pollDue tag = iota
	replyLate
	roundDue
)

func (t tag) String() string {
	return [...]string{"time poll", "time reply late", "time round"}[t]
}

// Inner returns the wrapped process.
func (s *Synced) Inner() sim.Process { return s.inner }

// Init sends the first queries and starts the inner process. A query is sent first, so that it does not wait for the inner
// process's writes.
func (s *Synced) Init(env *sim.Env) {
	polls := env.ID() != s.opt.Server
	if s.opt.Method == Berkeley {
		polls = env.ID() == s.opt.Server
	}
	if polls {
		s.seq = uint64(env.Incarnation()) << 32 // distinguishes replies to earlier incarnations
		s.poll(env)
	}
	s.inner.Init(env)
}

// Receive handles the messages of synchronization, and forwards other messages to the inner process.
func (s *Synced) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Query:
		if s.opt.Method == Berkeley {
			s.onMasterQuery(env, from, m)
			return
		}
		now := env.Wall()
		if s.opt.TimedWork {
			env.After(0, serving{client: from, query: m, t2: now})
			return
		}
		env.Send(from, Reply{Seq: m.Seq, T1: m.T1, T2: now, T3: now})
	case Adjustment:
		s.onAdjustment(env, m)
	case Reply:
		if s.opt.Method == Berkeley {
			s.onRoundReply(env, from, m)
			return
		}
		if s.opt.TimedWork {
			env.After(0, reading{server: from, reply: m})
		}
		s.onReply(env, m)
	default:
		s.inner.Receive(env, from, m)
	}
}

// ReceiveWords forwards unboxed messages to the inner process.
func (s *Synced) ReceiveWords(env *sim.Env, from sim.NodeID, w sim.Words) {
	if inner, ok := s.inner.(sim.WordReceiver); ok {
		inner.ReceiveWords(env, from, w)
		return
	}
	s.inner.Receive(env, from, w)
}

// Timeout handles the synchronization timers and forwards the others.
func (s *Synced) Timeout(env *sim.Env, t any) {
	switch t {
	case pollDue:
		s.poll(env)
	case replyLate:
		if s.opt.Method == Berkeley {
			s.onRoundTimeout(env)
			return
		}
		s.open = false
		s.retry(env)
	case roundDue:
		s.startRound(env)
	default:
		if !s.finishWork(env, t) {
			s.inner.Timeout(env, t)
		}
	}
}

// Clone returns an independent copy, or nil if the inner process is not a sim.Cloner.
func (s *Synced) Clone() sim.Process {
	inner, ok := s.inner.(sim.Cloner)
	if !ok {
		return nil
	}
	c := *s
	c.inner = inner.Clone()
	if s.polled != nil {
		c.polled = &poll{nodes: slices.Clone(s.polled.nodes)}
	}
	return &c
}

// Badge returns the status of the inner process.
func (s *Synced) Badge() (role, text string) {
	if b, ok := s.inner.(sim.StatusReporter); ok {
		return b.Badge()
	}
	return "", ""
}

// poll starts a new poll period.
func (s *Synced) poll(env *sim.Env) {
	env.After(s.opt.Every, pollDue)
	if s.opt.Method == Berkeley {
		s.onRoundPoll(env)
		return
	}
	if s.open {
		env.Cancel(s.late)
	}
	s.tries = 0
	s.ask(env)
}

// beginTry numbers the next exchange and starts its timeout.
func (s *Synced) beginTry(env *sim.Env) {
	s.seq++
	s.tries++
	s.open = true
	s.sent = env.Now()
	s.late = env.After(s.opt.Timeout, replyLate)
}

func (s *Synced) ask(env *sim.Env) {
	s.beginTry(env)
	if s.opt.TimedWork {
		env.After(0, preparing{s.seq})
		return
	}
	env.Send(s.opt.Server, Query{Seq: s.seq, T1: env.Wall()})
}

// retry sends another query if this poll has tries left.
func (s *Synced) retry(env *sim.Env) {
	if s.tries < s.opt.Tries {
		s.ask(env)
	}
}

// awaits reports whether a reply belongs to the current exchange and is in time. The timer alone cannot tell: after a
// pause, a waiting reply is handled before the overdue timer, and half of the pause would count as the message's delay.
func (s *Synced) awaits(env *sim.Env, m Reply) bool {
	roundTrip := env.Now().Sub(s.sent)
	return s.open && m.Seq == s.seq && roundTrip <= s.opt.Timeout
}

// onReply handles the reply to the current exchange, and ignores late and duplicate replies.
func (s *Synced) onReply(env *sim.Env, m Reply) {
	if !s.awaits(env, m) {
		return
	}
	s.open = false
	env.Cancel(s.late)
	if s.opt.Method == NTP {
		s.takeSample(env, Sample{T1: m.T1, T2: m.T2, T3: m.T3, T4: env.Wall()})
	} else {
		s.takeReading(env, m.T3)
	}
}

// takeReading corrects the clock by Cristian's algorithm.
func (s *Synced) takeReading(env *sim.Env, server sim.Local) {
	rtt := env.Now().Sub(s.sent)
	if s.opt.MaxError > 0 && CristianBound(rtt, s.opt.Least) > s.opt.MaxError {
		s.retry(env)
		return
	}
	m := measureOf(env, server.Sub(env.Wall())+rtt/2, rtt)
	if s.opt.CorrectRate {
		s.trend.add(m, true)
	}
	s.correct(env, m)
}

// takeSample corrects the clock by NTP's algorithm. A negative delay means that a clock was stepped during the
// exchange.
func (s *Synced) takeSample(env *sim.Env, x Sample) {
	if x.Delay() < 0 {
		s.retry(env)
		return
	}
	m := measureOf(env, x.Offset(), x.Delay())
	m.sample = x
	if hasJumped := s.trend.add(m, s.opt.CorrectRate); hasJumped {
		s.filter = filter{}
	}
	s.filter.add(m)
	// With a corrected rate, an old sample gives a new correction, since the estimate of the rate has changed.
	if best, isNew := s.filter.pick(m.at, s.trend.aging(s.opt.CorrectRate)); isNew || s.opt.CorrectRate {
		s.correct(env, best)
	}
}
