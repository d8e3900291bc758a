// Package harness holds the flags, replay commands and kept cases that packages simtest, hunttest and clustertest
// share.
package harness

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"lightcone/internal/search"
	"lightcone/internal/search/known"
)

// DefaultRuns is the default number of seeds that a test runs.
const DefaultRuns = 20

// The flags are strings so that an unset flag can be told from any value, including seed 0.
var (
	seedFlag    = flag.String("sim.seed", "", "run this seed only (LIGHTCONE_SEED)")
	runsFlag    = flag.String("sim.runs", "", "run seeds 1 to N (LIGHTCONE_RUNS)")
	rangeFlag   = flag.String("sim.range", "", "use other seeds, from N<<32 + 1 on (LIGHTCONE_RANGE)")
	verboseFlag = bare("sim.v", "log every event of each seed, and every step of a minimized run or a repro (LIGHTCONE_V)")
	keepFlag    = bare("sim.keep", "save the first failure, or the repro, in testdata/kept as a regression test (LIGHTCONE_KEEP)")

	knownFlag      = flag.String("sim.known", "", "count the failures that this `file` lists, but do not fail on them (LIGHTCONE_KNOWN)")
	writeKnownFlag = flag.String("sim.write-known", "", "add the failures to this `file`, for -sim.known (LIGHTCONE_WRITE_KNOWN)")
)

// These flags are for simtest.Hunt, hunttest and clustertest.
var (
	HuntFlag  = flag.Duration("sim.hunt", 0, "search for this long with varied faults (for simtest.Hunt and hunttest also LIGHTCONE_HUNT)")
	ReproFlag = flag.String("sim.repro", "", "replay the run in this `file` or, if it no longer fails, confirm the fix")
)

// OnceFlag is for simtest.Hunt.
var OnceFlag = flag.Bool("sim.once", false, "with -sim.repro: make that run exactly once and no other, for prints or a debugger")

// bare defines a flag whose value is optional.
func bare(name, usage string) *string {
	said := new(string)
	flag.Var((*bareValue)(said), name, usage)
	return said
}

// bareValue is the text of such a flag.
type bareValue string

func (v *bareValue) String() string { return string(*v) }

// IsBoolFlag reports that the flag needs no value.
func (v *bareValue) IsBoolFlag() bool { return true }

// Set implements flag.Value.
func (v *bareValue) Set(text string) error {
	*v = bareValue(text)
	return nil
}

// Request holds the settings from the command line and the environment.
type Request struct {
	Seed    uint64
	OneSeed bool
	Runs    int    // 0 if not set
	Skipped uint64 // the seeds before the first; see -sim.range
	Verbose bool
	Keep    bool

	Known      *known.List // of all tests; nil if not set
	WriteKnown string      // an absolute path, or ""

	// These are set by readHuntFlags.
	Hunt  time.Duration // 0 if not set
	Repro string        // an absolute path, or ""
	Once  bool          // see -sim.once
	Short bool          // go test -short
}

// readHuntFlags adds the settings that only a hunt reads.
func (r *Request) readHuntFlags() (err error) {
	r.Short = testFlag("test.short") == "true"
	if *ReproFlag != "" {
		r.Repro = inPackage(*ReproFlag)
	}
	r.Once = *OnceFlag
	if r.Once && r.Repro == "" {
		return errors.New("got -sim.once without a repro, want --sim.repro=FILE too; a failure prints the whole command")
	}
	r.Hunt = *HuntFlag
	text := r.Hunt.String()
	if variable := os.Getenv("LIGHTCONE_HUNT"); variable != "" && r.Hunt == 0 {
		text = variable
		r.Hunt, err = time.ParseDuration(text)
	}
	if err != nil || r.Hunt < 0 {
		return fmt.Errorf("the time to hunt (-sim.hunt, LIGHTCONE_HUNT) is %q, want a positive duration such as 5m", text)
	}
	if r.Hunt > 0 && inBubble() {
		return errors.New("a hunt for some time (-sim.hunt, LIGHTCONE_HUNT) would never end on the clock of synctest; use --sim.runs, or hunt outside synctest.Test")
	}
	return nil
}

// Seeds returns the seeds to run. runs is the number that the test asks for, or 0 for the default.
func (r Request) Seeds(runs int) search.Seeds {
	if r.OneSeed {
		return search.Seeds{First: r.Seed, Last: r.Seed}
	}
	return search.Seeds{First: r.Skipped + 1, Last: r.Skipped + uint64(cmp.Or(r.Runs, runs, DefaultRuns))}
}

// ReadFlags reads the flags and the environment.
func ReadFlags() (Request, error) {
	r, err := parseRequest(
		cmp.Or(*seedFlag, os.Getenv("LIGHTCONE_SEED")),
		cmp.Or(*runsFlag, os.Getenv("LIGHTCONE_RUNS")),
		cmp.Or(*verboseFlag, os.Getenv("LIGHTCONE_V")),
		cmp.Or(*keepFlag, os.Getenv("LIGHTCONE_KEEP")),
	)
	var knownFile string
	if file := cmp.Or(*knownFlag, os.Getenv("LIGHTCONE_KNOWN")); file != "" {
		knownFile = inPackage(file)
	}
	if file := cmp.Or(*writeKnownFlag, os.Getenv("LIGHTCONE_WRITE_KNOWN")); file != "" {
		r.WriteKnown = inPackage(file)
	}
	if knownFile != "" || r.WriteKnown != "" { // go test would miss an edit outside the module, or one while the test runs
		PreventCaching()
	}
	list, knownErr := known.Open(knownFile, r.WriteKnown)
	r.Known = list
	skipped, rangeErr := parseRange(cmp.Or(*rangeFlag, os.Getenv("LIGHTCONE_RANGE"), "0"))
	r.Skipped = skipped
	return r, errors.Join(err, knownErr, rangeErr)
}

// parseRange returns the number of seeds before a range. A hunt takes a run's place in its rounds from the lower half of the
// seed, so every range has the same mix of runs.
func parseRange(text string) (skipped uint64, err error) {
	const lastRange = 1_000_000 // its seeds are still exact in JavaScript
	number, err := strconv.ParseUint(text, 10, 64)
	if err != nil || number > lastRange {
		return 0, fmt.Errorf("the range of seeds (-sim.range, LIGHTCONE_RANGE) is %q, want an integer from 0 to %d", text, lastRange)
	}
	return number << 32, nil
}

// inPackage resolves a path against the package under test, since a test may change the working directory.
func inPackage(file string) string {
	if filepath.IsAbs(file) {
		return file
	}
	return filepath.Join(PackageDir, file)
}

// parseSeed reads a decimal or hexadecimal seed. Unlike in Go, a leading zero does not make it octal.
func parseSeed(text string) (uint64, error) {
	if digits, isHex := strings.CutPrefix(strings.ToLower(text), "0x"); isHex {
		return strconv.ParseUint(digits, 16, 64)
	}
	return strconv.ParseUint(text, 10, 64)
}

func parseRequest(seed, runs, verbose, keep string) (r Request, err error) {
	var errs []error
	if seed != "" {
		r.OneSeed = true
		r.Seed, err = parseSeed(seed)
		if err != nil {
			errs = append(errs, fmt.Errorf("the seed (-sim.seed, LIGHTCONE_SEED) is %q, want an integer from 0 to 2^64-1", seed))
		}
	}
	if runs != "" {
		r.Runs, err = strconv.Atoi(runs)
		if err != nil || r.Runs < 1 {
			errs = append(errs, fmt.Errorf("the number of runs (-sim.runs, LIGHTCONE_RUNS) is %q, want an integer of at least 1", runs))
		}
	}
	if verbose != "" {
		r.Verbose, err = strconv.ParseBool(verbose)
		if err != nil {
			errs = append(errs, fmt.Errorf("verbosity (-sim.v, LIGHTCONE_V) is %q, want true or false", verbose))
		}
	}
	if keep != "" {
		r.Keep, err = strconv.ParseBool(keep)
		if err != nil {
			errs = append(errs, fmt.Errorf("-sim.keep or LIGHTCONE_KEEP is %q, want true or false", keep))
		}
	}
	return r, errors.Join(errs...)
}
