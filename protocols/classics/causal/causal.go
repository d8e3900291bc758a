package causal

import (
	"fmt"
	"slices"

	"lightcone/protocols/classics/broadcast"
	"lightcone/protocols/classics/fifo"
	"lightcone/sim"
)

// Stamped is a message with its vector timestamp.
type Stamped struct {
	VT   []int
	Body any
}

func (s Stamped) String() string { return fmt.Sprint(s.Body, " ", s.VT) }

// Layer is causal broadcast at one node.
type Layer struct {
	bug     string
	below   broadcast.Layer
	vt      []int // number of messages delivered from each sender
	delayed broadcast.Bag
}

// New returns a causal layer on top of FIFO broadcast.
func New(nodes int, bug string) broadcast.Layer {
	if bug == "only-fifo" {
		return fifo.New(nodes, "")
	}
	return newLayer(nodes, bug)
}

func newLayer(nodes int, bug string) *Layer {
	return &Layer{bug: bug, below: fifo.New(nodes, ""), vt: make([]int, nodes)}
}

// Broadcast stamps a message.
func (l *Layer) Broadcast(env *sim.Env, body any) []broadcast.Message {
	return l.order(l.below.Broadcast(env, l.stamp(env.ID(), body)))
}

func (l *Layer) stamp(sender sim.NodeID, body any) any {
	vt := slices.Clone(l.vt)
	vt[sender]++
	return Stamped{vt, body}
}

// Receive delivers every message whose causal predecessors have been delivered.
func (l *Layer) Receive(env *sim.Env, m broadcast.Message) []broadcast.Message {
	return l.order(l.below.Receive(env, m))
}

func (l *Layer) order(arrived []broadcast.Message) (delivered []broadcast.Message) {
	for _, a := range arrived {
		l.delayed = append(l.delayed, a)
		ready := func(m broadcast.Message) bool {
			return l.ready(m) && (m.Sender == a.Sender || l.bug != "one-queue-retried")
		}
		for m, ok := l.delayed.Take(ready); ok; m, ok = l.delayed.Take(ready) {
			l.vt[m.Sender]++
			m.Body = m.Body.(Stamped).Body
			delivered = append(delivered, m)
		}
	}
	return delivered
}

// ready is the paper's condition: VT(m)[k] = VT(p)[k] + 1 for the sender, and VT(m)[k] <= VT(p)[k] for all others.
func (l *Layer) ready(m broadcast.Message) bool {
	for k, t := range m.Body.(Stamped).VT {
		if l.bug == "only-fifo" && k != int(m.Sender) {
			continue
		}
		most := l.vt[k]
		if k == int(m.Sender) || l.bug == "one-ahead" {
			most++
		}
		if t > most {
			return false
		}
	}
	return true
}

// Held returns the number of messages that wait for a causal predecessor.
func (l *Layer) Held() int { return len(l.delayed) + l.below.Held() }

// Clone returns an independent copy.
func (l *Layer) Clone() broadcast.Layer {
	return &Layer{l.bug, l.below.Clone(), slices.Clone(l.vt), slices.Clone(l.delayed)}
}
