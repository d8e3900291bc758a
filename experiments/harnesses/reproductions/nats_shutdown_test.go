//go:build linux

package reproductions

import (
	"fmt"
	"syscall"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
)

// During a shutdown, recovery ignores the consumers in the meta group's log, but still replaces the log by a snapshot.
func TestNATSShutdownDuringRecoveryDropsConsumers(t *testing.T) {
	bug := func(t *testing.T) bool { return interruptedRecoveryDropsConsumers(t, syscall.SIGTERM) }
	control := func(t *testing.T) bool { return interruptedRecoveryDropsConsumers(t, syscall.SIGKILL) }
	reproduce(t, bug, control)
}

func interruptedRecoveryDropsConsumers(t *testing.T, signal syscall.Signal) bool {
	const consumers = 20 // enough to keep recovery busy until the signal arrives

	cluster := startNATS(t, 3)
	js := cluster[0].connect(t)
	putStream(t, js, jetstream.StreamConfig{Name: streamName, Replicas: 3})
	for i := range consumers {
		createConsumer(t, js, jetstream.ConsumerConfig{Durable: fmt.Sprintf("worker-%d", i)})
	}

	leader := metaLeader(t, cluster)
	followers := cluster.except(leader)
	for _, follower := range followers {
		// A clean shutdown would leave no log to replay.
		follower.stop(t, syscall.SIGKILL)
		follower.start(t)
		catch(t, "the recovery of a consumer", func() bool { return follower.logged(t, "Starting consumer monitor") })
		follower.stop(t, signal)
		follower.start(t)
		await(t, "the end of recovery", func() bool { return follower.logged(t, "Recovered JetStream cluster metadata") })
	}
	// Only the meta leader lists consumers, so a follower must take over.
	leader.stop(t, syscall.SIGTERM)

	listed := countConsumers(t, followers[0].connect(t))
	t.Logf("the cluster lists %d of %d durable consumers", listed, consumers)
	return listed < consumers
}

func metaLeader(t *testing.T, cluster natsCluster) *natsServer {
	var name string
	await(t, "a meta leader", func() bool {
		name = cluster[0].status(t).Meta.Leader
		return name != ""
	})
	return cluster.named(t, name)
}

func countConsumers(t *testing.T, js jetstream.JetStream) int {
	var count int
	retry(t, "list the consumers", func() error {
		stream, err := js.Stream(t.Context(), streamName)
		if err != nil {
			return err
		}
		list := stream.ConsumerNames(t.Context())
		count = 0
		for range list.Name() {
			count++
		}
		return list.Err()
	})
	return count
}
