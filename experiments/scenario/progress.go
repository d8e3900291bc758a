package scenario

import (
	"lightcone/experiments/scenario/internal/recovery"
	"lightcone/internal/analysis/meter"
)

// CheckProgress names the liveness check that the service makes progress when enough servers are healthy.
const CheckProgress = "progress"

// progress returns the progress checker, or nil if the protocol promises no progress or the scenario does not enable
// the check.
func (p *Plan) progress() *meter.Progress {
	if !p.Scenario.Enables(CheckProgress) || p.window != nil {
		return nil
	}
	progress := meter.NewProgress(p.Instance, p.Scenario.NodeCount())
	if progress == nil {
		return nil
	}
	progress.GoesOn = true
	if p.edits != nil && p.edits.Recovers {
		progress.From = p.faultsEnd()
	}
	return progress
}

// recoveringService returns the service whose recovery a run waits for, or nil if the run does not check progress.
func (p *Plan) recoveringService() *recovery.Service {
	if p.progress() == nil {
		return nil
	}
	return &recovery.Service{Servers: p.Scenario.NodeCount(), Serving: p.Instance.Serving}
}
