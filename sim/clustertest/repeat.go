package clustertest

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lightcone/internal/files/outdir"
	"lightcone/internal/host"
	"lightcone/internal/search"
	"lightcone/internal/search/rerun"
	"lightcone/sim"
)

// This file checks that two runs of one job are the same, and reports those that are not.

// Repeat implements search.Repeater.
func (s *suite) Repeat(ctx context.Context, t search.Trial, first *search.Outcome, times int) error {
	o, j := outcomeOf(first), jobOf(t)
	if o.Failure != nil && o.Failure.Fatal {
		return nil
	}
	j.Verbose = false
	for range times {
		if again := s.launch(ctx, j); o.contradicts(again) && ctx.Err() == nil {
			return s.locate(ctx, j, o, again)
		}
	}
	return ctx.Err()
}

// contradicts reports whether two runs of one job differ in a way that shows nondeterminism.
func (o *outcome) contradicts(other *outcome) bool {
	const race = string(host.DataRace)
	switch {
	case o.Failure.DependsOnMachine(), other.Failure.DependsOnMachine():
		return false
	case o.has(race), other.has(race): // the race detector may miss a race that it has reported before
		return o.EventDigest != other.EventDigest
	}
	return o.Digest != other.Digest || !slices.Equal(o.symptoms(), other.symptoms())
}

// locateTries is the number of reruns that look for the first differing event.
const locateTries = 6

// locate describes how two runs of a job differed, with the first differing event if reruns reveal it. It saves both runs.
func (s *suite) locate(ctx context.Context, j job, one, other *outcome) *rerun.Mismatch {
	m := &rerun.Mismatch{Seed: j.Seed, One: one.ending(), Other: other.ending()}
	oneLog := one.transcript()
	otherLog := other.transcript()
	j.Verbose = true
	j.Files = ""
	first := s.launch(ctx, j)
	for range locateTries {
		next := s.launch(ctx, j)
		if first.Failure.DependsOnMachine() || next.Failure.DependsOnMachine() {
			break
		}
		if one, other, found := firstDifference(first.Trace, next.Trace); found {
			const heading = "\nOne of two further runs that differ, with every event:\n"
			m.One = one
			m.Other = other
			oneLog += heading + first.transcript()
			otherLog += heading + next.transcript()
			break
		}
	}
	dir := s.outputDir()
	m.Other += indent("logs: " + outdir.SaveRun(dir, j.Seed, 1, oneLog) + " " + outdir.SaveRun(dir, j.Seed, 2, otherLog))
	return m
}

// transcript returns all that is known about a run.
func (o *outcome) transcript() string {
	lines := []string{o.ending()}
	if o.Failure != nil {
		lines = append(lines, o.Failure.Error()+o.Failure.Stack)
	}
	for _, f := range o.Faults {
		lines = append(lines, f.Line)
	}
	lines = slices.Concat(lines, o.Trace, []string{"end of the log:"}, o.Log, []string{"output of the worker process:", o.output})
	return strings.Join(lines, "\n")
}

var (
	logged  = regexp.MustCompile(`^ *\S+ \S+ \| `) // a line of formatLog
	address = regexp.MustCompile(`0x[0-9a-f]{6,}`)
)

// firstDifference returns the lines at which two traces part. Addresses differ between any two runs, and what a node logs
// cannot change a run, so they are blamed only if nothing else differs. A logged address is never blamed.
func firstDifference(a, b []string) (one, other string, found bool) {
	events := func(trace []string) []string { return slices.DeleteFunc(slices.Clone(trace), logged.MatchString) }
	masked := func(line string) string { return address.ReplaceAllString(line, "0x") }
	exact := func(line string) string { return line }
	for _, view := range []struct {
		a, b []string
		key  func(string) string
	}{{events(a), events(b), masked}, {events(a), events(b), exact}, {a, b, masked}} {
		left := append(slices.Clip(view.a), "has ended")
		right := append(slices.Clip(view.b), "has ended")
		for i := range min(len(left), len(right)) {
			if view.key(left[i]) != view.key(right[i]) {
				return strings.TrimSpace(left[i]), strings.TrimSpace(right[i]), true
			}
		}
	}
	return "", "", false
}

// errNondeterminism is wrapped by the report of two runs that differ.
var errNondeterminism = errors.New(sim.Nondeterminism.String())

// nondeterministic returns the report for a *rerun.Mismatch. It returns any other error as it is.
func nondeterministic(err error) error {
	m, ok := errors.AsType[*rerun.Mismatch](err)
	if !ok {
		return err
	}
	return fmt.Errorf(`seed %d: %w
    two runs of this seed differ
    one run:   %s
    the other: %s
    Likely causes:
      - input from outside the nodes: a real file, the environment, or the clock before Run
      - an address that is sent, compared or hashed
      - memory statistics
      - a goroutine that was started outside the nodes`, m.Seed, errNondeterminism, m.One, m.Other)
}
