package vr

import (
	"slices"

	"lightcone/sim"
)

// This file has recovery (section 4.3).

// viewKey is where a replica persists its view number, if FixRecovery is set. Nothing else is persisted.
const viewKey = "view"

func (r *replica) startRecovery(env *sim.Env) {
	r.status = recovering
	r.responses = map[sim.NodeID]RecoveryResponse{}
	if saved, ok := env.Recall(viewKey); ok {
		r.view = saved.(int)
	}
	r.sendRecovery(env)
}

func (r *replica) sendRecovery(env *sim.Env) {
	env.Broadcast(Recovery{Nonce: env.Incarnation()})
}

// resumeViewChange repeats the view change that an earlier incarnation persisted, if there is one. The replica cannot
// recover until the others have reached that view.
func (r *replica) resumeViewChange(env *sim.Env) {
	if r.view > 0 {
		env.Broadcast(StartViewChange{View: r.view})
	}
}

func (r *replica) onRecovery(env *sim.Env, from sim.NodeID, m Recovery) {
	if r.status != normal {
		return
	}
	response := RecoveryResponse{View: r.view, Nonce: m.Nonce}
	if r.isPrimary() {
		response.Commit = r.commit
		response.Log = slices.Clip(r.log)
	}
	env.Send(from, response)
}

func (r *replica) onRecoveryResponse(env *sim.Env, from sim.NodeID, m RecoveryResponse) {
	if m.Nonce != env.Incarnation() {
		return
	}
	r.responses[from] = m
	if len(r.responses) <= r.f() {
		return
	}

	// Bug (recovery): without a persisted view, r.view is 0 here. The latest view among the responses can be older than
	// a view change that this replica joined before its crash.
	latest := r.view
	for _, response := range r.responses { //det:ok a maximum does not depend on the order
		latest = max(latest, response.View)
	}
	primary, ok := r.responses[r.primaryOf(latest)]
	if ok && primary.View == latest {
		r.enterView(env, latest, primary.Log, primary.Commit)
	}
}
