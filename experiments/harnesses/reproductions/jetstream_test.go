//go:build linux

package reproductions

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

const (
	streamName   = "orders"
	subject      = streamName // the default subject of a stream is its name
	consumerName = "worker"
)

var errNoLeader = errors.New("no leader")

// putStream creates or updates a stream.
func putStream(t *testing.T, js jetstream.JetStream, config jetstream.StreamConfig) {
	t.Helper()
	retry(t, "configure the stream", func() error {
		_, err := js.CreateOrUpdateStream(t.Context(), config)
		return err
	})
}

// streamInfo waits until a stream has a leader, and returns the leader's view.
func streamInfo(t *testing.T, js jetstream.JetStream, name string) *jetstream.StreamInfo {
	t.Helper()
	var info *jetstream.StreamInfo
	retry(t, "look up the stream", func() error {
		stream, err := js.Stream(t.Context(), name)
		if err != nil {
			return err
		}
		info = stream.CachedInfo()
		if info.Cluster != nil && info.Cluster.Leader == "" {
			return errNoLeader
		}
		return nil
	})
	return info
}

// hasLeader reports whether the stream has a leader now.
func hasLeader(t *testing.T, js jetstream.JetStream) bool {
	stream, err := js.Stream(t.Context(), streamName)
	return err == nil && stream.CachedInfo().Cluster.Leader != ""
}

// stepDown asks a stream's leader to step down, as "nats stream cluster step-down" does.
func stepDown(t *testing.T, js jetstream.JetStream, stream string) {
	t.Helper()
	retry(t, "request a step-down", func() error {
		_, err := js.Conn().Request("$JS.API.STREAM.LEADER.STEPDOWN."+stream, nil, requestTimeout)
		return err
	})
}

func createConsumer(t *testing.T, js jetstream.JetStream, config jetstream.ConsumerConfig) jetstream.Consumer {
	t.Helper()
	var consumer jetstream.Consumer
	retry(t, "create the consumer", func() (err error) {
		consumer, err = js.CreateConsumer(t.Context(), streamName, config)
		return err
	})
	return consumer
}

// publish stores the messages with the numbers first to last. Their IDs keep a retry from storing a duplicate.
func publish(t *testing.T, js jetstream.JetStream, first, last int) {
	t.Helper()
	for number := first; number <= last; number++ {
		id := strconv.Itoa(number)
		retry(t, "publish message "+id, func() error {
			_, err := js.Publish(t.Context(), subject, []byte(id), jetstream.WithMsgID(id))
			return err
		})
	}
}

// publishDuring publishes at intervals while action runs, and returns the acknowledged sequence numbers.
func publishDuring(t *testing.T, js jetstream.JetStream, interval time.Duration, action func()) []uint64 {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var acknowledged []uint64
	var publisher sync.WaitGroup
	publisher.Go(func() {
		for ctx.Err() == nil {
			if ack, err := js.Publish(ctx, subject, []byte("order")); err == nil {
				acknowledged = append(acknowledged, ack.Sequence)
			}
			time.Sleep(interval)
		}
	})
	action()
	stop()
	publisher.Wait()
	return acknowledged
}
