package fault

import (
	"errors"
	"slices"

	"lightcone/sim"
)

// Chain applies several liars in sequence. Each rewrites the output of the previous one, and delays add up.
type Chain []sim.Liar

// Tell appends to dst the messages that a Byzantine node sends in place of p.Message. It passes the message through each
// liar in turn, and each may replace a message with any number of others.
func (c Chain) Tell(dst []sim.Told, p *sim.Packet, r *sim.Rand) []sim.Told {
	messages := []sim.Told{{Message: p.Message}}
	for _, l := range c {
		var next []sim.Told
		for _, input := range messages {
			packet := *p
			packet.Message = input.Message
			first := len(next)
			next = l.Tell(next, &packet, r)
			for i := first; i < len(next); i++ {
				next[i].After += input.After // add the delay from the earlier liars
			}
		}
		messages = next
	}
	return append(dst, messages...)
}

// AnyOf picks one of its liars uniformly at random for each message. List a liar several times to give it more weight.
type AnyOf []sim.Liar

// Tell lets one of the liars, chosen at random, rewrite a Byzantine node's message, and appends the result to dst. Each
// [Replaying] among the other liars still records the message, so that it can replay it later.
func (a AnyOf) Tell(dst []sim.Told, p *sim.Packet, r *sim.Rand) []sim.Told {
	chosen := r.IntN(len(a))
	for i, l := range a {
		if w, ok := l.(recorder); ok && i != chosen {
			w.record(p)
		}
	}
	return a[chosen].Tell(dst, p, r)
}

// recorder is a liar that must see every message, even when [AnyOf] picks another liar, for example to replay it later.
type recorder interface{ record(p *sim.Packet) }

// CloneLiar clones the liars.
func (c Chain) CloneLiar() sim.Liar { return Chain(cloneLiars(c)) }

// CloneLiar clones the liars.
func (a AnyOf) CloneLiar() sim.Liar { return AnyOf(cloneLiars(a)) }

// cloneLiars copies a list of liars, and clones those that have state.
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

// validateLiars reports every problem with the liars in a list.
func validateLiars(list []sim.Liar) error {
	var errs []error
	for _, l := range list {
		errs = append(errs, validateLiar(l))
	}
	return errors.Join(errs...)
}
