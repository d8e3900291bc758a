package main

import (
	"errors"
	"fmt"
	"log"

	"github.com/nats-io/nats.go/jetstream"
)

const copyStream = "COPY"

// streamCopy is the workload of a stream that mirrors or sources the main stream. The servers do all its work.
type streamCopy struct {
	js     jetstream.JetStream
	ledger *ledger // of the main stream
	mirror bool    // a mirror keeps the sequence numbers, and a source does not

	next   uint64 // the first sequence number that verify has not read
	copied map[uint64]bool
	last   uint64 // the original sequence number of the last message that verify has read
}

func newStreamCopy(js jetstream.JetStream, e *events) *streamCopy {
	c := &streamCopy{js: js, ledger: e.ledger, mirror: pick(true, false), next: 1, copied: map[uint64]bool{}}
	config := jetstream.StreamConfig{Name: copyStream, Replicas: e.config.Replicas}
	origin := &jetstream.StreamSource{Name: eventStream}
	if c.mirror {
		config.Mirror = origin
	} else {
		config.Sources = []*jetstream.StreamSource{origin}
	}
	log.Printf("copy: mirror %v", c.mirror)
	eventually("a stream can be created", func() error {
		_, err := js.CreateStream(background, config)
		return err
	})
	return c
}

func (c *streamCopy) operations() []operation { return nil }

func (c *streamCopy) verify() {
	eventually("a mirror or source copies every message", func() error {
		if err := c.readOn(); err != nil {
			return fmt.Errorf("%s: %w", copyStream, err)
		}
		for _, seq := range c.ledger.retained() {
			if !c.copied[seq] {
				return fmt.Errorf("%s lacks message %d, and ends with %d", copyStream, seq, c.last)
			}
		}
		return nil
	})
}

// readOn reads the copy from where the last call stopped.
func (c *streamCopy) readOn() error {
	for {
		m, err := readFromLeader(c.js, copyStream, map[string]any{"seq": c.next, "next_by_subj": "events.*"})
		if errors.Is(err, jetstream.ErrMsgNotFound) {
			return nil
		}
		if err != nil {
			return err
		}
		c.next = m.Seq + 1
		original := m.Seq
		if !c.mirror {
			original = sourceSequence(m)
		}
		c.ledger.observe("the copy", original, string(m.Data))
		if original <= c.last {
			violation("a source copies each message once and in order", "message %d follows %d", original, c.last)
		}
		c.last = original
		c.copied[original] = true
	}
}

// sourceSequence returns the sequence number that a sourced message had in the main stream.
func sourceSequence(m storedMessage) (seq uint64) {
	var stream string
	source := m.header("Nats-Stream-Source")
	if _, err := fmt.Sscan(source, &stream, &seq); err != nil {
		violation("a sourced message names its source", "message %d has %q: %v", m.Seq, source, err)
	}
	return seq
}
