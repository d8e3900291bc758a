package programs

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	hosted "lightcone/internal/host/program"
	"lightcone/internal/host/workload"
	"lightcone/internal/input/document"
	"lightcone/sim"
)

// This file checks the start order of a scenario, and gives each node its part of it.

// The defaults of start.spread. Without a start order, a server may connect to another at once, and only once. The short
// spread is below the latency of a fast network, so the other server is listening by then.
const (
	shortSpread = 10 * time.Microsecond
	longSpread  = 10 * time.Millisecond
)

const defaultStartTimeout = time.Minute

// probeName is the name of the node that makes the requests of ready.http.
const probeName = "readiness-probe"

// prepareOrder does what must precede the numbering of the nodes: it finds the programs that run once, and adds the probe.
func (c *composer) prepareOrder() {
	probes := false
	for _, p := range c.programs {
		c.ordered = c.ordered || p.Workload != nil || p.Once
		for _, keys := range p.allNodeKeys() {
			c.ordered = c.ordered || keys.DependsOn != nil || keys.Ready != nil || keys.Init != nil
			_, probed := keys.Ready.probed()
			probes = probes || probed != ""
			for _, d := range keys.DependsOn {
				if target := c.program(d.target); target != nil && d.condition == hosted.Completed && !target.Client {
					target.Once = true
				}
			}
		}
	}
	if probes && c.program(probeName) != nil {
		c.badKey("$."+Name, probeName, "a program called "+probeName, "another name, since ready.http needs this one")
	} else if probes {
		probe := &entry{name: probeName, path: "$." + Name, builtIn: &workload.Config{}}
		probe.Once = true
		c.programs = append(c.programs, probe)
	}
}

// setOrder completes the start of every node, and of the cluster.
func (c *composer) setOrder() {
	for _, n := range c.nodes {
		for _, keys := range n.layers() {
			if keys.DependsOn != nil {
				n.after = c.resolveDependencies(n, keys.DependsOn)
				n.asksReady = slices.ContainsFunc(keys.DependsOn, func(d dependency) bool { return d.condition == hosted.Ready && !d.implied })
			}
			if keys.Ready != nil {
				n.ready = c.readiness(n, keys.Ready, keys.path+".ready")
				n.probe = workload.Probe{Node: n.name, Status: keys.Ready.Status}
			}
			if scheme, probed := keys.Ready.probed(); probed != "" {
				n.probe.URL = fmt.Sprintf("%s://%s:%d%s", scheme, n.name, keys.Ready.Port, probed)
			}
		}
		for _, d := range n.after {
			target := c.nodes[d.Node]
			target.dependents = append(target.dependents, n)
		}
		if probe := c.program(probeName); n.probe.URL != "" && probe.builtIn != nil {
			probe.builtIn.Probes = append(probe.builtIn.Probes, n.probe)
		}
	}
	c.setStart()
	c.refuseCycles()
	c.setNeeded()
	c.refuseLateServers()
	for _, n := range c.nodes {
		if n.program.Client && n.after == nil && (c.ordered || c.start.Spread > 0) {
			c.waitForCluster(n)
		}
	}
}

// resolveDependencies returns the nodes that a node waits for. It never waits for itself. The result is not nil.
func (c *composer) resolveDependencies(n *node, list dependencies) []hosted.Dependency {
	resolved := []hosted.Dependency{}
	for _, d := range list {
		for _, target := range c.targetsOf(n, d) {
			condition := d.condition
			if condition == hosted.Completed && target.program.isServer() {
				c.bad(d.path, "a wait until the server "+target.name+" completes", "started or ready, or once: true for "+target.program.name)
			}
			if condition == hosted.Ready && target.program.Once && target.program.Ready == nil {
				condition = hosted.Completed // a job has nothing to offer before that
			}
			if target != n {
				resolved = append(resolved, hosted.Dependency{Node: sim.NodeID(target.id), Condition: condition})
			}
		}
	}
	return resolved
}

func (c *composer) targetsOf(n *node, d dependency) []*node {
	switch siblings := n.program.nodes; {
	case c.program(d.target) != nil:
		return c.program(d.target).nodes
	case c.node(d.target) != nil:
		return []*node{c.node(d.target)}
	case d.target == firstNode:
		return siblings[:1]
	case d.target == previousNode:
		return siblings[max(n.index-1, 0):n.index]
	}
	known := slices.Concat(c.programNames(), c.Lanes(), []string{firstNode, previousNode})
	slices.Sort(known)
	c.bad(d.path, strconv.Quote(document.Shorten(d.target, 60))+", which is no program or node", document.OneOf(d.target, slices.Compact(known)))
	return nil
}

// readiness checks the key ready at a path, and returns its meaning for a node.
func (c *composer) readiness(n *node, r *readiness, path string) hosted.Readiness {
	p := n.program
	ready := hosted.Readiness{Port: uint16(r.Port), Role: r.Role, Log: c.compile(r.Log, path+".log")}
	for _, sibling := range p.nodes {
		ready.Group = append(ready.Group, sim.NodeID(sibling.id))
	}
	if r.Report {
		ready.Reported = "report that it is ready"
	}
	scheme, probed := r.probed()
	ready.Probed = probed
	if len(c.root.Follow(path).Keys) == 0 {
		c.bad(path, "", "port, http, log, role or report, as in {port: 8080}")
	}
	if r.HTTP != "" && r.HTTPS != "" {
		c.bad(path+".https", "https together with http", "only one of them")
	}
	if probed != "" && (r.Port == 0 || !strings.HasPrefix(probed, "/")) {
		c.bad(path+"."+scheme, "", "a path and a port, as in {port: 8080, "+scheme+": /health}")
	}
	if r.Status != 0 && probed == "" {
		c.bad(path+".status", "status without http", "a path to request too, as in http: /health")
	}
	if r.Role != "" && !slices.ContainsFunc(p.Roles, func(known role) bool { return known.name == r.Role }) {
		c.bad(path+".role", "", "a role that is listed under "+p.path[len("$."):]+".roles")
	}
	return ready
}

// withDependents returns a set of the given nodes and all that wait for one of them, directly or through other nodes.
func withDependents(nodes []*node) map[*node]bool {
	set := map[*node]bool{}
	var add func([]*node)
	add = func(nodes []*node) {
		for _, n := range nodes {
			if !set[n] {
				set[n] = true
				add(n.dependents)
			}
		}
	}
	add(nodes)
	return set
}

// refuseCycles reports the first node of each program that waits for itself.
func (c *composer) refuseCycles() {
	for _, p := range c.programs {
		if i := slices.IndexFunc(p.nodes, func(n *node) bool { return withDependents(n.dependents)[n] }); i >= 0 {
			c.bad(p.path+".depends-on", "a cycle, in which "+p.nodes[i].name+" waits for itself",
				"an order in which the nodes can start; a node can wait for the first or the previous one of its program")
		}
	}
}

// setNeeded sets the condition that each node must reach for the cluster to be ready.
func (c *composer) setNeeded() {
	isEndOfClient := func(d hosted.Dependency) bool {
		return d.Condition == hosted.Completed && c.nodes[d.Node].program.Client
	}
	direct := slices.DeleteFunc(slices.Clone(c.nodes), func(n *node) bool { return !slices.ContainsFunc(n.after, isEndOfClient) })
	followsClient := withDependents(direct)
	for _, n := range c.nodes {
		switch {
		case followsClient[n], n.program.name == probeName: // such as a final check, which comes after the faults
			n.needed = hosted.Waiting
		case n.program.Once:
			n.needed = hosted.Completed
		default:
			n.needed = hosted.Ready
		}
	}
}

// refuseLateServers reports each server that waits for the end of all clients. The run would end before it starts.
func (c *composer) refuseLateServers() {
	for _, p := range c.programs {
		isLate := func(n *node) bool {
			outlasts := func(other *node) bool {
				end := hosted.Dependency{Node: sim.NodeID(other.id), Condition: hosted.Completed}
				return other.endsRun() && !slices.Contains(n.after, end)
			}
			return n.needed == hosted.Waiting && !slices.ContainsFunc(c.nodes, outlasts)
		}
		if p.isServer() && slices.ContainsFunc(p.nodes, isLate) {
			c.bad(p.path+".depends-on", "a server that starts after the last client has completed, which ends the run",
				"once: true for "+p.name+", so that the run waits for it")
		}
	}
}

// waitForCluster makes a client wait for all servers and jobs, except those that wait for it.
func (c *composer) waitForCluster(client *node) {
	waitsForClient := withDependents(client.dependents)
	for _, n := range c.nodes {
		if !n.program.Client && !waitsForClient[n] {
			client.after = append(client.after, hosted.Dependency{Node: sim.NodeID(n.id), Condition: n.needed})
			n.dependents = append(n.dependents, client)
		}
	}
}

// setStart checks the key start, and applies its defaults.
func (c *composer) setStart() {
	keys := c.options.Start
	c.start.Spread = shortSpread
	if c.ordered {
		c.start.Spread = longSpread
	}
	if keys.Spread != nil {
		c.start.Spread = time.Duration(*keys.Spread)
	}
	latest := cmp.Or(c.workloadEnd, time.Duration(c.s.Duration))
	if c.ordered && !keys.Faults {
		c.start.Timeout = cmp.Or(time.Duration(keys.Timeout), min(defaultStartTimeout, latest))
	}
	switch {
	case c.root.Given("start.timeout") == nil:
	case !c.ordered || keys.Faults:
		c.bad("$.start.timeout", "a timeout that has no effect", "ready, depends-on, init or a workload, and no start.faults")
	case keys.Timeout == 0 || c.start.Timeout > latest:
		c.bad("$.start.timeout", "", fmt.Sprintf("more than 0s and at most %v, when the workload or the run ends", latest))
	}
}
