package network

import (
	"cmp"
	"time"

	"lightcone/models/dist"
	"lightcone/sim"
)

// defaultDelta bounds the delays of the timing models below, apart from stalls.
const defaultDelta = 10 * time.Millisecond

// Sync returns the synchronous network of the flag --network sync. Its delays are uniform from 0 to delta. A delta of 0
// means 10 ms.
func Sync(delta time.Duration) Synchronous {
	delta = cmp.Or(delta, defaultDelta)
	return Synchronous{Inner: delaysUpTo(delta), Delta: delta}
}

// Async returns the asynchronous network of the flag --network async. Its delays are uniform from 0 to 10 ms. Each link is
// also stalled half of the time, for a second on average, and then delivers the messages that it has held.
func Async() *Asynchronous { return stalling(delaysUpTo(defaultDelta)) }

// Partial returns the partially synchronous network of the flag --network partial. It stalls links like [Async] until gst,
// and is Sync(delta) from then on. A delta of 0 means 10 ms.
func Partial(gst, delta time.Duration) PartiallySynchronous {
	after := Sync(delta)
	return PartiallySynchronous{Inner: after.Inner, Before: stalling(after.Inner), Delta: after.Delta, GST: sim.Time(gst)}
}

func delaysUpTo(bound time.Duration) Latency {
	return Latency{Law: dist.Uniform{Lo: 0, Hi: float64(bound)}}
}

// stalling stalls whole links, since holding single messages on a FIFO link would punish a protocol for sending more.
func stalling(inner sim.Network) *Asynchronous {
	return &Asynchronous{Inner: inner, Starved: 0.5, Starvation: time.Second}
}

// RoundTrip returns a network in which every message takes half of rtt.
func RoundTrip(rtt time.Duration) sim.Network { return sim.ConstantDelay(rtt / 2) }

// LAN returns a lossless data center network. Round trips average 0.5 ms (J. Dean, LADIS 2009, "numbers everyone should
// know"), a fifth of which is variable.
func LAN() sim.Network { return spreadRoundTrip(500*time.Microsecond, 0.8) }

// WAN returns a lossless network like the path from California to the Netherlands. Round trips average 150 ms (from the
// same source as [LAN]), a twentieth of which is variable.
func WAN() sim.Network { return spreadRoundTrip(150*time.Millisecond, 0.95) }

func spreadRoundTrip(rtt time.Duration, floor float64) sim.Network {
	return LatencyMatrix{
		Delay:  [][]time.Duration{{rtt / 2}},
		Jitter: Jitter{Factor: Spread(floor, 2)},
	}
}

// Spread returns a distribution with mean 1 for Jitter.Factor, so that measured means are preserved. It is a minimum of
// floor, in [0, 1), plus a gamma distribution with the given shape. A shifted gamma fits Internet delays well (A.
// Mukherjee, Internetworking: Research and Experience 5, 1994; C. Bovy et al., PAM 2002). The floors and shapes of the
// presets are plausible values, not measurements.
func Spread(floor, shape float64) dist.Dist {
	return dist.Shifted{Of: dist.Gamma{Mean: 1 - floor, Shape: shape}, By: floor}
}
