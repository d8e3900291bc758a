package pingpong

import (
	"fmt"
	"time"

	"lightcone/sim"
)

// Ping is node 0's request.
type Ping struct{ Round int }

// Pong is node 1's reply to the Ping of the same round.
type Pong struct{ Round int }

// Process is the state of one node. Only node 0 uses its fields.
type Process struct {
	Rounds int           // rounds to play
	Round  int           // rounds finished
	Asked  int           // Pings sent, including retries
	Retry  time.Duration // how long to wait for a Pong before a retry
	timer  sim.Timer     // pending while the current round awaits its Pong
}

// Init starts the first round. It also runs after a restart.
func (p *Process) Init(env *sim.Env) {
	p.sendPing(env)
}

// Timeout retries, because no Pong has arrived in time.
func (p *Process) Timeout(env *sim.Env, _ any) {
	p.sendPing(env)
}

// Receive answers every Ping, since an earlier Pong may have been lost.
func (p *Process) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Ping:
		env.Send(from, Pong(m)) // the same round
	case Pong:
		p.onPong(env, m)
	default:
		panic(fmt.Sprintf("pingpong: message is a %T, want a Ping or a Pong", m))
	}
}

// onPong ends the current round, and starts the next.
func (p *Process) onPong(env *sim.Env, m Pong) {
	// A repeated Ping gets several Pongs. Those after the first belong to an earlier round.
	if m.Round != p.Round {
		return
	}
	wasWaiting := env.Cancel(p.timer)
	if !wasWaiting {
		return
	}
	p.Round++
	p.sendPing(env)
}

// sendPing sends the current round's Ping, and sets the timer for a retry.
func (p *Process) sendPing(env *sim.Env) {
	if env.ID() != 0 || p.Round >= p.Rounds {
		return
	}
	p.Asked++
	env.Send(1, Ping{Round: p.Round})
	p.timer = env.After(p.Retry, nil)
}
