//go:build linux

package reproductions

import (
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// Until the meta group records them as members, new replicas restart as observers, which never campaign.
// If their logs are longer than the first server's log, they also refuse that server their votes.
func TestNATSNewReplicasBlockElections(t *testing.T) {
	bug := func(t *testing.T) bool { return restartsBlockElections(t, false) }
	control := func(t *testing.T) bool { return restartsBlockElections(t, true) }
	reproduce(t, bug, control)
}

func restartsBlockElections(t *testing.T, completeChange bool) bool {
	cluster := startNATS(t, 3)
	js := cluster[0].connect(t)
	putStream(t, js, jetstream.StreamConfig{Name: streamName})
	source := cluster.named(t, streamInfo(t, js, streamName).Cluster.Leader)
	replicas := cluster.except(source)

	additions := func() int { return strings.Count(source.log(t), "Committed membership change AddPeer") }
	before := additions()
	putStream(t, js, jetstream.StreamConfig{Name: streamName, Replicas: 3})
	catch(t, "both new members", func() bool { return additions() >= before+len(replicas) })
	if completeChange {
		await(t, "the end of the change", func() bool { return streamInfo(t, js, streamName).Cluster.Desired == nil })
	}
	source.stop(t, syscall.SIGKILL)

	// An election among the new replicas makes their logs longer than the source's log.
	elected := func(s *natsServer) bool { return s.logged(t, "new stream leader") }
	// The new leader reports the members after 50 ms, so the usual interval is too long.
	poll(t, 5*time.Millisecond, "an election", func() bool { return slices.ContainsFunc(replicas, elected) })
	replicas.stop(t, syscall.SIGKILL)
	cluster.start(t)

	js = source.connect(t)
	if completeChange { // the control must recover, and not only lack the signs of this bug
		await(t, "a leader", func() bool { return hasLeader(t, js) })
	}

	// Counting refusals, rather than seconds, tells a blocked group from a slow one.
	const enoughRefusals = 6 // three elections
	refusals := 0
	await(t, "a leader or repeated refusals", func() bool {
		refusals = len(refusedVote.FindAllString(source.log(t), -1))
		return refusals >= enoughRefusals || hasLeader(t, js)
	})
	const observing = "Not switching to candidate, observer only"
	bothObserve := replicas[0].logged(t, observing) && replicas[1].logged(t, observing)
	blocked := refusals >= enoughRefusals && bothObserve && !hasLeader(t, js)
	t.Logf("the first server was refused %d votes; no server can be elected: %t", refusals, blocked)
	return blocked
}

// refusedVote matches a log line of the stream's Raft group, and not of the meta group.
var refusedVote = regexp.MustCompile(`S-R3F-\w+\] Received a voteResponse .* granted:false`)
