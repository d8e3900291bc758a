package clustertest

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/sim"
	"lightcone/sim/internal/harness"
	"lightcone/sim/shrink"
)

// same reports whether two runs were identical. The race detector may miss a race that it has reported before.
func (o *outcome) same(other *outcome) bool {
	return o.Digest == other.Digest && (o.symptom() == other.symptom() || o.symptom() == dataRace || other.symptom() == dataRace)
}

// totals sums up the runs of a test.
type totals struct {
	runs    int
	events  uint64
	virtual time.Duration
	cpu     time.Duration
	digest  uint64 // of a single run, its own; of several, a hash of theirs in order
}

func (t *totals) add(o *outcome) {
	t.runs++
	t.events += o.Events
	t.virtual += time.Duration(o.Now)
	t.cpu += o.cpu
	t.digest = t.digest*0x9e3779b97f4a7c15 + o.Digest
}

func (t totals) String() string {
	seeds := fmt.Sprintf("%d seeds", t.runs)
	if t.runs == 1 {
		seeds = "1 seed"
	}
	return fmt.Sprintf("%s passed: %d events and %v of virtual time in %v of CPU time, digest %016x",
		seeds, t.events, t.virtual.Round(time.Millisecond), t.cpu.Round(time.Millisecond), t.digest)
}

// simplest picks the failure to report: of those with the same symptom as the first, the one with the fewest faults.
func simplest(failed []*outcome) *outcome {
	alike := slices.DeleteFunc(slices.Clone(failed), func(o *outcome) bool { return o.symptom() != failed[0].symptom() })
	return slices.MinFunc(alike, func(a, b *outcome) int { return cmp.Compare(len(a.faults()), len(b.faults())) })
}

// tally lists the failed seeds by symptom.
func tally(failed []*outcome, tried int) string {
	if tried == 1 {
		return ""
	}
	var symptoms []string
	seeds := map[string][]uint64{}
	for _, o := range failed {
		if seeds[o.symptom()] == nil {
			symptoms = append(symptoms, o.symptom())
		}
		seeds[o.symptom()] = append(seeds[o.symptom()], o.Seed)
	}
	text := fmt.Sprintf("\n    %d of %d seeds failed:", len(failed), tried)
	if len(symptoms) == 1 {
		return text + " " + harness.List(seeds[symptoms[0]])
	}
	for _, symptom := range symptoms {
		text += fmt.Sprintf("\n        %s (%d): %s", symptom, len(seeds[symptom]), harness.List(seeds[symptom]))
	}
	return text
}

// report confirms a failure by running it again, minimizes its faults and describes it.
func (s *suite) report(j job, first *outcome) error {
	if first.Failure.Verdict == invalid {
		return errors.New(strings.TrimSpace("clustertest: " + first.Failure.headline() + indent(first.Stacks, 1)))
	}
	last := first
	// The run that writes the files also confirms the failure, so an earlier rerun is needed only before minimizing.
	if !first.Failure.Fatal && j.Kept == "" && !s.survey && len(first.faults()) > 0 {
		if again := s.run(j, nil); !first.same(again) {
			return s.nondeterministic(j, first, again)
		}
		j, last = s.minimize(j, first)
	}
	j.Files, j.Keep = filepath.Join(harness.OutputDir(s.t), fmt.Sprintf("seed-%d", j.Seed)), s.request.Keep && j.Kept == ""
	shown := s.run(j, nil)
	if !last.same(shown) {
		return s.nondeterministic(job{Seed: j.Seed, Only: j.Only, Kept: j.Kept}, last, shown)
	}
	if shown.Failure == nil { // a data race that the detector missed this time
		shown = last
	}
	return errors.New(shown.describe(first, s.survey) + s.pointers(j, first, shown))
}

// maxTries limits the runs that minimizing a failure may take.
const maxTries = 300

// minimize returns the job with the fewest faults that it finds to fail in the same way, and its outcome.
func (s *suite) minimize(j job, first *outcome) (job, *outcome) {
	best, last, tried := j, first, map[string]bool{}
	fails := func(some []int) bool {
		key := fmt.Sprint(some)
		if failed, known := tried[key]; known || len(tried) >= maxTries {
			return failed
		}
		j.Only = append([]int{}, some...)
		o := s.run(j, nil)
		if tried[key] = o.symptom() == first.symptom(); !tried[key] {
			return false
		}
		if len(o.faults()) < len(last.faults()) {
			j.Only = o.faults() // the run may now fail before it reaches some of them
			best, last = j, o
		}
		return true
	}
	all := first.faults()
	shrink.Fewest(all, fails)
	// Removing a fault changes the timing of everything after it, so a few faults may fail although no set in between
	// does. Try each fault alone, and then pairs, the latest first.
	for i := len(all) - 1; i >= 0 && len(last.faults()) > 1; i-- {
		fails(all[i : i+1])
	}
	for i := len(all) - 1; i >= 0; i-- {
		for k := i - 1; k >= 0 && len(last.faults()) > 2; k-- {
			fails([]int{all[k], all[i]})
		}
	}
	return best, last
}

// describe reports a failed run: what failed, its faults, the relevant stacks and the end of the log. first is the same
// run before minimization. If survey is set, the run was not minimized.
func (o *outcome) describe(first *outcome, survey bool) string {
	text := fmt.Sprintf("seed %d: %s", o.Seed, o.Failure.Verdict) + indent(o.Failure.headline(), 1)
	if o.Events > 0 {
		text += indent(o.where(), 1)
	}
	var lines []string
	for _, f := range o.Faults {
		lines = append(lines, strings.Split(f.Line, "\n")...)
	}
	if survey {
		text += indent(strings.Join(lines, "\n"), 2)
	} else if !o.Failure.Fatal {
		text += harness.Minimized(len(first.faults()), len(o.faults()), lines)
	}
	text += indent(o.Stacks, 1)
	if len(o.Log) > 0 {
		text += indent("end of the log:", 1) + indent(strings.Join(o.Log, "\n"), 2)
	}
	return text
}

// pointers returns the lines that name the replay command and the files of a failure.
func (s *suite) pointers(j job, first, shown *outcome) string {
	replay := harness.ReplayLine(s.t, j.Seed)
	if raceEnabled {
		replay = strings.Replace(replay, "go test", "go test -race", 1)
	}
	if j.Only != nil {
		numbers := make([]string, len(j.Only))
		for i, n := range j.Only {
			numbers[i] = strconv.Itoa(n)
		}
		replay += " -sim.faults=" + cmp.Or(strings.Join(numbers, ","), "none")
	}
	var text string
	if j.Kept == "" {
		text = "\n    replay: " + replay + "\n        add -sim.v to see every event, or -sim.debug to use a debugger"
	}
	if !shown.Written {
		return text
	}
	text += fmt.Sprintf("\n    diagram: %s.html, or %s-full.html with every message\n    log and stacks: %[1]s.log, %[2]s-stacks.txt", j.Files, filepath.Base(j.Files))
	switch {
	case first.Failure.Fatal || j.Kept != "":
	case shown.NotKept:
		text += "\n    kept: no: " + shown.Kept
	case shown.Kept != "":
		text += "\n    kept: " + shown.Kept
	}
	return text
}

// indent starts each line of a text on a new line at the given depth.
func indent(text string, depth int) string {
	if text = strings.TrimRight(text, "\n"); text == "" {
		return ""
	}
	margin := "\n" + strings.Repeat("    ", depth)
	return margin + strings.ReplaceAll(text, "\n", margin)
}

// locateTries is the number of reruns that look for the first differing event.
const locateTries = 6

// nondeterministic reports that two runs of a job differed, with the first differing event if reruns reveal it.
func (s *suite) nondeterministic(j job, one, other *outcome) error {
	a, b := one.ending(), other.ending()
	j.Verbose = true
	first := s.run(j, nil)
	for range locateTries {
		if next := s.run(j, nil); !slices.Equal(first.Trace, next.Trace) {
			i := 0
			for i < min(len(first.Trace), len(next.Trace)) && first.Trace[i] == next.Trace[i] {
				i++
			}
			a, b = append(first.Trace, "has ended")[i], append(next.Trace, "has ended")[i]
			break
		}
	}
	return fmt.Errorf(`seed %d: %v
    two runs of this seed differ
    one run:   %s
    the other: %s
    Likely causes:
      - input from outside the nodes: a real file, the environment, or the clock before Run
      - an address that is printed, compared or hashed
      - finalizers, weak pointers or memory statistics
      - a goroutine that was started outside the nodes`, j.Seed, sim.Nondeterminism, strings.TrimSpace(a), strings.TrimSpace(b))
}
