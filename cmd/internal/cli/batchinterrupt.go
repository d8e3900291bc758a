package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/spell"
)

// Limits on the output of an interrupted sweep.
const (
	maxInterruptedLines  = 12
	maxInterruptedRanges = 8
)

// printInterrupted prints, for each point that has begun, which seeds have finished and which are running. Points with runs in
// flight come first.
func printInterrupted(w io.Writer, s *sweep.Sweep, finished, running []batch.Job) {
	var points []string
	first := map[string]batch.Job{}
	seeds := map[string]*[2][]uint64{}
	for kind, jobs := range [][]batch.Job{running, finished} {
		for _, j := range jobs {
			label, seed := s.Describe(j)
			if seeds[label] == nil {
				points = append(points, label)
				first[label] = j
				seeds[label] = new([2][]uint64)
			}
			seeds[label][kind] = append(seeds[label][kind], seed)
		}
	}
	shown := points[:min(len(points), maxInterruptedLines)]
	slices.SortStableFunc(shown, func(a, b string) int { return first[a].Point - first[b].Point })
	for _, p := range shown {
		label := p
		if label != "" {
			label += ": "
		}
		fmt.Fprintf(w, "  %sseeds finished: %s; running: %s\n", label, sweptSeeds(seeds[p][1]), sweptSeeds(seeds[p][0]))
	}
	if more := len(points) - len(shown); more > 0 {
		fmt.Fprintf(w, "  and %s\n", prose.Count(more, "more point"))
	}
}

// sweptSeeds formats ascending seeds as ranges, such as "1..40, 42".
func sweptSeeds(seeds []uint64) string {
	var set spell.Ranges
	for _, seed := range seeds {
		set.Add(seed)
	}
	var parts []string
	for _, r := range set[:min(len(set), maxInterruptedRanges)] {
		parts, seeds = append(parts, r.String()), seeds[r.Last-r.First+1:]
	}
	switch {
	case parts == nil:
		return "none"
	case len(seeds) > 0:
		parts = append(parts, fmt.Sprintf("and %d more up to %d", len(seeds), seeds[len(seeds)-1]))
	}
	return strings.Join(parts, ", ")
}
