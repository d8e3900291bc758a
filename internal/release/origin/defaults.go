package origin

import (
	"slices"
	"strings"

	"lightcone/internal/input/document"
	"lightcone/internal/release"
)

// WithDefaults returns the overrides with which a scenario runs as it did in the version that saved it. The version becomes
// an override, so that whatever is saved from the new run describes the same run.
func WithDefaults(version, source string, sets []string) []string {
	if !release.IsEarlier(version) || namesDefaults(source, sets) {
		return sets
	}
	return append(slices.Clip(sets), "defaults="+version)
}

// namesDefaults reports whether a scenario has the key defaults after its overrides.
func namesDefaults(source string, sets []string) bool {
	for _, set := range slices.Backward(sets) {
		if value, ok := strings.CutPrefix(set, "defaults="); ok {
			return value != "null"
		}
	}
	root, _ := document.Parse("", []byte(source)) // reading the scenario reports any problem
	return root != nil && root.Get("defaults") != nil
}
