package scenario

import (
	"math"
	"slices"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/unmodeled"
	"lightcone/internal/setup/failures"
	"lightcone/internal/stats/quorumloss"
	"lightcone/models/dist"
	"lightcone/models/reliability"
	"lightcone/protocols/declare"
)

// maxDiagramServers keeps the block diagram of a quorum quick to solve.
const maxDiagramServers = 64

// QuorumRisk returns how much the scenario's random crashes lose a quorum in the long run, for lightcone's own packages.
//
// A protocol without a block diagram, such as primary-backup, has a risk only if every server can crash. If some server never
// crashes, the service might never have to wait for a repair. study is the study that the scenario belongs to, or nil.
func (s *Scenario) QuorumRisk(study Study) quorumloss.Risk {
	switch {
	case s.system != nil, s.NodeCount() > maxDiagramServers, !s.FailsByChance():
		return quorumloss.Risk{}
	case s.Budget != nil: // it skips the faults that would lose a quorum
		return quorumloss.Risk{}
	case s.availability().Works != "": // the scenario's own diagram has no failovers
		return quorumloss.Risk{}
	}
	model := s.Failures()
	in, err := s.Declaration().Build(s.Params, s.NodeCount())
	if len(model.Components) == 0 || err != nil {
		return quorumloss.Risk{}
	}
	// A quorum that suffices, but that a surviving leader can do without, gives an upper bound.
	quorum, hasQuorum := s.quorum()
	var text string
	if quorum.Needed > 0 {
		text = model.Diagram(quorum.Voters, quorum.Needed)
	} else {
		text = pessimisticDiagram(model, s.NodeCount())
	}
	diagram, err := reliability.Parse(text)
	if err != nil {
		return quorumloss.Risk{}
	}
	exact, err := diagram.Evaluate()
	if err != nil || exact.Unavailability == 0 {
		return quorumloss.Risk{}
	}
	r := quorumloss.Risk{
		Unavailability: exact.Unavailability,
		Frequency:      exact.Frequency / time.Hour.Seconds(),
		HasQuorum:      hasQuorum,
		IsExact:        hasQuorum && s.onlyCrashesTakeQuorums(model) && s.needsAQuorum(&in) && s.modelsCrashes(&in),
		Longest:        s.longestOtherOutage(&in).Seconds(),
	}
	if s.Study != "" || study != nil && s.Expect != nil { // a study compares the simulation with theory, so it must measure
		r.IsExact = false
	}
	if in.Progress != nil && len(model.LeftOut) == 0 && !s.networkFailsByChance() && s.Network.Timing == nil && !s.strainsService() {
		for _, c := range model.Components {
			r.Changes += 2 / (c.MTTF + c.MTTR).Seconds()
		}
	}
	return r
}

// sparesQuorums lists the kinds of fault that leave every server running and able to write.
var sparesQuorums = []string{"partition", "isolate", "mute", "deafen", "disturb", "omit-send", "omit-receive", "slow", "disk-slow",
	"drift", "clock-step", "wall-step"}

// onlyCrashesTakeQuorums reports whether all faults recur within a run, and only those of a model stop a server.
func (s *Scenario) onlyCrashesTakeQuorums(model failures.Model) bool {
	others := 0
	for i := range s.Faults {
		switch f := &s.Faults[i]; {
		case f.isIndependentCrash():
		case slices.Contains(sparesQuorums, f.Kind) && f.recursWithin(time.Duration(s.Duration)):
			others++
		default:
			return false
		}
	}
	return len(model.LeftOut) == others // the rest would be failure domains
}

// recursWithin reports whether a run has the fault often enough to measure what it costs in the long run.
func (f *Fault) recursWithin(run time.Duration) bool {
	const times = 3
	if f.Every != nil {
		return time.Duration(*f.Every) <= run/times
	}
	return f.Up != nil && dist.Mean(f.Up.Dist) <= float64(run/times)
}

// modelsCrashes reports whether the real system that the scenario stands for, if any, is down when its model is.
func (s *Scenario) modelsCrashes(in *declare.Instance) bool {
	setup := unmodeled.NewSetup(s.Declaration(), s.Params, *in, s.Layout())
	return !slices.ContainsFunc(setup.In(s.NotModeled), func(g unmodeled.Gap) bool {
		return g.FailoverAdds == 0 && slices.Contains(g.Faults, "crash")
	})
}

// needsAQuorum reports whether the service is down for all clients without a quorum, and for none of them with one.
func (s *Scenario) needsAQuorum(in *declare.Instance) bool {
	if in.Assumes.Excludes&declare.Restarts != 0 || s.Clients != nil && s.Clients.Near {
		return false
	}
	if in.Covers == nil || s.Clients == nil {
		return true
	}
	demand, _ := s.demand(in) // the plan reports the error
	reads := func(d declare.Demand) bool { return d.Operation == "get" }
	writes := func(d declare.Demand) bool { return d.Operation != "get" }
	return slices.ContainsFunc(demand, reads) && slices.ContainsFunc(demand, writes) // one of them may need fewer servers
}

// longestOtherOutage returns the time that a failover may take, or the mean length of a fault that is no crash if that is longer.
func (s *Scenario) longestOtherOutage(in *declare.Instance) time.Duration {
	longest := time.Second
	if in.Progress != nil {
		longest = max(longest, in.Progress.Failover)
	}
	if s.Decides != nil {
		longest += s.Decides.Margin
	}
	for i := range s.Faults {
		switch f := &s.Faults[i]; {
		case f.isIndependentCrash():
		case hasMean(f.Down):
			longest = max(longest, time.Duration(dist.Mean(f.Down.Dist)))
		case f.For != nil:
			longest = max(longest, time.Duration(*f.For))
		}
	}
	return longest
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

// OutagesSeen returns what a run with a report of its availability saw of the loss of a quorum, for lightcone's own packages.
func (o *Outcome) OutagesSeen() quorumloss.Sample {
	quorum, _ := o.Plan.Scenario.quorum()
	return quorumloss.SampleOf(o.Served, quorum)
}

// reported returns the metrics as reports show them. Under random crashes, the availability is that of the long run.
func (o *Outcome) reported() []result.Measure {
	if o.risk == (quorumloss.Risk{}) {
		return o.Measures
	}
	seen := o.OutagesSeen()
	gap := o.risk.Gap(seen)
	list := slices.Clone(o.Measures)
	for i := range list {
		m := &list[i]
		e, isExact := o.risk.Estimate(m.Name, []quorumloss.Sample{seen}, result.WithinLevel)
		switch {
		case slices.Contains(o.studied, m.Name), math.IsNaN(m.Value) && m.Whole == 0: // the study's own, or withheld
		case isExact:
			m.Value = e.Value
			m.Low = e.Low
			m.High = e.High
			m.Level = e.Level
		case gap != nil && quorumloss.IsLength(m.Name):
			m.Low = math.NaN()
			m.High = math.NaN()
		case gap != nil:
			m.Low, m.High = gap.Widen(m.Name, m.Low, m.High)
		}
	}
	return list
}
