package adversary

import (
	"time"

	"lightcone/sim"
)

// Disk says how the adversary slows and damages the writes of one run. The zero Disk leaves them alone.
type Disk struct {
	Latency time.Duration `json:"latency"` // the mean, of a slow write
	Slow    float64       `json:"slow"`    // the probability that a write is slow

	// In a crash, each write in flight is torn with probability Torn, and otherwise kept with probability Kept.
	Torn float64 `json:"torn,omitzero"`
	Kept float64 `json:"kept,omitzero"`
}

// faultyDisk adds a Disk to the test's own disk, which may be nil, until the faults end.
type faultyDisk struct {
	faults Disk
	base   sim.Disk
	guard  *Guard
}

func (d faultyDisk) Latency(now sim.Time, node sim.NodeID, key string, value any, r *sim.Rand) time.Duration {
	var latency time.Duration
	if d.base != nil {
		latency = d.base.Latency(now, node, key, value, r)
	}
	if latency >= 0 && !d.guard.ended { // the world reports a negative latency
		latency = d.delayed(now, node, latency, r)
	}
	if latency > 0 {
		d.guard.Seen |= SlowWrites
	}
	return latency
}

// delayed returns the latency of a write while the faults last.
func (d faultyDisk) delayed(now sim.Time, node sim.NodeID, usual time.Duration, r *sim.Rand) time.Duration {
	if d.faults.Latency == 0 {
		return d.guard.writeLatency(now, node, usual, 0)
	}
	latency := d.guard.writeLatency(now, node, usual, d.faults.sample(r))
	d.guard.lastDelayed = max(d.guard.lastDelayed, now.Add(latency))
	return latency
}

func (d Disk) sample(r *sim.Rand) time.Duration {
	const slowdown = 50
	if r.Bool(d.Slow) {
		return about(r, d.Latency)
	}
	return about(r, d.Latency/slowdown)
}

func (d faultyDisk) Fate(node sim.NodeID, key string, value any, r *sim.Rand) sim.WriteFate {
	disk := d.base
	if disk == nil || d.faults.Torn > 0 || d.faults.Kept > 0 {
		disk = sim.LatentDisk{Torn: d.faults.Torn, Kept: d.faults.Kept}
	}
	fate := disk.Fate(node, key, value, r)
	if fate == sim.WriteTorn {
		d.guard.Seen |= TornWrites
	}
	d.guard.LostWrite = d.guard.LostWrite || fate == sim.WriteGone
	return fate
}

// Syncs keeps the limited throughput of the test's own disk.
func (d faultyDisk) Syncs() sim.SyncMode {
	if disk, ok := d.base.(sim.SyncingDisk); ok {
		return disk.Syncs()
	}
	return sim.SyncParallel
}

func (d faultyDisk) CloneDisk() sim.Disk {
	if c, ok := d.base.(sim.DiskCloner); ok {
		d.base = c.CloneDisk()
	}
	return d
}

// storedKeys lists the keys that one node has written.
type storedKeys struct {
	all    []string
	latest string
	known  map[string]bool
}

func (s *storedKeys) add(key string) {
	s.latest = key
	if s.known == nil {
		s.known = map[string]bool{}
	}
	if !s.known[key] {
		s.known[key] = true
		s.all = append(s.all, key)
	}
}

// pick prefers the first and the latest key, since recovery treats the ends of a log specially.
func (s *storedKeys) pick(r *sim.Rand) string {
	switch r.IntN(6) {
	case 0:
		return s.all[0]
	case 1, 2:
		return s.latest
	}
	return pick(r, s.all)
}

// corrupt plans to damage one value on a server's disk.
func (a *attack) corrupt(c *sim.Control, id sim.NodeID) {
	if len(a.keys[id].all) == 0 {
		return
	}
	key := a.keys[id].pick(&a.rand)
	value, stored := c.Durable(id, key)
	if !stored {
		return
	}
	// A protocol may rely on sim.Torn as its checksum, unless its values say how they are corrupted.
	_, mayBeSilent := value.(corruptible)
	a.inject(c, sim.Rot{Node: id, Key: key, Undetected: mayBeSilent && a.rand.Bool(0.5)})
}
