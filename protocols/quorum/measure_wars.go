package quorum

import (
	"math"
	"slices"

	"lightcone/sim"
)

// WARS is a standalone model of one client and N replicas, without nodes or a network, against which the protocol's
// clients are compared (Bailis et al., Probabilistically Bounded Staleness, VLDB 2012, section 5.1). The client issues
// one operation at a time through a random replica, which needs no message to reach itself. All times are in
// milliseconds.
type WARS struct {
	N, R, W int
	Delay   func(r *sim.Rand) float64 // samples a message delay
	Think   float64                   // time from a response to the next request
	Writes  float64                   // share of the operations that write
}

// Seen holds the client's observations.
type Seen struct {
	Stale         int       // reads that returned an older version than an acknowledged write
	Reads, Writes []float64 // latencies
}

// arrival is a version that reached a replica.
type arrival struct {
	at      float64
	version int
}

// maxVersionsKept is the number of recent versions that the model remembers. Older ones have arrived everywhere.
const maxVersionsKept = 64

// Run simulates ops operations, one after the other, and returns their latencies and the number of stale reads.
func (m WARS) Run(ops int, r *sim.Rand) (seen Seen) {
	replicas := make([][]arrival, m.N) // by replica: its recent versions
	acks := make([]float64, m.N)       // when each replica's acknowledgment of a write reaches the coordinator
	now := 0.0
	version := 0 // the latest write, which is acknowledged before the next operation begins
	for range ops {
		now += m.Think
		invoked := now
		at := now + m.Delay(r) // the request reaches its coordinator
		coordinator := r.IntN(m.N)
		if r.Bool(m.Writes) {
			version++
			for i := range replicas {
				arrives := at + m.hop(i, coordinator, r)
				recent := replicas[i][max(0, len(replicas[i])-maxVersionsKept):]
				replicas[i] = append(recent, arrival{arrives, version})
				acks[i] = arrives + m.hop(i, coordinator, r)
			}
			slices.Sort(acks)
			quorumAt := acks[m.W-1] // when the W-th acknowledgment arrives
			now = quorumAt + m.Delay(r)
			seen.Writes = append(seen.Writes, now-invoked)
			continue
		}
		answered, newest := m.read(replicas, at, coordinator, r)
		now = answered + m.Delay(r)
		seen.Reads = append(seen.Reads, now-invoked)
		if newest < version {
			seen.Stale++
		}
	}
	return seen
}

// read simulates a read that reaches its coordinator, which is one of the replicas, at time at. It queries all replicas and
// takes the first R responses. It returns the arrival time of the last of those, and the newest version among them.
func (m WARS) read(replicas [][]arrival, at float64, coordinator int, r *sim.Rand) (answer float64, newest int) {
	answers := make([]arrival, m.N)
	for i, versions := range replicas {
		reached := at + m.hop(i, coordinator, r)
		for _, v := range versions {
			if v.at <= reached {
				answers[i].version = max(answers[i].version, v.version)
			}
		}
		answers[i].at = reached + m.hop(i, coordinator, r)
	}
	byTime := func(a, b arrival) int { return int(math.Copysign(1, a.at-b.at)) }
	slices.SortStableFunc(answers, byTime)
	for _, a := range answers[:m.R] {
		newest = max(newest, a.version)
	}
	return answers[m.R-1].at, newest
}

// hop returns the message delay between a replica and the coordinator, which is 0 if they are the same server.
func (m WARS) hop(replica, coordinator int, r *sim.Rand) float64 {
	if replica == coordinator {
		return 0
	}
	return m.Delay(r)
}
