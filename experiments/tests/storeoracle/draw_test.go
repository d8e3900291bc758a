package storeoracle

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/relation"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

var catalog = experiments.Catalog()

// setting is one override of a scenario, as key=value. A case is a list of them, so a report can be pasted after --set.
type setting string

// Kind returns the key, or for a fault its kind.
func (s setting) Kind() string {
	key, value, _ := strings.Cut(string(s), "=")
	if key == "faults[]" {
		kind, _, _ := strings.Cut(strings.TrimPrefix(value, "{kind: "), ",")
		return kind
	}
	return key
}

// stores returns the protocols that serve key-value clients, and say when they can.
func stores() (all []declare.Protocol) {
	for _, p := range catalog.Protocols() {
		if s, err := read(p, "duration: 1s\n", nil); !p.Serves || err != nil || s.System() != nil {
			continue
		}
		const nodes = 3
		if in, err := p.Build(p.Params(), nodes); err == nil && (in.Serving != nil || in.ServesAt != nil) {
			all = append(all, p)
		}
	}
	return all
}

// read returns the scenario of a store with some settings. more is further YAML.
func read(store declare.Protocol, more string, settings []setting) (*scenario.Scenario, error) {
	text := fmt.Sprintf("protocol: %s\nnodes: 3\nnetwork: {latency: 1ms, fifo: true}\n%s", store.Name, more)
	var sets []string
	for _, s := range settings {
		sets = append(sets, string(s))
	}
	return catalog.Read("case.yaml", []byte(text), sets...)
}

// drawSettings returns a valid number of nodes and valid parameters for a store.
func drawSettings(r *sim.Rand, store declare.Protocol) (settings []setting, nodes int) {
	nodes = 3
	isValid := func(more ...setting) bool {
		_, err := read(store, "duration: 1s\n", slices.Concat(settings, more))
		return err == nil
	}
	if n := 1 + r.IntN(6); isValid(setting(fmt.Sprint("nodes=", n))) {
		nodes = n
		settings = append(settings, setting(fmt.Sprint("nodes=", n)))
	}
	candidates := drawCandidates(r, store, nodes)
	// A setting may be valid only after another, as a lease is after the check of the quorum.
	for range 2 {
		candidates = slices.DeleteFunc(candidates, func(group []setting) bool {
			if !isValid(group...) {
				return false
			}
			settings = append(settings, group...)
			return true
		})
	}
	return settings, nodes
}

// drawCandidates returns groups of settings that may be invalid: cases of the store's features, and values of its parameters.
func drawCandidates(r *sim.Rand, store declare.Protocol, nodes int) (groups [][]setting) {
	const share = 0.3
	for _, feature := range store.Features {
		if !r.Bool(share) {
			continue
		}
		var group []setting
		for _, set := range relation.Pick(r, feature.Cases...).Set {
			if strings.HasPrefix(set, "params.") {
				group = append(group, setting(set))
			}
		}
		groups = append(groups, group)
	}
	for _, p := range parametersOf(store) {
		if values := p.values(r, nodes); values != nil && r.Bool(share) {
			groups = append(groups, []setting{setting("params." + p.key + "=" + relation.Pick(r, values...))})
		}
	}
	return groups
}

// parameter is a declared parameter with its default.
type parameter struct {
	key   string
	field reflect.StructField
	usual reflect.Value
}

// notFeatures has the parameters that plant a bug or stage one execution.
var notFeatures = []string{"bug", "logs", "terms"}

func parametersOf(store declare.Protocol) (all []parameter) {
	defaults := reflect.ValueOf(store.Params()).Elem()
	for _, field := range reflect.VisibleFields(defaults.Type()) {
		key, _, _ := strings.Cut(field.Tag.Get("yaml"), ",")
		if key != "" && key != "-" && !slices.Contains(notFeatures, key) {
			all = append(all, parameter{key, field, defaults.FieldByIndex(field.Index)})
		}
	}
	return all
}

// values returns values to try, by the parameter's type.
func (p parameter) values(r *sim.Rand, nodes int) []string {
	t := p.field.Type
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch {
	case t == reflect.TypeFor[time.Duration]():
		if usual, ok := p.usual.Interface().(time.Duration); ok && usual > 0 {
			return []string{(usual / 2).String(), (2 * usual).String()}
		}
		return []string{"20ms", "300ms", "1s"}
	case t.Kind() == reflect.Bool:
		return []string{"true", "false"}
	case t.Kind() == reflect.Int:
		return []string{"1", "2", "3", "5", "100"}
	case t.Kind() == reflect.String:
		return p.words()
	case t == reflect.TypeFor[[]int]():
		var oneEach []string
		for range nodes {
			oneEach = append(oneEach, relation.Pick(r, "1", "1", "2", "3"))
		}
		return []string{fmt.Sprintf("[%d]", nodes-1), "[2, 1, 1]", "[" + strings.Join(oneEach, ", ") + "]"}
	case t == reflect.TypeFor[[]string]():
		return []string{"[a, b]", "[a, b, c]"}
	}
	return nil
}

// words returns the values of an enumeration. A string without one is taken for a consistency level.
func (p parameter) words() (words []string) {
	for option := range strings.SplitSeq(p.field.Tag.Get("jsonschema"), ",") {
		if word, ok := strings.CutPrefix(option, "enum="); ok {
			words = append(words, word)
		}
	}
	if words != nil {
		return words
	}
	return []string{"local-one", "local-quorum", "each-quorum"}
}

func TestEveryParameterIsDrawn(t *testing.T) {
	require.GreaterOrEqual(t, len(stores()), 5)
	for _, store := range stores() {
		for _, p := range parametersOf(store) {
			r := sim.NewRand(1, sim.ForStudy)
			require.NotEmpty(t, p.values(&r, 3), "%s: %s", store.Name, p.key)
		}
	}
}
