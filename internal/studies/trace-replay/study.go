// Package tracereplay is a study that replays a log of node failures and checks that the simulated availability matches
// the log.
package tracereplay

import (
	"errors"
	"fmt"
	"io/fs"
	"strconv"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/studies"
	"lightcone/sim"
)

type ofLog struct {
	studies.Trials[time.Duration, any]
}

// New returns the study. It compares the downtime of the block diagram in the simulation with the downtime computed
// directly from the log's intervals.
func New(d studies.Declared) scenario.Study {
	return ofLog{studies.Trials[time.Duration, any]{
		Declared: d,
		Model:    downIn,
		Report: func(down time.Duration, r *studies.Report, _ []any) {
			served := r.Own.Served
			detail := fmt.Sprintf("down for %v of %v", down, served.Length())
			if served.Down() != down {
				detail = fmt.Sprintf("down for %v, want %v", served.Down(), down)
			}
			r.Check("availability is that of the trace", served.Down() == down, "%s", detail)
			r.Show(0, 8*sim.Time(time.Second))
		},
	}}
}

// Files returns the trace files that the scenario refers to.
func (ofLog) Files() fs.FS { return studies.Folder("trace-replay") }

// downIn computes the downtime of a scenario's block diagram directly from its failure trace, which must be its only
// fault.
func downIn(p *scenario.Plan) (time.Duration, error) {
	s, a := p.Scenario, p.Scenario.Availability
	if len(s.Faults) != 1 || s.Faults[0].Trace == "" || s.Faults[0].Kind != "crash" && s.Faults[0].Kind != "pause" || s.Domains != nil || s.Budget != nil {
		return 0, fmt.Errorf("the scenario has %d faults, want one: a crash or pause with a trace", len(s.Faults))
	}
	if a == nil || a.Works == "" || a.Window > 0 || a.WarmUp > 0 {
		return 0, errors.New("availability must have works, and no warm-up or window: the study evaluates a block diagram over the whole run")
	}
	d, err := a.Diagram(s.NodeCount(), scenario.AlwaysUp)
	if err != nil {
		return 0, err
	}
	parts := d.Parts()
	return s.Faults[0].Intervals().Outages(s.NodeCount(), p.Config.Until, func(up []bool) bool {
		working := make([]bool, len(parts))
		for i, part := range parts {
			id, _ := strconv.Atoi(part.Name[1:]) // the name is that of a node
			working[i] = up[id]
		}
		return d.Works(working)
	}).Total(), nil
}
