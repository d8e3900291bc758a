package vr

import (
	"math/bits"
	"slices"

	"lightcone/sim"
)

// This file has the view change (section 4.2).

// joinViewChange starts a change to the given view, unless the replica has already reached that view.
func (r *replica) joinViewChange(env *sim.Env, view int) {
	if view <= r.view {
		return
	}
	// Bug (recovery): the replica promises to leave the old view, but keeps that promise only in memory.
	r.view = view
	r.status = viewChange
	r.startViewChanges = 0
	r.doViewChanges = 0
	r.best = DoViewChange{Normal: -1} // older than any real log
	if r.FixRecovery {
		// Fix (recovery): the promise is durable before any other replica hears of it.
		env.Persist(viewKey, view)
	}
	r.resetPatience(env)
	env.Broadcast(StartViewChange{View: view})
}

func (r *replica) onStartViewChange(env *sim.Env, from sim.NodeID, m StartViewChange) {
	r.joinViewChange(env, m.View)
	if !r.isChangingTo(m.View) || r.startViewChanges.has(from) {
		return
	}
	r.startViewChanges.add(from)
	if r.startViewChanges.len() != r.f() {
		return
	}
	env.Send(r.primaryOf(r.view), DoViewChange{
		View:   r.view,
		Normal: r.lastNormal,
		Commit: r.commit,
		Log:    slices.Clip(r.log),
	})
}

func (r *replica) onDoViewChange(env *sim.Env, from sim.NodeID, m DoViewChange) {
	r.joinViewChange(env, m.View)
	if !r.isChangingTo(m.View) {
		return
	}
	commit := max(r.best.Commit, m.Commit)
	if moreRecent(m, r.best) {
		r.best = m
	}
	r.best.Commit = commit

	r.doViewChanges.add(from)
	if r.doViewChanges.len() > r.f() && r.doViewChanges.has(r.id) {
		r.enterView(env, r.view, r.best.Log, commit)
		env.Broadcast(StartView{View: r.view, Commit: r.commit, Log: r.log})
	}
}

// moreRecent reports whether a's log is from a later view than b's, or from the same view and longer.
func moreRecent(a, b DoViewChange) bool {
	if a.Normal != b.Normal {
		return a.Normal > b.Normal
	}
	return len(a.Log) > len(b.Log)
}

func (r *replica) onStartView(env *sim.Env, from sim.NodeID, m StartView) {
	if m.View <= r.view && !r.isChangingTo(m.View) {
		return
	}
	r.enterView(env, m.View, m.Log, m.Commit)
	if len(r.log) > r.commit {
		env.Send(from, PrepareOK{View: r.view, N: len(r.log)})
	}
}

// nodeSet is a set of nodes, with one bit per node.
type nodeSet uint

func (s *nodeSet) add(id sim.NodeID)     { *s |= 1 << id }
func (s nodeSet) has(id sim.NodeID) bool { return s&(1<<id) != 0 }
func (s nodeSet) len() int               { return bits.OnesCount(uint(s)) }
