package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// backups is the workload that fills a stream, takes a snapshot, deletes the stream and restores it.
//
// Each round has its own stream and ends at the first error, so a request that arrives late harms no other round.
type backups struct {
	js       jetstream.JetStream
	replicas int
	rounds   int
	restored []*ledger
}

// A snapshot is a stream's backup. Its exported fields are the body of the request that restores it.
type snapshot struct {
	Config json.RawMessage       `json:"config"`
	State  jetstream.StreamState `json:"state"`
	chunks [][]byte
}

func (b *backups) operations() []operation {
	return []operation{{name: "back up and restore", send: b.round, pause: 12 * time.Second, required: true}}
}

func (b *backups) round() {
	b.rounds++
	l := newLedger(fmt.Sprint("BACKUP", b.rounds))
	if err := b.fill(l); err != nil {
		return
	}
	s, err := b.download(l.stream)
	if err != nil || s.State.LastSeq < l.last() { // a deposed leader may lack messages
		return
	}
	if err := call(b.js, "STREAM.DELETE."+l.stream, nil, nil); err != nil {
		return
	}
	err = b.restore(l.stream, s)
	log.Printf("restoring %s returned %v", l.stream, err)
	if err == nil {
		b.restored = append(b.restored, l)
	}
}

func (b *backups) fill(l *ledger) error {
	config := jetstream.StreamConfig{Name: l.stream, Replicas: b.replicas}
	if _, err := b.js.CreateStream(background, config); err != nil {
		return err
	}
	for range 1 + rand.IntN(5) {
		m := l.newMessage(1000)
		ack, err := b.js.Publish(background, l.stream, []byte(m.body))
		if err != nil {
			return err
		}
		l.acknowledge(ack.Sequence, m)
	}
	return nil
}

func (b *backups) download(stream string) (*snapshot, error) {
	conn := b.js.Conn()
	inbox, err := conn.SubscribeSync(conn.NewInbox())
	if err != nil {
		return nil, err
	}
	defer inbox.Unsubscribe()
	var s snapshot
	if err := call(b.js, "STREAM.SNAPSHOT."+stream, map[string]string{"deliver_subject": inbox.Subject}, &s); err != nil {
		return nil, err
	}
	for {
		chunk, err := inbox.NextMsg(*timeout)
		if err != nil {
			return nil, err
		}
		if status := chunk.Header.Get("Status"); status != "" && status != "204" {
			return nil, errors.New("status " + status)
		}
		if len(chunk.Data) == 0 {
			return &s, nil
		}
		s.chunks = append(s.chunks, chunk.Data)
		chunk.Respond(nil) // only for flow control
	}
}

func (b *backups) restore(stream string, s *snapshot) error {
	// Delivery is at most once, so the only chunk of so small a snapshot may be missing.
	if len(s.chunks) == 0 {
		return errors.New("the snapshot is empty")
	}
	var response struct {
		Subject string `json:"deliver_subject"`
	}
	if err := call(b.js, "STREAM.RESTORE."+stream, s, &response); err != nil {
		return err
	}
	for _, chunk := range s.chunks {
		if _, err := b.js.Conn().Request(response.Subject, chunk, *timeout); err != nil {
			return err
		}
	}
	return exchange(b.js, response.Subject, nil, nil)
}

func (b *backups) verify() {
	for _, l := range b.restored {
		for _, seq := range l.retained() {
			eventually("a restored stream has its messages", func() error { return readBack(b.js, l, seq) })
		}
	}
}
