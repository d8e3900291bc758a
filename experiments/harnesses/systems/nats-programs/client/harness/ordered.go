package main

import (
	"fmt"
	"sync"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// orderedReader is the workload of an ordered push consumer of the main stream, which is also what watches a bucket.
// The client library replaces the consumer whenever it misses a message or a heartbeat.
type orderedReader struct {
	ledger *ledger

	mu       sync.Mutex
	received map[uint64]bool
	last     uint64
}

func newOrderedReader(js jetstream.JetStream, l *ledger) *orderedReader {
	r := &orderedReader{ledger: l, received: map[uint64]bool{}}
	eventually("a consumer can be created", func() error {
		push, err := js.Conn().JetStream(nats.MaxWait(*timeout))
		if err != nil {
			return err
		}
		_, err = push.Subscribe("events.*", r.receive, nats.OrderedConsumer(), nats.BindStream(eventStream))
		return err
	})
	return r
}

func (r *orderedReader) operations() []operation { return nil }

func (r *orderedReader) receive(m *nats.Msg) {
	metadata, err := m.Metadata()
	if err != nil {
		violation("deliveries have metadata", "the ordered consumer: %v", err)
	}
	seq := metadata.Sequence.Stream
	r.ledger.observe("an ordered delivery", seq, string(m.Data))
	r.mu.Lock()
	defer r.mu.Unlock()
	if seq <= r.last {
		violation("an ordered consumer delivers in order", "message %d follows %d", seq, r.last)
	}
	r.last = seq
	r.received[seq] = true
}

func (r *orderedReader) verify() {
	eventually("an ordered consumer delivers every message", func() error {
		r.mu.Lock()
		defer r.mu.Unlock()
		for _, seq := range r.ledger.retained() {
			if !r.received[seq] {
				return fmt.Errorf("message %d is missing, and the last was %d", seq, r.last)
			}
		}
		return nil
	})
}
