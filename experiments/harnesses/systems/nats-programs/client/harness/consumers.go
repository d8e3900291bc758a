package main

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// consumer is the workload of one durable pull consumer of the main stream.
type consumer struct {
	name         string
	handle       jetstream.Consumer
	ledger       *ledger
	consumers    int  // of the stream, including this one
	removes      bool // whether an acknowledgment may remove the message from the stream
	confirms     bool // whether to wait for the server to confirm each acknowledgment
	acknowledged map[uint64]bool
	confirmed    map[uint64]bool
}

// newConsumers must precede the first message, which a stream with interest retention would otherwise drop.
func newConsumers(js jetstream.JetStream, e *events) []*consumer {
	count := pick(1, 2)
	if e.config.Retention == jetstream.WorkQueuePolicy {
		count = 1
	}
	var all []*consumer
	for i := range count {
		c := &consumer{
			name:         fmt.Sprint("reader", i),
			ledger:       e.ledger,
			consumers:    count,
			removes:      e.config.Retention != jetstream.LimitsPolicy,
			confirms:     pick(true, false, false),
			acknowledged: map[uint64]bool{},
			confirmed:    map[uint64]bool{},
		}
		config := jetstream.ConsumerConfig{Durable: c.name, AckWait: 3 * time.Second}
		eventually("a consumer can be created", func() (err error) {
			c.handle, err = js.CreateOrUpdateConsumer(background, eventStream, config)
			return err
		})
		all = append(all, c)
	}
	return all
}

func (c *consumer) operations() []operation {
	send := func() { c.fetch(1+rand.IntN(10), c.respondAtRandom) }
	return []operation{{name: "fetch from " + c.name, send: send, pause: time.Second}}
}

// fetch checks a batch of deliveries before it responds to any, so each was sent after all earlier confirmations.
func (c *consumer) fetch(size int, respond func(jetstream.Msg, uint64)) {
	batch, err := c.handle.Fetch(size, jetstream.FetchMaxWait(*timeout))
	if err != nil {
		return
	}
	var responses []func()
	for m := range batch.Messages() {
		metadata, err := m.Metadata()
		if err != nil {
			violation("deliveries have metadata", "%s: %v", c.name, err)
		}
		seq := metadata.Sequence.Stream
		c.ledger.observe("a delivery to "+c.name, seq, string(m.Data()))
		if c.confirmed[seq] {
			violation("a confirmed acknowledgment ends redelivery", "%s received message %d again", c.name, seq)
		}
		responses = append(responses, func() { respond(m, seq) })
	}
	for _, send := range responses {
		send()
	}
}

// respondAtRandom ignores errors, since a lost response only causes a redelivery.
func (c *consumer) respondAtRandom(m jetstream.Msg, seq uint64) {
	switch rand.IntN(10) {
	case 0:
		m.Nak()
	case 1:
		// The message must come again after AckWait.
	default:
		c.acknowledge(m, seq)
	}
}

func (c *consumer) acknowledge(m jetstream.Msg, seq uint64) {
	if c.removes && !c.acknowledged[seq] {
		c.ledger.consume(seq, c.consumers)
	}
	c.acknowledged[seq] = true
	if !c.confirms {
		m.Ack()
		return
	}
	ctx, cancel := context.WithTimeout(background, *timeout/4)
	defer cancel()
	if m.DoubleAck(ctx) == nil {
		c.confirmed[seq] = true
	}
}

func (c *consumer) verify() {
	eventually("every message is delivered until it is acknowledged", func() error {
		if len(c.missing()) > 0 {
			c.fetch(1000, c.acknowledge)
		}
		if missing := c.missing(); len(missing) > 0 {
			return fmt.Errorf("%s lacks %d messages, the first is %d", c.name, len(missing), missing[0])
		}
		return nil
	})
}

// verifyConsumed requires that a stream with interest or work-queue retention has removed the
// messages whose acknowledgments were all confirmed.
func verifyConsumed(e *events, consumers []*consumer) {
	if !consumers[0].removes {
		return
	}
	for _, seq := range slices.Sorted(maps.Keys(consumers[0].confirmed)) {
		if !slices.ContainsFunc(consumers, func(c *consumer) bool { return !c.confirmed[seq] }) {
			e.verifyRemoved("consumed messages are removed", seq)
		}
	}
}

func (c *consumer) missing() (missing []uint64) {
	for _, seq := range c.ledger.retained() {
		if !c.acknowledged[seq] {
			missing = append(missing, seq)
		}
	}
	return missing
}
