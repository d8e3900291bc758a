package services

import (
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/services/assumed"
	"lightcone/internal/services/findings"
	model "lightcone/internal/services/model"
	"lightcone/internal/text/prose"
)

// marks are the settings of an imported scenario that its traces did not show.
type marks []assumed.Mark

func marksOf(s *scenario.Scenario) marks {
	root := s.Document()
	if root == nil || root.Get("services") == nil {
		return nil
	}
	return assumed.Find(root)
}

// guessLimits reports whether a capacity follows from a number of workers that is only the importer's placeholder.
func (list marks) guessLimits(c *findings.Capacity, system *model.System) bool {
	if c.Rate == 0 || c.Limit == findings.RateLimited || c.Limit == findings.BulkheadFull {
		return false
	}
	bottleneck := system.Services[c.Service].Name
	return slices.ContainsFunc(list, func(m assumed.Mark) bool { return m.UnknownWorkers() && m.Service == bottleneck })
}

// note says which kinds of settings the results depend on. It returns "" if nothing is assumed.
func (list marks) note() string {
	topics := assumed.Topics(list)
	if topics == nil {
		return ""
	}
	text := "the results hold only if the settings marked as assumed are right: " + prose.And(topics)
	if slices.ContainsFunc(list, assumed.Mark.UnknownWorkers) {
		text += ". A service with assumed workers gives no headroom, and its utilization is no measurement; " +
			"set its workers, or use import --workers"
	}
	return text
}
