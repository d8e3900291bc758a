package broadcast

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"lightcone/internal/exercise/given"
	"lightcone/protocols/classics/kit"
	"lightcone/sim"
)

// Layer is a broadcast protocol at one node. Broadcast and Receive return the messages delivered in that step, in
// order.
type Layer interface {
	Broadcast(env *sim.Env, body any) []Message
	Receive(env *sim.Env, m Message) []Message
	Held() int // number of messages held back, including by lower layers
	Clone() Layer
}

// ID identifies a message by its sender and sequence number, from 1. Node 0's first message prints as a1.
type ID struct {
	Sender sim.NodeID
	Seq    int
}

func (id ID) String() string { return fmt.Sprintf("%c%d", 'a'+id.Sender%26, id.Seq) }

// Message is what a Layer sends and delivers.
type Message struct {
	ID
	Body any
}

func (m Message) String() string { return fmt.Sprint(m.Body) }

// Falsify changes what the message says. If a higher layer has wrapped that, it passes the message off as its sender's next one.
func (m Message) Falsify(sim.NodeID, *sim.Rand) sim.Message {
	if body, ok := m.Body.(post); ok {
		body.Seq++
		m.Body = body
	} else {
		m.Seq++
	}
	return m
}

// Bag holds messages until they can be delivered.
type Bag []Message

// Take removes and returns the first message that is ready, if any.
func (b *Bag) Take(ready func(Message) bool) (m Message, ok bool) {
	i := slices.IndexFunc(*b, ready)
	if i >= 0 {
		m = (*b)[i]
		*b = slices.Concat((*b)[:i], (*b)[i+1:])
	}
	return m, i >= 0
}

// post is what the application broadcasts. It is opaque to the layers.
type post struct {
	ID
	past []ID // the messages that the sender had delivered
}

// Process is an application that broadcasts from time to time and records its deliveries.
type Process struct {
	Layer     Layer
	Load      kit.Load
	Sent      int
	Delivered []ID

	id     sim.NodeID
	latest []post // the deliveries of the last step

	// These are nil except in a given execution.
	exercise *exercise
	names    map[ID]string // the send event of each message that the node has seen
}

// Init schedules the broadcasts.
func (p *Process) Init(env *sim.Env) {
	p.id = env.ID()
	if p.exercise != nil {
		p.names = map[ID]string{}
		p.exercise.SetTimers(env)
		return
	}
	p.Load.Start(env)
}

// Timeout broadcasts.
func (p *Process) Timeout(env *sim.Env, tag any) {
	p.latest = nil
	if name, ok := tag.(given.Due); ok {
		p.perform(env, p.exercise.Named(string(name)), given.Receipt{})
		return
	}
	p.Sent++
	p.deliver(p.Layer.Broadcast(env, post{ID{p.id, p.Sent}, slices.Clip(p.Delivered)}))
}

// Receive hands a message to the layers.
func (p *Process) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	p.latest = nil
	if m, ok := m.(given.Message); ok {
		e := p.exercise.Named(m.Receive)
		p.perform(env, e, p.arrive(e, m.Stamp.(Message)))
		return
	}
	p.deliver(p.Layer.Receive(env, m.(Message)))
}

func (p *Process) deliver(all []Message) {
	for _, m := range all {
		body := m.Body.(post)
		p.Delivered, p.latest = append(p.Delivered, body.ID), append(p.latest, body)
	}
}

// Clone returns an independent copy.
func (p *Process) Clone() sim.Process {
	c := *p
	c.Layer, c.Delivered = p.Layer.Clone(), slices.Clone(p.Delivered)
	c.names = maps.Clone(p.names)
	return &c
}

// Roles returns the roles that Badge reports.
func Roles() []string { return []string{"delivered", "holding"} }

// Badge shows whether messages are held back, or else the latest deliveries.
func (p *Process) Badge() (role, text string) {
	switch {
	case p.exercise != nil: // a role would give away the answer in an exam
		return "", ""
	case p.Layer.Held() > 0:
		return "holding", ""
	case len(p.Delivered) == 0:
		return "", ""
	}
	return "delivered", strings.Trim(fmt.Sprint(p.Delivered[max(0, len(p.Delivered)-4):]), "[]")
}
