//go:build linux

package reproductions

import (
	"strconv"
	"syscall"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// batchSize is the default limit. A large batch takes long to store, which makes the kill easy to time.
const batchSize = 1000

// Recovery completes an interrupted batch, but in a cluster the stream is not yet active and drops the messages.
func TestNATSAtomicBatchStaysPartial(t *testing.T) {
	bug := func(t *testing.T) bool { return batchStaysPartial(t, startNATS(t, 3)) }
	control := func(t *testing.T) bool { return batchStaysPartial(t, startNATS(t, 1)) }
	reproduce(t, bug, control)
}

func batchStaysPartial(t *testing.T, cluster natsCluster) bool {
	server := cluster[0]
	js := server.connect(t)
	putStream(t, js, jetstream.StreamConfig{Name: streamName, AllowAtomicPublish: true, Placement: server.placement()})

	publishBatch(t, js.Conn())
	block := server.streamFile("msgs", "1.blk")
	catch(t, "the first stored message", func() bool { return fileSize(block) > 0 })
	server.stop(t, syscall.SIGKILL)
	server.start(t)

	stored := streamInfo(t, server.connect(t), streamName).State.Msgs
	t.Logf("the stream has %d of the batch's %d messages", stored, batchSize)
	if !server.logged(t, "Restoring partial batch write") {
		t.Skip("the kill did not interrupt the batch")
	}
	if stored == 0 || stored > batchSize {
		t.Fatal("recovery lost the whole batch, or repeated messages")
	}
	return stored < batchSize
}

// publishBatch sends an atomic batch, and does not wait for the acknowledgment.
func publishBatch(t *testing.T, conn *nats.Conn) {
	for number := 1; number <= batchSize; number++ {
		message := nats.NewMsg(subject)
		message.Header.Set("Nats-Batch-Id", "batch")
		message.Header.Set("Nats-Batch-Sequence", strconv.Itoa(number))
		if number == batchSize {
			message.Header.Set("Nats-Batch-Commit", "1")
		}
		check(t, conn.PublishMsg(message))
	}
}
