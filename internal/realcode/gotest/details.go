package gotest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// This file prints the details of the entries that rank first.

// screenLines is the length of a report beyond which further details go to a file.
const screenLines = 40

// maxDetailed is the number of entries that get details. The replay command of each other one prints them.
const maxDetailed = 25

// details gives each failing test its report. It prints as many detailed ones as fit in room lines.
func (s *session) details(ctx context.Context, entries []entry, room int, complete bool) {
	var chosen []*record
	for _, e := range entries {
		for _, r := range e {
			s.describeBriefly(r)
		}
		if s.getsDetails(e[0], entries) && len(chosen) < maxDetailed {
			chosen = append(chosen, e[0])
		}
	}
	const closingLines = 3
	firstMayOverflow := room >= screenLines/2 // a short summary alone would say too little
	var held []string
	for i, r := range chosen {
		s.describe(ctx, r)
		text := fmt.Sprintf("\n--- %s: %s\n%s", r.class().label(), s.title(r), indent(r.report))
		room -= strings.Count(text, "\n")
		switch {
		case s.JSON:
		case i == 0 && firstMayOverflow, room >= closingLines, s.wantsAllDetails():
			s.print(text)
		default:
			held = append(held, text)
		}
	}
	s.reportSightings(ctx, slices.Concat(entries...))
	if len(chosen) > 0 && !s.JSON && s.Runs != 1 {
		s.print("\n" + s.saveDetails(chosen[0].p, held) + s.totals(s.packages, complete) + "\n")
	}
}

// wantsAllDetails reports whether the user has singled out some tests, or has asked for something that only details show.
func (s *session) wantsAllDetails() bool {
	return s.Run != "" || s.Runs == 1 || s.Verbose || s.Sleeps || s.Debug
}

// getsDetails reports whether an entry's first test gets more than its line.
func (s *session) getsDetails(r *record, all []entry) bool {
	c := r.class()
	if !c.isFailure() {
		return c == nondeterministic
	}
	isChosen := len(s.FailOn) > 0 && s.verdictOf(r) != sim.Pass
	return c.leads() || isChosen || s.wantsAllDetails() || len(all) == 1
}

// saveDetails writes the details that do not fit, and returns the line that says so. If it cannot, it returns the details.
func (s *session) saveDetails(p *pkg, held []string) string {
	if len(held) == 0 {
		return ""
	}
	text := strings.TrimPrefix(strings.Join(held, ""), "\n")
	dir := s.packageOutput(p)
	file := filepath.Join(dir, "details.txt")
	if errors.Join(os.MkdirAll(dir, 0o755), os.WriteFile(file, []byte(text), 0o644)) != nil {
		return text
	}
	return fmt.Sprintf("Further details, of %s: %s\n", prose.Count(len(held), "failure"), file)
}

// describeBriefly reports only the message and the replay command of each failure of a test.
func (s *session) describeBriefly(r *record) {
	if !r.class().isFailure() {
		return
	}
	for _, d := range r.ways() {
		d.report = firstLines(d.failure.message, messageLines) + "\n" + s.replayLine(r.p, d) + "\n"
	}
	r.joinReports()
}

// joinReports makes the reports of a test's failures the report of the test.
func (r *record) joinReports() {
	ways := r.ways()
	if len(ways) == 1 {
		r.report = ways[0].report
		return
	}
	r.report = ""
	for i, d := range ways {
		r.report += fmt.Sprintf("%d. %s\n%s", i+1, joinFindings(r.findingOf(d), d.distinction()), indent(d.report))
	}
}

const whyNondeterministic = "The test depends on something that a seed does not fix, such as addresses, memory statistics or files that change.\n"

// describe reports the details of a test that has failed or is nondeterministic.
func (s *session) describe(ctx context.Context, r *record) {
	if r.class() == nondeterministic {
		r.report = r.mismatch + "\n" + whyNondeterministic + "replay: " + s.replayCommand(r.p, r.mismatchJob) + "\n"
		return
	}
	for i, d := range r.ways() {
		thorough := s.Shrink > 0 && len(r.excused.failures) == 0 && ctx.Err() == nil && i < maxExplained
		d.report = s.describeFailure(ctx, r, d, thorough)
	}
	r.joinReports()
	if r.class() == alwaysFails && !s.Plain && !s.fewSeeds() {
		r.report += "--plain also runs the test outside the simulation, to tell whether the simulation is at fault\n"
	}
}
