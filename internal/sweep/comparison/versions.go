package comparison

import (
	"fmt"

	"lightcone/experiments/scenario"
)

// VersionNote returns a warning if another version of lightcone measured any of the results, and otherwise "".
func (r *Results) VersionNote() string {
	const advice = "The changelog says which results to measure again."
	switch {
	case r.Version != scenario.Version:
		return fmt.Sprintf("Version %s wrote %s, and may have measured differently. %s", r.Version, r.Dir, advice)
	case r.olderRuns > 0:
		return fmt.Sprintf("An earlier version made %d of the runs in %s, and may have measured differently. %s",
			r.olderRuns, r.Dir, advice)
	}
	return ""
}

// Notes returns a warning for each result that another version of lightcone measured.
func (c *Compared) Notes() []string {
	var notes []string
	for _, r := range []*Results{c.First, c.Second} {
		if note := r.VersionNote(); note != "" {
			notes = append(notes, note)
		}
	}
	return notes
}
