package vr

import (
	"fmt"
	"slices"

	"lightcone/sim"
)

// status says which of the paper's protocols a replica is running.
type status string

const (
	normal     status = "normal"
	viewChange status = "view-change"
	recovering status = "recovering"
)

// The tags of a replica's timers.
const (
	heartbeatTimer = "heartbeat"
	patienceTimer  = "patience"
	writeTimer     = "write"
)

type replica struct {
	Params
	id       sim.NodeID
	replicas int
	patience sim.Timer

	status     status
	view       int
	lastNormal int  // the latest view in which the status was normal
	log        []Op // shares memory with messages, so entries are never overwritten; the op number is len(log)
	commit     int  // the commit number

	// acked holds the highest op number that each backup has acknowledged in this view. The primary's own entry is 0.
	acked []int

	// The state of a view change.
	startViewChanges nodeSet
	doViewChanges    nodeSet
	best             DoViewChange // the most recent log received, with the highest commit number received

	// responses holds the latest RecoveryResponse from each replica, while the status is recovering.
	responses map[sim.NodeID]RecoveryResponse
}

func (r *replica) Init(env *sim.Env) {
	r.id = env.ID()
	r.replicas = env.Nodes()
	r.status = normal
	r.acked = make([]int, r.replicas)
	if env.Incarnation() > 0 {
		r.startRecovery(env)
	}
	r.resetPatience(env)
	env.After(r.Heartbeat, heartbeatTimer)
	r.scheduleWrite(env)
}

func (r *replica) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	// A recovering replica has lost its log, so it takes part in nothing but its own recovery.
	if r.status == recovering {
		if m, ok := m.(RecoveryResponse); ok {
			r.onRecoveryResponse(env, from, m)
		}
		return
	}
	switch m := m.(type) {
	case Prepare:
		r.onPrepare(env, from, m)
	case PrepareOK:
		r.onPrepareOK(from, m)
	case Commit:
		r.onCommit(env, from, m)
	case StartViewChange:
		r.onStartViewChange(env, from, m)
	case DoViewChange:
		r.onDoViewChange(env, from, m)
	case StartView:
		r.onStartView(env, from, m)
	case Recovery:
		r.onRecovery(env, from, m)
	case GetState:
		r.onGetState(env, from, m)
	case NewState:
		r.onNewState(env, m)
	}
}

func (r *replica) Timeout(env *sim.Env, tag any) {
	switch tag {
	case heartbeatTimer:
		r.onHeartbeatTimer(env)
	case patienceTimer:
		r.onPatienceTimer(env)
	case writeTimer:
		r.onWriteTimer(env)
	}
}

// Badge implements sim.StatusReporter. The roles are primary, backup, view-change and recovering.
func (r *replica) Badge() (role, text string) {
	text = fmt.Sprint("view ", r.view)
	switch {
	case r.isPrimary():
		return "primary", text
	case r.status == normal:
		return "backup", text
	default:
		return string(r.status), text
	}
}

func (r *replica) onHeartbeatTimer(env *sim.Env) {
	env.After(r.Heartbeat, heartbeatTimer)
	switch {
	case r.status == recovering:
		r.sendRecovery(env)
	case r.isPrimary():
		r.sendHeartbeat(env)
	}
}

func (r *replica) onPatienceTimer(env *sim.Env) {
	r.resetPatience(env)
	switch {
	case r.status == recovering:
		r.resumeViewChange(env)
	case !r.isPrimary():
		r.joinViewChange(env, r.view+1)
	}
}

func (r *replica) resetPatience(env *sim.Env) {
	env.Cancel(r.patience)
	r.patience = env.After(env.Rand().Duration(r.Patience, 2*r.Patience), patienceTimer)
}

// enterView begins normal operation in a view, with the given log.
func (r *replica) enterView(env *sim.Env, view int, log []Op, commit int) {
	r.status = normal
	r.view = view
	r.lastNormal = view
	r.log = slices.Clip(log) // an append must not write to memory that a message shares
	r.commit = max(r.commit, commit)
	r.acked = make([]int, r.replicas)
	r.best = DoViewChange{}
	r.responses = nil
	r.resetPatience(env)
}

// f returns the number of failures that the group tolerates.
func (r *replica) f() int { return r.replicas / 2 }

func (r *replica) primaryOf(view int) sim.NodeID { return sim.NodeID(view % r.replicas) }

func (r *replica) isPrimary() bool { return r.status == normal && r.primaryOf(r.view) == r.id }

func (r *replica) isNormalIn(view int) bool { return r.status == normal && r.view == view }

func (r *replica) isChangingTo(view int) bool { return r.status == viewChange && r.view == view }
