package primarybackup

import (
	"time"

	"lightcone/sim"
)

// stall is a backup's watch on its own disk. A backup whose disk is slow or full answers heartbeats but confirms
// nothing. The backup times that wait itself, because the primary cannot tell it from a long round trip, a lost entry or
// a queue on the link.
//
// Waits are counted in ticks, so that a pause of the process does not look like a slow disk.
type stall struct {
	ticks      int  // ticks at which entries were waiting for the disk, since the last write finished
	probesLeft int  // probes that the disk must still pass; 0 if it has not stalled
	probing    bool // a probe is in flight
	probeTicks int  // ticks since that probe was issued
}

// probesToRecover is the number of consecutive writes that a stalled disk must finish in time. Catching up proves nothing, since
// any disk does so when clients are idle, and the server would then stall the service again. A slow disk may also finish
// one write in time by chance.
const probesToRecover = 4

const probeKey = "probe"

// active reports whether the disk has stalled and has not yet passed its probes.
func (s *stall) active() bool { return s.probesLeft > 0 }

// ticksReachTimeout reports whether a number of whole ticks adds up to the timeout.
func (c *Config) ticksReachTimeout(ticks int) bool { return time.Duration(ticks)*c.Ping >= c.Timeout }

// watchDisk runs on every tick. It detects a stall of the disk and reports it to the primary. During a stall it issues
// test writes (probes), one at a time, until enough of them have finished in time.
func (p *Replica) watchDisk(env *sim.Env) {
	s := &p.stall
	// The disk has stalled if entries have waited for the timeout without any write finishing.
	if p.role == Backup && p.durable < p.log.last() {
		if p.cfg.ticksReachTimeout(s.ticks) {
			s.probesLeft = probesToRecover // the stall is active while probes are left
		}
		s.ticks++ // afterWrite resets it
	}
	if !s.active() {
		return
	}
	if p.role == Backup && p.view.has(p.id) {
		p.sendAppended(env) // it carries the stall, so that the primary drops this backup
	}
	if s.probing {
		s.probeTicks++
		return
	}
	s.probing = true
	s.probeTicks = 0
	env.Persist(probeKey, true) // the value does not matter
	env.Send(p.id, probed{})    // arrives when the write is durable
}

// onProbed handles the end of a test write. A slow write restarts the count of probes that the disk must pass.
func (p *Replica) onProbed() {
	s := &p.stall
	s.probing = false
	if p.cfg.ticksReachTimeout(s.probeTicks) {
		s.probesLeft = probesToRecover
	} else if s.active() {
		s.probesLeft--
	}
}

// ignoresView reports whether the replica ignores the entries and snapshots of a view, which would only add to the backlog
// of its disk. A member of the view takes them even so, since a write or a view change may be waiting for it.
func (p *Replica) ignoresView(v View) bool { return p.stall.active() && !v.has(p.id) }
