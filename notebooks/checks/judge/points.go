package judge

import (
	"fmt"
	"os"
	"runtime/debug"
	"strings"
	"testing"
	"text/tabwriter"

	"lightcone/notebooks/checks/judge/internal/monitor"
	"lightcone/sim/simtest"
)

// Lab describes a Go lab to a grader.
type Lab struct {
	Name   string  // the lab's folder in notebooks
	File   string  // the file that a student hands in
	Stages []Stage // in the order in which to solve them
}

// Stage is one test of a lab. It earns all of its points or none.
type Stage struct {
	Test   string // the name of the test function, as go test -json reports it
	Points int
	Goal   string
}

// Labs returns the Raft labs in the order in which to take them.
func Labs() []Lab { return []Lab{Election(), Replication()} }

// Election returns the lab in notebooks/election.
func Election() Lab {
	return Lab{Name: "election", File: "election.go", Stages: []Stage{
		{"TestCalm", 20, "elect a leader and keep it"},
		{"TestPartitions", 40, "replace a leader that is cut off"},
		{"TestCrashes", 40, "keep terms and votes across crashes"},
	}}
}

// Replication returns the lab in notebooks/replication.
func Replication() Lab {
	return Lab{Name: "replication", File: "replication.go", Stages: []Stage{
		{"TestAgreement", 20, "replicate and commit without faults"},
		{"TestRepair", 25, "repair lagging and conflicting logs"},
		{"TestRestarts", 15, "keep the log across crashes"},
		{"TestCommitRule", 15, "commit and vote safely across terms"},
		{"TestStore", 25, "serve a linearizable key-value store"},
	}}
}

// Points returns the lab's total.
func (l Lab) Points() (total int) {
	for _, s := range l.Stages {
		total += s.Points
	}
	return total
}

// Main runs the lab's tests and then prints a table of points. Call it from TestMain. A stage earns its points only if
// it passes with at least the default number of seeds. If no stage ran, Main prints no table.
func (l Lab) Main(m *testing.M) {
	if os.Getenv("GOGC") == "" { // servers copy their logs all the time, so frequent collections would slow the tests
		debug.SetGCPercent(400)
	}
	m.Run()
	var rows strings.Builder
	w, total, anyRan := tabwriter.NewWriter(&rows, 0, 0, 2, ' ', 0), 0, false
	for _, s := range l.Stages {
		o, ran := monitor.OutcomeOf(l.Name, s.Test)
		points, result := 0, "passed"
		switch {
		case !ran:
			result = "not run"
		case o.Failed:
			result = "failed"
		case o.Seeds < simtest.DefaultRuns:
			result = "too few seeds"
		default:
			points = s.Points
		}
		total, anyRan = total+points, anyRan || ran
		fmt.Fprintf(w, "%s\t%2d/%d\t%s\t%s\n", s.Test, points, s.Points, result, s.Goal)
	}
	w.Flush()
	if anyRan {
		fmt.Printf("\n%sTotal: %d of %d points\n", &rows, total, l.Points())
	}
}
