//go:build linux

package reproductions

import (
	"errors"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// A new replica gets the stream before the consumers. It sees no interest in new messages, and skips them.
func TestNATSMoveLosesMessagesWithInterest(t *testing.T) {
	bug := func(t *testing.T) bool { return moveLosesMessages(t, jetstream.InterestPolicy) }
	control := func(t *testing.T) bool { return moveLosesMessages(t, jetstream.LimitsPolicy) }
	reproduce(t, bug, control)
}

func moveLosesMessages(t *testing.T, retention jetstream.RetentionPolicy) bool {
	cluster := startNATS(t, 3)
	source := cluster[0]
	target := cluster[1]
	js := source.connect(t)
	config := jetstream.StreamConfig{Name: streamName, Retention: retention, Placement: source.placement()}
	putStream(t, js, config)
	// The consumer acknowledges nothing, so the stream must keep every message.
	createConsumer(t, js, jetstream.ConsumerConfig{Durable: consumerName})

	acknowledged := publishDuring(t, js, 10*time.Millisecond, func() {
		await(t, "the first messages", func() bool { return streamInfo(t, js, streamName).State.Msgs >= 20 })
		config.Placement = target.placement()
		putStream(t, js, config)
		await(t, "the end of the move", func() bool {
			group := streamInfo(t, js, streamName).Cluster
			return group.Leader == target.name && len(group.Replicas) == 0
		})
	})

	lost := countMissing(t, js, acknowledged)
	t.Logf("%d of %d acknowledged messages are lost", lost, len(acknowledged))
	return lost > 0
}

func countMissing(t *testing.T, js jetstream.JetStream, sequences []uint64) int {
	var stream jetstream.Stream
	retry(t, "look up the stream", func() (err error) {
		stream, err = js.Stream(t.Context(), streamName)
		return err
	})
	missing := 0
	for _, sequence := range sequences {
		retry(t, "read a message", func() error {
			_, err := stream.GetMsg(t.Context(), sequence)
			if errors.Is(err, jetstream.ErrMsgNotFound) {
				missing++
				return nil
			}
			return err
		})
	}
	return missing
}
