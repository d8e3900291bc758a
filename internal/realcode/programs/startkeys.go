package programs

import (
	"github.com/invopop/jsonschema"

	hosted "lightcone/internal/host/program"
	"lightcone/internal/input/document"
)

// options holds the top-level keys that only a scenario of programs has.
type options struct {
	Start      start      `yaml:"start" jsonschema_description:"with programs: how the cluster starts"`
	Assertions assertions `yaml:"assertions" jsonschema_description:"with programs: which of their own checks count"`
	Scheduler  string     `yaml:"scheduler" jsonschema:"enum=default,enum=varied,enum=v0.4" jsonschema_description:"with programs: the order of goroutines; varied: each seed has another strategy, and may delay goroutines by up to 10ms; a swarm hunt tries both unless this key is set; v0.4: the default of that version, in which a new log line can change the run"`
	Kernel     int        `yaml:"kernel" jsonschema:"enum=2" jsonschema_extras:"deprecated=true" jsonschema_description:"with programs: the simulated kernel of a run that an earlier version has saved"`
}

type start struct {
	Spread  *document.Duration `yaml:"spread" jsonschema_description:"each node starts at a random time up to this long after it may; default: 10ms with a start order or a workload, and otherwise 10us"`
	Timeout document.Duration  `yaml:"timeout" jsonschema_description:"time by which the cluster must be ready; default: 1m, or the end of the workload or of the run if that is sooner"`
	Faults  bool               `yaml:"faults" jsonschema_description:"inject faults before the cluster is ready too"`
}

type assertions struct {
	SDK    *bool    `yaml:"sdk" jsonschema_description:"turn on the assertions of the Antithesis SDK; default: true"`
	Ignore []string `yaml:"ignore" jsonschema_description:"messages of the assertions that do not count"`
	Logs   []string `yaml:"logs" jsonschema_description:"regular expressions for the log lines that are failures"`
}

// nodeKeys holds the keys in which a node differs from its program.
type nodeKeys struct {
	Args      []text          `yaml:"args" jsonschema_description:"replaces the program's arguments"`
	Env       map[string]text `yaml:"env" jsonschema_description:"adds to the program's environment variables"`
	DependsOn dependencies    `yaml:"depends-on" jsonschema_description:"replaces the program's dependencies"`
	Ready     *readiness      `yaml:"ready" jsonschema_description:"replaces the program's readiness"`
	Init      []step          `yaml:"init" jsonschema_description:"replaces the program's init steps"`
}

// step is a command that prepares a node's files.
type step struct {
	Package string `yaml:"package" jsonschema:"minLength=1" jsonschema_description:"default: the program's package"`
	Args    []text `yaml:"args" jsonschema_description:"the step's arguments"`
}

type readiness struct {
	Port   int    `yaml:"port" jsonschema:"minimum=1,maximum=65535" jsonschema_description:"the node listens on this TCP port"`
	HTTP   string `yaml:"http" jsonschema_description:"a GET of this path on that port succeeds, such as /health"`
	HTTPS  string `yaml:"https" jsonschema_description:"like 'http', over TLS with any certificate"`
	Status int    `yaml:"status" jsonschema:"minimum=200,maximum=599" jsonschema_description:"the status that 'http' must return; default: 200 to 399"`
	Log    string `yaml:"log" jsonschema:"minLength=1" jsonschema_description:"a line of the node's log matches this regular expression"`
	Role   string `yaml:"role" jsonschema:"minLength=1" jsonschema_description:"a node of the program takes this role"`
	Report bool   `yaml:"report" jsonschema_description:"a JSON line reports the node as ready"`
}

// probed returns the key of the request that must succeed, which is also its scheme, and its path. The path is "" if there
// is no such request.
func (r *readiness) probed() (scheme, path string) {
	switch {
	case r == nil:
		return "", ""
	case r.HTTPS != "":
		return "https", r.HTTPS
	}
	return "http", r.HTTP
}

// dependency is something that a node waits for.
type dependency struct {
	target    string // a program, a node, firstNode or previousNode
	condition hosted.Condition
	implied   bool   // the scenario does not name the condition
	path      string // in the document
}

// The targets that stand for a node of the same program, unless a program or a node has that name.
const (
	firstNode    = "first"
	previousNode = "previous"
)

// dependencies is nil only if the key is missing.
type dependencies []dependency

// JSONSchema implements jsonschema's interface for custom types.
func (dependencies) JSONSchema() *jsonschema.Schema { return anyOf("object", "array") }

var conditions = map[string]hosted.Condition{"started": hosted.Started, "ready": hosted.Ready, "completed": hosted.Completed}

// Fill decodes a value of a document.
func (list *dependencies) Fill(d *document.Decoder, v *document.Value, path string) {
	if v.Shape != document.Mapping && v.Shape != document.Sequence {
		d.Bad(v, path, "", "programs or nodes with their conditions, such as {db: ready}, or a list such as [db]")
	}
	*list = dependencies{}
	for i, item := range v.Items {
		*list = append(*list, dependency{target: item.Raw, condition: hosted.Ready, implied: true, path: document.Element(path, i)})
	}
	for _, k := range v.Keys {
		at := document.Member(path, k.Name)
		condition, known := conditions[k.Value.Raw]
		if !known {
			d.Bad(k.Value, at, "", "started, ready or completed")
			continue
		}
		*list = append(*list, dependency{target: k.Name, condition: condition, path: at})
	}
}
