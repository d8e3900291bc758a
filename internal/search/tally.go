package search

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"lightcone/sim"
)

// Tally sums up the runs of consecutive seeds. It can be stored as JSON, to resume a hunt or to merge its shards.
type Tally struct {
	Runs     uint64
	Events   uint64
	Virtual  sim.Time
	Digest   uint64          // of a single run, its own; of several, a hash of theirs in order
	Failures []Failure       // in seed order, with only their seeds and symptoms
	Reached  map[string]bool // for each Sometimes property, whether it held in any run
}

// listedSeeds is the number of seeds that are shown for a group.
const listedSeeds = 12

// digestFactor chains the digests of runs.
const digestFactor = 0x9e3779b97f4a7c15

// Add adds the run of the next seed.
func (t *Tally) Add(seed uint64, o *Outcome, reached map[string]bool) {
	one := Tally{Runs: 1, Events: o.Events, Virtual: o.End, Digest: o.Digest, Reached: reached}
	for _, s := range o.Symptoms() {
		one.Failures = append(one.Failures, Failure{Seed: seed, Symptom: s})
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
	t.Failures = append(t.Failures, next.Failures...)
}

// Failed returns the number of runs that failed.
func (t *Tally) Failed() int { return len(SeedsOf(t.Failures)) }

// SeedsOf returns the seeds of failures that are in seed order, each once.
func SeedsOf(failures []Failure) (seeds []uint64) {
	for _, f := range failures {
		seeds = append(seeds, f.Seed)
	}
	return slices.Compact(seeds)
}

// NotReached returns the Sometimes properties that held in no run, sorted.
func (t *Tally) NotReached() []string {
	names := slices.SortedFunc(maps.Keys(t.Reached), cmp.Compare)
	return slices.DeleteFunc(names, func(name string) bool { return t.Reached[name] })
}

// FailedSeeds lists the failing seeds among a number of runs, in one line. It returns "" for a single run.
func FailedSeeds(failures []Failure, runs uint64) string {
	if runs == 1 {
		return ""
	}
	seeds := SeedsOf(failures)
	return fmt.Sprintf("%d of %d seeds failed: %s", len(seeds), runs, seedList(seeds, listedSeeds))
}

func seedList(seeds []uint64, most int) string {
	text := strings.Trim(fmt.Sprint(seeds[:min(len(seeds), most)]), "[]")
	if len(seeds) > most {
		text += " ..."
	}
	return text
}
