package scenario

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"lightcone/internal/input/document"
	"lightcone/internal/setup/failures"
	"lightcone/internal/stats/quorumloss"
	"lightcone/models/dist"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Failures returns the scenario's random crashes of servers and failure domains, for lightcone's own packages.
func (s *Scenario) Failures() failures.Model {
	var m failures.Model
	for i := range s.Faults {
		f := &s.Faults[i]
		switch {
		case f.Up == nil && f.Every == nil && f.Trace == "":
		case f.isIndependentCrash():
			m.Components = append(m.Components, s.componentsOf(f)...)
		default:
			m.LeftOut = append(m.LeftOut, fmt.Sprintf("faults[%d]", i))
		}
	}
	if !s.Domains.MayFail() {
		return m
	}
	places := s.Layout()
	for depth, level := range s.Domains.Levels {
		isCrash := level.Kind == "" || level.Kind == "crash"
		switch {
		case level.Up == nil:
		case isCrash && (level.Hit == nil || *level.Hit == 1) && hasMean(level.Up) && hasMean(level.Down):
			for _, name := range places.DomainsAt(depth) {
				m.Components = append(m.Components, component(level.Name, name, places.ServersInDomain(name), level.Up, level.Down))
			}
		default:
			m.LeftOut = append(m.LeftOut, "the domains of the level "+level.Name)
		}
	}
	return m
}

// isIndependentCrash reports whether a fault crashes given servers at random, each with a repair of its own.
func (f *Fault) isIndependentCrash() bool {
	return f.Kind == "crash" && hasMean(f.Up) && hasMean(f.Down) && f.Crews == 0 && f.Effect == nil && len(f.roles) == 0
}

// hasMean reports whether a time to failure or to repair is given, and has a mean that a Duration can hold.
func hasMean(l *document.Law) bool {
	return l != nil && dist.Mean(l.Dist) >= 1 && dist.Mean(l.Dist) < math.MaxInt64
}

func (s *Scenario) componentsOf(f *Fault) (components []failures.Component) {
	var servers []int
	for node := range s.NodeCount() {
		if targets := f.targets(); targets == nil || slices.Contains(targets, sim.NodeID(node)) {
			servers = append(servers, node)
		}
	}
	if f.Zone != "" {
		level := "zone"
		if slices.Contains(s.Regions, f.Zone) {
			level = "site"
		}
		return []failures.Component{component(level, f.Zone, servers, f.Up, f.Down)}
	}
	for _, node := range servers {
		components = append(components, component(failures.ServerLevel, sim.NodeID(node).String(), []int{node}, f.Up, f.Down))
	}
	return components
}

func component(level, name string, servers []int, up, down *document.Law) failures.Component {
	return failures.Component{
		Level:   level,
		Name:    name,
		Servers: servers,
		MTTF:    time.Duration(dist.Mean(up.Dist)),
		MTTR:    time.Duration(dist.Mean(down.Dist)),
	}
}

// FailureDiagram returns the block diagram of [Scenario.Failures] in which the service needs a quorum of its servers. It
// returns "" if the protocol has no quorum that a count of servers describes.
func (s *Scenario) FailureDiagram() string {
	q, isNecessary := s.quorum()
	if !isNecessary {
		return ""
	}
	return s.Failures().Diagram(q.Voters, q.Needed)
}

// quorum returns the servers that suffice for the service, or the zero value if no count describes them. isNecessary says that
// the service is also down with fewer.
func (s *Scenario) quorum() (q quorumloss.Quorum, isNecessary bool) {
	if s.system != nil {
		return q, false
	}
	in, err := s.Declaration().Build(s.Params, s.NodeCount())
	if err != nil {
		return q, false
	}
	q.Needed = s.quorumSize(in)
	for node := range s.NodeCount() {
		if q.Needed > 0 && nonVoter(in, node) == "" {
			q.Voters = append(q.Voters, node)
		}
	}
	dependsOnLeader := in.Majority > 0 && !in.CountsVoters(s.NodeCount())
	return q, q.Needed > 0 && !dependsOnLeader
}

// quorumSize returns how many voters the service needs for both reads and writes, or 0 if it takes more than a number.
func (s *Scenario) quorumSize(in declare.Instance) int {
	if declared := cmp.Or(in.Quorum, in.FixedQuorum(s.NodeCount()), in.Majority); declared > 0 {
		return declared
	}
	// A store that was written before Instance.Quorum has its formula from the names of its parameters.
	for _, key := range []string{"votes", "sloppy", "read-level", "write-level"} {
		if s.document.Given("params."+key) != nil {
			return 0
		}
	}
	params := document.ParamsFormulaic(s.Params)
	if params["narrow"] == true { // a random quorum needs every server that it may pick
		return 0
	}
	number := func(key string) int {
		switch value := params[key].(type) {
		case int:
			return value
		case int64:
			return int(value)
		case float64:
			return int(value)
		}
		return 0
	}
	if number("replicas") != s.NodeCount() { // each key then has its own servers
		return 0
	}
	return max(number("read"), number("write"))
}
