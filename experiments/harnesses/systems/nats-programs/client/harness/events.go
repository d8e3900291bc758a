package main

import (
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

const eventStream = "EVENTS"

// events is the workload of the main stream: publishing, reading, removing and updating.
type events struct {
	js      jetstream.JetStream
	config  jetstream.StreamConfig
	stream  jetstream.Stream
	ledger  *ledger
	padding int
	fixed   bool // no operation here may update the stream

	// Each of these fields belongs to one operation.
	purged       uint64   // a purge below this sequence number succeeded
	deleted      []uint64 // deleting these messages succeeded
	updates      int
	description  string   // of the last update that succeeded
	undetermined []string // the descriptions of failed updates, which may take effect at any time
}

func newEvents(js jetstream.JetStream, replicas int) *events {
	e := &events{js: js, ledger: newLedger(eventStream), padding: pick(100, 100, 4000)}
	limits := jetstream.LimitsPolicy
	e.config = jetstream.StreamConfig{
		Name:        eventStream,
		Subjects:    []string{"events.*"},
		Replicas:    replicas,
		Retention:   pick(limits, limits, jetstream.InterestPolicy, jetstream.WorkQueuePolicy),
		AllowDirect: pick(true, false),
		Duplicates:  time.Hour,
		MaxBytes:    pick[int64](-1, 8<<20), // never reached, but it makes the files smaller
		Compression: pick(jetstream.NoCompression, jetstream.NoCompression, jetstream.S2Compression),
	}
	// An older server ignores this setting.
	e.config.AllowAtomicPublish = pick(true, false, false)
	log.Printf("stream: %v retention, direct gets %v, compression %v",
		e.config.Retention, e.config.AllowDirect, e.config.Compression)
	eventually("a stream can be created", func() (err error) {
		e.stream, err = js.CreateStream(background, e.config)
		return err
	})
	return e
}

func (e *events) operations() []operation {
	all := []operation{
		{name: "publish", send: func() { e.publish() }, pause: 400 * time.Millisecond, required: true},
		{name: "publish with an ID", send: e.publishWithRetries, pause: 600 * time.Millisecond},
		{name: "publish a burst", send: e.publishBurst, pause: 8 * time.Second},
		{name: "get", send: e.get, pause: time.Second},
		{name: "purge", send: e.purge, pause: 15 * time.Second},
		{name: "delete a message", send: e.deleteMessage, pause: 5 * time.Second},
	}
	if !e.fixed {
		all = append(all, operation{name: "update the stream", send: e.update, pause: 8 * time.Second})
	}
	if e.stream.CachedInfo().Config.AllowAtomicPublish {
		all = append(all, operation{name: "publish a batch", send: e.publishBatch, pause: 3 * time.Second, required: true})
	}
	return all
}

func (e *events) send(m *message, options ...jetstream.PublishOpt) error {
	ack, err := e.js.Publish(background, pick("events.a", "events.b"), []byte(m.body), options...)
	if err != nil {
		return err
	}
	if ack.Duplicate && ack.Sequence == 0 {
		return errors.New("the first copy is still in flight")
	}
	e.ledger.acknowledge(ack.Sequence, m)
	return nil
}

func (e *events) publish() error {
	return e.send(e.ledger.newMessage(e.padding))
}

// publishWithRetries relies on deduplication. It sometimes repeats a message that was acknowledged.
func (e *events) publishWithRetries() {
	m := e.ledger.newMessage(e.padding)
	for range 10 {
		if e.send(m, jetstream.WithMsgID(m.id)) == nil && pick(true, true, false) {
			return
		}
	}
}

func (e *events) publishBurst() {
	size := 2 + rand.IntN(10)
	done := make(chan error)
	for range size {
		go func() { done <- e.publish() }()
	}
	for range size {
		<-done
	}
}

// get reads a recent message. A replica may lag, so a missing message proves nothing.
func (e *events) get() {
	last := e.ledger.last()
	if m, err := e.stream.GetMsg(background, last+1-rand.N(min(last, 10)+1)); err == nil {
		e.ledger.observe("a get", m.Sequence, string(m.Data))
	}
}

func (e *events) purge() {
	below := e.ledger.last() / 2
	if below < 2 { // 0 and 1 would purge everything
		return
	}
	e.ledger.releaseBelow(below)
	if e.stream.Purge(background, jetstream.WithPurgeSequence(below)) == nil {
		e.purged = below
	}
}

func (e *events) deleteMessage() {
	retained := e.ledger.retained()
	if len(retained) == 0 {
		return
	}
	seq := pick(retained...)
	e.ledger.release(seq)
	if e.stream.DeleteMsg(background, seq) == nil {
		e.deleted = append(e.deleted, seq)
	}
}

func (e *events) update() {
	e.updates++
	config := e.config
	config.Description = strconv.Itoa(e.updates)
	if _, err := e.js.UpdateStream(background, config); err != nil {
		e.undetermined = append(e.undetermined, config.Description)
		return
	}
	e.description = config.Description
}

func (e *events) verify() {
	eventually("the stream accepts messages again", e.publish)
	for _, seq := range e.ledger.retained() {
		eventually("acknowledged messages survive", func() error { return readBack(e.js, e.ledger, seq) })
	}
	if e.purged > 0 {
		e.verifyRemoved("removed messages stay removed", e.purged-1)
	}
	for _, seq := range e.deleted {
		e.verifyRemoved("removed messages stay removed", seq)
	}
	eventually("an update of a stream lasts", func() error {
		info, err := e.stream.Info(background)
		if err != nil {
			return err
		}
		if got := info.Config.Description; got != e.description && !slices.Contains(e.undetermined, got) {
			return fmt.Errorf("the description is %q, want %q", got, e.description)
		}
		return nil
	})
}

// readBack reads a message of a ledger's stream, and checks it.
func readBack(js jetstream.JetStream, l *ledger, seq uint64) error {
	m, err := readFromLeader(js, l.stream, map[string]any{"seq": seq})
	if err != nil {
		return fmt.Errorf("%s: message %d: %w", l.stream, seq, err)
	}
	l.observe("the final read", m.Seq, string(m.Data))
	return nil
}

func (e *events) verifyRemoved(invariant string, seq uint64) {
	eventually(invariant, func() error {
		err := readBack(e.js, e.ledger, seq)
		if err == nil {
			return fmt.Errorf("message %d exists", seq)
		}
		if errors.Is(err, jetstream.ErrMsgNotFound) {
			return nil
		}
		return err
	})
}
