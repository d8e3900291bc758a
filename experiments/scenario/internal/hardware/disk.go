package hardware

import (
	"time"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Disk is durable storage with random write latency. A crash keeps, tears or loses each write in flight independently.
type Disk struct {
	Write      dist.Dist // the latency, in ns
	ByNode     []float64 // replaces Write for the nodes that it covers
	Kept, Torn float64
	Sync       string // the key disk.sync
}

// Syncs says which writes share a sync.
func (d Disk) Syncs() sim.SyncMode {
	switch d.Sync {
	case "serial":
		return sim.SyncSerial
	case "group":
		return sim.SyncGroup
	}
	return sim.SyncParallel
}

// Latency samples the duration of a write.
func (d Disk) Latency(_ sim.Time, id sim.NodeID, _ string, _ any, r *sim.Rand) time.Duration {
	if int(id) < len(d.ByNode) {
		return dist.Rounded(d.ByNode[id])
	}
	return dist.Duration(d.Write, r)
}

// Fate samples the effect of a crash on a write in flight.
func (d Disk) Fate(_ sim.NodeID, _ string, _ any, r *sim.Rand) sim.WriteFate {
	switch u := r.Float64(); {
	case u < d.Torn:
		return sim.WriteTorn
	case u < d.Torn+d.Kept:
		return sim.WriteKept
	}
	return sim.WriteGone
}
