// Package cluster simulates one Maelstrom test: the programs under test, the clients of a workload, and the services.
//
// The programs are nodes 0 to Nodes-1 of the simulation. The next node hosts all clients, and the last one hosts the
// services. The protocol and the workloads are those of Maelstrom's doc/protocol.md, workloads.md and services.md.
package cluster

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"lightcone/internal/realcode/maelstrom/internal/lockstep"
	"lightcone/sim"
)

// Hosts is the number of simulated nodes besides the programs.
const Hosts = 2

// The names of the properties that [Cluster.Configure] adds.
const (
	Protocol = "node-protocol"
	Finished = "the workload finishes"
)

// Cluster is one run of a test.
type Cluster struct {
	State
	Workload   *Workload
	Stderr     [][]byte // by node, over all its incarnations; complete after Close
	Unfinished []string // by node: the start of a line that it had not ended when it stopped, or ""
}

// New returns the cluster of a run.
func New(cfg Config, w *Workload, seed uint64) *Cluster {
	c := &Cluster{State{Config: cfg, seed: seed, timeout: usualTimeout, running: make([]lockstep.Node, cfg.Nodes), ready: make([]bool, cfg.Nodes)},
		w, make([][]byte, cfg.Nodes), make([]string, cfg.Nodes)}
	c.resumed = map[sim.NodeID]sim.Time{}
	c.arrivals = map[slot]int{}
	for id := range sim.NodeID(cfg.Nodes) {
		c.names = append(c.names, id.String())
	}
	if w.timeout != nil {
		c.timeout = w.timeout(&cfg)
	}
	return c
}

// Process creates the process of a simulated node.
func (c *Cluster) Process(id sim.NodeID) sim.Process {
	switch id {
	case c.clientHost():
		return &clients{State: &c.State, workload: c.Workload}
	case c.serviceHost():
		return newServices(&c.State)
	}
	return &node{State: &c.State, id: id, topology: c.Workload.topology}
}

// Configure completes a configuration that has the test's network, clocks and faults. The run goes on after c.Limit,
// without faults, until the clients have finished.
func (c *Cluster) Configure(cfg *sim.Config) {
	end := sim.Time(c.Limit)
	cfg.Until = end + sim.Time(initTimeout+recovery+finalPolling+4*c.timeout)
	cfg.Network = &network{Cluster: c, inner: cfg.Network}
	if clock := cfg.Clock; clock != nil {
		cfg.Clock = func(id sim.NodeID, r *sim.Rand) sim.Clock {
			if id >= c.clientHost() {
				return nil // the history has true times
			}
			return clock(id, r)
		}
	}
	repairs := sim.Schedule{{Time: end, Action: sim.Heal{}}}
	for id := range c.clientHost() {
		repairs = append(repairs, sim.At{Time: end, Action: sim.Recover{Node: id}}, sim.At{Time: end, Action: sim.Resume{Node: id}})
	}
	cfg.Faults = append(slices.Clip(cfg.Faults), repairs)
	cfg.Observers = append(slices.Clip(cfg.Observers), watcher{c})
	c.meanwhile = cfg.Meanwhile
	cfg.Properties = append(slices.Clip(cfg.Properties),
		sim.Property{Name: Protocol, Check: func(sim.View) error {
			if c.Failure != nil {
				return fmt.Errorf("%v %s", c.Failure.Node, c.Failure.Symptom)
			}
			return nil
		}},
		sim.Property{Name: Finished, Mode: sim.Sometimes, Ends: true, Check: func(sim.View) error {
			if !c.finished {
				return errUnfinished
			}
			return nil
		}})
}

var errUnfinished = errors.New("operations are pending")

// Begin must be called with the world before it runs.
func (c *Cluster) Begin(v sim.View) { c.view = v }

// Close ends all programs, and removes their files. It also returns an error if the test itself was wrong.
func (c *Cluster) Close() error {
	for id := range c.clientHost() {
		c.stop(id)
	}
	return errors.Join(c.invalid, os.RemoveAll(c.dir))
}

func (c *Cluster) stop(id sim.NodeID) {
	if n := c.running[id]; n != nil {
		c.Unfinished[id] = quoted(n.Unfinished())
		c.Stderr[id], c.running[id] = append(c.Stderr[id], n.Close()...), nil
	}
}

// watcher applies crashes, pauses and disk faults to the programs, and takes lost messages out of their cascades.
type watcher struct{ *Cluster }

func (watcher) Wants(k sim.Kind) bool {
	return k == sim.Crashed || k == sim.Paused || k == sim.Resumed || k == sim.Custom || k == sim.Drop
}

func (w watcher) Observe(e *sim.Event) {
	switch {
	case e.Kind == sim.Drop:
		if m, ok := e.Value.(*Message); ok {
			m.landed()
		}
	case e.Kind == sim.Custom:
		if e.Node != sim.Nobody && e.Node < w.clientHost() {
			w.invalid = errors.Join(w.invalid, w.diskFault(e.Node, e.Action(), w.stop))
		}
	case e.Node >= w.clientHost():
		w.finished = true
		w.invalid = fmt.Errorf("a fault hits %v, which hosts the clients or the services; let faults name only the nodes under test, 0 to %d", e.Node, w.Nodes-1)
	case e.Kind == sim.Crashed:
		w.stop(e.Node)
	case w.running[e.Node] != nil:
		if e.Kind == sim.Resumed {
			w.resumed[e.Node] = e.Time
		}
		if s, ok := w.running[e.Node].(lockstep.Suspender); ok {
			s.Suspend(e.Kind == sim.Paused)
		}
	}
}

// Overhead is added to every message. With no latency at all, no two operations would ever overlap.
const Overhead = 250 * time.Microsecond

// network is Maelstrom's network: clients reach their nodes without latency, and only the links between nodes are faulty.
type network struct {
	*Cluster
	inner sim.Network
}

func (n *network) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	m := p.Message.(*Message)
	if m.involvesClient() {
		n.expect(p.To, p.Now.Add(Overhead))
		return append(dst, sim.Copy{Delay: Overhead})
	}
	first := len(dst)
	dst = n.inner.Route(dst, p, r)
	if reliable := max(p.From, p.To) >= n.clientHost() || p.Now >= sim.Time(n.Limit); reliable {
		dst = append(dst, sim.Copy{})[:first+1]
		dst[first] = sim.Copy{Delay: dst[first].Delay}
	}
	for i := range dst[first:] {
		if dst[first+i].Delay += Overhead; m.bounces >= maxBounces {
			dst[first+i].Delay += bounceDelay
		}
		arrival := p.Now.Add(dst[first+i].Delay)
		n.lastArrival = max(n.lastArrival, arrival)
		n.expect(p.To, arrival)
	}
	return dst
}
