package programs

import (
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/invopop/jsonschema"

	"lightcone/experiments/scenario"
	"lightcone/internal/host/build"
	hosted "lightcone/internal/host/program"
	"lightcone/internal/host/workload"
	"lightcone/internal/input/document"
	"lightcone/protocols/declare"
	"lightcone/sim/check"
)

// Name is the scenario key of the section, and also the name of its protocol.
const Name = "programs"

// initial is the version that a node starts with.
const initial = "initial"

// The names of the checks, besides those of the history.
const (
	checkPrograms = hosted.Check      // no program panics, exits with an error or reports a violation
	checkFinish   = "clients-finish"  // every client exits within the scenario's duration
	checkReady    = "cluster-ready"   // every node becomes ready
	checkServers  = "servers-stay-up" // no server quits or keeps exiting
	checkRecovery = "servers-recover" // the final requests of a workload succeed

	checkConvergence = "convergence" // the final reads of a workload agree, and lack no acknowledged write
)

// section is a scenario's decoded programs section. It also serves as the parameter struct of the protocol, which has none.
type section struct {
	root     *document.Value
	programs []*entry // in the order written
	nodes    []*node  // by node ID: servers, then clients and jobs
	options  options

	ordered     bool // some key says when a node may start, or when it is ready
	start       hosted.Start
	assertions  hosted.Assertions
	workloadEnd time.Duration // when the final reads begin; 0 without a workload
}

// entry is a program with its place in the scenario.
type entry struct {
	program
	name    string
	path    string // in the document
	nodes   []*node
	builtIn *workload.Config // not nil if it runs the built-in client
}

func (p *entry) isServer() bool { return !p.Client && !p.Once }

// node is one node of a program, with all placeholders replaced.
type node struct {
	name     string
	id       int
	index    int // among the nodes of its program
	program  *entry
	commands map[string]command // by version
	files    []hosted.File
	roles    []hosted.RolePattern

	steps  []command
	after  []hosted.Dependency
	ready  hosted.Readiness
	probe  workload.Probe // without a URL unless its readiness has http
	needed hosted.Condition

	dependents []*node // the nodes that have this one in after
	asksReady  bool    // its depends-on names the condition ready, which a list only implies
}

// allNodeKeys returns the start keys of a program, and those of each of its nodes that differs.
func (p *entry) allNodeKeys() []nodeKeys {
	all := []nodeKeys{{DependsOn: p.DependsOn, Ready: p.Ready, Init: p.Init}, p.First}
	return slices.AppendSeq(all, maps.Values(p.PerNode))
}

// endsRun reports whether the run waits for the node to exit: it is a client, or a job that follows one.
func (n *node) endsRun() bool {
	p := n.program
	return p.Client || p.Once && p.builtIn == nil && n.needed == hosted.Waiting
}

// layer is a set of keys that apply to a node, with their path in the document.
type layer struct {
	nodeKeys
	path string
}

// layers returns the keys that apply to a node. A later layer overrides the earlier ones.
func (n *node) layers() []layer {
	p := n.program
	all := []layer{{nodeKeys{Args: p.Args, Env: p.Env, DependsOn: p.DependsOn, Ready: p.Ready, Init: p.Init}, p.path}}
	if n.index == 0 {
		all = append(all, layer{p.First, p.path + ".first"})
	}
	return append(all, layer{p.PerNode[n.name], document.Member(p.path+".per-node", n.name)})
}

// command is a version of a program as one node starts it.
type command struct {
	source build.Source
	args   []string
	env    []string
}

var _ scenario.Hosted = (*section)(nil)

// Protocol returns the entry that a catalog needs in order to read scenarios with a programs section.
func Protocol() declare.Protocol {
	build := func(section, int) (declare.Instance, error) { return declare.Instance{}, nil }
	return declare.Of(section{}, build, declare.Protocol{
		Name:     Name,
		About:    "Ordinary Go programs, each in its own process on a simulated Linux, as described in a scenario's programs section",
		MaxNodes: maxNodes,
		Starter: declare.Starter{
			Set:   []string{"programs={server: {package: ./server, nodes: [a, b, c]}}"},
			Needs: "a Go program of yours",
		},
	})
}

// Describe implements scenario.System.
func (*section) Describe(root *jsonschema.Schema) {
	r := document.Reflector()
	r.ExpandedStruct = false
	r.Namer = func(t reflect.Type) string {
		if t.PkgPath() != reflect.TypeFor[program]().PkgPath() {
			return ""
		}
		return Name + "-" + t.Name()
	}
	one := r.Reflect(&program{})
	maps.Copy(root.Definitions, one.Definitions)
	node := root.Definitions["NodeRef"]
	node.AnyOf[1].Pattern = ""
	node.Description += "; with programs, also a host name, or a program for all its nodes"
	root.Properties.Set(Name, &jsonschema.Schema{
		Type:                 "object",
		AdditionalProperties: &jsonschema.Schema{Ref: one.Ref},
		Description:          "named Go programs that run as nodes, each in its own process; use this instead of 'protocol', 'nodes' and 'clients'",
		Examples: []any{map[string]any{
			"db":   map[string]any{"package": "./cmd/db", "nodes": []any{"a", "b", "c"}},
			"load": map[string]any{"package": "./cmd/load", "client": true},
		}},
	})
	_ = root.Properties.MoveBefore(Name, "regions") // both keys exist
	r.ExpandedStruct = true
	own := r.Reflect(&options{})
	maps.Copy(root.Definitions, own.Definitions)
	for key := own.Properties.Oldest(); key != nil; key = key.Next() {
		root.Properties.Set(key.Key, key.Value)
		_ = root.Properties.MoveBefore(key.Key, "regions")
	}
	document.InsteadOfRequired(root, Name)
}

// Decode implements scenario.System.
func (x *section) Decode(root *document.Value) document.Problems {
	x.root = root
	v := root.Get(Name)
	if v == nil {
		return nil
	}
	var d document.Decoder
	d.Into(root, &x.options, "$")
	for _, k := range v.Keys {
		p := &entry{name: k.Name, path: document.Member("$."+Name, k.Name)}
		d.Into(k.Value, &p.program, p.path)
		x.programs = append(x.programs, p)
	}
	return d.Problems
}

// RegionAt implements scenario.System.
func (x *section) RegionAt(i int) (*document.Value, string) {
	path := document.Element("$.regions", i)
	return x.root.Follow(path), path
}

// Lanes implements scenario.System. The result is never nil.
func (x *section) Lanes() []string { return namesOf(x.nodes) }

func namesOf(nodes []*node) []string {
	names := make([]string, len(nodes))
	for i, n := range nodes {
		names[i] = n.name
	}
	return names
}

// Roles implements scenario.Hosted. A swarm hunt aims at the first role, so the leader comes first.
func (x *section) Roles() []string {
	var names []string
	for _, p := range x.programs {
		for _, r := range p.Roles {
			switch {
			case slices.Contains(names, r.name):
			case r.name == "leader" || r.name == "primary":
				names = slices.Insert(names, 0, r.name)
			default:
				names = append(names, r.name)
			}
		}
	}
	return names
}

// Checks implements scenario.System.
func (*section) Checks() []string {
	names := []string{checkPrograms, checkFinish, checkReady, checkServers, checkRecovery}
	for _, c := range check.All() {
		if c.Name != "effects-once" { // it inspects the replicas
			names = append(names, c.Name)
		}
	}
	return names
}

// Unrepeatable implements scenario.External. Every run repeats.
func (*section) Unrepeatable() string { return "" }

// program returns the program with a name, or nil.
func (x *section) program(name string) *entry {
	if i := slices.IndexFunc(x.programs, func(p *entry) bool { return p.name == name }); i >= 0 {
		return x.programs[i]
	}
	return nil
}

// node returns the node with a name, or nil.
func (x *section) node(name string) *node {
	if i := slices.IndexFunc(x.nodes, func(n *node) bool { return n.name == name }); i >= 0 {
		return x.nodes[i]
	}
	return nil
}

func (x *section) programNames() []string {
	var names []string
	for _, p := range x.programs {
		names = append(names, p.name)
	}
	return names
}
