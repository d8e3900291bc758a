package short

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/invopop/jsonschema"

	"lightcone/internal/input/document"
)

// mainKeys lists the mappings that one value can stand for. The first row that matches the value applies.
var mainKeys = []struct {
	path    string
	value   *regexp.Regexp
	mapping string // with a verb for the value
}{
	{"disk", quantity, "{latency: %s}"},
	{"clocks", quantity, "{drift: %s}"},
	{"clocks.sync", quantity, "{method: cristian, every: %s}"},
	{"clocks.sync", word, "{method: %s, every: 16s}"}, // NTP's shortest polling interval (RFC 5905, MINPOLL)
	{"clients.workload.keys", quantity, "{count: %s}"},
	{"clients.workload.keys", word, "{distribution: %s}"},
}

var (
	quantity = regexp.MustCompile(`^[-+]?[\d.]|\)$`) // a number, a range or a distribution
	word     = regexp.MustCompile(`^[a-z]+$`)
)

// mainKeys replaces the single values that stand for mappings, in the value at a path. The path of the document is "".
func (x *expander) mainKeys(at *document.Value, path string) {
	for _, row := range mainKeys {
		var v *document.Value
		if rest, isInside := strings.CutPrefix(row.path, path+"."); isInside || path == "" {
			v = at.At(rest) // Given would take 0s for an absent value
		}
		if path == row.path {
			v = at
		}
		if v == nil || v.Shape == document.Null || !row.value.MatchString(v.Raw) {
			continue
		}
		single := *v
		*v = *generated(fmt.Sprintf(row.mapping, single.Flow()), &single)
		x.Used = true
		section, _, _ := strings.Cut(row.path, ".")
		x.open(section)
	}
}

// allowMainKeys makes the schema of a scenario accept those values.
func allowMainKeys(root *jsonschema.Schema) {
	text := func(meaning string) *jsonschema.Schema {
		return &jsonschema.Schema{Type: "string", Description: "short for " + meaning}
	}
	orElse(root, "disk", text("its latency"))
	orElse(root, "clocks", text("their drift"))
	orElse(root.Definitions["Clocks"], "sync", text("the method, every 16s, or for the interval of Cristian's method"))
	orElse(root.Definitions["Workload"], "keys", text("their distribution"), &jsonschema.Schema{Type: "integer", Minimum: "1"})
}
