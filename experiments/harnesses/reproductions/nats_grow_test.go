//go:build linux

package reproductions

import (
	"slices"
	"syscall"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
)

// A growing stream installs a snapshot, and then bypasses its new Raft log for a moment longer.
// After a kill, recovery truncates the stream to that snapshot, and waits for a leader to send the rest.
func TestNATSGrowingStreamLosesMessages(t *testing.T) {
	bug := func(t *testing.T) bool { return growthLosesMessages(t, syscall.SIGKILL) }
	control := func(t *testing.T) bool { return growthLosesMessages(t, syscall.SIGTERM) }
	reproduce(t, bug, control)
}

func growthLosesMessages(t *testing.T, signal syscall.Signal) bool {
	cluster := startNATS(t, 3)
	js := cluster[0].connect(t)
	putStream(t, js, jetstream.StreamConfig{Name: streamName})
	source := cluster.named(t, streamInfo(t, js, streamName).Cluster.Leader)

	hasStream := func(s *natsServer) bool { return exists(s.streamFile()) }

	sequences := publishDuring(t, js, 0, func() {
		await(t, "the first messages", func() bool { return source.status(t).Messages >= 10 })
		putStream(t, js, jetstream.StreamConfig{Name: streamName, Replicas: 3})
		// The source must stop before a new replica has copied the messages.
		catch(t, "a new replica", func() bool { return slices.ContainsFunc(cluster.except(source), hasStream) })
		source.stop(t, signal)
	})
	source.start(t)

	js = source.connect(t)
	acknowledged := slices.Max(sequences)
	if signal == syscall.SIGTERM { // the control must have neither symptom
		await(t, "a leader with every acknowledged message", func() bool {
			return hasLeader(t, js) && source.status(t).Messages >= acknowledged
		})
	}
	stuck := false
	await(t, "a leader or an aborted recovery", func() bool {
		if hasLeader(t, js) {
			return true
		}
		stuck = source.logged(t, "catchup aborted, no leader")
		return stuck
	})

	var most uint64
	for _, server := range cluster {
		most = max(most, server.status(t).Messages)
	}
	t.Logf("%d messages were acknowledged, and the fullest replica has %d; recovery is stuck: %t", acknowledged, most, stuck)
	return stuck && most < acknowledged
}
