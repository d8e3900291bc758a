package vr

import (
	"slices"

	"lightcone/sim"
)

// This file has normal operation (section 4.1).

func (r *replica) scheduleWrite(env *sim.Env) {
	env.After(env.Rand().Duration(0, 2*r.Write), writeTimer)
}

// onWriteTimer stands for a client's request.
func (r *replica) onWriteTimer(env *sim.Env) {
	r.scheduleWrite(env)
	if !r.isPrimary() {
		return
	}
	op := Op{View: r.view, N: len(r.log) + 1}
	r.log = append(r.log, op)
	env.Broadcast(Prepare{View: r.view, Commit: r.commit, Op: op})
}

func (r *replica) sendHeartbeat(env *sim.Env) {
	if r.commit >= len(r.log) {
		env.Broadcast(Commit{View: r.view, Commit: r.commit})
		return
	}
	// Repeating the last Prepare is enough, because a backup fetches any earlier operations that it lacks.
	last := Op{View: r.log[len(r.log)-1].View, N: len(r.log)}
	env.Broadcast(Prepare{View: r.view, Commit: r.commit, Op: last})
}

func (r *replica) onPrepare(env *sim.Env, from sim.NodeID, m Prepare) {
	if !r.hearFromPrimary(env, from, m.View) {
		return
	}
	next := len(r.log) + 1
	if m.Op.N > next {
		r.requestSuffix(env, from)
		return
	}
	if m.Op.N == next {
		r.log = append(r.log, m.Op)
	}
	r.commit = max(r.commit, m.Commit)
	env.Send(from, PrepareOK{View: r.view, N: m.Op.N})
}

func (r *replica) onPrepareOK(from sim.NodeID, m PrepareOK) {
	if !r.isPrimary() || m.View != r.view {
		return
	}
	r.acked[from] = max(r.acked[from], m.N)

	// With the primary, f backups make a quorum.
	ascending := slices.Sorted(slices.Values(r.acked))
	heldByQuorum := ascending[r.replicas-r.f()]
	r.commit = max(r.commit, heldByQuorum)
}

func (r *replica) onCommit(env *sim.Env, from sim.NodeID, m Commit) {
	if !r.hearFromPrimary(env, from, m.View) {
		return
	}
	if m.Commit > len(r.log) {
		r.requestSuffix(env, from)
	}
	r.commit = max(r.commit, min(m.Commit, len(r.log)))
}

// hearFromPrimary handles the view number of a Prepare or a Commit, and reports whether the replica may process the
// rest of the message.
func (r *replica) hearFromPrimary(env *sim.Env, primary sim.NodeID, view int) bool {
	if view > r.view {
		r.requestLaterView(env, primary, view)
		return false
	}
	if !r.isNormalIn(view) {
		return false
	}
	r.resetPatience(env)
	return true
}
