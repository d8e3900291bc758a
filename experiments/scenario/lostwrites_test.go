package scenario

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/caveats"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/check"
)

// acknowledgedAfter counts the successful writes that began after a time.
func acknowledgedAfter(o *Outcome, from time.Duration) (writes int) {
	for _, op := range o.History {
		if op.Op.Kind.Writes() && op.Outcome == check.OK && op.Invoke > sim.Time(from) {
			writes++
		}
	}
	return writes
}

// The backup is cut off before the clients start, so the primary has the only copy of every write.
func TestWriteWhoseOnlyCopyIsGoneForGoodIsLost(t *testing.T) {
	const store = "{protocol: primary-backup, nodes: 3, params: {replication: semi-sync}, clients: {count: 1, rate: 20/s, start: 2s}, " +
		"duration: 6s, faults: [{partition: backup, at: 1s}]}"
	for fault, isForGood := range map[string]bool{
		"{stop: primary, at: 4s}":                           true,
		"{crash: primary, at: 4s}":                          true,
		"{crash: 1, at: 4s}":                                true,
		"{crash: [0, 1], at: 4s}":                           true,
		`{kind: crash, trace: "node,from,to\nn1,4,\n"}`:     true,
		`{kind: crash, trace: "node,from,to\nn1,4,3600\n"}`: false,
		"{crash: primary, at: 4s, for: 1h}":                 false,
		"{crash: primary, at: 4s, for: 100ms}":              false,
	} {
		t.Run(fault, func(t *testing.T) {
			o := runServed(t, 1, store, "faults[]="+fault)
			want := acknowledgedAfter(o, 0)
			require.Positive(t, want)
			if !isForGood {
				want = 0
			}
			require.EqualValues(t, want, measured(t, o, declare.WritesLost).Value)
		})
	}
}

func TestEveryStoreLosesTheWritesOfServersThatNeverReturn(t *testing.T) {
	for _, store := range []string{"kv", "raft", "etcdraft", "abd", "quorum", "primary-backup"} {
		for ending, isLost := range map[string]bool{"": true, ", for: 1h": false} {
			const text = "{protocol: %s, nodes: 3, clients: {count: 1, rate: 20/s}, duration: 5s, faults: [{crash: [0, 1, 2], at: 4s%s}]}"
			o := runServed(t, 1, fmt.Sprintf(text, store, ending))
			require.Equal(t, isLost, caveats.Has(o.caveats, caveats.LostWrites), store+ending)
		}
	}
}

func TestSurvivorLacksOnlyTheWritesThatItMissed(t *testing.T) {
	for _, store := range []string{"raft, leader: 0", "abd"} {
		text := "{protocol: " + store + ", nodes: 3, clients: {count: 1, rate: 20/s, start: 2s}, duration: 6s, faults: [{crash: [0, 1], at: 4s}]}"
		require.False(t, caveats.Has(runServed(t, 1, text).caveats, caveats.LostWrites), store)
		cutOff := runServed(t, 1, text, "faults[]={partition: 2, at: 1900ms}")
		require.True(t, caveats.Has(cutOff.caveats, caveats.LostWrites), store)
	}
}
