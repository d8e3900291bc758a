//go:build linux

package reproductions

import (
	"syscall"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
)

// The truncation before a replay compresses the last block, and the replay appends uncompressed messages to that block.
func TestNATSKillCorruptsCompressedStream(t *testing.T) {
	bug := func(t *testing.T) bool { return killCorruptsStream(t, jetstream.S2Compression) }
	control := func(t *testing.T) bool { return killCorruptsStream(t, jetstream.NoCompression) }
	reproduce(t, bug, control)
}

func killCorruptsStream(t *testing.T, compression jetstream.StoreCompression) bool {
	const maxKills = 10 // the compression races with the truncation, so a kill can be harmless

	cluster := startNATS(t, 3)
	js := cluster[0].connect(t)
	putStream(t, js, jetstream.StreamConfig{Name: streamName, Replicas: 3, Compression: compression})
	leader := cluster.named(t, streamInfo(t, js, streamName).Cluster.Leader)
	follower := cluster.except(leader)[0]
	js = leader.connect(t)
	corrupt := func() bool { return follower.logged(t, "error reading compression reader") }

	published := 0
	replicateOne := func() {
		published++
		publish(t, js, published, published)
		await(t, "replication", func() bool { return corrupt() || follower.status(t).Messages == uint64(published) })
	}
	publishAndRestart := func(signal syscall.Signal) {
		replicateOne()
		follower.stop(t, signal)
		follower.start(t)
		await(t, "the replica's start", func() bool { return corrupt() || follower.logged(t, "Starting stream monitor") })
	}

	// A clean shutdown takes a snapshot. Without one, the truncation would remove the whole block.
	publishAndRestart(syscall.SIGTERM)
	kills := 0
	for kills < maxKills && !corrupt() {
		publishAndRestart(syscall.SIGKILL)
		kills++
	}
	replicateOne() // a replica without the error must still work
	t.Logf("after %d kills, the replica cannot read its store: %t", kills, corrupt())
	return corrupt()
}
