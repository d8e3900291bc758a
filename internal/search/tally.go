package search

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"lightcone/sim"
)

// Tally sums up the runs of consecutive seeds, and groups their failures by symptom. It can be stored as JSON, to resume a
// hunt or to merge its shards.
type Tally struct {
	Runs    uint64
	Events  uint64
	Virtual sim.Time
	Digest  uint64          // of a single run, its own; of several, a hash of theirs in order
	Groups  []*Group        // in the order of their first failure
	Reached map[string]bool // for each Sometimes property, whether it held in any run
}

// Group is the set of failures with one symptom.
type Group struct {
	Symptom string
	Count   int
	Seeds   []uint64 // in order; a Tally has all of them
	Verdict sim.Verdict
}

// listedSeeds is the number of seeds that are shown for a group.
const listedSeeds = 12

// digestFactor chains the digests of runs.
const digestFactor = 0x9e3779b97f4a7c15

// Add adds the run of the next seed.
func (t *Tally) Add(seed uint64, o *Outcome, reached map[string]bool) {
	one := Tally{Runs: 1, Events: o.Events, Virtual: o.End, Digest: o.Digest, Reached: reached}
	if o.Symptom != "" {
		one.Groups = []*Group{{Symptom: o.Symptom, Count: 1, Seeds: []uint64{seed}, Verdict: o.Verdict}}
	}
	t.Append(&one)
}

// Append adds the runs of the next seeds. The result does not depend on how the seeds were split.
func (t *Tally) Append(next *Tally) {
	t.Runs += next.Runs
	t.Events += next.Events
	t.Virtual += next.Virtual
	for range next.Runs {
		t.Digest *= digestFactor
	}
	t.Digest += next.Digest
	for name, held := range next.Reached {
		if t.Reached == nil {
			t.Reached = map[string]bool{}
		}
		t.Reached[name] = t.Reached[name] || held
	}
	for _, g := range next.Groups {
		i := slices.IndexFunc(t.Groups, func(own *Group) bool { return own.Symptom == g.Symptom })
		if i < 0 {
			t.Groups = append(t.Groups, g)
			continue
		}
		own := t.Groups[i]
		own.Count += g.Count
		own.Seeds = append(own.Seeds, g.Seeds...)
	}
}

// Failed returns the number of runs that failed.
func (t *Tally) Failed() (n int) {
	for _, g := range t.Groups {
		n += g.Count
	}
	return n
}

// NotReached returns the Sometimes properties that held in no run, sorted.
func (t *Tally) NotReached() []string {
	names := slices.SortedFunc(maps.Keys(t.Reached), cmp.Compare)
	return slices.DeleteFunc(names, func(name string) bool { return t.Reached[name] })
}

// Failures lists the failing seeds, by symptom if there are several. It returns "" for a single run.
func (t *Tally) Failures() string {
	if t.Runs == 1 {
		return ""
	}
	text := fmt.Sprintf("%d of %d seeds failed:", t.Failed(), t.Runs)
	if len(t.Groups) == 1 {
		return text + " " + t.Groups[0].seeds()
	}
	for _, g := range t.Groups {
		text += fmt.Sprintf("\n    %s (%d): %s", g.Symptom, g.Count, g.seeds())
	}
	return text
}

func (g *Group) seeds() string {
	listed := g.Seeds[:min(len(g.Seeds), listedSeeds)]
	text := strings.Trim(fmt.Sprint(listed), "[]")
	if g.Count > len(listed) {
		text += " ..."
	}
	return text
}
