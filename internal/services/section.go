package services

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/invopop/jsonschema"

	"lightcone/internal/input/document"
	model "lightcone/internal/services/model"
)

// key is the scenario key of the services section, and also the name of its protocol.
const key = "services"

// section is a scenario's decoded services section. It also serves as the parameter struct of the services protocol.
type section struct {
	Refusal span      `yaml:"refusal" jsonschema_description:"time until a caller learns that an instance has crashed; by default twice the mean of network.latency, or 1ms if that is 0s or network.matrix is set"`
	Bug     model.Bug `yaml:"bug" jsonschema:"enum=lost-request,enum=idle-worker,enum=ack-before-disk,enum=volatile-tokens" jsonschema_description:"a bug to plant in the simulated services, for a check to catch"`

	keys     []*document.Key // the services' YAML keys, with their positions in the file
	services []service
	system   model.System // without the users' workloads
	places   []model.Place
	users    int
	sound    *model.Model // the model of system; nil if system has errors
}

// Describe implements scenario.System.
func (*section) Describe(root *jsonschema.Schema) {
	r := document.Reflector()
	r.ExpandedStruct, r.Namer = false, definition
	one := r.Reflect(&service{})
	maps.Copy(root.Definitions, one.Definitions)
	for name, short := range map[string]string{"queue": "integer", "call": "string", "step": "string"} {
		d := root.Definitions["services-"+name]
		d.Type, d.AnyOf = "", []*jsonschema.Schema{{Type: short}, {Type: "object"}}
		if short == "string" {
			d.Description = "a call; the name of a service alone is short for {to: name}"
		}
	}
	node := root.Definitions["NodeRef"]
	node.AnyOf[1].Pattern = ""
	node.Description += "; with services, also a service (db), an instance (db/1), a zone, or clients"
	root.Properties.Set(key, &jsonschema.Schema{
		Type: "object", AdditionalProperties: &jsonschema.Schema{Ref: one.Ref},
		Description: "named services that call each other; use this instead of 'protocol' and 'nodes'. Clients call the first service. A request waits for a worker, is processed, makes its calls, and gets a response",
		Examples:    []any{map[string]any{"api": map[string]any{"workers": 8, "time": "5ms", "calls": []any{"db"}}, "db": map[string]any{"time": "exponential(mean=4ms)"}}},
	})
	_ = root.Properties.MoveAfter(key, "nodes") // both keys exist
	insteadOfProtocol(root)
}

// definition gives this package's types schema names that cannot collide with others.
func definition(t reflect.Type) string {
	if t.PkgPath() != reflect.TypeFor[service]().PkgPath() {
		return ""
	}
	return "services-" + strings.ToLower(strings.TrimPrefix(t.Name(), "short"))
}

// insteadOfProtocol changes the schema so that protocol, clients.count and clients.timeout are required only in
// scenarios without a services section.
func insteadOfProtocol(root *jsonschema.Schema) {
	with, without := jsonschema.NewProperties(), jsonschema.NewProperties()
	with.Set("params", &jsonschema.Schema{Ref: "#/$defs/params-of-" + key})
	without.Set("protocol", &jsonschema.Schema{Description: root.Properties.Value("protocol").Description})
	clients, required := root.Definitions["Clients"], jsonschema.NewProperties()
	for _, name := range clients.Required {
		p := clients.Properties.Value(name)
		required.Set(name, &jsonschema.Schema{Description: p.Description})
		p.Description += "; with services, the default is " + map[string]string{"count": "one client", "timeout": "no timeout"}[name]
	}
	without.Set("clients", &jsonschema.Schema{Required: clients.Required, Properties: required})
	clients.Required = nil
	root.If, root.Then = &jsonschema.Schema{Required: []string{key}}, &jsonschema.Schema{Properties: with}
	root.Else, root.Required = &jsonschema.Schema{Required: root.Required, Properties: without}, nil
}

// Decode implements scenario.System.
func (x *section) Decode(root *document.Value) document.Problems {
	if v := root.Get(key); v != nil {
		x.keys = v.Keys
	}
	var d document.Decoder
	x.services = make([]service, len(x.keys))
	for i, k := range x.keys {
		d.Into(k.Value, &x.services[i], document.Member("$."+key, k.Name))
		x.system.Services = append(x.system.Services, x.services[i].model(k.Name))
	}
	return d.Problems
}

// at returns the value at a path within a service, or the nearest enclosing value, and the full path.
func (x *section) at(service int, path string) (*document.Value, string) {
	k := x.keys[service]
	return k.Value.Follow(path), document.Member("$."+key, k.Name) + "." + path
}

func (x *section) names() (names []string) {
	for _, k := range x.keys {
		names = append(names, document.Shorten(k.Name, model.MaxName))
	}
	return names
}

// zone returns a node's zone, or "" if its service has none. A controller is in the zone of the first instance.
func (x *section) zone(p model.Place) string {
	zones := x.services[p.Service].Zones
	if len(zones) == 0 {
		return ""
	}
	return zones[max(p.Instance, 0)%len(zones)]
}

// RegionAt implements scenario.System.
func (x *section) RegionAt(node int) (*document.Value, string) {
	p := x.places[node]
	return x.at(p.Service, fmt.Sprintf("zones[%d]", slices.Index(x.services[p.Service].Zones, x.zone(p))))
}

// Checks implements scenario.System. If the system is invalid, it returns all possible checks.
func (x *section) Checks() []string {
	if x.sound == nil {
		return []string{model.LittlesLaw, model.WorkConserved, model.NoMessageLost, model.OnceOnly}
	}
	return slices.Clone(x.sound.Checks())
}
