package fault

import (
	"errors"
	"maps"
	"slices"

	"lightcone/sim"
)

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
	err := validateProbability("Replaying", l.P)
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

// Tell appends to dst the message that a Byzantine node sends in place of p.Message. With probability P, that is an
// earlier message on the same link, if there is one. Otherwise it is the original.
func (l *replayer) Tell(dst []sim.Told, p *sim.Packet, r *sim.Rand) []sim.Told {
	before := l.sent[link{p.From, p.To}] // read before this message is recorded, so that a message cannot replay itself
	replay := r.Bool(l.P)
	l.record(p)
	if replay && len(before) > 0 {
		return append(dst, sim.Told{Message: before[r.IntN(len(before))]})
	}
	return appendOriginal(dst, p)
}

// record adds the original message to its link's history, and drops the oldest if the history is full. It copies the
// slice, which a clone of the liar may share.
func (l *replayer) record(p *sim.Packet) {
	kept := l.sent[link{p.From, p.To}]
	if len(kept) == l.Keep {
		kept = kept[1:]
	}
	l.sent[link{p.From, p.To}] = append(slices.Clone(kept), p.Message)
}

// CloneLiar returns an independent copy, including the history.
func (l *replayer) CloneLiar() sim.Liar {
	return &replayer{Replaying: l.Replaying, sent: maps.Clone(l.sent)} // record never modifies a slice in place
}
