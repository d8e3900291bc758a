package tests

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// generatedMark starts the part of a page that make figures writes.
const generatedMark = "<!-- from here on: written by make figures -->"

// testReference checks that the reference pages match the command's own listings.
func testReference(t *testing.T, bin string) {
	ask := func(args ...string) string { return run(t, t.TempDir(), bin, args...) }
	page := func(name, title, intro, body string) {
		file := "docs/reference/" + name + ".md"
		text, _ := readme(t, file)
		written, _, _ := strings.Cut(text, generatedMark)
		require.True(t, strings.HasPrefix(written, "# "+title+"\n"), file)
		requireFile(t, file, written+generatedMark+"\n\n"+intro+"\n"+body)
	}
	page("scenario-keys", "Scenario keys",
		"Every key of a scenario file, from `lightcone schema`. [The guide](../guide/1-first-run.md) is the introduction. `[]` stands for any item of a "+
			"list and `*` for any name. The keys under `params` depend on the protocol: see `lightcone list PROTOCOL`.",
		scenarioReference(t, ask("schema")))
	page("faults", "Faults",
		"The kinds of fault for a scenario's `faults` list, from `lightcone list faults`. [Scenario keys](scenario-keys.md#faults) "+
			"describes each key of a fault.",
		topicReference(t, ask("list", "faults", "--json")))
	page("distributions", "Distributions",
		"The probability distributions for latencies, service times and times between faults, from `lightcone list distributions`.",
		topicReference(t, ask("list", "distributions", "--json")))
	page("metrics", "Metrics",
		"The metrics of a run, from `lightcone list metrics`. Use the id or the name wherever a metric is named. JSON and CSV files keep the names of earlier versions; the last column shows those that differ, and they are accepted too.",
		topicReference(t, ask("list", "metrics", "--json")))
}

// topicReference turns the output of list TOPIC --json into one table for each group of entries.
func topicReference(t *testing.T, listed string) string {
	var entries []struct{ Name, Label, About, Example, ID, Unit, Group string }
	require.NoError(t, json.Unmarshal([]byte(listed), &entries))
	var b strings.Builder
	for i, e := range entries {
		require.NotEmpty(t, e.About, e.Name)
		head, row := "| name | meaning | example |\n|---|---|---|", []string{"`" + e.Name + "`", cell(e.About), "`" + e.Example + "`"}
		if e.ID != "" {
			head, row = "| id | name | unit | meaning | in result files |\n|---|---|---|---|---|", []string{"`" + e.ID + "`", cell(e.Name), e.Unit, cell(e.About), ""}
			if e.Label != "" {
				row[1], row[4] = cell(e.Label), "`"+e.Name+"`"
			}
		}
		if i == 0 || e.Group != entries[i-1].Group {
			if e.Group != "" {
				fmt.Fprintf(&b, "\n## %s\n", e.Group)
			}
			fmt.Fprintf(&b, "\n%s\n", head)
		}
		fmt.Fprintf(&b, "| %s |\n", strings.Join(row, " | "))
	}
	return b.String()
}

// cell escapes text for a cell of a Markdown table.
var cell = strings.NewReplacer("|", `\|`, "*", `\*`, "<", "&lt;", "[", `\[`, "\n", " ").Replace

// keySchema is the part of a JSON Schema that the reference uses.
type keySchema struct {
	Ref         string                `json:"$ref"`
	Definitions map[string]*keySchema `json:"$defs"`
	Description string
	Deprecated  bool
	Enum        []any
	Properties  map[string]*keySchema
	Items       *keySchema
	Additional  *keySchema `json:"additionalProperties"`
	OneOf       []*keySchema
	AnyOf       []*keySchema
}

// UnmarshalJSON also accepts true and false, which are schemas without keys.
func (s *keySchema) UnmarshalJSON(data []byte) error {
	if data[0] != '{' {
		return nil
	}
	type fields keySchema
	return json.Unmarshal(data, (*fields)(s))
}

// keys returns the current keys of a mapping, sorted.
func (s *keySchema) keys() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.Properties)), func(key string) bool { return s.Properties[key].Deprecated })
}

// scenarioReference lists the keys of the scenario schema, with a section for each top-level key that has keys of its own.
func scenarioReference(t *testing.T, schema string) string {
	var root keySchema
	require.NoError(t, json.Unmarshal([]byte(schema), &root))
	const head = "\n| key | meaning |\n|---|---|\n"
	top, sections := head, ""
	for _, key := range root.keys() {
		top += keyRow(key, root.Properties[key])
		if rows := keyRows(&root, key, root.Properties[key], map[string]bool{"Law": true}); rows != "" && key != "params" {
			sections += "\n## " + key + "\n" + head + rows
		}
	}
	return top + sections
}

// keyRows returns a row for each key below path. open holds the definitions that are being listed, since some are recursive.
// It also holds Law, whose keys for a histogram are documented once, in file-formats.md.
func keyRows(root *keySchema, path string, s *keySchema, open map[string]bool) (rows string) {
	if s == nil {
		return ""
	}
	const calls = "services.*.calls[]" // the only place where the many keys of a call are listed
	if name, ok := strings.CutPrefix(s.Ref, "#/$defs/"); (name == "services-call" || name == "services-step") && path != calls {
		return "| `" + path + "` | a call, with the keys of `" + calls + "` |\n"
	} else if ok && !open[name] {
		open[name] = true
		rows += keyRows(root, path, root.Definitions[name], open)
		open[name] = false
	}
	for _, alternative := range slices.Concat(s.OneOf, s.AnyOf) {
		rows += keyRows(root, path, alternative, open)
	}
	rows += keyRows(root, path+"[]", s.Items, open) + keyRows(root, path+".*", s.Additional, open)
	for _, key := range s.keys() {
		rows += keyRow(path+"."+key, s.Properties[key]) + keyRows(root, path+"."+key, s.Properties[key], open)
	}
	return rows
}

func keyRow(path string, s *keySchema) string {
	meaning := cell(s.Description)
	if len(s.Enum) > 0 && len(s.Enum) <= 12 {
		var values []string
		for _, v := range s.Enum {
			values = append(values, fmt.Sprintf("`%v`", v))
		}
		meaning += " (" + strings.Join(values, ", ") + ")"
	}
	return "| `" + path + "` | " + strings.TrimSpace(meaning) + " |\n"
}
