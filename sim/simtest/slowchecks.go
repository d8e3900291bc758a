package simtest

import (
	"path"
	"reflect"
	"runtime"
	"strings"

	"lightcone/internal/search/harness"
	"lightcone/internal/search/harness/supervise"
	"lightcone/internal/search/slow"
	"lightcone/sim"
)

// This file connects a hunt to package slow, which names the handler or the property that makes a run slow.

func (h *hunt) watchSlowRuns() {
	if h.request.Verbose { // a slow run starts again, and would log its events twice
		return
	}
	h.slow = &slow.Watch{Name: h.t.Name(), Limit: supervise.SlowRunLimit(), Progress: h.driver.Progress, Advice: h.cureOfNamed}
}

// logSlowdowns names what has made a hunt slow. The lines are no part of a report, which must be the same
// on every machine.
func (h *hunt) logSlowdowns() {
	h.t.Helper()
	h.logAbandoned()
	if report, ok := h.slow.Slowest(); ok && !h.isInVerdict(report) {
		h.t.Logf("%v", report)
	}
	if line := h.strictAdvice(notableItems); line != "" {
		h.t.Logf("%s", line)
	}
}

// logAbandoned names every seed that was not checked, even if another has failed.
func (h *hunt) logAbandoned() {
	h.t.Helper()
	if len(h.abandoned) == 0 {
		return
	}
	var lines []string
	for _, seed := range h.abandoned {
		report, _ := h.slow.Report(seed)
		lines = append(lines, report.String())
	}
	lines = append(lines, "to let slow runs finish, add --sim.stall=0 -timeout 0")
	lines = append(lines, "replay: "+harness.ReplayLine(h.t, h.abandoned[0]))
	h.t.Logf("%s", strings.Join(lines, "\n    "))
}

// isInVerdict reports whether slowRun has described the same run.
func (h *hunt) isInVerdict(report slow.Report) bool {
	run, ok := h.heldUpBy()
	return ok && run.Seed == report.Seed && h.lackedTime && h.driver.Triage.Failed() == 0
}

// cureOfNamed is cureOf for the property of the test that has some name.
func (h *hunt) cureOfNamed(name string) string {
	for _, p := range h.hunter.cfg.Properties {
		if p.Name == name {
			return cureOf(p)
		}
	}
	return ""
}

// cureOf returns what the user can do about a slow property, or "" if all of its code is lightcone's. It goes by the file of the
// check, since the name of a generic or inlined function may have the caller's package.
func cureOf(p sim.Property) string {
	var check any = p.Check
	if p.Fresh != nil {
		check = p.Fresh
	}
	file := fileOf(check)
	module := path.Dir(path.Dir(path.Dir(fileOf(fileOf)))) // this file is in sim/simtest
	isIn := func(folder string) bool {
		return strings.HasPrefix(file, module+"/"+folder+"/") && !strings.HasSuffix(file, "_test.go")
	}
	switch {
	case isIn("sim/property"):
		return "let the function that you have passed to it return its data without copying it"
	case isIn("sim/check"), isIn("protocols") && !isIn("protocols/declare"): // that package only wraps the user's checks
		return ""
	case p.Sampled:
		return "let it read only what is new"
	}
	return "let it read only what is new, or set its field Sampled"
}

// fileOf returns the source file of a function, or "" for nil.
func fileOf(function any) string {
	f := runtime.FuncForPC(reflect.ValueOf(function).Pointer())
	if f == nil {
		return ""
	}
	file, _ := f.FileLine(f.Entry())
	return file
}
