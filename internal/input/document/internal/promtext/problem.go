package promtext

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/internal/text/spell"
)

// Problem is an error in the text or in the query.
type Problem struct {
	Line, Column int    // from 1; 0 if the problem is not at one line
	Key          string // without a line: the part of the query to change (metric, labels or unit), or ""
	Got, Want    string
}

func (p *Problem) Error() string {
	return fmt.Sprintf("promtext: line %d: got %s, want %s", p.Line, p.Got, p.Want)
}

const wantClassic = `a classic histogram, with lines such as NAME_bucket{le="0.1"} 7: native histograms are not supported, so configure explicit buckets`

const wantObservations = "at least one observation: scrape the metrics after some traffic"

func quoted(s string) string { return fmt.Sprintf("%q", spell.Clip(s, 100)) }

// listed lists a few names, starting with those most like the given one.
func listed(names []string, like string) string {
	const limit = 20
	if i := slices.IndexFunc(names, func(n string) bool { return like != "" && len(n)+len(like) < 400 && spell.Distance(n, like) <= 2 }); i > 0 {
		names[0], names[i] = names[i], names[0]
	}
	list := prose.Truncated(prose.Strings(names, quoted), limit)
	return cmp.Or(strings.Join(list, ", "), "none")
}
