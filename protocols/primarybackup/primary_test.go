package primarybackup

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/simtest"
)

func TestPrimaryStreamsWhileABackupMakesProgress(t *testing.T) {
	for confirmed := range uint64(3) {
		_, d := drive(t, Config{Servers: 3}, 1)
		d.Receive(2, Appended{Number: 1})
		d.write("a")
		d.write("b")
		d.Receive(2, Appended{Number: 1, Match: confirmed})
		d.Timeout(tick{})
		require.Equal(t, confirmed > 0, len(sentTo[Append](d.write("c"), 2)) > 0, "%d of 2 confirmed", confirmed)
	}
}

// A backup asks for an entry that it has confirmed. Within the timeout, the confirmation has overtaken the request.
// Later, the backup has really lost the entry, and its copy no longer counts.
func TestGapBelowAConfirmationCountsOnlyAfterTheTimeout(t *testing.T) {
	for wait, isLost := range map[time.Duration]bool{defaultTimeout: false, defaultTimeout + 1: true} {
		p, d := drive(t, Config{Servers: 4}, 1)
		d.Receive(2, Appended{Number: 1})
		d.write("a")
		confirmation := Appended{Number: 1, Match: 1}
		d.Receive(2, confirmation)
		d.Sleep(wait)
		resent := sentTo[Append](d.Receive(2, Missing{Number: 1, Want: 1, upTo: 1}), 2)
		require.Equal(t, isLost, len(resent) > 0)
		d.Receive(3, confirmation)
		require.Equal(t, isLost, p.Counts().Acknowledged == 0)
		d.Receive(2, confirmation)
		require.Equal(t, 1, p.Counts().Acknowledged)
	}
}

// dropBackup lets the only backup of the first primary stay silent, and returns the effects of the view without it.
func dropBackup(t *testing.T, d driver) simtest.Effects {
	d.Sleep(defaultTimeout + 1)
	require.Equal(t, []Propose{{Number: 1, Backups: []sim.NodeID{}}}, sentTo[Propose](d.Timeout(tick{}), 0))
	return d.Receive(0, Pong{View: View{Number: 2, Primary: 1}})
}

// That the server was up to date before its silence says nothing about the writes since.
func TestWritesDoNotWaitForAReturningServerUntilItHasCaughtUp(t *testing.T) {
	p, d := drive(t, Config{Servers: 3}, 1)
	d.Receive(2, Appended{Number: 1})
	dropBackup(t, d)
	d.write("a")
	d.Timeout(tick{})
	d.Receive(2, Appended{Number: 2})
	d.Timeout(tick{})
	d.write("b")
	require.Equal(t, 2, p.Counts().Acknowledged)

	d.Receive(2, Appended{Number: 2, Match: 2})
	require.Equal(t, []Propose{{Number: 2, Backups: []sim.NodeID{2}}}, sentTo[Propose](d.Timeout(tick{}), 0))
}

func TestStrictPrimaryNotesWhenItStopsAndResumesServing(t *testing.T) {
	_, d := drive(t, Config{Servers: 3, Strict: true}, 1)
	require.Equal(t, []any{Stopped{2}}, dropBackup(t, d).Notes)
	did := d.Receive(0, Pong{View: View{Number: 3, Primary: 1, Backups: []sim.NodeID{2}}})
	require.Equal(t, []any{Serving{Number: 3}}, did.Notes)
}

// A large chunk leaves as soon as it is asked for, and again only after the timeout. Once the receiver has the
// snapshot, the primary no longer keeps entries for the transfer.
func TestPaceAndEndOfALargeSnapshotTransfer(t *testing.T) {
	const chunk = 2 * entryOverhead
	p, d := drive(t, Config{Servers: 3, Replication: Async, Compact: 1, Batch: 1, Chunk: chunk}, 1)
	d.write(strings.Repeat("v", 4*chunk))
	length := func(did simtest.Effects) int { return sentTo[Chunk](did, 2)[0].Length }
	require.Equal(t, chunk, length(d.Receive(2, Missing{Number: 1, Want: wantSnapshot})))
	second := Chunked{Number: 1, Index: 1, Offset: chunk}
	require.Equal(t, chunk, length(d.Receive(2, second)))
	d.Sleep(defaultTimeout)
	d.Receive(2, second) // the receiver is alive, but the chunk has not arrived
	require.Zero(t, length(d.Timeout(tick{})))
	d.Sleep(1)
	require.Equal(t, chunk, length(d.Timeout(tick{})))

	for index := uint64(1); index <= 3; index++ {
		d.Receive(2, Appended{Number: 1, Match: index})
		d.Receive(1, snapshotted{Position{1, index}})
		d.write("v")
		require.Equal(t, index, p.log.floor(), "only the unconfirmed entry is kept")
	}
}

func TestNaiveSuccessorLeadsAllButTheOldPrimary(t *testing.T) {
	for id, backups := range map[sim.NodeID][]sim.NodeID{1: {2, 3}, 2: {1, 3}, 3: {1, 2}} {
		p, d := drive(t, Config{Servers: 4, Failover: Naive}, id)
		d.Receive(id, sentTo[decided](d.Timeout(silent{}), id)[0])
		require.Equal(t, Primary, p.Role())
		require.Equal(t, backups, p.View().Backups)
	}
}

// The operator learns at once that a switchover is impossible, and the request has no other effect.
func TestImpossibleSwitchoverIsRefusedWithANote(t *testing.T) {
	const primary, backup, spare = 1, 2, 3
	c := Config{Servers: 4, Standbys: 1}
	refused := func(id, successor sim.NodeID, prepare func(driver)) bool {
		p, d := drive(t, c, id)
		prepare(d)
		before := p.draining
		did := d.Receive(d.client, TransferRequest{To: successor})
		return len(did.Notes) == 1 && len(did.Sends) == 0 && p.draining == before && !p.nominee.active
	}
	fresh := func(driver) {}
	silence := func(d driver) { d.Sleep(defaultTimeout + 1) }
	begun := func(d driver) { d.Receive(d.client, TransferRequest{To: backup}) }
	for _, successor := range []sim.NodeID{backup, spare, sim.Nobody} {
		require.False(t, refused(primary, successor, fresh), successor)
		require.True(t, refused(primary, successor, silence), successor)
		require.True(t, refused(primary, successor, begun), successor)
		require.True(t, refused(backup, successor, fresh), successor)
	}
}

// The successor takes over and fails. The old primary leads again, and must not resume its switchover.
func TestSwitchoverEndsWhenThePrimaryStepsDown(t *testing.T) {
	p, d := drive(t, Config{Servers: 3}, 1)
	require.NotEmpty(t, sentTo[Handover](d.Receive(d.client, TransferRequest{To: 2}), 0))
	d.Receive(0, Seal{Number: 2})
	v := View{Number: 3, Primary: 1, Backups: []sim.NodeID{2}}
	d.Receive(0, Lead{View: v})
	require.Empty(t, sentTo[Handover](d.Receive(0, Pong{View: v}), 0))
	require.True(t, p.Serving(0))
}

// The view service may have installed the proposal, or never have received it. So the primary repeats it unchanged,
// even if the backup that it drops responds again.
func TestProposalIsRepeatedUntilTheViewServiceReplies(t *testing.T) {
	_, d := drive(t, Config{Servers: 3}, 1)
	d.Sleep(defaultTimeout + 1)
	for range 3 {
		require.Equal(t, []Propose{{Number: 1, Backups: []sim.NodeID{}}}, sentTo[Propose](d.Timeout(tick{}), 0))
		d.Receive(2, Appended{Number: 1})
	}
	d.Receive(0, Pong{View: View{Number: 2, Primary: 1}})
	require.Equal(t, []Propose{{Number: 2, Backups: []sim.NodeID{2}}}, sentTo[Propose](d.Timeout(tick{}), 0))
}
