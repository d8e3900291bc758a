package kv

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// One store has an index, and the other is made to scan its table.
func TestIndexedStoreMatchesScanningStore(t *testing.T) {
	for _, expiry := range []time.Duration{0, 300, 2000} {
		r := rand.New(rand.NewPCG(1, uint64(expiry)))
		indexed, scanning := NewStore(expiry), NewStore(expiry)
		scanning.forgot = true // such a store builds no index
		var now sim.Local
		indexedCommands := 0
		const commands = 6000
		for i := range commands {
			now += sim.Local(r.IntN(3))
			c := Command{Time: now, Register: true, Client: sim.NodeID(1 + r.IntN(3)), Request: r.Uint64N(1000)}
			if n := scanning.Sessions(); n > 0 && r.IntN(2) == 0 {
				k := scanning.sessions[r.IntN(n)]
				c = Command{Time: now, Token: Token{Session: k.number, Serial: k.serial + 1}, Op: Op{Kind: Put, Key: "k"}}
			}
			require.Equal(t, scanning.Apply(c), indexed.Apply(c))
			require.Equal(t, scanning.Hash(), indexed.Hash())
			if indexed.index != nil {
				indexedCommands++
			}
			if i%1000 == 999 {
				require.Equal(t, slices.Collect(scanning.allSessions()), slices.Collect(indexed.allSessions()))
				original := indexed
				indexed = original.Clone()
				original.Apply(Command{Time: now + 5000, Register: true, Client: 1, Request: 1}) // must not affect the clone
			}
		}
		require.Greater(t, indexedCommands, commands*9/10)
	}
}
