package triage

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"lightcone/internal/search"
)

// Sighting is a failure that no seed of the hunt had, but that has turned up while another was minimized or measured.
type Sighting struct {
	search.Symptom
	Run search.Run
}

// sightings has a lock, since an interrupt may report them while the work goes on.
type sightings struct {
	mu  sync.Mutex
	all []Sighting
}

// maxSightings limits the report on a program that fails with another message each time.
const maxSightings = 5

// Notice adds to [Triage.Sightings], as search.Search.Notice. No run may be added meanwhile.
func (t *Triage) Notice(r search.Run) {
	t.sightings.mu.Lock()
	defer t.sightings.mu.Unlock()
	for _, s := range r.Outcome.Symptoms() {
		// An edited run may be too short for liveness, or lack the repair of a fault.
		counts := s.IsSafety() || s.IsDecided() && !r.Trial.Edited
		identity := s.Identity()
		isSeen := slices.ContainsFunc(t.sightings.all, func(other Sighting) bool { return other.Identity() == identity })
		if counts && !isSeen && t.counts[identity] == 0 && !t.known.Has(s) && len(t.sightings.all) < maxSightings {
			t.sightings.all = append(t.sightings.all, Sighting{s, r})
		}
	}
}

// Sightings returns the first run with each such failure.
func (t *Triage) Sightings() []Sighting {
	t.sightings.mu.Lock()
	defer t.sightings.mu.Unlock()
	return slices.Clone(t.sightings.all)
}

// SightingsText returns a line for each sighting. repro returns the file or the flag that repeats the i-th one, or "".
func SightingsText(all []Sighting, repro func(i int) string) string {
	var text strings.Builder
	for i, s := range all {
		fmt.Fprintf(&text, "also found, in a variation of seed %d: %s", s.Run.Trial.Seed, s.Describe())
		if file := repro(i); file != "" {
			text.WriteString("; repro: " + file)
		}
		text.WriteString("\n")
	}
	return text.String()
}
