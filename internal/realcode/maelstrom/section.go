package maelstrom

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/invopop/jsonschema"

	"lightcone/experiments/scenario"
	"lightcone/internal/files/repopath"
	"lightcone/internal/input/document"
	"lightcone/internal/realcode/maelstrom/internal/cluster"
	"lightcone/internal/realcode/maelstrom/internal/lockstep"
	"lightcone/protocols/declare"
	"lightcone/sim/check/txn"
)

// Name is the scenario key of the section, and also the name of its protocol.
const Name = "maelstrom"

// The limits of a test.
const (
	maxNodes      = 200
	maxClients    = 10_000
	maxOperations = 2_000_000
)

// settings are the keys of the section.
type settings struct {
	Bin          string                `yaml:"bin" jsonschema:"required,minLength=1" jsonschema_description:"the node: an executable, a Python or JavaScript file, or a Go file or folder; relative to the scenario or, with a leading //, to the root of the repository"`
	Args         []string              `yaml:"args" jsonschema_description:"command-line arguments for the node"`
	Runtime      string                `yaml:"runtime" jsonschema_description:"how to run the node; default: auto, which chooses from the file"`
	Workload     string                `yaml:"workload" jsonschema:"required" jsonschema_description:"what the clients do, and what is checked"`
	Rate         float64               `yaml:"rate" jsonschema:"minimum=0,maximum=100000" jsonschema_description:"operations per second, over all clients; default: 5"`
	Concurrency  concurrency           `yaml:"concurrency" jsonschema_description:"number of clients, or a multiple of the nodes such as 2n; default: 1n"`
	Topology     string                `yaml:"topology" jsonschema_description:"broadcast: the neighbors that are suggested to each node; default: grid"`
	Availability *document.Probability `yaml:"availability" jsonschema_description:"share of the operations that must succeed; default: no requirement"`
	Models       []string              `yaml:"consistency-models" jsonschema_description:"transactions: the consistency models to check; default: strict-serializable"`
	Keys         int                   `yaml:"key-count" jsonschema:"minimum=1,maximum=10000" jsonschema_description:"transactions and kafka: number of keys in use at once; default: 10"`
	Steps        int                   `yaml:"max-txn-length" jsonschema:"minimum=1,maximum=1000" jsonschema_description:"transactions: most reads and writes in one transaction; default: 4"`
	Writes       int                   `yaml:"max-writes-per-key" jsonschema:"minimum=1" jsonschema_description:"transactions and kafka: number of writes after which a key is replaced; default: 16"`
	Patience     document.Duration     `yaml:"step-timeout" jsonschema_description:"real time after which a node that has not become idle counts as stuck; default: 10s"`

	Kernel int `yaml:"kernel" jsonschema:"enum=2,enum=3" jsonschema_extras:"deprecated=true" jsonschema_description:"the rules of lockstep in a run that an earlier version has saved"`
}

// defaultNodes is the size of a cluster, as in Maelstrom.
const defaultNodes = 5

// defaults returns the settings of a section that gives none. They are Maelstrom's.
func defaults() settings {
	return settings{Runtime: string(lockstep.Auto), Rate: 5, Concurrency: concurrency{1, true}, Topology: "grid", Keys: 10, Steps: 4, Writes: 16}
}

// concurrency is a number of clients, or a number for each node.
type concurrency struct {
	count   int
	perNode bool
}

// JSONSchema implements jsonschema's interface for custom types.
func (concurrency) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{{Type: "integer"}, {Type: "string"}}}
}

// Set decodes a value of a document.
func (c *concurrency) Set(v *document.Value) *document.Complaint {
	digits, perNode := strings.CutSuffix(v.Raw, "n")
	n, err := strconv.Atoi(cmp.Or(digits, "1"))
	if err != nil || n < 1 || n > maxClients {
		return document.Wrong("", fmt.Sprintf("a number of clients from 1 to %d, or a multiple of the nodes such as 2n", maxClients))
	}
	*c = concurrency{n, perNode}
	return nil
}

func (c concurrency) String() string {
	if c.perNode {
		return fmt.Sprint(c.count, "n")
	}
	return fmt.Sprint(c.count)
}

func (c concurrency) of(nodes int) int {
	if c.perNode {
		return c.count * nodes
	}
	return c.count
}

// section is a scenario's decoded maelstrom section. It also serves as the parameter struct of the protocol, which has none.
type section struct {
	settings settings
	nodes    int
	models   []txn.Model
}

var _ scenario.External = (*section)(nil)

// Protocol returns the entry that a catalog needs in order to read scenarios with a maelstrom section.
func Protocol() declare.Protocol {
	return declare.Of(section{}, func(section, int) (declare.Instance, error) { return declare.Instance{}, nil }, declare.Protocol{
		Name:     Name,
		About:    "Your own program in any language, which speaks Maelstrom's protocol, as described in a scenario's maelstrom section",
		MaxNodes: maxNodes,
		Starter: declare.Starter{
			Set:   []string{"nodes=1", "maelstrom={workload: echo, bin: ./node.py}"},
			Needs: "a program of yours that speaks Maelstrom's protocol",
		},
	})
}

// Describe implements scenario.System.
func (*section) Describe(root *jsonschema.Schema) {
	r := document.Reflector()
	r.Namer = func(t reflect.Type) string {
		return map[string]string{"concurrency": "maelstrom-concurrency"}[t.Name()]
	}
	s := r.Reflect(&settings{})
	maps.Copy(root.Definitions, s.Definitions)
	s.Definitions, s.Version, s.ID = nil, "", ""
	s.Description = "a program that speaks Maelstrom's protocol, and the workload to test it with; use this instead of 'protocol' and 'clients'. After 'duration', the faults end and the clients make their final reads"
	s.Examples = []any{map[string]any{"bin": "./node.py", "workload": "broadcast", "rate": 10}}
	s.Properties.Value("workload").Enum = enum(cluster.WorkloadNames())
	s.Properties.Value("topology").Enum = enum(cluster.Topologies)
	s.Properties.Value("runtime").Enum = enum(lockstep.Runtimes)
	root.Properties.Set(Name, s)
	_ = root.Properties.MoveBefore(Name, "regions") // both keys exist
	document.InsteadOfRequired(root, Name)
}

func texts[T ~string](list []T) (names []string) {
	for _, name := range list {
		names = append(names, string(name))
	}
	return names
}

func enum[T ~string](list []T) (values []any) {
	for _, name := range list {
		values = append(values, string(name))
	}
	return values
}

// Decode implements scenario.System.
func (x *section) Decode(root *document.Value) document.Problems {
	x.settings = defaults()
	var d document.Decoder
	if v := root.Get(Name); v != nil {
		d.Into(v, &x.settings, "$."+Name)
	}
	return d.Problems
}

// Compose implements scenario.System.
func (x *section) Compose(s *scenario.Scenario, problems document.Problems) document.Problems {
	bad := func(path, got, want string) {
		if v := s.Document().Follow("$." + path); !slices.ContainsFunc(problems, func(p document.Problem) bool { return p.Path == "$."+path }) {
			problems = append(problems, v.Problem("$."+path, cmp.Or(got, v.String()), want))
		}
	}
	for _, refused := range [][2]string{
		{"clients", "no such key: set rate and concurrency in the maelstrom section"},
		{"regions", "no such key: set network.latency"},
		{"network.matrix", "no such key: set network.latency"},
		{"network.timing", "no such key: set network.latency"},
		{"network.corrupt", "no such key: Maelstrom's network does not corrupt messages"},
		{"until", "a duration"},
		{"warm-up", "no such key: Maelstrom's metrics cover the whole test"},
		{"clocks.sync", "no such key: set clocks.offset and clocks.drift"},
		{"disk", "no such key: nodes use real files"},
		{"availability", "maelstrom.availability"},
	} {
		if s.Document().Given(refused[0]) != nil {
			bad(refused[0], refused[0]+" together with maelstrom", refused[1])
		}
	}
	if s.Document().Get(Name) == nil {
		bad("protocol", "", "a maelstrom section instead of this key")
	}
	if s.Nodes = cmp.Or(s.Nodes, defaultNodes); s.Nodes > maxNodes {
		bad("nodes", "", fmt.Sprintf("at most %d, since each node is a process", maxNodes))
	}
	x.nodes, s.Clients = min(max(s.Nodes, 0), maxNodes), &scenario.Clients{Count: cluster.Hosts}
	if s.Duration <= 0 {
		bad("duration", "no duration", "how long the clients work, such as 20s")
	} else if x.settings.Rate*time.Duration(s.Duration).Seconds() > maxOperations {
		bad(Name+".rate", "", fmt.Sprintf("a lower rate or duration: a test has at most %d operations", maxOperations))
	}
	if x.settings.Concurrency.of(x.nodes) > maxClients {
		bad(Name+".concurrency", "", fmt.Sprintf("at most %d clients", maxClients))
	}
	for i, name := range x.settings.Models {
		model, err := txn.ParseModel(name)
		if err != nil {
			bad(document.Element(Name+".consistency-models", i), "", document.OneOf(name, texts(txn.Models())))
		}
		x.models = append(x.models, model)
	}
	for i := range s.Faults {
		if got, want := refuseFault(&s.Faults[i], x.nodes); got != "" && !s.Saved() {
			bad(document.Element("faults", i)+".kind", got, want)
		}
		spareHosts(&s.Faults[i], x.nodes)
	}
	if x.settings.Bin != "" {
		path, err := s.Locate(Name+".bin", x.settings.Bin, lockstep.Find)
		if err != nil {
			want := "the path of the node's program"
			if repopath.Is(x.settings.Bin) {
				want += "; run this command inside the repository that has it"
			}
			bad(Name+".bin", fmt.Sprintf("%q, which was not found", x.settings.Bin), want)
		}
		x.settings.Bin = path
	}
	return problems
}

// RegionAt implements scenario.System. A test has no regions.
func (*section) RegionAt(int) (*document.Value, string) { return nil, "" }

// Lanes implements scenario.System.
func (x *section) Lanes() []string { return append(make([]string, x.nodes), "clients", "services") }

// The names of the checks, besides the workload's own and cluster.Protocol.
const (
	checkSuccess      = "operations-succeed"
	checkAvailability = "availability"
)

// Checks implements scenario.System.
func (x *section) Checks() []string {
	names := []string{cluster.Protocol, checkSuccess, checkAvailability}
	if x.settings.Workload != "" {
		names = append(names, x.settings.Workload)
	}
	return names
}
