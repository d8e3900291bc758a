package fault

import (
	"errors"
	"maps"
	"slices"

	"lightcone/sim"
)

// Chain applies several liars in sequence. Each rewrites the output of the previous one, and delays add up.
type Chain []sim.Liar

// Tell passes the message through each liar in turn.
func (c Chain) Tell(dst []sim.Told, p *sim.Packet, r *sim.Rand) []sim.Told {
	said := []sim.Told{{Message: p.Message}}
	for _, l := range c {
		var next []sim.Told
		for _, s := range said {
			q := *p
			q.Message = s.Message
			first := len(next)
			next = l.Tell(next, &q, r)
			for i := first; i < len(next); i++ {
				next[i].After += s.After
			}
		}
		said = next
	}
	return append(dst, said...)
}

// AnyOf picks one of its liars uniformly at random for each message. List a liar several times to give it more weight.
type AnyOf []sim.Liar

// Tell passes the message to one of the liars.
func (a AnyOf) Tell(dst []sim.Told, p *sim.Packet, r *sim.Rand) []sim.Told {
	chosen := r.IntN(len(a))
	for i, l := range a {
		if w, ok := l.(listener); ok && i != chosen {
			w.hear(p)
		}
	}
	return a[chosen].Tell(dst, p, r)
}

// listener is a liar that must see every message, even when [AnyOf] picks another liar, for example to replay it later.
type listener interface{ hear(p *sim.Packet) }

// CloneLiar clones the liars.
func (c Chain) CloneLiar() sim.Liar { return Chain(cloneLiars(c)) }

// CloneLiar clones the liars.
func (a AnyOf) CloneLiar() sim.Liar { return AnyOf(cloneLiars(a)) }

func cloneLiars(list []sim.Liar) []sim.Liar {
	list = slices.Clone(list)
	for i, l := range list {
		if c, ok := l.(sim.LiarCloner); ok {
			list[i] = c.CloneLiar()
		}
	}
	return list
}

// Validate validates each liar.
func (c Chain) Validate() error { return validateLiars(c) }

// Validate validates each liar, and checks that there is at least one.
func (a AnyOf) Validate() error {
	if len(a) == 0 {
		return errors.New("fault: AnyOf has no liars, want at least 1")
	}
	return validateLiars(a)
}

func validateLiars(list []sim.Liar) error {
	var errs []error
	for _, l := range list {
		errs = append(errs, ValidateLiar(l))
	}
	return errors.Join(errs...)
}

// Replaying is a liar that, with probability P, replaces a message with an earlier one from the same sender to the same
// recipient. It picks at random from the last Keep messages that it saw while active.
type Replaying struct {
	P    float64 // in [0, 1]
	Keep int     // 0 means 64
}

// Tell panics. The world never calls it, because it uses a clone of the Replaying, which holds the history.
func (l Replaying) Tell([]sim.Told, *sim.Packet, *sim.Rand) []sim.Told {
	panic("fault: Replaying used outside a world")
}

// CloneLiar returns a liar with an empty history.
func (l Replaying) CloneLiar() sim.Liar {
	if l.Keep == 0 {
		l.Keep = 64
	}
	return &replayer{Replaying: l, sent: map[link][]sim.Message{}}
}

// Validate checks that P and Keep are in range.
func (l Replaying) Validate() error {
	err := probability("Replaying", l.P)
	if l.Keep < 0 {
		err = errors.Join(err, errors.New("fault: Replaying.Keep is negative, want 1 or more, or 0 for 64"))
	}
	return err
}

// replayer is a Replaying with its history.
type replayer struct {
	Replaying
	sent map[link][]sim.Message // oldest first
}

// link is an ordered pair of nodes.
type link struct{ from, to sim.NodeID }

// Tell replays an earlier message with probability P, if there is one.
func (l *replayer) Tell(dst []sim.Told, p *sim.Packet, r *sim.Rand) []sim.Told {
	before := l.sent[link{p.From, p.To}]
	replay := r.Bool(l.P)
	l.hear(p)
	if replay && len(before) > 0 {
		return append(dst, sim.Told{Message: before[r.IntN(len(before))]})
	}
	return truth(dst, p)
}

// hear adds the original message to the history.
func (l *replayer) hear(p *sim.Packet) {
	kept := l.sent[link{p.From, p.To}]
	if len(kept) == l.Keep {
		kept = kept[1:]
	}
	l.sent[link{p.From, p.To}] = append(slices.Clone(kept), p.Message)
}

// CloneLiar returns an independent copy, including the history.
func (l *replayer) CloneLiar() sim.Liar {
	return &replayer{Replaying: l.Replaying, sent: maps.Clone(l.sent)} // hear never modifies a slice in place
}
