package programs

import (
	"fmt"
	"time"

	"github.com/invopop/jsonschema"

	hosted "lightcone/internal/host/program"
	"lightcone/internal/input/document"
)

// program holds the keys of one program.
type program struct {
	Package      string             `yaml:"package" jsonschema:"minLength=1" jsonschema_description:"required without a workload; the main package: a folder such as ./cmd/db, //cmd/db from the root of the repository, an import path, or MODULE/PATH@VERSION"`
	Dir          string             `yaml:"dir" jsonschema:"minLength=1" jsonschema_description:"the folder from which packages and files are found; default: the scenario's folder"`
	Tags         string             `yaml:"tags" jsonschema_description:"build tags, separated by commas"`
	LDFlags      string             `yaml:"ldflags" jsonschema_description:"linker flags, as for go build -ldflags"`
	Nodes        hosts              `yaml:"nodes" jsonschema_description:"host names of the nodes that run the program, or their number, for the names PROGRAM-0, PROGRAM-1 and so on; default: one node with the program's name"`
	Args         []text             `yaml:"args" jsonschema_description:"command-line arguments; {node}, {index}, {ip} and {join PROGRAM SEPARATOR TEXT} are replaced here, and in env and files"`
	Env          map[string]text    `yaml:"env" jsonschema_description:"environment variables"`
	Files        map[string]file    `yaml:"files" jsonschema_description:"files that each node starts with, by path; a relative path is below /data"`
	Client       bool               `yaml:"client" jsonschema_description:"the run ends when all clients have exited; random faults spare clients"`
	Timeout      document.Duration  `yaml:"request-timeout" jsonschema_description:"how long the program waits for the response to an operation, for the availability metrics; default: 1s"`
	Restart      restart            `yaml:"restart" jsonschema_description:"whether a server that exits is restarted: no, on-failure or always; default: no, and a nonzero exit is a violation"`
	RestartDelay document.Duration  `yaml:"restart-delay" jsonschema_description:"time from an exit to the restart; default: 100ms"`
	Roles        roles              `yaml:"roles" jsonschema_description:"roles that faults can target, each with a regular expression for the log line that announces it; or a list of the roles that the program reports as JSON lines"`
	Versions     map[string]version `yaml:"versions" jsonschema_description:"other versions of the program by name, for the fault upgrade"`

	DependsOn dependencies        `yaml:"depends-on" jsonschema_description:"programs or nodes to wait for, each with started, ready or completed; a list means ready; first and previous name a node of the same program; default: a client waits for all other programs"`
	Ready     *readiness          `yaml:"ready" jsonschema_description:"when a node is ready; default: as soon as it has started"`
	Init      []step              `yaml:"init" jsonschema_description:"steps that run once on each node's files, before its program"`
	Once      bool                `yaml:"once" jsonschema_description:"the program is a job that must exit with status 0 before the cluster is ready; implied if another waits until it has completed"`
	First     nodeKeys            `yaml:"first" jsonschema_description:"the keys in which the first node differs"`
	PerNode   map[string]nodeKeys `yaml:"per-node" jsonschema_description:"the keys in which other nodes differ, by host name"`
	Workload  *requests           `yaml:"workload" jsonschema_description:"instead of a package, run the built-in key-value client, by default on 3 nodes"`
}

// version holds the keys in which a version differs from its program.
type version struct {
	Package string          `yaml:"package" jsonschema:"minLength=1" jsonschema_description:"replaces the program's package"`
	Tags    *string         `yaml:"tags" jsonschema_description:"replaces the program's build tags"`
	LDFlags *string         `yaml:"ldflags" jsonschema_description:"replaces the program's linker flags"`
	Args    []text          `yaml:"args" jsonschema_description:"replaces the program's arguments"`
	Env     map[string]text `yaml:"env" jsonschema_description:"adds to the program's environment variables"`
}

// file is the contents of a file, or the name of a real file that has them.
type file struct {
	contents text
	from     string
}

// JSONSchema implements jsonschema's interface for custom types.
func (file) JSONSchema() *jsonschema.Schema {
	s := anyOf("string", "number", "boolean", "object")
	s.Description = "the contents, or {from: PATH} for a copy of a file next to the scenario"
	return s
}

// Set decodes a value of a document.
func (f *file) Set(v *document.Value) *document.Complaint {
	if v.Shape != document.Mapping {
		return f.contents.Set(v)
	}
	from := v.Get("from")
	if from == nil || from.Shape != document.Text || from.Raw == "" || len(v.Keys) > 1 {
		return document.Wrong("", "the file's contents as text, or {from: PATH} for a copy of a file next to the scenario")
	}
	f.from = from.Raw
	return nil
}

// maxNodes limits the nodes of a scenario, since each is a process.
const maxNodes = 200

// hosts is a list of host names, or a number of nodes.
type hosts struct {
	names []string
	count int
}

// JSONSchema implements jsonschema's interface for custom types.
func (hosts) JSONSchema() *jsonschema.Schema { return anyOf("array", "integer") }

// Set decodes a value of a document. The composer checks the names.
func (h *hosts) Set(v *document.Value) *document.Complaint {
	for _, item := range v.Items {
		h.names = append(h.names, item.Verbatim())
	}
	if len(h.names) > 0 {
		return nil
	}
	v.Numeric(true)
	n, ok := v.Whole()
	if !ok || n < 1 || n > maxNodes {
		return document.Wrong("", fmt.Sprintf("host names, such as [a, b, c], or a number of nodes from 1 to %d", maxNodes))
	}
	h.count = int(n)
	return nil
}

// restart is a restart policy.
type restart hosted.RestartPolicy

// JSONSchema implements jsonschema's interface for custom types.
func (restart) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{
		{Type: "string", Enum: []any{"no", "on-failure", "always"}},
		{Type: "boolean"},
	}}
}

// Set decodes a value of a document.
func (r *restart) Set(v *document.Value) *document.Complaint {
	switch v.Raw {
	case "no", "false": // a tool that follows YAML 1.1 rewrites no as false
		*r = ""
	case "on-failure", "always":
		*r = restart(v.Raw)
	default:
		return document.Wrong("", "no, on-failure or always")
	}
	return nil
}

// role is a role and the log line that announces it.
type role struct {
	name    string
	pattern string // "" if the program reports the role itself
	path    string // in the document
}

// roles lists roles in the order in which they were written.
type roles []role

// JSONSchema implements jsonschema's interface for custom types.
func (roles) JSONSchema() *jsonschema.Schema { return anyOf("object", "array") }

// Fill decodes a value of a document.
func (r *roles) Fill(d *document.Decoder, v *document.Value, path string) {
	if v.Shape != document.Mapping && v.Shape != document.Sequence {
		d.Bad(v, path, "", "roles with their patterns, such as {leader: became leader}, or a list such as [leader]")
	}
	for i, item := range v.Items {
		*r = append(*r, role{name: item.Raw, path: document.Element(path, i)})
	}
	for _, k := range v.Keys {
		at := document.Member(path, k.Name)
		if k.Value.Shape != document.Text || k.Value.Raw == "" {
			d.Bad(k.Value, at, "", "a regular expression for the log line that announces the role")
			*r = append(*r, role{name: k.Name, path: at})
			continue
		}
		*r = append(*r, role{name: k.Name, pattern: k.Value.Raw, path: at})
	}
}

// defaultTimeout is how long a client is assumed to wait for a response.
const defaultTimeout = document.Duration(time.Second)
