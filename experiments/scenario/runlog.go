package scenario

import (
	"slices"

	"lightcone/internal/analysis/runlog"
	"lightcone/internal/search/hunted"
	"lightcone/sim"
)

// keepLog returns the run's record of roles and faults, and attaches it on the first call. Following roles costs a call after
// every event, so a run keeps no record unless something reads it.
func (r *running) keepLog() *runlog.Log {
	if r.log == nil {
		r.log = runlog.New(r.plan.Scenario.Declaration().LeadingRole())
		r.cfg.Observers = slices.Insert(slices.Clip(r.cfg.Observers), 0, sim.Observer(r.log))
	}
	return r.log
}

// showGroups lets the record, if the run keeps one, tell the replicated groups of a world apart.
func (r *running) showGroups(v sim.View) {
	if r.log == nil {
		return
	}
	var roster hunted.Roster
	r.log.GroupOf = func(id sim.NodeID) int {
		group, _ := roster.Read(id, v.Process(id)) // an invalid group is for the properties to report
		return group
	}
}

// namesLastLeader reports whether the outcome says which server was elected last. A sweep does without, to save the record.
func (r *running) namesLastLeader() bool {
	s := r.plan.Scenario
	hasLeader := s.Declaration().LeadingRole() != ""
	return !r.Quick && r.Sweep == nil && s.keepsHistory() && s.system == nil && hasLeader
}
