package main

import (
	"fmt"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

var keys = []string{"x", "y"}

// bucket is the key-value workload. Writes are linearizable, but a get may be stale.
type bucket struct {
	js     jetstream.JetStream
	kv     jetstream.KeyValue
	ledger *ledger // a revision is a sequence number of the bucket's stream

	mu     sync.Mutex
	writes []write // those that succeeded
}

type write struct {
	key      string
	revision uint64
	replaces uint64 // the revision that a compare-and-swap expected, or 0
}

func newBucket(js jetstream.JetStream, replicas int) *bucket {
	b := &bucket{js: js, ledger: newLedger("KV_B")}
	config := jetstream.KeyValueConfig{Bucket: "B", Replicas: replicas, History: pick[uint8](1, 5)}
	eventually("a bucket can be created", func() (err error) {
		b.kv, err = js.CreateKeyValue(background, config)
		return err
	})
	return b
}

func (b *bucket) operations() []operation {
	return []operation{
		{name: "put", send: func() { b.put(pick(keys...)) }, pause: time.Second, required: true},
		{name: "compare and swap", send: b.swap, pause: 600 * time.Millisecond},
		{name: "delete a key", send: func() { b.kv.Delete(background, pick(keys...)) }, pause: 5 * time.Second},
	}
}

func (b *bucket) put(key string) error {
	m := b.ledger.newMessage(50)
	revision, err := b.kv.PutString(background, key, m.body)
	if err == nil {
		b.record(m, write{key: key, revision: revision})
	}
	return err
}

func (b *bucket) swap() {
	key := pick(keys...)
	entry, err := b.kv.Get(background, key)
	if err != nil {
		return
	}
	b.ledger.observe("a get", entry.Revision(), string(entry.Value()))
	m := b.ledger.newMessage(50)
	if revision, err := b.kv.Update(background, key, []byte(m.body), entry.Revision()); err == nil {
		b.record(m, write{key: key, revision: revision, replaces: entry.Revision()})
	}
}

func (b *bucket) record(m *message, w write) {
	b.ledger.acknowledge(w.revision, m)
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, other := range b.writes {
		requireAtomic(w, other)
		requireAtomic(other, w)
	}
	b.writes = append(b.writes, w)
}

func requireAtomic(swap, other write) {
	between := swap.replaces < other.revision && other.revision < swap.revision
	if swap.replaces != 0 && swap.key == other.key && between {
		violation("compare-and-swap is atomic", "key %s: revision %d replaced %d, but %d came between",
			swap.key, swap.revision, swap.replaces, other.revision)
	}
}

func (b *bucket) verify() {
	newest := map[string]uint64{}
	for _, w := range b.writes {
		newest[w.key] = max(newest[w.key], w.revision)
	}
	for _, key := range keys {
		if newest[key] > 0 {
			eventually("acknowledged writes to a key survive", func() error { return b.read(key, newest[key]) })
		}
		eventually("the bucket accepts writes again", func() error { return b.put(key) })
	}
}

// read requires that a key has at least the given revision.
func (b *bucket) read(key string, revision uint64) error {
	m, err := readFromLeader(b.js, b.ledger.stream, map[string]any{"last_by_subj": "$KV.B." + key})
	if err != nil {
		return fmt.Errorf("key %s: %w", key, err)
	}
	if m.Seq < revision {
		return fmt.Errorf("key %s has revision %d, want at least %d", key, m.Seq, revision)
	}
	if len(m.Data) > 0 { // a deletion leaves an empty message
		b.ledger.observe("the final read", m.Seq, string(m.Data))
	}
	return nil
}
