package untimed

import (
	"encoding/binary"
	"slices"
)

// state is a state of the whole world.
type state struct {
	monitor *monitor
	nodes   []*local
	net     []*input // the messages in flight, in an order that search.send keeps
	spent   counters

	// In Quorums, these are the sets of nodes that take part in the current round, and that are left out of it.
	included, excluded uint64

	// The rest describes how the search got here, and does not distinguish states.
	freeTimeouts int    // since the last move that had a price
	trail        uint32 // see trail
	disturbed    uint64 // the set of nodes that have changed or been sent a message since the last stored state
}

// set makes s a copy of another state.
func (s *state) set(other *state) {
	nodes := append(s.nodes[:0], other.nodes...)
	net := append(s.net[:0], other.net...)
	*s = *other
	s.nodes = nodes
	s.net = net
}

// isQuiet reports whether no message and no write is in flight.
func (s *state) isQuiet() bool {
	return len(s.net) == 0 && !slices.ContainsFunc(s.nodes, func(l *local) bool { return len(l.flight) > 0 })
}

// counters holds, in one byte each, how much of each budget a run has used.
type counters uint64

// counter is the index of a byte in counters.
type counter int8

const (
	noCounter counter = iota - 1
	crashCounter
	duplicateCounter
	lossCounter
	firstTimerCounter
)

func (c counters) get(i counter) int { return int(uint8(c >> (8 * i))) }
func (c *counters) add(i counter)    { *c += 1 << (8 * i) }

// store holds states as lists of small numbers, in the order in which they were added.
type store struct {
	chunks [][]byte // so that growing never copies much
}

// address is the place of a stored state: the index of its chunk, times chunkSize, plus its offset.
type address uint64

const (
	chunkSize = 1 << 20
	maxRecord = 4096 // bytes for one state; a chunk with less room is full

	noParent = ^address(0)
)

func newStore() store { return store{chunks: [][]byte{nil}} }

// end returns the address that the next state will have.
func (s *store) end() address {
	last := len(s.chunks) - 1
	return address(last*chunkSize + len(s.chunks[last]))
}

func (s *store) bytes() int64 { return int64(s.end()) }

func (s *store) add(st *state, parent address) {
	b := s.chunks[len(s.chunks)-1]
	for _, n := range [...]uint64{
		uint64(parent + 1), uint64(st.monitor.id), uint64(st.spent), st.included, st.excluded,
		uint64(st.freeTimeouts), uint64(st.trail), uint64(len(st.net)),
	} {
		b = binary.AppendUvarint(b, n)
	}
	for _, l := range st.nodes {
		b = binary.AppendUvarint(b, uint64(l.id))
	}
	for _, m := range st.net {
		b = binary.AppendUvarint(b, uint64(m.id))
	}
	s.chunks[len(s.chunks)-1] = b
	if len(b) > chunkSize-maxRecord {
		s.chunks = append(s.chunks, make([]byte, 0, chunkSize))
	}
}

// load reads the state at an address into st. It returns the addresses of its parent and of the next state.
func (s *store) load(at address, st *state, c *checker) (parent, next address) {
	chunk := s.chunks[at/chunkSize]
	offset := int(at % chunkSize)
	read := func() uint64 {
		n, size := binary.Uvarint(chunk[offset:])
		offset += size
		return n
	}

	parent = address(read()) - 1
	st.monitor = c.monitors[read()]
	st.spent = counters(read())
	st.included = read()
	st.excluded = read()
	st.freeTimeouts = int(read())
	st.trail = uint32(read())
	st.disturbed = 0
	inFlight := read()
	st.nodes = st.nodes[:0]
	for range c.table.nodes {
		st.nodes = append(st.nodes, c.table.locals[read()])
	}
	st.net = st.net[:0]
	for range inFlight {
		st.net = append(st.net, c.table.inputs[read()])
	}

	start := at - at%chunkSize
	if offset > chunkSize-maxRecord {
		return parent, start + chunkSize
	}
	return parent, start + address(offset)
}
