package vr

import (
	"slices"

	"lightcone/sim"
)

// This file has state transfer (section 5.2).

// requestSuffix asks for the operations of the current view that the replica lacks.
func (r *replica) requestSuffix(env *sim.Env, primary sim.NodeID) {
	env.Send(primary, GetState{View: r.view, After: len(r.log)})
}

// requestLaterView asks for the state of a view that began without this replica. Only the committed part of the log is
// sure to be valid in that view.
func (r *replica) requestLaterView(env *sim.Env, primary sim.NodeID, view int) {
	if r.FixTransfer {
		// Fix (state transfer): nothing changes until NewState arrives.
		env.Send(primary, GetState{View: view, After: r.commit})
		return
	}
	// Bug (state transfer): the replica discards operations that it has acknowledged, and that may be committed. Its
	// short log now counts as a log of the later view, so it can win the next view change.
	env.Notef("hears of view %d, and cuts its log from %d to %d", view, len(r.log), r.commit)
	r.enterView(env, view, r.log[:r.commit], r.commit)
	r.requestSuffix(env, primary)
}

func (r *replica) onGetState(env *sim.Env, from sim.NodeID, m GetState) {
	if !r.isNormalIn(m.View) || m.After > len(r.log) {
		return
	}
	env.Send(from, NewState{
		View:   r.view,
		After:  m.After,
		Commit: r.commit,
		Log:    slices.Clip(r.log[m.After:]),
	})
}

func (r *replica) onNewState(env *sim.Env, m NewState) {
	if r.FixTransfer && m.View > r.view && m.After <= r.commit {
		// Fix (state transfer): the log and the view change in one step.
		log := slices.Concat(r.log[:m.After], m.Log)
		r.enterView(env, m.View, log, m.Commit)
		return
	}
	// The log may have grown since the request, and may already hold the first operations of the response.
	overlap := len(r.log) - m.After
	if r.isNormalIn(m.View) && overlap >= 0 && overlap < len(m.Log) {
		r.log = append(r.log, m.Log[overlap:]...)
		r.commit = max(r.commit, m.Commit)
	}
}
