package adversary

import (
	"slices"
	"time"

	"lightcone/sim"
)

// timeoutLog is an observer that records what the timeout handlers of the servers do.
type timeoutLog struct {
	servers  []serverLog
	names    timerNames
	timeouts int
	sending  int             // the timeouts that have sent a message to another node
	gaps     []time.Duration // between two such timeouts of one server
	quiet    map[string]bool // the timers that have fired without sending

	lastSender sim.NodeID // of the latest timeout that has sent; usually the leader

	current *serverLog // the server whose timeout is being handled, or nil
	timer   string     // the name of that timeout's timer
	hasSent bool       // that timeout has sent a message
}

type serverLog struct {
	fired    map[string]int // by timer name
	effects  []firstEffect  // in order
	lastSend sim.Time       // 0 before the first
}

// effect is a kind of thing that a handler does, such as sending one type of message.
type effect struct {
	kind sim.Kind
	name string
}

// firstEffect is the first time that a timeout of a server has had an effect.
type firstEffect struct {
	effect
	at    sim.Time
	ticks int // how often the timer had fired by then
}

func newTimeoutLog(servers int) *timeoutLog {
	l := &timeoutLog{names: timerNames{}, servers: make([]serverLog, servers), quiet: map[string]bool{}}
	l.forgetEffects()
	return l
}

func (l *timeoutLog) forgetEffects() {
	for i := range l.servers {
		l.servers[i].fired = map[string]int{}
		l.servers[i].effects = nil
	}
}

func (l *timeoutLog) Observe(e *sim.Event) {
	if e.Kind == sim.Init || e.Kind == sim.Deliver || e.Kind == sim.Timeout {
		l.beginHandler(e)
	}
	if l.current == nil || e.Node < 0 || int(e.Node) >= len(l.servers) || l.current != &l.servers[e.Node] {
		return
	}
	switch e.Kind {
	case sim.Send:
		l.addEffect(e, sim.MessageType(e.Value))
		if e.From != e.To && !l.hasSent {
			l.addSend(e.Time)
			l.lastSender = e.From
		}
	case sim.Note:
		l.addEffect(e, sim.MessageType(e.Value))
	case sim.BadgeSet:
		l.addEffect(e, e.Role)
	case sim.Persist:
		l.addEffect(e, "") // a key may contain an index
	}
}

func (l *timeoutLog) beginHandler(e *sim.Event) {
	if l.current != nil && !l.hasSent {
		l.quiet[l.timer] = true
	}
	l.current = nil
	l.hasSent = false
	if e.Kind == sim.Timeout && int(e.Node) < len(l.servers) {
		l.timeouts++
		l.timer = l.names.of(e.Value)
		l.current = &l.servers[e.Node]
		l.current.fired[l.timer]++
	}
}

func (l *timeoutLog) addSend(now sim.Time) {
	if last := l.current.lastSend; last > 0 && now > last {
		l.gaps = append(l.gaps, now.Sub(last))
	}
	l.current.lastSend = now
	l.hasSent = true
	l.sending++
}

func (l *timeoutLog) addEffect(e *sim.Event, name string) {
	s := l.current
	if did := (effect{e.Kind, name}); !s.has(did) {
		s.effects = append(s.effects, firstEffect{did, e.Time, s.fired[l.timer]})
	}
}

func (s *serverLog) has(e effect) bool {
	return slices.ContainsFunc(s.effects, func(first firstEffect) bool { return first.effect == e })
}

// firstBeyond returns, for each server that has one, the first effect that the same server lacks in another log.
func (l *timeoutLog) firstBeyond(other *timeoutLog) []firstEffect {
	var found []firstEffect
	for id, s := range l.servers {
		for _, first := range s.effects {
			if !other.servers[id].has(first.effect) {
				found = append(found, first)
				break
			}
		}
	}
	return found
}
