//go:build linux

package reproductions

import (
	"context"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// consumed is the number of messages that these tests publish and acknowledge.
const consumed = 20

// A consumer of one replica confirms an acknowledgment at once, but writes its state at most ten times a second.
func TestNATSKillLosesConfirmedAcks(t *testing.T) {
	bug := func(t *testing.T) bool { return stopLosesAcks(t, syscall.SIGKILL) }
	control := func(t *testing.T) bool { return stopLosesAcks(t, syscall.SIGTERM) }
	reproduce(t, bug, control)
}

func stopLosesAcks(t *testing.T, signal syscall.Signal) bool {
	server := startNATS(t, 1)[0]
	js := server.connect(t)
	putStream(t, js, jetstream.StreamConfig{Name: streamName})
	consumer := createSingleConsumer(t, js)
	publish(t, js, 1, consumed)
	drain(t, consumer)

	server.stop(t, signal)
	server.start(t)
	return deliversAgain(t, server.connect(t))
}

// After a kill, a server truncates a replicated stream and replays its log. If it is killed again before the replay
// ends, the next start finds the consumer ahead of the stream, and resets the consumer.
func TestNATSRecoveryRollsConsumerBack(t *testing.T) {
	bug := func(t *testing.T) bool { return recoveryLosesAcks(t, true) }
	control := func(t *testing.T) bool { return recoveryLosesAcks(t, false) }
	reproduce(t, bug, control)
}

func recoveryLosesAcks(t *testing.T, killTwice bool) bool {
	cluster := startNATS(t, 3)
	js := cluster[0].connect(t)
	putStream(t, js, jetstream.StreamConfig{Name: streamName, Replicas: 3})
	consumer := createSingleConsumer(t, js)
	host := cluster.named(t, consumer.CachedInfo().Cluster.Leader)
	publish(t, js, 1, consumed)
	drain(t, consumer)
	// Without this wait, the kill could lose acknowledgments as in TestNATSKillLosesConfirmedAcks.
	await(t, "the stored acknowledgments", func() bool { return storedAckFloor(host) == consumed })

	host.stop(t, syscall.SIGKILL)
	if killTwice {
		killDuringReplay(t, host)
	}
	host.start(t)

	redelivered := deliversAgain(t, host.connect(t))
	t.Logf("recovery has reset the consumer: %t", host.logged(t, "past last stream sequence"))
	return redelivered
}

func killDuringReplay(t *testing.T, server *natsServer) {
	block := server.streamFile("msgs", "1.blk")
	before, err := os.Stat(block)
	check(t, err)
	server.start(t)
	catch(t, "the truncation", func() bool {
		now, err := os.Stat(block)
		return err != nil || now.ModTime().After(before.ModTime())
	})
	server.stop(t, syscall.SIGKILL)
}

// storedAckFloor returns the stream sequence up to which the consumer's state file has all acknowledgments.
func storedAckFloor(server *natsServer) int {
	// The file starts with a magic byte, a version, and the floors of the consumer and the stream.
	// A floor below 128 takes one byte.
	const offset = 3
	state, err := os.ReadFile(server.streamFile("obs", consumerName, "o.dat"))
	if err != nil || len(state) <= offset {
		return 0
	}
	return int(state[offset])
}

// createSingleConsumer creates a consumer of one replica that redelivers soon.
func createSingleConsumer(t *testing.T, js jetstream.JetStream) jetstream.Consumer {
	return createConsumer(t, js, jetstream.ConsumerConfig{Durable: consumerName, Replicas: 1, AckWait: 2 * time.Second})
}

func deliversAgain(t *testing.T, js jetstream.JetStream) bool {
	var consumer jetstream.Consumer
	retry(t, "look up the consumer", func() (err error) {
		consumer, err = js.Consumer(t.Context(), streamName, consumerName)
		return err
	})
	again := drain(t, consumer)
	t.Logf("%d of %d messages with a confirmed acknowledgment are delivered again", again, consumed)
	return again > 0
}

// drain consumes until the server has confirmed the acknowledgment of every message. It returns the number of deliveries.
func drain(t *testing.T, consumer jetstream.Consumer) int {
	deliveries := 0
	retry(t, "consume all messages", func() error {
		for {
			info, err := consumer.Info(t.Context())
			if err != nil {
				return err
			}
			if info.AckFloor.Stream == consumed {
				return nil
			}
			message, err := consumer.Next(jetstream.FetchMaxWait(requestTimeout))
			if err != nil {
				return err
			}
			deliveries++
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			err = message.DoubleAck(ctx)
			cancel()
			check(t, err)
		}
	})
	return deliveries
}
