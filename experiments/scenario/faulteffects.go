package scenario

import (
	"fmt"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario/internal/notes"
	"lightcone/models/fault"
	"lightcone/sim"
)

// watchFaults adds observers that record what is known only at run time, such as which node held a targeted role and
// whether each repair had any effect.
func (p *Plan) watchFaults(agenda *fault.Agenda) {
	p.agenda = agenda
	p.hits, p.endings, p.lost = &fault.Hits{}, agenda.Endings(), &notes.Misdirected{Servers: p.Scenario.NodeCount()}
	if p.Faults.PicksTargets() {
		p.Config.Observers = append(p.Config.Observers, p.hits)
	}
	if p.endings.Any() {
		p.Config.Observers = append(p.Config.Observers, p.endings)
	}
	if p.Scenario.keepsHistory() && p.open == nil && !p.Scenario.Clients.Sticky && len(p.Faults) > 0 {
		p.Config.Observers = append(p.Config.Observers, p.lost)
	}
}

// Happened returns the faults as they were injected, with each role replaced by the node that was hit. Before the run,
// it returns the planned faults.
func (p *Plan) Happened() fault.Plan { return p.hits.Plan(p.Faults) }

// astray returns a note that suggests clients.sticky if most requests first went to the wrong server.
func (o *Outcome) astray() string {
	if c := o.Plan.Scenario.Clients; c == nil || c.Sticky {
		return ""
	}
	return o.Plan.lost.Advice()
}

// CheckFaults names the check that is undecided if a fault of the scenario could not take effect.
const CheckFaults = "faults"

// checkEffects makes the run undecided if a fault that the scenario lists had no way to affect it. An edited run is
// exempt, since its faults are no longer those of the scenario.
func (o *Outcome) checkEffects() {
	s := o.Plan.Scenario
	if o.Plan.edits != nil || o.Plan.without != nil || o.Result.Err != nil {
		return
	}
	agenda := o.Plan.agenda
	for i, f := range agenda.Faults {
		why := agenda.Ineffective(i, s.Disk.Latency != nil, o.Result)
		if why == "" && f.At != nil && o.Plan.window == nil {
			why = o.Plan.hits.Missed(o.Plan.Faults, f, o.Result.Now)
		}
		if why != "" {
			detail := fmt.Sprintf("faults[%d] (%s) had no effect: %s", i, f.Kind, why)
			o.Verdicts = append(o.Verdicts, result.Verdict{Name: CheckFaults, Verdict: sim.Undecided, Detail: detail})
			return
		}
	}
}
