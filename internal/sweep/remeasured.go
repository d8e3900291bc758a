package sweep

import (
	"encoding/json"
	"slices"
)

// Remeasured reports whether two stored results of the same run come from lightcone versions that define or name their
// metrics differently.
func Remeasured(a, b string) bool {
	var x, y record
	if json.Unmarshal([]byte(a), &x) != nil || json.Unmarshal([]byte(b), &y) != nil {
		return false
	}
	return x.Revision != y.Revision || !slices.EqualFunc(x.Values, y.Values, func(v, w recordValue) bool { return v.Name == w.Name })
}
