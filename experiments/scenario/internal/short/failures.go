package short

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/invopop/jsonschema"

	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
	"lightcone/models/dist"
	"lightcone/models/fault"
)

// failureLevels are the keys of failures. The first two are the levels of the domains that sites expands to.
var failureLevels = []string{"site", "zone", "server"}

const wantRates = "how long a failure lasts and how often it comes, as in 1h/90d or {mttr: 1h, mtbf: 90d}"

// failures expands the key failures into a random crash, and the rates of the failure domains.
func (x *expander) failures() {
	v := x.root.Get("failures")
	if v == nil {
		return
	}
	x.Used = true
	remove(x.root, "failures")
	switch {
	case x.HasSection(x.root):
		x.bad(v, "$.failures", "this key only with a protocol; services have faults and domains")
		return
	case len(v.Keys) == 0:
		x.bad(v, "$.failures", "the rates of server, zone or site, as in {server: 1h/90d, site: 8h/5y}")
		return
	}
	for _, k := range v.Keys {
		path := document.Member("$.failures", k.Name)
		if !slices.Contains(failureLevels, k.Name) {
			x.Problems = append(x.Problems, k.Problem(path, "the key "+strconv.Quote(document.Shorten(k.Name, 60)), document.OneOf(k.Name, failureLevels)))
			continue
		}
		mttr, mtbf, ok := x.readRates(k.Value, path)
		if !ok {
			continue
		}
		crashes := fault.RandomCrashes(mtbf, mttr)
		rates := generated(fmt.Sprintf("{up: %s, down: %s}", meanTimeKey(crashes.Up), meanTimeKey(crashes.Down)), k.Value)
		if k.Name == "server" {
			x.addServerFailures(rates)
		} else {
			x.addDomainFailures(k, path, rates)
		}
	}
}

// meanTimeKey writes a distribution of fault.RandomCrashes.
func meanTimeKey(d dist.Dist) string {
	mean := time.Duration(d.(dist.Exponential).Mean)
	return fmt.Sprintf("exponential(mean=%s)", amount.Short(mean))
}

// readRates reads "down for / every", or a mapping with mttr and mtbf.
func (x *expander) readRates(v *document.Value, path string) (mttr, mtbf time.Duration, ok bool) {
	down, up, isPair := strings.Cut(v.Raw, "/")
	if !isPair && len(v.Keys) == 2 && v.Get("mttr") != nil && v.Get("mtbf") != nil {
		down = v.Get("mttr").Raw
		up = v.Get("mtbf").Raw
	}
	mttr, errDown := amount.Duration(strings.TrimSpace(down))
	mtbf, errUp := amount.Duration(strings.TrimSpace(up))
	switch {
	case amount.IsTooLong(errDown) || amount.IsTooLong(errUp): // stress computes the downtime from two time.Durations
		x.bad(v, path, "times of less than 292 years")
	case mttr <= 0 || mtbf <= 0:
		x.bad(v, path, wantRates)
	case mttr >= mtbf:
		x.bad(v, path, "a repair that is shorter than the time between failures; in 1h/90d, the repair comes first")
	default:
		return mttr, mtbf, true
	}
	return 0, 0, false
}

func (x *expander) addServerFailures(rates *document.Value) {
	crash := generated("{kind: crash}", rates)
	overlay(crash, rates)
	add(x.root, "faults", generated("[]", rates))
	faults := x.root.Get("faults")
	if slices.Contains(x.Opened, "faults") {
		x.keepWithSites("faults", faults.Clone()) // the file keeps the key failures
	}
	faults.Items = append(faults.Items, crash)
}

func (x *expander) addDomainFailures(k *document.Key, path string, rates *document.Value) {
	if x.siteList == nil {
		if x.written.Key("sites") == nil && x.comesFromNoOverride("sites") { // otherwise the sites have their own error
			x.Problems = append(x.Problems, k.Problem(path, "failures of a "+k.Name+" without sites", "sites too, or only the rates of server"))
		}
		return
	}
	overlay(x.root.Given("domains.levels").Items[slices.Index(failureLevels, k.Name)], rates)
}

func (x *expander) comesFromNoOverride(key string) bool {
	return !slices.ContainsFunc(x.applied, func(o Override) bool { return o.Steps[0].Name == key })
}

// allowFailures adds the key failures to the schema of a scenario.
func allowFailures(root *jsonschema.Schema) {
	means := &jsonschema.Schema{Type: "object", Properties: jsonschema.NewProperties(), Required: []string{"mttr", "mtbf"}}
	for _, key := range means.Required {
		means.Properties.Set(key, document.Duration(0).JSONSchema())
	}
	levels := &jsonschema.Schema{
		Type:                 "object",
		Properties:           jsonschema.NewProperties(),
		AdditionalProperties: jsonschema.FalseSchema,
		Description:          "random crashes of each server, zone and site, as down for / every, such as {server: 1h/90d, site: 8h/5y}; stress computes the downtime per year from them",
	}
	for _, level := range failureLevels {
		levels.Properties.Set(level, &jsonschema.Schema{AnyOf: []*jsonschema.Schema{{Type: "string"}, means}, Description: wantRates})
	}
	root.Properties.Set("failures", levels)
}
