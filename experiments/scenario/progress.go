package scenario

import "lightcone/internal/analysis/meter"

// CheckProgress names the liveness check that the service makes progress when enough servers are healthy.
const CheckProgress = "progress"

// progress returns the progress checker, or nil if the protocol promises no progress or the scenario does not enable
// the check.
func (p *Plan) progress() *meter.Progress {
	if !p.Scenario.Enables(CheckProgress) || p.window != nil {
		return nil
	}
	progress := meter.NewProgress(p.Instance, p.Scenario.NodeCount())
	if progress != nil {
		progress.GoesOn = true
	}
	return progress
}
