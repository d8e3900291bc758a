package settingscheck

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/testkit/long"
)

func TestSettingAKeyToItsOwnValueKeepsTheRun(t *testing.T) {
	// The crash makes the timeouts and the retries matter. On the WAN, all timers are derived.
	stages := [][]string{
		{"duration=3s", "faults[]={crash: leader, at: 1500ms, for: 700ms}"},
		{"duration=15s", "faults[]={crash: leader, at: 8s, for: 3s}", "network=wan"},
	}
	everyNth := long.Size(29, 1)
	catalog := experiments.Catalog().StartersFirst()
	seen := 0
	for _, p := range catalog.Protocols() {
		if _, isSystem := p.Params().(scenario.System); !p.Serves || isSystem {
			continue
		}
		for _, stage := range stages[:long.Size(1, len(stages))] {
			starter, _, err := catalog.Open(p.Name, stage...)
			require.NoError(t, err)
			want := digestOf(t, starter)
			for _, set := range ownSettings(starter) {
				seen++
				if seen%everyNth != 0 && !strings.HasPrefix(set, "clients.timeout=") {
					continue
				}
				byFlag, _, err := catalog.Open(p.Name, append(slices.Clip(stage), set)...)
				if assert.NoError(t, err, "%s %v --set %s", p.Name, stage, set) {
					assert.Equal(t, want, digestOf(t, byFlag), "%s %v --set %s", p.Name, stage, set)
				}
				text := editedByHand(t, starter, stage, set)
				inFile, err := catalog.Read("edited.yaml", []byte(text))
				if assert.NoError(t, err, "%s in\n%s", set, text) {
					assert.Equal(t, want, digestOf(t, inFile), "%s in\n%s", set, text)
				}
			}
		}
	}
	require.Greater(t, seen, 100)
}

func digestOf(t *testing.T, s *scenario.Scenario) string {
	plan, err := s.Plan(1)
	require.NoError(t, err)
	o, err := plan.Execute(scenario.Execution{Quick: true})
	require.NoError(t, err)
	return scenario.Hex(o.Result.Digest)
}

// ownSettings returns the settings that a starter has, as key=value: those of its expansion, its parameters, and the documented
// defaults of its clients.
func ownSettings(s *scenario.Scenario) []string {
	sets := leavesOf(s.Document(), "")
	params := reflect.Indirect(reflect.ValueOf(s.Params))
	for _, field := range reflect.VisibleFields(params.Type()) {
		name, _, _ := strings.Cut(field.Tag.Get("yaml"), ",")
		value := params.FieldByIndex(field.Index)
		isScalar := !slices.Contains([]reflect.Kind{reflect.Pointer, reflect.Slice, reflect.Map, reflect.Struct}, value.Kind())
		if name == "" || name == "-" || !isScalar || fmt.Sprint(value) == "" {
			continue
		}
		sets = append(sets, fmt.Sprintf("params.%s=%v", name, value))
	}
	if shortest := slices.IndexFunc(sets, func(set string) bool { return strings.HasPrefix(set, "params.election-min=") }); shortest >= 0 {
		sets = append(sets, strings.Replace(sets[shortest], "election-min", "election-timeout", 1))
	}
	workload := s.Clients.Workload
	if workload.Rate != nil {
		sets = append(sets, fmt.Sprintf("clients.rate=%v/s", float64(*workload.Rate)*float64(s.Clients.Count)))
	}
	if workload.Rate != nil && workload.Arrivals == "" {
		sets = append(sets, "clients.workload.arrivals=poisson")
	}
	if workload.Mix == nil {
		sets = append(sets, "clients.reads=50%", "clients.workload.mix={get: 1, put: 1}")
	}
	if s.Document().At("clients.workload.keys") == nil {
		sets = append(sets, "clients.workload.keys.distribution=uniform", "clients.workload.keys.count=10")
	}
	sets = slices.DeleteFunc(sets, func(set string) bool { return strings.HasPrefix(set, "faults") }) // they are the test's own
	slices.Sort(sets)
	return slices.Compact(sets)
}

// editedByHand returns the text of a starter with one more key, as a user would write it. It expands no short form, as show would,
// except a network's name, which has no room for a key.
func editedByHand(t *testing.T, starter *scenario.Scenario, stage []string, set string) string {
	edits := slices.Clone(stage)
	root, _ := document.Parse("", []byte(starter.Source()))
	switch {
	case strings.HasPrefix(set, "clients.") && root.Get("clients").Shape != document.Mapping:
		edits = append(edits, fmt.Sprintf("clients={count: %d}", starter.Clients.Count))
	case strings.HasPrefix(set, "network."):
		edits = append(edits, "network="+starter.Document().Get("network").Typable())
	}
	text, err := document.Rewritten("edited.yaml", starter.Source(), append(edits, set))
	require.NoError(t, err)
	return text
}
