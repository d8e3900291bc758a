package etcdraft

import (
	"slices"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/tracker"

	"lightcone/sim"
)

// raft sends a follower no entries until its snapshot is acknowledged, or is reported as failed. A timeout cannot tell a
// lost snapshot from a slow one, and a wrong report lets the leader compact the entries that the follower needs next.
// So the leader sends probes, which queue behind the snapshot on a slow link.

type (
	// snapshotProbe follows a snapshot that has not been acknowledged.
	snapshotProbe struct{ Transfer int }
	// snapshotProbeReply says that a probe has arrived, and that the follower is not writing a snapshot.
	snapshotProbeReply struct{ Transfer int }
)

// Timer tags.
type (
	// overdue fires when the next probe is due.
	overdue struct {
		Follower sim.NodeID
		Transfer int
		Probes   int // probes sent so far
	}
	// lost fires when a snapshot, or its acknowledgment, can no longer be expected.
	lost struct {
		Follower sim.NodeID
		Transfer int
	}
)

// maxProbes ends the wait for a follower that is gone for good, for which the leader would keep its log forever. That
// takes a minute with the default election timeout.
const maxProbes = 200

// watchTransfer starts the wait for a snapshot that was just sent.
func (p *Process) watchTransfer(env *sim.Env, to sim.NodeID) {
	p.transfers[to]++
	env.After(2*p.cfg.ElectionMin, overdue{Follower: to, Transfer: p.transfers[to]})
}

// pending reports whether raft still waits for a transfer.
func (p *Process) pending(follower sim.NodeID, transfer int) bool {
	if !p.leads() || transfer != p.transfers[follower] {
		return false
	}
	return p.raft.Status().Progress[number(follower)].State == tracker.StateSnapshot
}

func (p *Process) onOverdue(env *sim.Env, tag overdue) {
	if !p.pending(tag.Follower, tag.Transfer) {
		return
	}
	if tag.Probes == maxProbes {
		p.reportFailure(tag.Follower, tag.Transfer)
		return
	}
	env.Send(tag.Follower, snapshotProbe{tag.Transfer})
	tag.Probes++
	env.After(2*p.cfg.ElectionMin, tag)
}

// onSnapshotProbe replies, unless the acknowledgment of a snapshot is still waiting for the disk.
func (p *Process) onSnapshotProbe(env *sim.Env, from sim.NodeID, m snapshotProbe) {
	writing := slices.ContainsFunc(p.disk.queue, func(w write) bool {
		return w.record != nil && w.record.Snapshot != nil
	})
	if !writing {
		env.Send(from, snapshotProbeReply(m))
	}
}

// onSnapshotProbeReply waits a little longer, since the probe may have overtaken the snapshot.
func (p *Process) onSnapshotProbeReply(env *sim.Env, from sim.NodeID, m snapshotProbeReply) {
	if p.pending(from, m.Transfer) {
		env.After(p.cfg.ElectionMin, lost{from, m.Transfer})
	}
}

// reportFailure makes raft start over with a follower, unless the transfer has ended.
func (p *Process) reportFailure(follower sim.NodeID, transfer int) {
	if p.pending(follower, transfer) {
		p.raft.ReportSnapshot(number(follower), etcd.SnapshotFailure)
	}
}
