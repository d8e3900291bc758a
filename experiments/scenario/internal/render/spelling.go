package render

import (
	"slices"

	"lightcone/experiments/document"
)

// Canonical returns a scenario's text and overrides with numbers and durations in canonical spelling. The levels of a
// sweep keep their spelling, because it is also their label.
func Canonical(root *document.Value, source string, overrides []string) (string, []string) {
	sets := slices.Clone(overrides)
	shift := map[spot]int{}
	root.Each(func(v *document.Value) {
		if v.Typed == nil {
			return
		}
		at, longer := spot{v.Src, v.Line}, 0
		if v.Src.File != document.SetFile {
			longer = v.Retype(&source, v.Column+shift[at])
		}
		for i := range sets { // the same override may be given twice
			if v.Src.File == document.SetFile && overrides[i] == v.Src.Lines[0] {
				longer = v.Retype(&sets[i], v.Column+shift[at])
			}
		}
		shift[at] += longer
	})
	return source, sets
}

// spot identifies a line of a source.
type spot struct {
	src  *document.Source
	line int
}
