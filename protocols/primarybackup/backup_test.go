package primarybackup

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// A confirmation would tell the primary to stream entries, which cannot repair a snapshot.
func TestBackupConfirmsNothingWhileItsSnapshotConflicts(t *testing.T) {
	c := Config{Servers: 4, Replication: Async, Compact: 2}
	for index, want := range map[uint64]uint64{2: wantSnapshot, 3: 3} {
		_, d := drive(t, c, 3)
		m := carrying(c.firstView(), 1, 3)
		m.Commit = 2
		pending := d.Receive(1, m)
		did := d.Receive(2, Append{View: View{Number: 2, Primary: 2}, Prev: Position{2, index}})
		require.Equal(t, want, sentTo[Missing](did, 2)[0].Want)
		confirms := len(sentTo[Appended](d.finishWrites(pending), 2)) > 0
		require.Equal(t, want != wantSnapshot, confirms, "a conflict at %d", index)
	}
}

func TestBackupCountsTheEntriesThatItDiscards(t *testing.T) {
	const last = 4
	c := Config{Servers: 4}
	for shared := uint64(1); shared <= last; shared++ {
		p, d := drive(t, c, 3)
		d.Receive(1, carrying(c.firstView(), 1, last))
		d.Receive(2, Append{View: View{Number: 2, Primary: 2}, Prev: Position{1, shared}, Entries: []Entry{{View: 2}}})
		require.EqualValues(t, last-shared, p.history.discarded)
	}
}

func TestGapIsReportedOncePerTickAndEveryHeartbeatIsAnswered(t *testing.T) {
	c := Config{Servers: 3}
	v := c.firstView()
	gap := []Message{Missing{Number: 1, Want: 1, upTo: 1}}
	heartbeat := Append{View: v, Prev: Position{1, 3}}
	_, d := drive(t, c, 2)
	replies := func(m Append) []Message { return sentTo[Message](d.Receive(1, m), 1) }
	require.Equal(t, gap, replies(carrying(v, 2, 2)))
	require.Empty(t, replies(carrying(v, 3, 3)))
	require.Equal(t, []Message{Appended{Number: 1}}, replies(heartbeat))
	d.Timeout(tick{})
	require.Equal(t, gap, replies(heartbeat))
}

func TestBackupKeepsEveryEarlyEntry(t *testing.T) {
	c := Config{Servers: 3}
	for _, ends := range [][]uint64{{2, 4}, {4, 2}, {3, 4, 2}} {
		p, d := drive(t, c, 2)
		for _, end := range ends {
			d.Receive(1, carrying(c.firstView(), 2, end))
		}
		d.Receive(1, carrying(c.firstView(), 1, 1))
		require.Equal(t, slices.Max(ends), p.log.last(), ends)
	}
}

// A backup waits with the report of a gap for as long as a first transmission has been overtaken, but at most for Ping.
// A resent entry is late for another reason.
func TestOnlyReorderingDelaysTheReportOfAGap(t *testing.T) {
	const ms = time.Millisecond
	c := Config{Servers: 3, Ping: 20 * ms}
	for _, test := range []struct {
		original   bool
		late, want time.Duration
	}{
		{false, 10 * ms, 0},
		{true, 10 * ms, 10 * ms},
		{true, 30 * ms, c.Ping},
	} {
		_, d := drive(t, c, 2)
		d.Receive(1, carrying(c.firstView(), 2, 2))
		d.Sleep(test.late)
		overtaken := carrying(c.firstView(), 1, 1)
		overtaken.original = test.original
		d.Receive(1, overtaken)
		for waited := time.Duration(0); waited <= test.want; waited += ms {
			reports := sentTo[Missing](d.Receive(1, carrying(c.firstView(), 4, 4)), 1)
			require.Equal(t, waited == test.want, len(reports) > 0, "%+v, after %v", test, waited)
			d.Sleep(ms)
		}
	}
}

// Backups and spares probe a stalled disk. Only a backup reports the stall unasked, since writes wait for no spare.
func TestWhoWatchesAndReportsAStalledDisk(t *testing.T) {
	const primary, backup, spare = 1, 2, 3
	c := Config{Servers: 4, Standbys: 1, Ping: 10 * time.Millisecond, Timeout: 30 * time.Millisecond}
	for id := sim.NodeID(primary); id <= spare; id++ {
		_, d := drive(t, c, id)
		if id == primary {
			d.request("v")
		} else {
			d.Receive(primary, carrying(c.firstView(), 1, 1))
		}
		for range c.Timeout / c.Ping {
			did := d.Timeout(tick{})
			require.Empty(t, did.Writes)
			require.Empty(t, sentTo[Appended](did, primary))
		}
		did := d.Timeout(tick{})
		require.Equal(t, id != primary, len(sentTo[probed](did, id)) > 0, id)
		var want []Appended
		if id == backup {
			want = []Appended{{Number: 1, stalled: true}}
		}
		require.Equal(t, want, sentTo[Appended](did, primary), id)
	}
}

// A restarted backup has two entries of view 1, and gets a heartbeat that commits only the first.
func TestOutdatedHeartbeatDoesNotEndRestoring(t *testing.T) {
	c := Config{Servers: 4, Reads: Stale}
	for name, test := range map[string]struct {
		view View
		prev uint64
		want kv.Status
	}{
		"sent before the second entry":      {c.firstView(), 1, kv.Unavailable},
		"the second entry is not committed": {c.firstView(), 2, kv.OK},
		"a later primary lacks the entry":   {View{Number: 2, Primary: 2}, 1, kv.OK},
	} {
		const id, client = 3, 4
		records := []record{{Entry{View: 1}, 0}, {Entry{View: 1}, 1}}
		r := simtest.Record(t, withRecords{New(c, id).(*Replica), records}, id, client+1)
		r.Init()
		r.Receive(test.view.Primary, Append{View: test.view, Prev: Position{1, test.prev}, Commit: 1})
		did := r.Receive(client, kv.Request{Op: kv.Op{Kind: kv.Get, Key: "x"}})
		require.Equal(t, test.want, sentTo[kv.Reply](did, client)[0].Status, name)
	}
}
