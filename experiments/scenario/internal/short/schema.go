package short

import (
	"github.com/invopop/jsonschema"

	"lightcone/internal/input/document"
)

// Allow makes the schema of a scenario accept the short forms, for editors. The scenario's own validation sees only their
// expansions.
func Allow(root *jsonschema.Schema) {
	orElse(root, "network",
		&jsonschema.Schema{Type: "string", Description: Networks, Examples: []any{"lan", "wan", "async", "5ms..20ms"}},
		&jsonschema.Schema{Type: "number", Minimum: "0", Maximum: "0"})
	orElse(root, "nodes", &jsonschema.Schema{Type: "string", Pattern: replicaCount.String(), Description: "the nodes and parameters for a number of copies of the data", Examples: []any{"5 replicas"}})
	AllowLoad(root)
	allowSites(root)
	allowFailures(root)
	allowMainKeys(root)
	allowAliases(root)
	root.Definitions["Clients"].Required = nil
	for without := root.Else; without != nil; without = without.Else { // the scenarios without a section such as services
		if without.Properties != nil {
			without.Properties.Delete("clients")
		}
	}
	orElse(root, "clients",
		&jsonschema.Schema{Type: "integer", Minimum: "1", Description: "a number of clients that send a steady load and retry"},
		&jsonschema.Schema{Type: "array", Items: &jsonschema.Schema{Type: "string"}, Description: "the sites that each have such a client"})

	place := &jsonschema.Schema{Type: "string", Description: "a site, or a zone such as sea.a"}
	root.Definitions["NodeRef"].AnyOf = append(root.Definitions["NodeRef"].AnyOf, place)
	fault := root.Definitions["Fault"]
	orElse(fault, "nodes", &jsonschema.Schema{Type: "string", Enum: []any{AnyClient}})
	node := &jsonschema.Schema{Ref: "#/$defs/NodeRef"}
	list := &jsonschema.Schema{Type: "array", Items: node}
	alternatives := []*jsonschema.Schema{{Required: fault.Required}}
	for _, kind := range FaultKinds() {
		target := &jsonschema.Schema{AnyOf: []*jsonschema.Schema{node, list}, Description: "short for kind: " + kind + ", with this target"}
		if kind == "partition" {
			target.AnyOf = append(target.AnyOf, &jsonschema.Schema{Type: "array", Items: list})
		}
		fault.Properties.Set(kind, target)
		alternatives = append(alternatives, &jsonschema.Schema{Required: []string{kind}})
	}
	fault.Required = nil
	fault.AnyOf = alternatives
	for _, keys := range meanTimes {
		mean := document.Duration(0).JSONSchema()
		mean.Description = "short for " + keys[1] + ": exponential(mean=...)"
		fault.Properties.Set(keys[0], mean)
	}
}

// allowSites adds the keys sites and rtt.
func allowSites(root *jsonschema.Schema) {
	servers := &jsonschema.Schema{AnyOf: []*jsonschema.Schema{{Type: "integer", Minimum: "0"}, {Type: "string"}}, Description: wantServers}
	zones := &jsonschema.Schema{Type: "object", AdditionalProperties: servers}
	site := &jsonschema.Schema{AnyOf: []*jsonschema.Schema{servers, zones}}
	root.Properties.Set("sites", &jsonschema.Schema{
		AnyOf:       []*jsonschema.Schema{{Type: "object", AdditionalProperties: site}, {Type: "array", Items: &jsonschema.Schema{Type: "string"}}},
		Description: "the servers of each site, in place of nodes, regions and domains, such as {east: 2, west: 1+learner, sea: {a: 1, b: 1}, third: witness}",
	})
	duration := document.Duration(0).JSONSchema()
	root.Properties.Set("rtt", &jsonschema.Schema{
		AnyOf:       []*jsonschema.Schema{duration, {Type: "object", AdditionalProperties: duration}},
		Description: "round trips between the sites, such as 30ms or {east-west: 60ms, default: 30ms}; within a site, 1ms unless it has a key",
	})
}

// AllowLoad adds the keys rate and reads of the clients to the schema of a scenario.
func AllowLoad(root *jsonschema.Schema) {
	clients := root.Definitions["Clients"]
	rate := document.Frequency(0).JSONSchema()
	rate.Description = "operations of all clients together, such as 100/s"
	clients.Properties.Set("rate", rate)
	reads := document.Probability(0).JSONSchema()
	reads.Description = "share of operations that are reads, such as 90%"
	clients.Properties.Set("reads", reads)
}

// orElse makes a key of a mapping accept further forms. The long form comes first, where the web page looks for it.
func orElse(mapping *jsonschema.Schema, key string, forms ...*jsonschema.Schema) {
	long := mapping.Properties.Value(key)
	mapping.Properties.Set(key, &jsonschema.Schema{AnyOf: append([]*jsonschema.Schema{long}, forms...), Description: long.Description})
}
