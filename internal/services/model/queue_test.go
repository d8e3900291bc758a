package services

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// The queue, which removes requests lazily, serves them in the same order as a plain list. Removing one moves no other.
func TestRemovalsMatchAPlainList(t *testing.T) {
	for _, order := range []Order{FIFO, LIFO, ByDeadline} {
		var q queue
		var lists [2][]waiter // urgent requests, then the others
		cfg, r, lazy := &Queue{Order: order}, sim.NewRand(1), 0
		for serial := uint32(1); serial < 1500; serial++ {
			l := r.IntN(2)
			switch list := lists[l]; {
			case len(list) == 0 || r.Bool(0.4+0.3*float64(serial/200%2)):
				w := waiter{slot: serial, serial: serial, deadline: sim.Local(r.IntN(50))}
				q.push(cfg, w, l == 0)
				lists[l] = append(list, w)
			case r.Bool(0.7):
				i := r.IntN(len(list))
				q.remove(cfg, list[i].serial)
				lists[l] = slices.Delete(list, i, i+1)
				require.LessOrEqual(t, q.lanes[0].n+q.lanes[1].n, 2*q.n)
			default:
				if len(lists[0]) > 0 {
					l, list = 0, lists[0]
				}
				i := 0
				for j := range list {
					if order == LIFO || order == ByDeadline && list[j].deadline < list[i].deadline {
						i = j
					}
				}
				slot, _ := q.pop(cfg, 0)
				require.Equal(t, list[i].slot, slot, order)
				lists[l] = slices.Delete(list, i, i+1)
			}
			require.Len(t, slices.Collect(q.all()), len(lists[0])+len(lists[1]))
			lazy = max(lazy, len(q.gone))
		}
		require.Greater(t, lazy, 10)
	}
}
