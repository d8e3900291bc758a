package network

import (
	"time"

	"lightcone/models/dist"
	"lightcone/sim"
)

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

// Adversary returns an [Asynchronous] network that uses all of its tools. It holds back one message in ten, starves
// each link for a twentieth of the time in periods of about a second, and reverses one in five 100 ms windows.
func Adversary(inner sim.Network) *Asynchronous {
	return &Asynchronous{
		Inner: inner,
		Held:  0.1, Starved: 0.05, Starvation: time.Second,
		Reversed: 0.2, Window: 100 * time.Millisecond,
	}
}
