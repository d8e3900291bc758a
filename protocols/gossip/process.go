package gossip

import (
	"fmt"
	"time"

	"lightcone/protocols/internal/uptime"
	"lightcone/sim"
)

// Process is one node. It takes only 32 bytes, so a million of them fit in little memory.
type Process struct {
	cfg       *Config
	heard     time.Duration // when the node heard the rumor, on its own clock; -1 for a source
	teller    sim.NodeID    // the node that it heard the rumor from; itself for a source
	told      uint32        // number of times that it sent the rumor
	count     uint16        // for the stop rule: rounds since it heard, or consecutive rounds in which it informed nobody
	redundant uint8         // for FeedbackCounter: nodes told since the last round that already knew
	hops      uint8         // hops that brought the rumor here, at most maxHops
	state     uint8
}

const (
	knows     uint8 = 1 << iota
	lost            // the node has stopped spreading the rumor
	ticking         // a timer for the next round is pending
	hasCalled       // the node received a message from itself
	isSource
)

// Knows reports whether the node knows the rumor.
func (p *Process) Knows() bool { return p.state&knows != 0 }

// Interested reports whether the node knows the rumor and still spreads it.
func (p *Process) Interested() bool { return p.state&(knows|lost) == knows }

// Hops returns the number of calls that brought the rumor to the node, capped at 255. It is 0 at a source.
func (p *Process) Hops() int { return int(p.hops) }

// Told returns how many times the node has sent the rumor since it started.
func (p *Process) Told() int { return int(p.told) }

// Round returns the round, counting from 1 on the node's own clock, in which it heard the rumor. It is 0 at a source,
// and 1 if the clock read less than 0.
func (p *Process) Round() int {
	if p.state&isSource != 0 {
		return 0
	}
	return max(p.cfg.roundOf(p.heard), 1)
}

// Heard returns how long after the start the node heard the rumor, in rounds. It is 0 at a source.
func (p *Process) Heard() float64 {
	return float64(max(p.heard, 0)) / float64(p.cfg.Round)
}

const storageKey = "rumour"

// Kept is the record that a node persists when it hears the rumor, if Durable is set.
type Kept struct {
	Hops   uint8
	Teller sim.NodeID
}

// Init starts the node, recovering any durable state.
func (p *Process) Init(env *sim.Env) {
	p.teller = env.ID()
	if int(env.ID()) < p.cfg.Sources {
		p.state, p.heard = knows|isSource, -1
	} else if v, ok := env.Recall(storageKey); ok {
		if k, ok := v.(Kept); ok { // otherwise the write was torn
			p.state, p.hops, p.teller, p.heard = knows, k.Hops, k.Teller, uptime.Of(env)
		}
	}
	if p.cfg.Timing == Aligned && uptime.Of(env)%p.cfg.Round == 0 {
		p.round(env)
	}
	p.tick(env, true)
}

// active reports whether the node has anything to do in its next round.
func (p *Process) active() bool {
	if !p.Knows() {
		return p.cfg.Mode.pulls()
	}
	return p.Interested() && (p.cfg.Mode.pushes() || p.cfg.Stop.blind())
}

// tick schedules the node's next round if it has anything to do. first is set after an idle time.
func (p *Process) tick(env *sim.Env, first bool) {
	if p.state&ticking != 0 || !p.active() {
		return
	}
	p.state |= ticking
	env.After(p.gap(env, first), nil)
}

// gap returns the time until the node's next round.
func (p *Process) gap(env *sim.Env, first bool) time.Duration {
	switch {
	case p.cfg.Timing == Poisson:
		return exponential(env.Rand(), p.cfg.Round)
	case p.cfg.Timing == Staggered && first:
		return env.Rand().Duration(0, p.cfg.Round-1)
	case p.cfg.Timing == Aligned:
		end := time.Duration(p.cfg.roundOf(uptime.Of(env))) * p.cfg.Round
		return end - uptime.Of(env)
	}
	return p.cfg.Round
}

// Timeout starts a round.
func (p *Process) Timeout(env *sim.Env, _ any) {
	p.state &^= ticking
	p.round(env)
	p.tick(env, false)
}

// round calls partners.
func (p *Process) round(env *sim.Env) {
	switch {
	case !p.Knows():
		if p.cfg.Mode.pulls() {
			p.call(env, Ask(0))
		}
	case p.losesInterest(env):
		p.state |= lost
	case p.Interested():
		if p.cfg.Stop.blind() {
			p.count = min(p.count+1, maxK)
		}
		p.spread(env)
	}
}

// losesInterest decides, at the end of a round, whether the node stops spreading the rumor.
func (p *Process) losesInterest(env *sim.Env) bool {
	switch p.cfg.Stop {
	case FeedbackCounter:
		if int(p.redundant) < p.cfg.Fanout {
			p.count, p.redundant = 0, 0
			return false
		}
		p.count, p.redundant = p.count+1, 0
		return int(p.count) >= p.cfg.K
	case BlindCounter:
		return int(p.count) >= p.cfg.K
	case BlindCoin:
		return p.count > 0 && env.Rand().IntN(p.cfg.K) == 0
	}
	return false
}

// spread pushes the rumor to partners.
func (p *Process) spread(env *sim.Env) {
	if !p.cfg.Mode.pushes() {
		return
	}
	p.told += uint32(p.cfg.Fanout)
	p.call(env, Rumour(p.hops))
	if p.cfg.Bug == TellsOnce {
		p.state |= lost
	}
}

// call sends m to Fanout distinct other nodes.
func (p *Process) call(env *sim.Env, m sim.Message) {
	r := env.Rand()
	if p.cfg.Bug == SamePartner {
		same := sim.NewRand(uint64(env.ID()))
		r = &same
	}
	var called [maxFanout]sim.NodeID
	for i := 0; i < p.cfg.Fanout; {
		to := p.partner(env, r)
		if again(called[:i], to) {
			continue
		}
		called[i] = to
		i++
		env.Send(to, m)
	}
}

// partner picks a random node other than the caller.
func (p *Process) partner(env *sim.Env, r *sim.Rand) sim.NodeID {
	if p.cfg.Bug == CallsItself {
		return sim.NodeID(r.IntN(env.Nodes()))
	}
	to := sim.NodeID(r.IntN(env.Nodes() - 1))
	if to >= env.ID() {
		to++
	}
	return to
}

func again(called []sim.NodeID, to sim.NodeID) bool {
	for _, c := range called {
		if c == to {
			return true
		}
	}
	return false
}

// Receive handles a message.
func (p *Process) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if from == env.ID() {
		p.state |= hasCalled
	}
	switch m := m.(type) {
	case Rumour:
		p.onRumour(env, from, m)
	case Ask:
		p.onAsk(env, from)
	case Knew:
		p.onKnew(env)
	default:
		panic(fmt.Sprintf("gossip: message is a %T, want a Rumour, an Ask or a Knew", m))
	}
}

func (p *Process) onRumour(env *sim.Env, from sim.NodeID, m Rumour) {
	if !p.Knows() {
		p.learn(env, from, uint8(min(int(m)+1, maxHops)))
		return
	}
	if p.cfg.Bug == ForgetsRepeated && p.teller != env.ID() {
		p.state &^= knows
	}
	if p.cfg.Stop.feedback() && p.settled(env) {
		env.Send(from, Knew(0))
	}
}

// learn records the rumor.
func (p *Process) learn(env *sim.Env, teller sim.NodeID, hops uint8) {
	p.state |= knows
	p.heard, p.teller, p.hops = uptime.Of(env), teller, hops
	if p.cfg.Durable {
		env.Persist(storageKey, Kept{hops, teller})
	}
	p.tick(env, true)
}

func (p *Process) onAsk(env *sim.Env, from sim.NodeID) {
	if p.Interested() && p.settled(env) {
		p.told++
		env.Send(from, Rumour(p.hops))
	} else if p.cfg.Bug == AskTaken && !p.Knows() {
		p.learn(env, from, 1)
	}
}

// settled reports whether a node that knows the rumor already counts as informed to other nodes. With aligned rounds,
// the node must have known the rumor when the round began.
func (p *Process) settled(env *sim.Env) bool {
	return p.cfg.Timing != Aligned || p.state&isSource != 0 || p.cfg.roundOf(p.heard) < p.cfg.roundOf(uptime.Of(env))
}

func (p *Process) onKnew(env *sim.Env) {
	switch p.cfg.Stop {
	case FeedbackCounter:
		p.redundant = min(p.redundant+1, maxFanout)
	case FeedbackCoin:
		if env.Rand().IntN(p.cfg.K) == 0 {
			p.state |= lost
		}
	}
}

// Clone returns an independent copy.
func (p *Process) Clone() sim.Process {
	c := *p
	return &c
}

// Badge shows whether the node knows and spreads the rumor.
func (p *Process) Badge() (role, text string) {
	switch {
	case !p.Knows():
		return "", ""
	case p.Interested():
		return "spreads", ""
	}
	return "knows", ""
}
