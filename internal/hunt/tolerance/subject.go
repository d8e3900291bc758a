// Package tolerance prepares protocols and scenarios for simtest.Tolerates, and presents the results.
package tolerance

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/search/adversary/declared"
	"lightcone/internal/search/huntoptions"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// Subject is a protocol with its parameters, and its table once that is made.
type Subject struct {
	Name  string `json:"name"`
	Setup string `json:"setup"` // says what runs, in sentences
	*simtest.Tolerance

	Config sim.Config          `json:"-"`
	Limits simtest.HuntOptions `json:"-"` // the bounds that the protocol declares, and the budget
}

// storeEvents is the budget of a row for a full key-value store, which has more states than a textbook algorithm.
const storeEvents = 600_000

// maxNodes keeps a table within minutes. A hunt's runs are too short for a larger cluster anyway.
const maxNodes = 64

// Open returns the subject for the name of a protocol, or else for a scenario. sets overrides values of the scenario.
func Open(c *scenario.Catalog, arg string, sets []string) (*Subject, error) {
	s, err := scenarioOf(c, arg, sets)
	if err != nil {
		return nil, err
	}
	if s.System() != nil {
		return nil, notHandlers(arg, s.Protocol)
	}
	if s.Population() > maxNodes {
		return nil, fmt.Errorf("lightcone: %s has %d nodes and clients, want at most %d; use --set nodes=5 or --set clients.count=3", arg, s.Population(), maxNodes)
	}
	plan, err := s.Plan(1)
	if err != nil {
		return nil, err
	}
	subject := &Subject{
		Name:   s.Name,
		Setup:  fmt.Sprintf("%s runs on %s.", s.Protocol, prose.Count(s.NodeCount(), "node")),
		Config: sim.Config{Nodes: s.NodeCount(), New: plan.Instance.New},
		Limits: huntoptions.ForTolerates(plan.Instance.Assumes),
	}
	subject.Limits.Quorum = plan.Instance.FixedQuorum(s.NodeCount())
	if learners := len(plan.Instance.Learners); learners > 0 {
		subject.Limits.Learners = learners
		subject.Setup = fmt.Sprintf("%s runs on %s and %s.", s.Protocol, prose.Count(s.NodeCount()-learners, "voter"), prose.Count(learners, "learner"))
	}
	if len(s.Leader) > 0 || len(s.Witnesses) > 0 {
		subject.Setup += " The leader is not placed."
	}
	for _, p := range plan.Config.Properties {
		p.Ends = declare.IsOutside(p.Name) // the scenario's key until would end runs before the check of liveness
		if p.Mode != sim.Sometimes {
			p.Name = runs.CheckLabel(p.Name)
		} else if !p.Ends {
			continue // the table does not show coverage
		}
		subject.Config.Properties = append(subject.Config.Properties, p)
	}
	if s.Declaration().Lies {
		subject.Config.Liars = plan.Config.Liars
	}
	if s.Declaration().Serves {
		subject.addClients(plan)
		if classicHunt(c, s.Protocol) == "" {
			subject.Limits.Events = storeEvents
		}
	}
	return subject, nil
}

// Tabulate makes the table. progress is as for simtest.Tolerates.
func (s *Subject) Tabulate(progress func(step string)) (err error) {
	if s.Tolerance, err = simtest.Tolerates(s.Config, s.Limits, progress); err != nil {
		return err
	}
	for i := range s.Rows { // in summary.json, liveness means recovery
		s.Rows[i].Liveness = s.Rows[i].Recovery
		s.Rows[i].Recovery = simtest.ToleranceCell{}
	}
	return nil
}

func notHandlers(arg, section string) error {
	return fmt.Errorf("lightcone: %s runs %s, want a protocol of event handlers; use the command hunt or, for services, stress", arg, section)
}

// scenarioOf returns a scenario that has clients if its protocol serves them.
func scenarioOf(c *scenario.Catalog, arg string, sets []string) (*scenario.Scenario, error) {
	for _, p := range c.Protocols() {
		if p.Name == arg {
			return defaultScenario(c, p, sets)
		}
	}
	s, _, err := c.Open(arg, sets...)
	if err != nil {
		return nil, withNearestProtocol(c, arg, err)
	}
	if s.System() == nil && s.Declaration().Serves && s.Clients == nil {
		s, _, err = c.Open(arg, append(slices.Clip(sets), "clients="+defaultClients(s.Declaration()))...)
	}
	return s, err
}

// withNearestProtocol replaces the error for a bare name that is neither a file nor a built-in scenario.
func withNearestProtocol(c *scenario.Catalog, arg string, err error) error {
	_, isBuiltIn := c.Study(arg)
	if _, missing := os.Stat(arg); isBuiltIn || missing == nil || strings.ContainsAny(arg, "./") {
		return err
	}
	names := prose.Strings(c.Protocols(), func(p declare.Protocol) string { return p.Name })
	return fmt.Errorf("lightcone: argument is %q, want a scenario or a protocol: %s", document.Shorten(arg, 80), document.OneOf(arg, names))
}

func defaultScenario(c *scenario.Catalog, p declare.Protocol, sets []string) (*scenario.Scenario, error) {
	if _, isSystem := p.Params().(scenario.System); isSystem {
		return nil, notHandlers(p.Name, p.Name)
	}
	text := fmt.Sprintf("protocol: %s\nduration: 1s\n", p.Name)
	if p.Serves {
		text += fmt.Sprintf("clients: %s\n", defaultClients(p))
	}
	return c.Read(p.Name+".yaml", []byte(text+defaultCluster(c, p)), sets...)
}

// keysOf returns some top-level keys of a built-in scenario, as YAML.
func keysOf(text string, names ...string) (keys string) {
	root, _ := document.Parse("", []byte(text))
	for _, name := range names {
		if v := root.Get(name); v != nil {
			keys += name + ": " + v.Typable() + "\n"
		}
	}
	return keys
}

// threeSuffice lists classics whose own hunts have more nodes than they need. In a smaller cluster, one faulty node matters
// more often.
var threeSuffice = []string{"paxos", "multi-paxos", "crdt-counter", "crdt-set", "crdt-sequence"}

// classicHunt returns the text of the scenario that hunts a classic, or "" for another protocol.
func classicHunt(c *scenario.Catalog, protocol string) string {
	for _, file := range c.Unlisted() {
		if file.Name() == protocol+"-hunt" {
			return string(file.Scenario())
		}
	}
	return ""
}

// defaultCluster returns the keys nodes and params for a protocol.
func defaultCluster(c *scenario.Catalog, p declare.Protocol) string {
	if hunt := classicHunt(c, p.Name); hunt != "" { // the defaults of a classic are for a simple diagram, and lack contention
		if slices.Contains(threeSuffice, p.Name) {
			return keysOf(hunt, "params") + "nodes: 3\n"
		}
		return keysOf(hunt, "params", "nodes")
	}
	sizes := slices.Concat(p.Sizes, []int{3, 4, 5, 6, 7, 2, 1})
	i := slices.IndexFunc(sizes, func(nodes int) bool {
		in, err := p.Build(p.Params(), nodes)
		m := declared.Model(in.Assumes)
		isTooSmall := m.CrashesAreFaulty && m.MaxFaulty == 0
		return err == nil && !isTooSmall
	})
	nodes := sizes[max(i, 0)] // if no size fits, reading the scenario says why
	if p.Serves {
		nodes = max(nodes, p.Starter.Nodes()) // a store with a helper needs more for as many replicas
	}
	return fmt.Sprintf("nodes: %d\n", nodes)
}
