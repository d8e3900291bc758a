// Package unmodeled reads the key not-modeled, with which a scenario lists the gaps between its model and a real system, and finds
// the gaps that a run touches. It also reads the key decides.
package unmodeled

import (
	"slices"
	"strings"
	"time"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/input/amount"
	"lightcone/internal/setup/layout"
	"lightcone/internal/text/prose"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Gap is one entry of the key not-modeled.
type Gap struct {
	Faults []string  `yaml:"faults" jsonschema:"minItems=1,uniqueItems=true" jsonschema_description:"kinds of fault whose effect the scenario does not model (lightcone list faults); partition covers isolate"`
	Cases  []string  `yaml:"cases" jsonschema:"minItems=1,uniqueItems=true" jsonschema_description:"further cases of stress that the scenario does not model"`
	If     Condition `yaml:"if" jsonschema_description:"conditions that must all hold for the entry to apply; default: none"`
	Why    string    `yaml:"why" jsonschema:"required,minLength=1,maxLength=500" jsonschema_description:"the reason, in one sentence"`

	FailoverAdds time.Duration `yaml:"failover-adds" jsonschema_description:"only the length of the failover is not modeled, and the real one takes up to this much longer. The verdicts stand, and a goal on outages must leave room for this time"`
}

// Condition narrows a gap. The first three fields are about the setup, and the others about the start of a fault.
type Condition struct {
	Settings     []string `yaml:"settings" jsonschema:"minItems=1,uniqueItems=true" jsonschema_description:"one of these parameters has the given value, as in replication=sync"`
	SeveralSites bool     `yaml:"several-sites" jsonschema_description:"the servers are in more than one site"`
	ServersOver  int      `yaml:"servers-over" jsonschema:"minimum=1" jsonschema_description:"there are more servers than this, without witnesses and learners"`

	Hits          string `yaml:"hits" jsonschema:"enum=leader,enum=follower" jsonschema_description:"the fault hits the server that leads, or another replica. A partition hits its smaller side, and a partial one both sides"`
	AtOnce        int    `yaml:"at-once" jsonschema:"minimum=2" jsonschema_description:"at least this many replicas are down, paused or cut off at once"`
	SiteLoses     string `yaml:"site-loses" jsonschema:"enum=majority,enum=all" jsonschema_description:"some site has no majority of its replicas left, or none of them"`
	ExceptOneSite bool   `yaml:"except-one-site" jsonschema_description:"the replicas that have failed are anything but one whole site of three or more, with fewer than half of the replicas"`
	Partial       bool   `yaml:"partial" jsonschema_description:"the fault is a partition that leaves some server connected to both sides"`
	EarlyRestart  bool   `yaml:"early-restart" jsonschema_description:"the leader crashes, and restarts before another server has replaced it, or within another entry's failover-adds after the replacement"`
}

// Setup holds the facts about a scenario that conditions need.
type Setup struct {
	Params      any      // a protocol's parameters
	SiteOf      []string // by server
	IsReplica   []bool   // by server; it is false for a witness and a learner
	LeadingRole string   // "" if the protocol has no leader
}

// NewSetup returns the setup of a protocol's instance.
func NewSetup(protocol declare.Protocol, params any, in declare.Instance, l layout.Layout) Setup {
	s := Setup{Params: params, LeadingRole: protocol.LeadingRole()}
	for node := range l.Servers {
		isHelper := slices.ContainsFunc(in.Helpers, func(h declare.Helper) bool { return h.Node == node })
		isLearner := slices.Contains(in.Learners, sim.NodeID(node))
		s.SiteOf = append(s.SiteOf, l.SiteOf(node))
		s.IsReplica = append(s.IsReplica, !isHelper && !isLearner)
	}
	return s
}

func (s Setup) replicas() (count int) {
	for _, isReplica := range s.IsReplica {
		if isReplica {
			count++
		}
	}
	return count
}

// In returns the gaps whose conditions on the setup hold.
func (s Setup) In(gaps []Gap) []Gap {
	return slices.DeleteFunc(slices.Clone(gaps), func(g Gap) bool { return !s.satisfies(g.If) })
}

func (s Setup) satisfies(c Condition) bool {
	if c.Settings != nil && !slices.ContainsFunc(c.Settings, s.hasSetting) {
		return false
	}
	if c.SeveralSites && !s.hasSeveralSites() {
		return false
	}
	return s.replicas() > c.ServersOver
}

func (s Setup) hasSeveralSites() bool {
	return slices.ContainsFunc(s.SiteOf, func(site string) bool { return site != s.SiteOf[0] })
}

// Note returns the note for a run that touches the gap.
func (g Gap) Note() caveats.Note {
	reason := strings.TrimSuffix(strings.TrimSpace(g.Why), ".")
	if g.FailoverAdds == 0 {
		return caveats.New(caveats.Setup, "not modeled: "+reason).About(caveats.NotModeled).Unless(AskGenericModel)
	}
	note := caveats.New(caveats.Setup, "a real failover takes up to "+amount.Short(g.FailoverAdds)+" longer: "+reason)
	note.Margin = g.FailoverAdds.Seconds()
	return note.About(caveats.LongerFailover).Unless(AskGenericModel)
}

// Scope says what the gap covers, as in "crash, if there are more than 3 servers".
func (g Gap) Scope() string {
	scope := strings.Join(slices.Concat(g.Faults, g.Cases), ", ")
	if g.FailoverAdds > 0 {
		scope = "up to " + amount.Short(g.FailoverAdds) + " of the failover after " + scope
	}
	if clauses := g.If.clauses(); clauses != nil {
		scope += ", if " + strings.Join(clauses, " and ")
	}
	return scope
}

func (c Condition) clauses() (clauses []string) {
	add := func(applies bool, clause string) {
		if applies {
			clauses = append(clauses, clause)
		}
	}
	add(c.Settings != nil, strings.Join(c.Settings, " or "))
	add(c.SeveralSites, "there are several sites")
	add(c.ServersOver > 0, "there are more than "+prose.Count(c.ServersOver, "server"))
	add(c.Hits == hitsLeader, "it hits the leader")
	add(c.Hits == hitsFollower, "it hits a follower")
	add(c.AtOnce > 0, prose.Count(c.AtOnce, "server")+" fail at once")
	add(c.SiteLoses == losesMajority, "a site has no majority of its replicas left")
	add(c.SiteLoses == losesAll, "a site has no replica left")
	add(c.ExceptOneSite, "they are not one of three or more sites")
	add(c.Partial, "some server still reaches both sides")
	add(c.EarlyRestart, "the leader restarts before it is replaced")
	return clauses
}
