package fault

import (
	"errors"
	"fmt"
	"slices"

	"lightcone/models/dist"
	"lightcone/sim"
)

// A Byzantine node's messages are rewritten, separately for each recipient, by an adversary: a sim.Liar, which a
// sim.Lie activates until it is healed. This file has the standard liars. Chain and AnyOf combine them, and Lies adapts
// a function. Plans refer to liars by their names in Config.Liars.
//
// A liar cannot forge the sender or use another node's links. It knows only what its node sends and what the simulation
// passes to it, and it has only the keys that it is given.

// Falsifiable is a message that defines how a liar falsifies it. Falsify must not modify the receiver.
type Falsifiable interface {
	// Falsify returns the message that a liar sends to the recipient instead, or nil to send nothing.
	Falsify(to sim.NodeID, r *sim.Rand) sim.Message
}

// corruptible has the same method as network.Corruptible.
type corruptible interface {
	Corrupt(r *sim.Rand) sim.Message
}

// Falsehood returns the message that a liar sends in place of p.Message, or nil to send nothing. It must not modify the
// original.
type Falsehood func(p *sim.Packet, r *sim.Rand) sim.Message

// falsify is the default way to falsify a message. It calls the message's Falsify or Corrupt method if it has one,
// flips one bit of a sim.Words message, and leaves other messages unchanged.
func falsify(p *sim.Packet, r *sim.Rand) sim.Message {
	switch m := p.Message.(type) {
	case Falsifiable:
		return m.Falsify(p.To, r)
	case corruptible:
		return m.Corrupt(r)
	case sim.Words:
		return flip(m, r)
	}
	return p.Message
}

// flip returns w with one random bit of one random word inverted.
func flip(w sim.Words, r *sim.Rand) sim.Words {
	words := [...]*uint64{&w.A, &w.B, &w.C}
	*words[r.IntN(len(words))] ^= 1 << r.IntN(64)
	return w
}

// appendFalsified appends the message that f sends in place of p.Message to dst, unless f suppresses the message. A nil
// f means the default, falsify.
func (f Falsehood) appendFalsified(dst []sim.Told, p *sim.Packet, r *sim.Rand) []sim.Told {
	if f == nil {
		f = falsify
	}
	if m := f(p, r); m != nil {
		dst = append(dst, sim.Told{Message: m})
	}
	return dst
}

// appendOriginal appends the original message.
func appendOriginal(dst []sim.Told, p *sim.Packet) []sim.Told {
	return append(dst, sim.Told{Message: p.Message})
}

// Honest is a liar that changes nothing. It is useful as an option in [AnyOf] and as a baseline.
type Honest struct{}

// Tell sends the original message.
func (Honest) Tell(dst []sim.Told, p *sim.Packet, _ *sim.Rand) []sim.Told {
	return appendOriginal(dst, p)
}

// Silent is a liar that drops messages.
type Silent struct {
	To []sim.NodeID // the affected recipients; nil means all
}

// Silences implements [sim.Silencer].
func (l Silent) Silences(to sim.NodeID) bool { return l.To == nil || slices.Contains(l.To, to) }

// Tell drops the message if its recipient is affected.
func (l Silent) Tell(dst []sim.Told, p *sim.Packet, _ *sim.Rand) []sim.Told {
	if l.Silences(p.To) {
		return dst
	}
	return appendOriginal(dst, p)
}

// TwoFaced is a liar that equivocates: it sends the original message to some nodes and a falsified one to others.
type TwoFaced struct {
	To        []sim.NodeID // the deceived nodes; nil means the odd-numbered nodes
	Falsehood Falsehood    // nil means the message's own Falsifiable or network.Corruptible method
}

// Tell falsifies the message if its recipient is to be deceived.
func (l TwoFaced) Tell(dst []sim.Told, p *sim.Packet, r *sim.Rand) []sim.Told {
	isDeceivedByDefault := l.To == nil && p.To%2 == 1 // the odd-numbered nodes
	if slices.Contains(l.To, p.To) || isDeceivedByDefault {
		return l.Falsehood.appendFalsified(dst, p, r)
	}
	return appendOriginal(dst, p)
}

// Corrupting is a liar that falsifies each message with probability P, regardless of the recipient.
type Corrupting struct {
	P         float64   // in [0, 1]
	Falsehood Falsehood // nil means the message's own Falsifiable or network.Corruptible method
}

// Tell falsifies the message with probability P.
func (l Corrupting) Tell(dst []sim.Told, p *sim.Packet, r *sim.Rand) []sim.Told {
	if r.Bool(l.P) {
		return l.Falsehood.appendFalsified(dst, p, r)
	}
	return appendOriginal(dst, p)
}

// Validate checks that P is a probability.
func (l Corrupting) Validate() error { return validateProbability("Corrupting", l.P) }

// Delaying is a liar that delays each message.
type Delaying struct {
	By dist.Dist // the delay, in ns
}

// Tell sends the original message after a delay.
func (l Delaying) Tell(dst []sim.Told, p *sim.Packet, r *sim.Rand) []sim.Told {
	return append(dst, sim.Told{Message: p.Message, After: dist.Duration(l.By, r)})
}

// Validate checks that By is a valid distribution.
func (l Delaying) Validate() error {
	p := problems{subject: "Delaying"}
	p.dist("By", l.By)
	return p.err()
}

// Lies adapts a function to sim.Liar. The function returns the messages to send in place of p.Message, or none for
// silence, and must not modify the original. Any state that it keeps is shared between worlds and forks, so a stateful
// liar should implement sim.Liar and sim.LiarCloner instead.
type Lies func(p *sim.Packet, r *sim.Rand) []sim.Message

// Tell sends the messages that the function returns.
func (l Lies) Tell(dst []sim.Told, p *sim.Packet, r *sim.Rand) []sim.Told {
	for _, m := range l(p, r) {
		dst = append(dst, sim.Told{Message: m})
	}
	return dst
}

// validateProbability checks the field P of the named liar.
func validateProbability(liar string, x float64) error {
	if x >= 0 && x <= 1 {
		return nil
	}
	return fmt.Errorf("fault: %s.P is %v, want a probability in [0, 1]", liar, x)
}

// validateLiar validates a liar and any liars that it contains. A liar without a Validate method is assumed to be
// valid.
func validateLiar(l sim.Liar) error {
	if l == nil {
		return errors.New("fault: a liar is nil, want one")
	}
	if v, ok := l.(interface{ Validate() error }); ok {
		return v.Validate()
	}
	return nil
}

// Liars returns the standard liars by name, for sim.Config.Liars:
//
//	silent    drops every message
//	twofaced  falsifies messages to odd-numbered nodes only
//	corrupt   falsifies every message
//	replay    replaces half of the messages with earlier ones
//	delay     delays every message, by 100 ms on average
//	random    picks one of the above, or the original, for each message
func Liars() map[string]sim.Liar {
	later := Delaying{By: dist.Exponential{Mean: 100e6}}
	return map[string]sim.Liar{
		"silent":   Silent{},
		"twofaced": TwoFaced{},
		"corrupt":  Corrupting{P: 1},
		"replay":   Replaying{P: 0.5},
		"delay":    later,
		"random":   AnyOf{Honest{}, Silent{}, TwoFaced{}, Corrupting{P: 1}, Replaying{P: 1}, later},
	}
}
