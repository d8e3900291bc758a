//go:build linux

package reproductions

import (
	"strings"
	"syscall"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
)

// A stream that shrinks to one replica bypasses its Raft log before the meta group completes the change.
// If an election then adds an entry to that log, the next recovery truncates the messages that bypassed it.
func TestNATSShrinkingStreamLosesMessages(t *testing.T) {
	bug := func(t *testing.T) bool { return shrinkingLosesMessages(t, true) }
	control := func(t *testing.T) bool { return shrinkingLosesMessages(t, false) }
	reproduce(t, bug, control)
}

func shrinkingLosesMessages(t *testing.T, withStepDown bool) bool {
	const before = 10
	const total = 20

	cluster := startNATS(t, 3)
	js := cluster[0].connect(t)
	putStream(t, js, jetstream.StreamConfig{Name: streamName, Replicas: 3})
	publish(t, js, 1, before)
	leader := cluster.named(t, streamInfo(t, js, streamName).Cluster.Leader)
	others := cluster.except(leader)
	js = leader.connect(t)

	// The server logs this line after an election, and when it begins to bypass the log.
	announcements := func() int { return strings.Count(leader.log(t), "new stream leader") }
	seen := announcements()
	putStream(t, js, jetstream.StreamConfig{Name: streamName, Replicas: 1})
	catch(t, "the removal of the followers", func() bool {
		return len(streamInfo(t, js, streamName).Cluster.Replicas) == 0
	})
	// Without a quorum, the meta group cannot complete the change.
	others.stop(t, syscall.SIGKILL)
	await(t, "writes that bypass the log", func() bool { return announcements() > seen })
	publish(t, js, before+1, total)
	if leader.logged(t, "detected stream remapping") {
		t.Skip("the change completed before the kill")
	}

	if withStepDown {
		seen = announcements()
		stepDown(t, js, streamName)
		await(t, "an election", func() bool { return announcements() > seen })
	}
	leader.stop(t, syscall.SIGKILL)
	cluster.start(t)

	stored := streamInfo(t, leader.connect(t), streamName).State.Msgs
	t.Logf("the stream has %d of %d acknowledged messages", stored, total)
	return stored < total
}
