package kv

import "lightcone/sim"

// Some is a part of a workload. The client waits as long as if it had asked for the operations that are left out.
type Some struct {
	Of      Workload
	Numbers []uint64 // of the operations that stay, from 0, in rising order
}

// Next returns the n-th of the operations that stay.
func (s Some) Next(n uint64, r *sim.Rand) (ask Ask, ok bool) {
	if n >= uint64(len(s.Numbers)) {
		return Ask{}, false
	}
	var from uint64
	if n > 0 {
		from = s.Numbers[n-1] + 1
	}
	for i := from; i <= s.Numbers[n]; i++ {
		waited := ask.Wait
		if ask, ok = s.Of.Next(i, r); !ok {
			break
		}
		ask.Wait = min(waited+min(ask.Wait, farOff), farOff)
	}
	return ask, ok
}

// Reseed draws anew what the client asks for after its next operation (sim.Reseeder).
func (c *Client) Reseed(r *sim.Rand) { c.asks = sim.NewRand(r.Uint64()) }
