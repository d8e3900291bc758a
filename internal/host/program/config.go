package program

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"lightcone/internal/host/kernel"
	"lightcone/internal/host/launch"
	"lightcone/internal/host/simfs"
	"lightcone/internal/search"
)

// Command is a binary from package build, with what it is started with.
type Command struct {
	Binary string
	Args   []string
	Env    []string // as "key=value"; HOME, HOSTNAME, PATH, TZ and USER have defaults
	SDK    bool     // the binary has the assertions of the Antithesis SDK
}

// File is a file that a node starts with, and has again after it has lost its disk.
type File = kernel.File

// RestartPolicy says after which exits a server is restarted. A panic is a failure under any policy.
type RestartPolicy string

// The policies. The empty one is Never.
const (
	Never     RestartPolicy = "no" // an exit with a status other than 0 is a failure
	OnFailure RestartPolicy = "on-failure"
	Always    RestartPolicy = "always"
)

// defaultRestartDelay is Docker's first delay.
const defaultRestartDelay = 100 * time.Millisecond

// Node describes one node. The first has the address 10.0.0.1, and so on.
type Node struct {
	Name string // the host name
	Command
	Versions     map[string]Command // for sim.Upgrade
	Files        []File
	Client       bool // the run ends when all clients have exited with status 0
	Restart      RestartPolicy
	RestartDelay time.Duration // 0 means 100 ms
	Roles        []RolePattern

	Once    bool         // it must exit with status 0, like a client, but does not end the run
	Steps   []Command    // see kernel.Program
	After   []Dependency // what it waits for before its first start
	Ready   Readiness
	Needed  Condition // what it must reach for the cluster to be ready
	BuiltIn bool      // it runs the client of package workload
}

// Config describes a run.
type Config struct {
	Nodes      []Node
	FileSystem string        // "ext4", "ordered" (the default), "writeback" or "posix"
	SpinLimit  time.Duration // the CPU time that a node may use in one event; 0 means 10 s
	KeepLogs   bool
	Start      Start
	Assertions Assertions
	Peers      search.Peers

	VariedScheduler bool             // the seed picks a strategy; see package swarm
	Choices         []search.Choices // the scheduling choices that stand; nil means all
	ListChoices     bool
	SchedulerOf04   bool // turns kernel.Config.NeutralLogs off
	AsKernel2       bool // see kernel.Config.AsVersion2
}

var fileSystems = map[string]simfs.Model{
	"ext4": simfs.Ext4, "": simfs.Ordered, "ordered": simfs.Ordered, "writeback": simfs.Writeback, "posix": simfs.POSIX,
}

// ForKernel returns the command as the kernel starts it. The machine's own environment does not reach the program.
func (c Command) ForKernel() *kernel.Command {
	real := launch.Command{Argv: launch.Argv(c.Binary), Env: []string{kernel.ChildVariable + "=1", "TZ=UTC"}}
	for _, variable := range c.Env {
		if strings.HasPrefix(variable, "GODEBUG=") { // the runtime reads it before the node exists
			real.Env = append(real.Env, variable)
		}
	}
	if c.SDK {
		others := slices.DeleteFunc(slices.Clone(c.Env), func(v string) bool { return strings.HasPrefix(v, sdkOutput) })
		c.Env = append(others, sdkOutput+"/dev/stderr")
	}
	return &kernel.Command{Real: real, Args: c.Args, Env: c.Env}
}

func (n *Node) program() kernel.Program {
	p := kernel.Program{Name: n.Name, Once: n.Client || n.Once, Files: n.Files, Command: n.ForKernel(), Versions: map[string]*kernel.Command{}}
	for name, version := range n.Versions {
		p.Versions[name] = version.ForKernel()
	}
	for _, step := range n.Steps {
		p.Steps = append(p.Steps, step.ForKernel())
	}
	if n.Restart == OnFailure || n.Restart == Always {
		p.Restart = cmp.Or(n.RestartDelay, defaultRestartDelay)
		p.RestartsAlways = n.Restart == Always
	}
	return p
}
