package kernel

import (
	"maps"
	"math/bits"
	"net/netip"
	"slices"
	"syscall"

	"lightcone/sim"
)

// This file lets a TCP stream see its peer in another process.

// streamState is all that the kernel reads from a stream in another process. The reader keeps it in a mirror: a stream
// that neither sends nor receives.
type streamState struct {
	Received, Read            int
	Early                     uint64 // bit i stands for the segment Received+i; any later ones are sent again
	SendBuffer, ReceiveBuffer int

	Connecting, Blocked, Closed, Failed bool
	Orphaned                            bool // its process has ended
}

// peerState is the state of the peer of a child's stream.
type peerState struct {
	Stream uint64
	State  streamState
}

// ownState is the state of a child's stream.
type ownState struct {
	Stream uint64
	State  streamState

	// These are set for a new stream.
	To            sim.NodeID
	Local, Remote endpoint
	Accepted      bool // it answers the SYN of this event

	Gone bool // it will never change again, and the child has forgotten it
}

func (s *stream) state() streamState {
	var early uint64
	for number := range s.early {
		early |= 1 << (number - s.received)
	}
	return streamState{
		Received: s.received, Read: s.read, Early: early,
		SendBuffer: s.socket.options.sendBuffer, ReceiveBuffer: s.socket.options.receiveBuffer,
		Connecting: s.connecting, Blocked: s.blocked, Closed: s.closed, Failed: s.err != nil,
		Orphaned: !s.owner.alive(),
	}
}

func newMirror(owner *process, to *node, local, remote netip.AddrPort) *stream {
	return &stream{owner: owner, to: to, socket: &socket{local: local, remote: remote}}
}

// arrived stands for any early segment of a mirror.
var arrived = &segment{}

// reflect updates a mirror.
func (s *stream) reflect(state streamState) {
	s.touch()
	s.received = state.Received
	s.read = state.Read
	s.socket.options.sendBuffer = state.SendBuffer
	s.socket.options.receiveBuffer = state.ReceiveBuffer
	s.connecting = state.Connecting
	s.blocked = state.Blocked
	s.closed = state.Closed
	if state.Failed {
		s.err = syscall.ECONNRESET
	}
	s.early = nil
	if state.Early != 0 {
		s.early = map[int]*segment{}
	}
	for rest := state.Early; rest != 0; rest &= rest - 1 {
		s.early[s.received+bits.TrailingZeros64(rest)] = arrived
	}
}

// sharing is what a child's stream, or its mirror in the parent, needs to keep the other process up to date. The child
// tells about the stream, and the parent about the stream's peer.
type sharing struct {
	told    streamState
	hasTold bool
	queued  bool // it is in a list of those that may have something to tell
}

// touch must be called whenever a stream's state may change, or isOver may become true.
func (s *stream) touch() {
	switch {
	case s.owner.m.parent == nil:
		if s.peer != nil && s.peer.owner.child != nil {
			s.peer.owner.child.touched.add(s.peer)
		}
	case s.id != 0:
		s.owner.m.parent.touched.add(s)
	}
}

// touchedStreams lists the streams that may have something to tell.
type touchedStreams []*stream

func (t *touchedStreams) add(s *stream) {
	if !s.queued {
		s.queued = true
		*t = append(*t, s)
	}
}

// take empties the list. Its result is valid until the next call to add.
func (t *touchedStreams) take() []*stream {
	all := *t
	for _, s := range all {
		s.queued = false
	}
	*t = all[:0]
	return all
}

// tell notes that the other process learns a state, and reports whether that is news.
func (s *sharing) tell(state streamState) bool {
	isNews := !s.hasTold || state != s.told
	s.told = state
	s.hasTold = true
	return isNews
}

// streamTable has a child's streams, or their mirrors, by ID.
type streamTable map[uint64]*stream

func (t streamTable) inOrder() (all []*stream) {
	for _, id := range slices.Sorted(maps.Keys(t)) {
		all = append(all, t[id])
	}
	return all
}
