package tests

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/check"
)

// One client writes one key through n0 until 2 s, and n0 is cut off from 1 s on. A later write through n1 hides the loss from
// the final states.
func TestWritesAreLostWithTheOnlyServerThatHasThem(t *testing.T) {
	const clients = `clients={count: 1, timeout: 1s, workload: {loop: none}, requests: [` +
		`{at: 500ms, to: 0, operation: put, key: x}, {at: 1200ms, to: 0, operation: put, key: x}, ` +
		`{at: 1400ms, to: 0, operation: put, key: x}, {at: 1600ms, to: 1, operation: put, key: x}]}`
	const cut = "faults[]={kind: partition, nodes: [0], at: 1s}"
	const stop = "faults[]={kind: stop, node: 0, at: 2s}"
	for _, c := range []struct {
		name string
		sets []string
		want float64
	}{
		{"a stop", []string{cut, stop}, 2},
		{"a crash without an end", []string{cut, "faults[]={kind: crash, node: 0, at: 2s}"}, 2},
		{"a lost disk", []string{cut, "faults[]={kind: disk-lost, node: 0, at: 2s}"}, 2},
		{"another server returns", []string{cut, stop, "faults[]={kind: crash, node: 2, at: 2s, for: 1h}"}, 2},
		{"a crash that outlasts the run", []string{cut, "faults[]={kind: crash, node: 0, at: 2s, for: 1h}"}, 0},
		{"a separate restart", []string{cut, "faults[]={kind: crash, node: 0, at: 2s}", "faults[]={kind: recover, node: 0, at: 2500ms}"}, 0},
		{"no cut", []string{stop}, 0},
		{"overwritten there", []string{"faults[]={kind: partition, nodes: [0], at: 1s, for: 500ms}", stop}, 0},
		{"in the warm-up", []string{cut, stop, "warm-up=1300ms"}, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			sets := []string{"duration=3s", "network.latency=1ms", "params.read=1", "params.write=1", clients}
			o := runOfStore(t, "quorum", 1, append(sets, c.sets...)...)
			require.Equal(t, c.want, lostWritesOf(t, o).Value)
			require.Equal(t, c.want > 0, reportsLoss(o), noteTextsOf(o))
		})
	}
}

// The backups are down from 1 s on, so only the primary has the later writes.
func TestWritesAreLostWithAPrimaryThatHadNoBackup(t *testing.T) {
	sets := []string{"nodes=3", "duration=5s", "network.latency=1ms", "faults[]={kind: stop, node: primary, at: 2s}"}
	o := runOfStore(t, "primary-backup", 1, append(sets, "faults[]={kind: crash, node: 2, at: 1s, for: 2s}")...)
	want := 0
	for _, op := range o.History {
		if op.Op.Kind == check.Put && op.Outcome == check.OK && op.Invoke > sim.Time(time.Second) {
			want++
		}
	}
	require.Positive(t, want)
	require.InDelta(t, want, lostWritesOf(t, o).Value, 1, "a write may be in flight at either crash")

	o = runOfStore(t, "primary-backup", 1, append(sets, "faults[]={kind: crash, node: 2, at: 1s, for: 1h}")...)
	require.True(t, math.IsNaN(lostWritesOf(t, o).Value), "the backup has some of the writes on its disk")
}

// Without an entry at the start of its term, a restarted leader applies its log only after the next request.
func TestWriteInALogIsNotLost(t *testing.T) {
	const clients = "clients={count: 1, timeout: 1s, workload: {loop: none}, requests: [{at: 1s, to: 0, operation: put}]}"
	o := runOfStore(t, "raft", 1, "nodes=1", "duration=5s", "params.no-entry-at-term-start=true", clients,
		"faults[]={kind: crash, node: 0, at: 2s, for: 1s}")
	require.Equal(t, check.OK, o.History[0].Outcome)
	require.False(t, reportsLoss(o), noteTextsOf(o))
}

func TestDeposedPrimaryDoesNotHideTheBackupThatHasEveryWrite(t *testing.T) {
	o := runOfStore(t, "primary-backup", 1, "nodes=4", "duration=5s", "network.latency=1ms",
		"faults=[{kind: pause, node: 1, at: 1s}, {kind: stop, nodes: [0, 2], at: 4s}]")
	require.False(t, lostWritesOf(t, o).Value > 0, "replication is synchronous, and n3 is still running")
}

// n0 is cut off from the other servers, so it keeps the writes for their keys as hints.
func TestHintsAreLostWithTheOnlyServerThatHasThem(t *testing.T) {
	const writes = 12
	var requests []string
	for i := range writes {
		requests = append(requests, fmt.Sprintf("{at: %dms, to: 0, operation: put, key: k%d}", 1100+10*i, i/2))
	}
	sets := []string{
		"nodes=6", "duration=5s", "network.latency=1ms", "params={read: 1, write: 1, sloppy: true, hand-off: 10ms}",
		"clients={count: 1, timeout: 1s, workload: {loop: none}, requests: [" + strings.Join(requests, ", ") + "]}",
		"faults[]={kind: partition, nodes: [0], at: 1s, for: 1500ms}",
	}
	for stop, want := range map[string]float64{"2s": writes, "4s": 0} { // before and after the hints are delivered
		o := runOfStore(t, "quorum", 1, append(sets, "faults[]={kind: stop, node: 0, at: "+stop+"}")...)
		require.Equal(t, want, lostWritesOf(t, o).Value, stop)
	}
}
