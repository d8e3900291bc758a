package harness

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"lightcone/internal/files/jsonfile"
)

// Entry is an entry point: a function with which a Go test runs a protocol.
type Entry string

// The entry points.
const (
	SimtestRun       Entry = "simtest.Run"
	SimtestHunt      Entry = "simtest.Hunt"
	SimtestEach      Entry = "simtest.Each"
	SimtestTolerates Entry = "simtest.Tolerates"
	HunttestRun      Entry = "hunttest.Run"
	HunttestSwarm    Entry = "hunttest.Swarm"
	HunttestBugs     Entry = "hunttest.Bugs"
)

// obeyed lists the flags that each entry point uses, without their prefix. Every other flag gets a notice, so a new flag
// cannot be ignored in silence.
var obeyed = map[Entry][]string{
	SimtestRun:    {"seed", "runs", "range", "v", "keep", "known", "write-known", "stall"},
	SimtestHunt:   {"seed", "runs", "range", "v", "keep", "known", "write-known", "stall", "hunt", "repro", "once"},
	SimtestEach:   {"seed", "runs", "range", "v"},
	HunttestRun:   {"seed", "runs", "range", "v", "keep", "known", "write-known", "stall", "hunt", "repro"},
	HunttestSwarm: {"runs", "range", "keep", "known", "write-known", "stall", "hunt", "repro"},
	HunttestBugs:  {"stall"},
}

func (e Entry) obeys(name string) bool { return slices.Contains(obeyed[e], name) }

// Read returns the flags and variables for a call of the entry point, and names those that the call will not use. An
// invalid value ends the test.
func (e Entry) Read(t testing.TB) Request {
	t.Helper()
	r, err := ReadFlags()
	if e.obeys("hunt") {
		err = errors.Join(err, r.readHuntFlags())
	}
	if err = errors.Join(err, checkRepro(t)); err != nil {
		t.Fatal(err)
	}
	r.OneSeed = r.OneSeed && e.obeys("seed") && r.Repro == ""
	for _, text := range e.unused(r) {
		Notify(t, text)
	}
	return r
}

// ReportUnused is Read for an entry point that has no test, and uses no flag. Outside go test, it does nothing.
func (e Entry) ReportUnused() {
	if testing.Testing() {
		for _, text := range e.unused(Request{}) {
			fmt.Fprintln(os.Stderr, text)
		}
	}
}

// checkRepro applies to every entry point, since a pass with a misspelled path or a renamed test would look like a confirmed fix.
func checkRepro(t testing.TB) error {
	if *ReproFlag == "" {
		return nil
	}
	file := inPackage(*ReproFlag)
	_, err := jsonfile.Read(file)
	if k, invalid := ReadKeptHeader(file); invalid == nil { // the entry point's own reader names any other problem
		err = RequireOwner(t.Name(), k.Test)
	}
	if err != nil {
		return fmt.Errorf("-sim.repro: %s: %w", *ReproFlag, err)
	}
	return nil
}

// unused returns a sentence for each setting that has no effect on a call.
func (e Entry) unused(r Request) (texts []string) {
	flag.VisitAll(func(f *flag.Flag) {
		name, isOurs := strings.CutPrefix(f.Name, "sim.")
		if !isOurs {
			return
		}
		switch given := givenAs(f); {
		case given == "":
		case name == "v" && r.Repro != "": // it logs the steps of the repro
		case !e.obeys(name):
			texts = append(texts, fmt.Sprintf("%s does not use %s", e, given))
		case r.Repro != "" && slices.Contains([]string{"seed", "write-known"}, name):
			texts = append(texts, fmt.Sprintf("%s does not use %s with a repro", e, given))
		case r.OneSeed && (name == "runs" || name == "range" || name == "hunt"):
			texts = append(texts, fmt.Sprintf("%s does not use %s with a single seed", e, given))
		}
	})
	return texts
}

// givenAs returns the flag or the variable with which the user has asked for a setting, or "".
func givenAs(f *flag.Flag) string {
	source := "-" + f.Name
	value := f.Value.String()
	if value == f.DefValue {
		source = strings.ToUpper(strings.NewReplacer("sim.", "LIGHTCONE_", "-", "_").Replace(f.Name))
		value = os.Getenv(source)
		if value == "" || !strings.Contains(f.Usage, source) { // not every flag has a variable
			return ""
		}
	}
	if _, isSwitch := f.Value.(*bareValue); isSwitch {
		if on, _ := strconv.ParseBool(value); !on {
			return ""
		}
	}
	return source
}

// notified has the lines that Notify has printed. A test may call an entry point in a loop.
var notified sync.Map

// Notify prints a line once for a test. It bypasses the log, which go test shows for a passing test only with -v.
func Notify(t testing.TB, text string) {
	line := t.Name() + ": " + text
	if _, isRepeated := notified.LoadOrStore(line, true); !isRepeated {
		fmt.Fprintln(outputOf(t, os.Stderr), line)
	}
}
