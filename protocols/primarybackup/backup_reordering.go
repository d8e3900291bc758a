package primarybackup

import (
	"slices"
	"time"

	"lightcone/sim"
)

// reordering is a backup's buffer for entries that arrive before earlier ones. As with TCP's selective acknowledgments
// (RFC 2018), the backup keeps them and asks only for the gaps, so that one late or lost message costs one more.
type reordering struct {
	early []early // from the current source, in log order
	// window is the longest time, up to Ping, by which a message has been overtaken. A younger gap will probably fill
	// by itself. It is 0 on a network that keeps the order, so a loss is reported at once (compare RACK, RFC 8985).
	window time.Duration
}

// early is an Append that does not connect to the log yet.
type early struct {
	message Append
	arrived sim.Local
	asked   bool // the gap before it has been reported since the last tick
}

// end returns the index of the last entry that the message carries or follows.
func (m Append) end() uint64 { return m.Prev.Index + uint64(len(m.Entries)) }

// isGap reports whether the message asks for one gap in the sender's log, from Want to upTo. Each gap has its own
// message. Otherwise the sender's log conflicts with the primary's, or cannot be compared with it.
func (m Missing) isGap() bool { return m.upTo > 0 }

// onEarly handles an Append that begins beyond the end of the log. It buffers the entries, and asks the primary for
// those that are missing before them. A heartbeat always gets some reply.
func (p *Replica) onEarly(env *sim.Env, m Append) {
	heartbeat := len(m.Entries) == 0
	if !heartbeat {
		p.reordering.insert(m, env.Now())
	}
	have, asked := p.askForGaps(env, m.Prev.Index)
	switch {
	case have < m.Prev.Index: // a heartbeat has revealed a gap, which perhaps no entry will follow
		p.askFor(env, have+1, m.Prev.Index)
	case heartbeat && !asked:
		p.sendAppended(env) // the primary takes silence for a failure
	}
}

// askForGaps asks the primary for the entries that are missing between the log and the buffered messages, up to index
// upTo. It skips a gap that it has reported since the last tick, or that is younger than the reordering window. It
// returns the highest index among the log and those messages, and whether it asked for anything.
func (p *Replica) askForGaps(env *sim.Env, upTo uint64) (have uint64, asked bool) {
	r := &p.reordering
	have = p.log.last()
	for i := range r.early {
		e := &r.early[i]
		prev := e.message.Prev.Index
		if prev > upTo {
			break
		}
		if have < prev && !e.asked && r.longestWait(i, env.Now()) >= r.window {
			p.askFor(env, have+1, prev)
			e.asked = true
			asked = true
		}
		have = max(have, e.message.end())
	}
	return have, asked
}

// askFor asks the primary to resend the entries from first to last, inclusive.
func (p *Replica) askFor(env *sim.Env, first, last uint64) {
	env.Send(p.source.node, Missing{Number: p.source.number, Want: first, upTo: last})
}

// insert buffers a message. Of two messages that begin at the same index, it keeps the longer.
func (r *reordering) insert(m Append, now sim.Local) {
	i := r.find(m.Prev.Index)
	switch {
	case i == len(r.early) || r.early[i].message.Prev.Index != m.Prev.Index:
		r.early = slices.Insert(r.early, i, early{message: m, arrived: now})
	case m.end() > r.early[i].message.end():
		r.early[i].message = m
	}
}

// find returns the position in the buffer of the first message whose Prev.Index is at least prev, or the buffer's
// length if there is none.
func (r *reordering) find(prev uint64) int {
	i := len(r.early)
	for i > 0 && r.early[i-1].message.Prev.Index >= prev {
		i--
	}
	return i
}

// longestWait returns the longest time that a message at position i or later has spent in the buffer.
func (r *reordering) longestWait(i int, now sim.Local) time.Duration {
	var longest time.Duration
	for _, e := range r.early[i:] {
		longest = max(longest, now.Sub(e.arrived))
	}
	return longest
}

// widenWindow grows the reordering window, which is how long a backup waits before it reports a gap. The window becomes
// at least the time by which buffered messages have overtaken m, up to limit. Only a first transmission (original)
// counts, since the delay of a resent entry says nothing about the network.
func (r *reordering) widenWindow(env *sim.Env, m Append, limit time.Duration) {
	if !m.original || len(r.early) == 0 {
		return // without reading the clock, which would make an exhaustive search branch on every Append
	}
	late := r.longestWait(r.find(m.end()), env.Now())
	r.window = max(r.window, min(late, limit))
}

// popConnected removes and returns the first buffered message, if it connects to a log that ends at last.
func (r *reordering) popConnected(last uint64) (Append, bool) {
	if len(r.early) == 0 || r.early[0].message.Prev.Index > last {
		return Append{}, false
	}
	m := r.early[0].message
	r.early = r.early[1:]
	return m, true
}

// askAgain lets every gap be reported once more, since the report or the resent entries may be lost too.
func (r *reordering) askAgain() {
	for i := range r.early {
		r.early[i].asked = false
	}
}
