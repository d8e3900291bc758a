package measure

import (
	"math"
	"time"

	"lightcone/internal/stats"
	"lightcone/sim"
)

// Probes counts the outcomes of probes sent at the instants of a Poisson process.
type Probes struct{ Served, Refused int }

// Availability returns the fraction of probes that were served, or NaN if there were none.
func (p Probes) Availability() float64 {
	if p.Served+p.Refused == 0 {
		return math.NaN()
	}
	return float64(p.Served) / float64(p.Served+p.Refused)
}

// forProbes is the key that separates the probes' random stream from other streams outside the engine.
const forProbes = 0x70726f6265 // "probe"

// Probe evaluates the predicate at the instants of a Poisson process with the given rate and seed. It needs only the
// report, because the state is constant between events.
func (r *Report) Probe(seed uint64, perSecond float64) Probes {
	var p Probes
	if perSecond <= 0 {
		return p
	}
	draw := sim.NewRand(seed, sim.ForStudy, forProbes)
	next := 0
	at := float64(r.From)
	for {
		at += float64(stats.Exponential(draw.Float64) * (float64(time.Second) / perSecond))
		if at >= float64(r.To) {
			return p
		}
		for next < len(r.Outages) && r.Outages[next].To <= sim.Time(at) {
			next++
		}
		if next < len(r.Outages) && r.Outages[next].From <= sim.Time(at) {
			p.Refused++
		} else {
			p.Served++
		}
	}
}

// ProbeAtOnce is like Probe but faster for long runs. Served and refused probes form two independent Poisson processes,
// so it calls count to sample each total from its mean, instead of simulating every probe.
func (r *Report) ProbeAtOnce(seed uint64, perSecond float64, count func(mean float64, draw *sim.Rand) int) Probes {
	var p Probes
	draw := sim.NewRand(seed, sim.ForStudy, forProbes)
	for _, part := range []struct {
		length time.Duration
		n      *int
	}{{r.Up(), &p.Served}, {r.Down(), &p.Refused}} {
		if mean := float64(part.length.Seconds() * perSecond); mean > 0 {
			*part.n = count(mean, &draw)
		}
	}
	return p
}
