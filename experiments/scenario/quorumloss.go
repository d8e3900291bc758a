package scenario

import (
	"math"
	"slices"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/quorumloss"
	"lightcone/internal/setup/failures"
	"lightcone/models/reliability"
)

// maxDiagramServers keeps the block diagram of a quorum quick to solve.
const maxDiagramServers = 64

// QuorumRisk returns how much the scenario's random crashes lose a quorum in the long run, for lightcone's own packages.
func (s *Scenario) QuorumRisk() quorumloss.Risk {
	switch {
	case s.system != nil, s.NodeCount() > maxDiagramServers, !s.FailsByChance():
		return quorumloss.Risk{}
	case s.Budget != nil: // it skips the faults that would lose a quorum
		return quorumloss.Risk{}
	case s.availability().Works != "": // the scenario's own diagram has no failovers
		return quorumloss.Risk{}
	}
	model := s.Failures()
	if len(model.Components) == 0 {
		return quorumloss.Risk{}
	}
	text := s.FailureDiagram()
	isExact := text != ""
	if !isExact {
		text = pessimisticDiagram(model, s.NodeCount())
	}
	diagram, err := reliability.Parse(text)
	if err != nil {
		return quorumloss.Risk{}
	}
	exact, err := diagram.Evaluate()
	if err != nil {
		return quorumloss.Risk{}
	}
	return quorumloss.Risk{
		Unavailability: exact.Unavailability,
		Apart:          time.Hour.Seconds() / exact.Frequency,
		IsExact:        isExact,
		HasOtherFaults: slices.ContainsFunc(s.Faults, func(f Fault) bool { return !f.isIndependentCrash() }),
	}
}

// pessimisticDiagram is for a protocol without a quorum. It is down if two servers are, since runs soon show what the crash
// of one does. The result is "" unless every server can crash, because only then is any protocol certain to stay down.
func pessimisticDiagram(model failures.Model, nodes int) string {
	var servers []int
	for _, c := range model.Components {
		servers = append(servers, c.Servers...)
	}
	slices.Sort(servers)
	servers = slices.Compact(servers)
	if len(servers) < nodes {
		return ""
	}
	return model.Diagram(servers, max(1, nodes-1))
}

// noteQuorumGap qualifies the availability of a run that saw too little of the loss of a quorum.
func (o *Outcome) noteQuorumGap() {
	if o.Served == nil {
		return
	}
	gap := o.Plan.Scenario.QuorumRisk().Gap(quorumloss.SampleOf(o.Served))
	if gap == nil {
		return
	}
	o.quorumGap = []caveats.Note{gap.Note("the run", "").Detail("; %s", gap.Size())}
	for i := range o.Measures {
		m := &o.Measures[i]
		if !quorumloss.Affects(m.Name) || slices.Contains(o.studied, m.Name) { // a study has methods of its own for rare events
			continue
		}
		agreement := result.Agree(*m)
		failsAlready := agreement == result.Differs && quorumloss.IsWorse(m.Name, m.Value, m.Expected)
		if agreement != result.Unknown && !failsAlready {
			m.Low = math.NaN() // an expected value is judged by the interval
			m.High = math.NaN()
		}
	}
}
