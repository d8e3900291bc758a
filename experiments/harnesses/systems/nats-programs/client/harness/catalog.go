package main

import (
	"errors"
	"fmt"
	"log"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// catalog is the workload that creates and deletes streams and consumers.
//
// No name is used twice, so a request that arrives late cannot undo another. After an error, a name is forgotten.
type catalog struct {
	js      jetstream.JetStream
	config  jetstream.StreamConfig // of the main stream
	created int
	present []asset
	deleted []asset
}

type asset struct {
	kind string // STREAM or CONSUMER, as in the API's subjects
	path string // the stream's name, and after a dot the consumer's
}

// parentStream has the consumers that come and go. On the main stream, they would change what is retained.
const parentStream = "PARENT"

func newCatalog(js jetstream.JetStream, config jetstream.StreamConfig) *catalog {
	return &catalog{js: js, config: config}
}

func (c *catalog) operations() []operation {
	return []operation{{name: "create and delete", send: c.change, pause: 5 * time.Second}}
}

func (c *catalog) change() {
	switch {
	case len(c.present) == 0:
		c.createStream(parentStream)
	case len(c.present) > 1 && pick(true, false):
		c.delete(pick(c.present[1:]...))
	case pick(true, false):
		c.createStream(c.newName())
	default:
		c.createConsumer(c.newName())
	}
}

func (c *catalog) newName() string {
	c.created++
	return fmt.Sprint("T", c.created)
}

func (c *catalog) createStream(name string) {
	// A restart empties a stream in memory, but the stream must still exist.
	storage := pick(jetstream.FileStorage, jetstream.FileStorage, jetstream.MemoryStorage)
	if name == parentStream {
		storage = jetstream.FileStorage
	}
	config := jetstream.StreamConfig{Name: name, Replicas: c.config.Replicas, Storage: storage}
	if _, err := c.js.CreateStream(background, config); err == nil {
		log.Printf("created stream %s with %v storage", name, storage)
		c.present = append(c.present, asset{"STREAM", name})
	}
}

func (c *catalog) createConsumer(name string) {
	config := jetstream.ConsumerConfig{Durable: name}
	if _, err := c.js.CreateConsumer(background, parentStream, config); err == nil {
		log.Printf("created consumer %s", name)
		c.present = append(c.present, asset{"CONSUMER", parentStream + "." + name})
	}
}

func (c *catalog) delete(a asset) {
	c.present = slices.DeleteFunc(c.present, func(other asset) bool { return other == a })
	if call(c.js, a.kind+".DELETE."+a.path, nil, nil) == nil {
		log.Printf("deleted %s", a.path)
		c.deleted = append(c.deleted, a)
	}
}

func (c *catalog) verify() {
	for _, a := range append(c.present, asset{"STREAM", c.config.Name}) {
		// An asset that is lost and one that does not respond have different causes, so they fail different checks.
		eventually("streams and consumers respond again", func() error {
			if err := c.lookUp(a); !notFound(err) {
				return err
			}
			return nil
		})
		eventually("a stream or consumer exists until it is deleted", func() error { return c.lookUp(a) })
	}
	for _, a := range c.deleted {
		eventually("a deleted stream or consumer stays deleted", func() error {
			err := c.lookUp(a)
			if err == nil {
				return fmt.Errorf("%s exists", a.path)
			}
			if notFound(err) {
				return nil
			}
			return err
		})
	}
}

func (c *catalog) lookUp(a asset) error {
	if err := call(c.js, a.kind+".INFO."+a.path, nil, nil); err != nil {
		return fmt.Errorf("%s: %w", a.path, err)
	}
	return nil
}

func notFound(err error) bool {
	return errors.Is(err, jetstream.ErrStreamNotFound) || errors.Is(err, jetstream.ErrConsumerNotFound)
}
