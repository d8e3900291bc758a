package result

import (
	"cmp"
	"fmt"
	"slices"

	"lightcone/internal/input/document"
)

// Tallied counts caveats over many runs.
type Tallied struct {
	kinds []string
	runs  map[string]int
}

// Add counts the caveats of one more run.
func (t *Tallied) Add(kinds []string) {
	if t.runs == nil {
		t.runs = map[string]int{}
	}
	for _, kind := range kinds {
		t.runs[kind]++
		if t.runs[kind] == 1 {
			t.kinds = append(t.kinds, kind)
		}
	}
}

// maxReserved is the maximum number of caveats that Notes lists.
const maxReserved = 8

// Notes returns each caveat with the number of runs that it applies to, the most frequent first.
func (t *Tallied) Notes(all int) (notes []string) {
	kinds := slices.Clone(t.kinds)
	slices.SortStableFunc(kinds, func(a, b string) int { return cmp.Compare(t.runs[b], t.runs[a]) })
	for _, kind := range kinds[:min(len(kinds), maxReserved)] {
		notes = append(notes, fmt.Sprintf("in %d of %s: %s", t.runs[kind], document.Counting(all, "run"), kind))
	}
	if more := len(kinds) - maxReserved; more > 0 {
		notes = append(notes, fmt.Sprintf("and %s that apply to fewer runs: lightcone run --seed shows the notes of one run", document.Counting(more, "note")))
	}
	return notes
}
