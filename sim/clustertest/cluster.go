package clustertest

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"lightcone/sim"
	"lightcone/sim/check"
)

// Cluster describes one run: its nodes, their environment, and what must hold. The function given to [Run] fills it in.
// The zero value of each field is a working default.
type Cluster struct {
	// Seed is the seed of this run. Package math/rand is already seeded with it, so setup can also vary the
	// configuration at random.
	Seed uint64

	// Duration limits the run, in virtual time. The run ends earlier if all clients have returned, and fails if a
	// client has not returned by then. Zero means 10 minutes with clients, and 1 minute without.
	Duration time.Duration

	Network sim.Network                                // nil means a delay of 0.5 to 1.5 ms and no loss
	Clock   func(id sim.NodeID, r *sim.Rand) sim.Clock // creates a node's clock; nil means perfect clocks
	Disk    sim.Disk                                   // gives the latency of a sync; nil means 1 to 3 ms
	Faults  []sim.Fault                                // the faults to inject, such as fault.Chaos

	// FileSystem says what a power failure can do to unsynced changes. If it is empty, runs use [Ordered], and a hunt
	// also tries the weaker models and I/O errors. If it is set, a hunt leaves both as the cluster has them.
	FileSystem FileSystem
	// IOErrors makes one sync in 100 fail with EIO. While a disk is full (sim.FullDisk), it also makes writes short, and
	// half of the syncs fail with ENOSPC. [FailSync] describes what a failed sync does.
	IOErrors bool

	// Stall, if not zero, lets the scheduler occasionally delay a goroutine by up to this long at a system call or at a
	// lock, channel or atomic operation, even if it holds a lock. Otherwise computation takes no time, so a message never
	// arrives in the middle of it.
	Stall time.Duration
	// Restart, if not zero, restarts a server this long after its main function returns an error or calls os.Exit, as a
	// supervisor would. Otherwise both fail the test.
	Restart time.Duration
	// SpinLimit is the CPU time that the nodes may use at one instant of virtual time before a spin loop is reported.
	// Zero means 10 seconds, or 30 with the race detector.
	SpinLimit time.Duration

	// SharedMemory states that the servers share variables with each other, the clients or the checks. Otherwise a few
	// seeds with a restart run once more, with each server in [Cluster.OwnProcess], so that a crash erases its variables.
	SharedMemory bool

	// Actions lists one value of each action type outside package sim that a kept case may contain, such as
	// fault.ByRole{}.
	Actions []sim.Action

	nodes      []node
	properties []sim.Property
	finals     []final
	mistakes   []error // in calls to its methods
	checks     []func(check.History, check.Options) check.Report
}

type node struct {
	name   string
	main   func() error
	client bool

	program    *Program // replaces main
	ownProcess bool
}

// isChild reports whether the node runs in a process of its own.
func (n *node) isChild() bool { return n.program != nil || n.ownProcess }

// final is a check at the end of a run.
type final struct {
	name  string
	check func() error
}

// Node adds a server with a host name, and returns its ID for use in faults. IDs count from 0, clients included.
//
// The node runs main at startup and again after each crash. If main returns nil, the goroutines that it started keep
// running. If it returns an error, the test fails.
func (c *Cluster) Node(name string, main func() error) sim.NodeID {
	return c.add(node{name: name, main: main})
}

// Client adds a node that drives the test. It is like [Cluster.Node], except that the run ends once the main functions
// of all clients have returned.
func (c *Cluster) Client(name string, main func() error) sim.NodeID {
	return c.add(node{name: name, main: main, client: true})
}

func (c *Cluster) add(n node) sim.NodeID {
	c.nodes = append(c.nodes, n)
	return sim.NodeID(len(c.nodes) - 1)
}

// Servers returns the IDs of the nodes added so far that are not clients.
func (c *Cluster) Servers() []sim.NodeID {
	var ids []sim.NodeID
	for i, n := range c.nodes {
		if !n.client {
			ids = append(ids, sim.NodeID(i))
		}
	}
	return ids
}

// Always adds an invariant, which is checked after every event. No goroutine of any node runs meanwhile, so holds must
// not wait for one. In it, time.Now returns true time.
func (c *Cluster) Always(name string, holds func() error) {
	c.Property(sim.Property{Name: name, Check: func(sim.View) error { return holds() }})
}

// Property adds a property of any mode, which can also see the state of the world, such as which nodes are up.
func (c *Cluster) Property(p sim.Property) { c.properties = append(c.properties, p) }

// Finally adds a check that runs once, after a run that has not already failed.
func (c *Cluster) Finally(name string, check func() error) {
	c.finals = append(c.finals, final{name, check})
}

// CheckHistory adds a consistency check, such as check.Linearizable, of the operations recorded with [Invoke].
func (c *Cluster) CheckHistory(check func(check.History, check.Options) check.Report) {
	c.checks = append(c.checks, check)
}

var hostName = regexp.MustCompile(`^[a-zA-Z][a-zA-Z0-9_-]{0,62}(\.[a-zA-Z0-9_-]{1,63})*$`)

// validate reports every problem with the cluster.
func (c *Cluster) validate() error {
	errs := slices.Clone(c.mistakes)
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if len(c.nodes) == 0 {
		bad("the cluster has no nodes: add one with Cluster.Node")
	}
	for i, n := range c.nodes {
		switch {
		case !hostName.MatchString(n.name) || strings.EqualFold(n.name, "localhost"):
			bad("node %d is named %q, want a host name such as db-1, other than localhost", i, n.name)
		case slices.ContainsFunc(c.nodes[:i], func(o node) bool { return strings.EqualFold(o.name, n.name) }):
			bad("two nodes are named %q, want distinct names", n.name)
		}
		if n.program != nil {
			errs = append(errs, n.program.problems(n.name)...)
		} else if n.main == nil {
			bad("node %q has no main function", n.name)
		}
	}
	for i, d := range []time.Duration{c.Duration, c.Stall, c.Restart, c.SpinLimit} {
		if d < 0 {
			bad("Cluster.%s is %v, want 0 or more", []string{"Duration", "Stall", "Restart", "SpinLimit"}[i], d)
		}
	}
	if err := c.FileSystem.validate(); err != nil {
		bad("Cluster.FileSystem %w", err)
	}
	if slices.Contains(c.Faults, nil) {
		bad("Cluster.Faults contains nil")
	}
	return errors.Join(errs...)
}

func (c *Cluster) clients() int { return len(c.nodes) - len(c.Servers()) }

// end returns the time at which the run ends at the latest.
func (c *Cluster) end() sim.Time {
	switch {
	case c.Duration > 0:
		return sim.Time(c.Duration)
	case c.clients() > 0:
		return sim.Time(10 * time.Minute)
	}
	return sim.Time(time.Minute)
}

// names returns the names of the nodes, by ID.
func (c *Cluster) names() []string {
	names := make([]string, len(c.nodes))
	for i, n := range c.nodes {
		names[i] = n.name
	}
	return names
}

// jitter is the default network.
type jitter struct{}

func (jitter) Route(dst []sim.Copy, _ *sim.Packet, r *sim.Rand) []sim.Copy {
	return append(dst, sim.Copy{Delay: r.Duration(500*time.Microsecond, 1500*time.Microsecond)})
}

var defaultDisk = sim.LatentDisk{Min: time.Millisecond, Max: 3 * time.Millisecond}
