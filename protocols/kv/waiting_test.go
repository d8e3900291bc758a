package kv

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// waiting behaves like a map, even for clients that share a slot.
func TestWaitingAgreesWithAMap(t *testing.T) {
	r := sim.NewRand(1)
	var w waiting
	m := map[name]int{}
	for i := 1; i < 5000; i++ {
		switch n := (name{sim.NodeID(16 * r.IntN(4)), r.Uint64N(2)}); r.IntN(5) {
		case 0:
			sum, a, b := 0, name{n.client, 0}, name{n.client, 1}
			w.takeAll(n.client, func(place int) { sum += place })
			require.Equal(t, m[a]+m[b], sum)
			m[a], m[b] = 0, 0
		case 1, 2:
			place, ok := w.take(n)
			require.True(t, place == m[n] && ok == (place > 0))
			m[n] = 0
		default:
			w.add(n, i)
			m[n] = i
		}
	}
}
