package document

import (
	"slices"
	"strings"

	"github.com/invopop/jsonschema"

	"lightcone/internal/text/slip"
)

// The keys whose times nearly always have one unit.
var (
	keysInSeconds      = []string{"duration", "warm-up", "at", "for", "every", "start", "up", "down"}
	keysInMilliseconds = []string{"latency", "jitter", "delay", "delta", "offset"}
)

// missingUnit returns the edit that supplies the unit of a refused scalar, if that lacks one.
func missingUnit(s scalar, v *Value, path string) slip.Edit {
	switch s.(type) {
	case *Probability:
		return slip.Unit(v.Raw, "%")
	case *Drift, *DriftLaw:
		return slip.Unit(v.Raw, "ppm")
	case *Frequency:
		return slip.Unit(v.Raw, "/s")
	case *Duration, *SignedDuration, *Law, *SignedLaw, *distributionByNode:
		key, _, _ := strings.Cut(path[strings.LastIndexByte(path, '.')+1:], "[")
		switch {
		case slices.Contains(keysInSeconds, key):
			return slip.Unit(v.Raw, "s")
		case slices.Contains(keysInMilliseconds, key):
			return slip.Unit(v.Raw, "ms")
		}
		return slip.TimeUnit(v.Raw)
	}
	return slip.Edit{}
}

// completeZero gives a unit to the number 0, which means the same in every unit. Schemas then accept the value.
func (v *Value) completeZero(unit string) {
	if v.Shape == Number && v.float() == 0 {
		v.Shape = Text
		v.Raw = "0" + unit
		v.Integer = false
	}
}

// zeroSchema accepts 0 without a unit.
func zeroSchema() *jsonschema.Schema {
	return &jsonschema.Schema{Type: "number", Minimum: "0", Maximum: "0"}
}
