package clustertest

import (
	"encoding/gob"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"syscall"

	"lightcone/internal/host"
	"lightcone/internal/host/build"
	"lightcone/internal/host/kernel"
	"lightcone/internal/host/launch"
	"lightcone/internal/host/program"
	"lightcone/internal/search/harness"
	"lightcone/sim"
	"lightcone/sim/check"
)

// This file runs nodes in child processes of a worker: programs, and nodes with Cluster.OwnProcess.

// missingPrograms is the error of a worker whose job lacks binaries.
type missingPrograms []build.Source

func (missingPrograms) Error() string { return "the programs have not been built" }

// children is a worker's state for its child processes.
type children struct {
	missing    missingPrograms
	operations map[childOperation]int // their indexes in the history
}

// childOperation names an operation of a child process.
type childOperation struct{ process, id int }

// configureChildren moves the nodes that need it to child processes.
func (s *simulation) configureChildren(cfg *kernel.Config) error {
	s.children.operations = map[childOperation]int{}
	s.reports.Roles = map[sim.NodeID][]program.RolePattern{}
	s.reports.Assertions = map[sim.NodeID]program.Assertions{}
	cfg.Received = s.received
	cfg.SpinLimit = s.spinLimit()
	cfg.Finished = s.finished
	for i, n := range s.cluster.nodes {
		var err error
		switch id := sim.NodeID(i); {
		case n.program != nil:
			s.configureProgram(id, &cfg.Programs[i])
		case n.ownProcess:
			cfg.Programs[i].Command, err = s.ownCommand(id)
			// As in a shared process, only a client ends, and only by returning from its main function.
			cfg.Programs[i].MayExit = func() bool { return n.client && s.mains[id] == 0 }
		}
		if err != nil {
			return err
		}
	}
	if s.children.missing != nil {
		return s.children.missing
	}
	return nil
}

func (s *simulation) configureProgram(id sim.NodeID, k *kernel.Program) {
	p := s.cluster.nodes[id].program
	s.mains[id] = program.MainGoroutine
	s.reports.Assertions[id] = program.Assertions{Ignored: p.IgnoreAssertions}
	k.Command = s.command(*p)
	k.Versions = map[string]*kernel.Command{}
	for _, name := range slices.Sorted(maps.Keys(p.Versions)) {
		k.Versions[name] = s.command(p.version(name))
	}
	for _, path := range slices.Sorted(maps.Keys(p.Files)) {
		k.Files = append(k.Files, kernel.File{Path: path, Data: []byte(p.Files[path])})
	}
	for _, role := range slices.Sorted(maps.Keys(p.Roles)) {
		pattern := regexp.MustCompile(p.Roles[role]) // the cluster is valid
		s.reports.Roles[id] = append(s.reports.Roles[id], program.RolePattern{Name: role, Pattern: pattern})
	}
}

// command returns the command for a program, or notes that its binary is missing.
func (s *simulation) command(p Program) *kernel.Command {
	source := build.Source{Package: p.Package, Tags: p.Tags, LDFlags: p.LDFlags}
	for _, b := range s.job.Binaries {
		if b.Source == source {
			return program.Command{Binary: b.Path, Args: p.Args, Env: p.Env, SDK: b.SDK}.ForKernel()
		}
	}
	s.children.missing = append(s.children.missing, source)
	return nil
}

// ownCommand returns the command that runs this test again, as one of its nodes.
func (s *simulation) ownCommand(id sim.NodeID) (*kernel.Command, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	encoded, _ := json.Marshal(job{Test: s.job.Test, Call: s.job.Call, Seed: s.job.Seed, Node: &id})
	own := []string{
		jobVariable + "=" + string(encoded),
		"TMPDIR=" + s.t.TempDir(), // the child is killed, and so cannot clean up
		"GORACE=halt_on_error=1 " + os.Getenv("GORACE"),
	}
	real := launch.Command{Argv: launch.Argv(self, os.Args[1:]...), Env: slices.Concat(startEnvironment, own), Dir: harness.SourceDir}
	return &kernel.Command{Real: real}, nil
}

// These are what a node with a process of its own tells the worker, besides a program.Report and a host.Failure.
type (
	mainStarted struct{ Goroutine uint64 }
	mainEnded   struct {
		Failed bool
		Reason string
	}
	invocation struct {
		ID int
		Op check.Op
	}
	completion struct {
		ID      int
		Outcome check.Outcome
		Result  check.Result
	}
)

func init() {
	for _, value := range []any{program.Report{}, mainStarted{}, mainEnded{}, invocation{}, completion{}, &host.Failure{}} {
		gob.Register(value)
	}
}

// received implements kernel.Config.Received.
func (s *simulation) received(c kernel.Caller, value any) {
	switch v := value.(type) {
	case program.Report:
		s.reports.Apply(c, v)
	case mainStarted:
		s.mains[c.Node()] = v.Goroutine
	case mainEnded:
		s.mains[c.Node()] = 0
		if v.Failed {
			s.mainFailed(c.Node(), v.Reason)
		}
	case invocation:
		s.children.operations[childOperation{c.Child(), v.ID}] = s.reports.Invoke(c, v.Op)
	case completion:
		s.reports.Complete(c, s.children.operations[childOperation{c.Child(), v.ID}], v.Outcome, v.Result)
	case *host.Failure:
		s.fail(v, c.Node())
	}
}

// failFrom ends the run on behalf of a node, which may be in a child process.
func (s *simulation) failFrom(c kernel.Caller, f *host.Failure, goroutine uint64) {
	f.Goroutine = goroutine
	if s.job.Node != nil {
		c.Tell(f)
	} else {
		s.fail(f, c.Node())
	}
}

// serveParent runs the one node of a child process. It does not return.
func (s *simulation) serveParent() {
	n := s.cluster.nodes[*s.job.Node]
	hasFailed := watchFailures(s.t)
	kernel.ServeParent(kernel.Child{
		Main:        func() { runOwnMain(n) },
		Inherited:   startEnvironment,
		Environment: os.Environ(),
		AfterEvent: func(c kernel.Caller) { // the process may not live to see another event
			if hasFailed() {
				s.failFrom(c, &host.Failure{Verdict: sim.Violation, Symptom: testFailed, Detail: "see the log"}, 0)
			}
		},
	})
}

// runOwnMain is runMain in a child process.
func runOwnMain(n node) {
	tell := func(value func(kernel.Caller) any) {
		kernel.OnHost(func(c kernel.Caller) uintptr {
			c.Tell(value(c))
			return 0
		})
	}
	tell(func(c kernel.Caller) any { return mainStarted{c.Goroutine()} })
	err := n.main()
	ended := mainEnded{Failed: err != nil, Reason: fmt.Sprint(err)}
	tell(func(kernel.Caller) any { return ended })
	if err != nil {
		syscall.Exit(1)
	}
	if n.client {
		syscall.Exit(0)
	}
}
