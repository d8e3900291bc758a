package main

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
)

// A ledger records what was sent to one stream and what the servers said about it, and checks that the two agree.
type ledger struct {
	stream string

	mu       sync.Mutex
	messages map[string]*message // by body
	bySeq    map[uint64]*message // from acknowledgments, reads and deliveries
	acked    map[uint64]*message
	highest  uint64          // the highest acknowledged sequence number
	floor    uint64          // a purge may have removed the messages below
	released map[uint64]bool // a request may have removed these messages
	consumed map[uint64]int  // how many consumers have acknowledged each message
}

type message struct {
	id    string
	body  string
	after uint64     // the highest acknowledged sequence number when the message was first sent
	seq   uint64     // 0 until a server tells
	batch []*message // the atomic batch that has the message, if any
}

func newLedger(stream string) *ledger {
	return &ledger{
		stream:   stream,
		messages: map[string]*message{},
		bySeq:    map[uint64]*message{},
		acked:    map[uint64]*message{},
		released: map[uint64]bool{},
		consumed: map[uint64]int{},
	}
}

// newMessage returns a unique message with up to the given padding. The caller sends it next.
func (l *ledger) newMessage(padding int) *message {
	l.mu.Lock()
	defer l.mu.Unlock()
	id := fmt.Sprint("m", len(l.messages))
	m := &message{id: id, body: id + strings.Repeat(".", rand.IntN(padding)), after: l.highest}
	l.messages[m.body] = m
	return m
}

// newBatch returns messages that must be stored together and in order, or not at all.
func (l *ledger) newBatch(size, padding int) []*message {
	batch := make([]*message, size)
	for i := range batch {
		batch[i] = l.newMessage(padding)
		batch[i].batch = batch
	}
	return batch
}

// observe checks a server's claim that a message has a sequence number. The source names the kind of response.
func (l *ledger) observe(source string, seq uint64, body string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	claim := fmt.Sprintf("%s: %s has %.20q at %d", l.stream, source, strings.TrimRight(body, "."), seq)
	m := l.messages[body]
	if m == nil {
		violation("messages are unchanged", "%s, with %d bytes, which nobody sent", claim, len(body))
	}
	l.place(claim, seq, m)
	// A batch is atomic, so one of its messages is as good as an acknowledgment of all.
	first := seq - uint64(slices.Index(m.batch, m))
	for i, sibling := range m.batch {
		l.place(claim+", in a batch with "+sibling.id, first+uint64(i), sibling)
		l.acked[sibling.seq] = sibling
	}
}

// place needs l.mu.
func (l *ledger) place(claim string, seq uint64, m *message) {
	if other := l.bySeq[seq]; other != nil && other != m {
		violation("a sequence number is given once", "%s, where %s was before", claim, other.id)
	}
	if seq <= m.after {
		violation("writes are in order", "%s, but %d was acknowledged before it was sent", claim, m.after)
	}
	// A server that restarts learns the message IDs from the messages that it still has.
	if m.seq != 0 && m.seq != seq && !l.removable(min(m.seq, seq)) {
		violation("a message is stored once", "%s, and it is also at %d", claim, m.seq)
	}
	m.seq = seq
	l.bySeq[seq] = m
}

func (l *ledger) acknowledge(seq uint64, m *message) {
	l.observe("an acknowledgment", seq, m.body)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.acked[seq] = m
	l.highest = max(l.highest, seq)
}

// last returns the highest acknowledged sequence number.
func (l *ledger) last() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.highest
}

// release must precede a request that may remove a message.
func (l *ledger) release(seq uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.released[seq] = true
}

// consume must precede a consumer's first acknowledgment of a message, if the stream removes the
// messages that all its consumers have acknowledged.
func (l *ledger) consume(seq uint64, consumers int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.consumed[seq]++
	if l.consumed[seq] == consumers {
		l.released[seq] = true
	}
}

// releaseBelow must precede a request that may remove all messages below a sequence number.
func (l *ledger) releaseBelow(seq uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.floor = max(l.floor, seq)
}

// removable needs l.mu.
func (l *ledger) removable(seq uint64) bool {
	return seq < l.floor || l.released[seq]
}

// retained returns the sequence numbers of the acknowledged messages that the stream must still have, in order.
func (l *ledger) retained() []uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(l.acked)), l.removable)
}
