package program

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"time"

	"lightcone/internal/host/kernel"
	"lightcone/internal/host/workload"
	"lightcone/sim"
)

// This file starts the nodes of a run in order, and decides when the cluster is ready.

// Condition is a state that a node reaches once. Each implies the earlier ones.
type Condition uint8

// The conditions, as in a Compose file.
const (
	Waiting   Condition = iota
	Started             // its steps have completed, and its program has started
	Ready               // see Readiness
	Completed           // its program, which runs once, has exited with status 0
)

// Dependency is a condition of another node.
type Dependency struct {
	Node      sim.NodeID
	Condition Condition
}

// Readiness says when a node that has started is ready. All of its parts that are set must have happened.
type Readiness struct {
	Port     uint16         // the node listens on this TCP port
	Log      *regexp.Regexp // a line of its log matches
	Role     string         // one of the nodes in Group takes this role
	Group    []sim.NodeID
	Reported string // a report says that the node is ready; the text says what that means, such as "report that it is ready"
	Probed   string // the built-in client's probe of this path succeeds
}

// unmet describes the first part that is set, or returns "".
func (r *Readiness) unmet() string {
	switch {
	case r.Port != 0:
		return fmt.Sprintf("listen on port %d for other nodes", r.Port)
	case r.Log != nil:
		return fmt.Sprintf("log a line that matches %q", r.Log)
	case r.Role != "":
		return "get a " + r.Role
	case r.Probed != "":
		return "pass the probe of " + r.Probed
	}
	return r.Reported
}

// Start describes the start of a cluster. With the zero value, all nodes that wait for no other start at time 0.
type Start struct {
	Spread time.Duration // each node starts at a random time up to this long after it may
	// Timeout, unless it is 0, keeps all faults back until the cluster is ready, and ends the run if that takes longer.
	Timeout time.Duration
}

// forStart is the purpose of the random streams for the times at which nodes start.
const forStart = 0x7374

// startup follows the start of a run.
type startup struct {
	cfg     *Config
	machine *kernel.Machine
	seed    uint64

	nodes     []startingNode
	readyAt   sim.Time   // when the cluster became ready, or sim.Never
	held      int        // the nodes that still wait for their dependencies
	whenReady sim.Action // to apply once the cluster is ready; may be nil
}

type startingNode struct {
	held      bool
	completed bool
	awaited   Readiness       // the parts that have not happened yet
	command   *kernel.Command // that the node starts with
}

// add adds the next node, and holds its program unless that can start at time 0.
func (s *startup) add(n *Node, p *kernel.Program) {
	p.Held = s.cfg.Start.Spread > 0 || len(n.After) > 0 || n.BuiltIn
	s.nodes = append(s.nodes, startingNode{held: p.Held, awaited: n.Ready, command: p.Command})
	if p.Held {
		s.held++
	}
}

func (s *startup) condition(id sim.NodeID) Condition {
	switch n := &s.nodes[id]; {
	case n.completed:
		return Completed
	case s.machine.Preparing(id):
		return Waiting
	case n.awaited.unmet() != "":
		return Started
	}
	return Ready
}

func (s *startup) unmet(d Dependency) bool { return s.condition(d.Node) < d.Condition }

// delays reports whether the cluster is not ready because of a node.
func (s *startup) delays(id int) bool { return s.condition(sim.NodeID(id)) < s.cfg.Nodes[id].Needed }

// update starts the nodes whose dependencies are met. It must be called between events.
func (s *startup) update() {
	if s.held == 0 && s.readyAt != sim.Never {
		return
	}
	for id := range s.nodes {
		if s.nodes[id].held && !slices.ContainsFunc(s.cfg.Nodes[id].After, s.unmet) {
			s.release(sim.NodeID(id))
		}
	}
	for id := range s.nodes {
		if s.delays(id) {
			return
		}
	}
	s.readyAt = min(s.readyAt, s.machine.World.Now())
	if a := s.whenReady; a != nil {
		s.whenReady = nil
		s.machine.World.Act(a)
	}
}

func (s *startup) release(id sim.NodeID) {
	n := &s.nodes[id]
	n.held = false
	s.held--
	r := sim.NewRand(s.seed, sim.ForStudy, forStart, uint64(id))
	delay := r.Duration(1, max(s.cfg.Start.Spread, 1))
	if s.cfg.Nodes[id].BuiltIn {
		at := time.Duration(s.machine.World.Now()) + delay
		n.command.Env = append(slices.Clip(n.command.Env), workload.StartVariable+"="+at.String())
	}
	s.machine.Start(id, delay)
}

// The following methods note the parts of readiness. What a step does counts for nothing.

func (s *startup) listens(id sim.NodeID, port uint16) {
	if awaited := &s.nodes[id].awaited; awaited.Port == port && !s.machine.Preparing(id) {
		awaited.Port = 0
	}
}

func (s *startup) logs(id sim.NodeID, line []byte) {
	if awaited := &s.nodes[id].awaited; awaited.Log != nil && !s.machine.Preparing(id) && awaited.Log.Match(line) {
		awaited.Log = nil
	}
}

func (s *startup) takesRole(id sim.NodeID, role string) {
	for i := range s.nodes {
		if awaited := &s.nodes[i].awaited; awaited.Role == role && slices.Contains(awaited.Group, id) && !s.machine.Preparing(id) {
			awaited.Role = ""
		}
	}
}

// reportsReady applies a report on the node with a name, or on its sender if the name is empty.
func (s *startup) reportsReady(from sim.NodeID, name string) error {
	id := int(from)
	if name != "" {
		id = slices.IndexFunc(s.cfg.Nodes, func(n Node) bool { return n.Name == name })
	}
	if id < 0 {
		return fmt.Errorf(`"node" is %q, want a host name`, name)
	}
	if isProbe := s.cfg.Nodes[from].BuiltIn && name != ""; isProbe {
		s.nodes[id].awaited.Probed = ""
	} else {
		s.nodes[id].awaited.Reported = ""
	}
	return nil
}

// obstacles says for each node why the cluster is not ready. It starts with the nodes that wait for no other.
func (s *startup) obstacles() []Obstacle {
	var causes, effects []Obstacle
	for id, n := range s.cfg.Nodes {
		node := sim.NodeID(id)
		switch i := slices.IndexFunc(n.After, s.unmet); {
		case !s.delays(id):
		case i >= 0:
			effects = append(effects, Obstacle{node, "waits for " + s.cfg.Nodes[n.After[i].Node].Name})
		case s.machine.Preparing(node) && len(n.Steps) > 0:
			causes = append(causes, Obstacle{node, "did not finish its init step"})
		case s.machine.Preparing(node):
			causes = append(causes, Obstacle{node, "did not start"})
		default:
			causes = append(causes, Obstacle{node, "did not " + cmp.Or(s.nodes[id].awaited.unmet(), "complete")})
		}
	}
	return append(causes, effects...)
}
