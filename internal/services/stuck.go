package services

import (
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/services/findings"
	model "lightcone/internal/services/model"
)

// whyStuck explains why a system has not recovered after its faults ended. It returns "" for any other run.
func whyStuck(s *scenario.Scenario, r *model.Record, analysis findings.Analysis) string {
	if faultsOver(r) && !stillRecurring(s, r) {
		return analysis.Stuck()
	}
	return ""
}

// faultsOver reports whether no fault or surge is active at the end of a run.
func faultsOver(r *model.Record) bool {
	end := r.Periods[len(r.Periods)-1].To.Sub(0)
	return r.Unhealed == 0 && !slices.ContainsFunc(r.System.Users.Surges, func(s model.Surge) bool { return s.At <= end && end < s.At+s.For })
}

// stillRecurring reports whether random or periodic faults go on into the last tenth of a run. Whether such a run ends
// between two faults or just after one is a matter of chance.
func stillRecurring(s *scenario.Scenario, r *model.Record) bool {
	end := r.Periods[len(r.Periods)-1].To
	return slices.ContainsFunc(s.Faults, func(f scenario.Fault) bool { return f.Up != nil || f.Every != nil }) &&
		slices.ContainsFunc(r.Marks, func(m model.Mark) bool { return m.Kind == model.FaultEnds && m.Time > end-end/10 })
}
