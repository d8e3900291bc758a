package clustertest

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"lightcone/sim"
)

// Program is a main package that runs as a node, unmodified and in a process of its own. It is built in its own module,
// without cgo or the race detector. It reports operations and violations as JSON lines; see docs/reference/existing-code.md.
type Program struct {
	// Package is a folder, relative to the test's; an import path that the test's module provides; or a released
	// version, such as go.etcd.io/etcd/server/v3@v3.6.5.
	Package       string
	Tags, LDFlags string   // as for go build
	Args          []string // without the program's name
	Env           []string // as "key=value"; the test's own variables do not reach the program

	// The remaining fields are ignored in a version.

	// Client makes the run end once the program, and all other clients, have finished. It must exit with status 0.
	Client bool
	// Files maps paths to the contents that they have from the start. The working directory is /data.
	Files map[string]string
	// Roles maps a role, such as "leader", to a regular expression for the log line in which the node takes it.
	Roles map[string]string
	// IgnoreAssertions lists the messages of the Antithesis SDK's assertions that do not fail the test.
	IgnoreAssertions []string
	// Versions has what the node runs after a sim.Upgrade. An empty field of a version is that of the program.
	Versions map[string]Program
}

// Program adds a node that runs a program, and returns its ID. Unlike other nodes, it can handle sim.Terminate.
func (c *Cluster) Program(name string, p Program) sim.NodeID {
	return c.add(node{name: name, program: &p, client: p.Client})
}

// OwnProcess gives nodes that [Cluster.Node] or [Cluster.Client] has added a new process at every start, so that their
// package variables are their own and do not survive a crash. That process runs the test up to the end of the setup
// function, and then only the node. Other nodes and checks therefore do not see the variables that the node changes.
func (c *Cluster) OwnProcess(ids ...sim.NodeID) {
	for _, id := range ids {
		if id < 0 || int(id) >= len(c.nodes) {
			c.mistakes = append(c.mistakes, fmt.Errorf("OwnProcess is given the ID %d, want one that Node or Client has returned", id))
			continue
		}
		c.nodes[id].ownProcess = true
	}
}

// problems returns what is wrong with the program of a node.
func (p *Program) problems(node string) (errs []error) {
	if p.Package == "" {
		errs = append(errs, errors.New("has no Package, want a main package such as ./cmd/db"))
	}
	for _, role := range slices.Sorted(maps.Keys(p.Roles)) {
		if _, err := regexp.Compile(p.Roles[role]); err != nil {
			errs = append(errs, fmt.Errorf("has an invalid pattern for the role %q: %w", role, err))
		}
	}
	variables := slices.Clone(p.Env)
	for _, name := range slices.Sorted(maps.Keys(p.Versions)) {
		variables = append(variables, p.Versions[name].Env...)
	}
	for _, v := range variables {
		if strings.Index(v, "=") < 1 {
			errs = append(errs, fmt.Errorf("has %q in Env, want key=value", v))
		}
	}
	for i, err := range errs {
		errs[i] = fmt.Errorf("the program of node %q %w", node, err)
	}
	return errs
}

// version returns a version with its empty fields filled in.
func (p *Program) version(name string) Program {
	v := p.Versions[name]
	v.Package = cmp.Or(v.Package, p.Package)
	v.Tags = cmp.Or(v.Tags, p.Tags)
	v.LDFlags = cmp.Or(v.LDFlags, p.LDFlags)
	if v.Args == nil {
		v.Args = p.Args
	}
	if v.Env == nil {
		v.Env = p.Env
	}
	return v
}

// cannotTerminate returns why SIGTERM, and an upgrade unless version is empty, would not reach a fault's target, or "".
func (s *simulation) cannotTerminate(fault sim.Action, id sim.NodeID, version string) string {
	targets := []sim.NodeID{id}
	if _, known := sim.Subject(fault); !known { // it may hit any server
		targets = s.cluster.Servers()
	}
	for _, id := range targets {
		if id < 0 || int(id) >= len(s.names) {
			continue // the world reports that
		}
		p := s.cluster.nodes[id].program
		if p == nil {
			return fmt.Sprintf("only a node from Cluster.Program gets signals, and %s is not one; use Kill", s.names[id])
		}
		if _, ok := p.Versions[version]; !ok && version != "" {
			return fmt.Sprintf("the versions of %s are %q", s.names[id], slices.Sorted(maps.Keys(p.Versions)))
		}
	}
	return ""
}
