package harness

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lightcone/internal/files/jsonfile"
	"lightcone/internal/search/driver"
	"lightcone/sim"
)

// Front takes the steps that the flags ask for, in the same way for every entry point. A step that runs out of time may
// return the error of its context, which makes the test undecided.
type Front struct {
	// Replay replays a repro, or confirms its fix. It is needed only if the entry point obeys -sim.repro.
	Replay func(ctx context.Context, file string) error
	// Kept has the cases that must pass before the search.
	Kept []Cases
	// Search runs the seeds. Its context has no deadline, since it divides its own time: see WithinTimeout.
	Search func(ctx context.Context) error
}

// Cases lists kept cases of one format.
type Cases struct {
	Files  []string
	Prefix string                                       // precedes the name of a file in a report
	Check  func(ctx context.Context, file string) error // returns nil for the case of another call, and calls MarkRun for its own
}

// KeptCases returns a test's cases in testdata/kept.
func KeptCases(t testing.TB, check func(ctx context.Context, file string) error) Cases {
	return Cases{Files: KeptFiles(t.Name()), Prefix: "kept case ", Check: check}
}

// Run returns the report of a failure, or nil if the test passes.
func (f Front) Run(t testing.TB, r Request) error {
	t.Helper()
	ctx := context.Background()
	if r.Hunt > 0 || r.Repro != "" { // an interrupt should end an ordinary go test at once
		interruptible, stop, err := Interruptible()
		if err != nil {
			return err
		}
		defer stop()
		ctx = interruptible
	}
	limited, cancel := WithinTimeout(ctx, t, ReportShare)
	defer cancel()
	if r.Repro != "" {
		return undecidedIfStopped(f.Replay(limited, r.Repro))
	}
	if !r.OneSeed {
		if err := f.checkKept(limited); err != nil {
			return err
		}
	}
	return undecidedIfStopped(f.Search(ctx))
}

func (f Front) checkKept(ctx context.Context) error {
	var errs []error
	for _, cases := range f.Kept {
		for _, file := range cases.Files {
			err := cases.Check(ctx, file)
			if err == nil {
				err = ctx.Err() // the case may have had too few runs
			}
			if err != nil {
				errs = append(errs, fmt.Errorf("%s%s: %w", cases.Prefix, filepath.ToSlash(file), undecidedIfStopped(err)))
			}
		}
	}
	return errors.Join(errs...)
}

// undecidedIfStopped replaces the error of a context with the verdict and its reason.
func undecidedIfStopped(err error) error {
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return errors.New("undecided: the test stopped early to end before go test -timeout; add -timeout 0")
	case errors.Is(err, context.Canceled):
		return errors.New("undecided: the test was interrupted")
	}
	return err
}

// The formats of repros, without their versions.
const (
	ReproOfTest     = "lightcone kept "
	ReproOfScenario = "lightcone repro "
)

// IsForeignRepro reports whether a repro has another of lightcone's formats than the entry point's own, and then says that
// the test does not hunt. Such a repro is no error, since a package may mix entry points.
func IsForeignRepro(t testing.TB, file, ownFormat string) bool {
	var header struct{ Format, Test, Scenario string }
	data, err := jsonfile.Read(file)
	if err != nil || json.Unmarshal(data, &header) != nil { // the entry point's own reader names the problem
		return false
	}
	if !strings.HasPrefix(header.Format, "lightcone ") || strings.HasPrefix(header.Format, ownFormat) {
		return false
	}
	switch {
	case header.Scenario != "" && strings.HasPrefix(header.Format, ReproOfScenario):
		LeaveRepro(t, "the scenario "+header.Scenario)
	case header.Test == t.Name():
		LeaveRepro(t, "another call in this test")
	case header.Test != "":
		LeaveRepro(t, header.Test)
	default: // some other file of lightcone
		return false
	}
	return true
}

// LeaveRepro says that a test does nothing, since the repro has another owner.
func LeaveRepro(t testing.TB, owner string) {
	Notify(t, "-sim.repro: not hunted, and no fix confirmed, since the repro belongs to "+owner)
}

// ConfirmFix returns nil only if the runs rule out the failure of a repro, and have no new failure. The advice follows an
// undecided answer, unless more runs would decide it.
func ConfirmFix(ctx context.Context, t testing.TB, d *driver.Driver, saved driver.Case, advice string) error {
	result, err := d.Confirm(ctx, saved)
	if err != nil {
		return err
	}
	return ReportConfirmation(t, result, advice)
}

// ReportConfirmation is the second half of [ConfirmFix].
func ReportConfirmation(t testing.TB, result *driver.Confirmation, advice string) error {
	switch {
	case result.Lead != nil:
		return errors.New(result.String())
	case result.NeededRuns > 0:
		return fmt.Errorf("%v\nconfirming the fix needs %d runs: add --sim.runs=%[2]d, and leave out --sim.hunt; "+
			"if they take long, add -timeout 0", result, result.NeededRuns)
	case result.Verdict() != sim.Pass:
		return fmt.Errorf("%v\n%s", result, advice)
	}
	fmt.Fprintf(outputOf(t, os.Stdout), "%s: %v\n", t.Name(), result) // without -v, go test would not show the log of a test that passes
	return nil
}

// LogPass logs the result of a search that has passed, and then each caveat that is not empty.
func LogPass(t testing.TB, result string, caveats []string) {
	t.Helper()
	t.Logf("%s", PassText(result, caveats))
}

// PassText returns what [LogPass] logs.
func PassText(result string, caveats []string) string {
	for _, caveat := range caveats {
		if caveat != "" {
			result += "\n" + caveat
		}
	}
	return result
}
