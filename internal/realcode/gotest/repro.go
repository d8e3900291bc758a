package gotest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lightcone/internal/files/atomicfile"
	"lightcone/internal/files/jsonfile"
	"lightcone/internal/host/build"
	"lightcone/internal/host/guest"
	"lightcone/internal/host/kernel"
	"lightcone/internal/host/schedule"
	"lightcone/internal/release"
	"lightcone/internal/search"
	"lightcone/internal/search/driver"
)

// ReproFormat is the value of the field "format" in the JSON file that --repro takes.
const ReproFormat = "lightcone test repro 1"

// repro is a saved failure of a test.
type repro struct {
	Format  string     `json:"format"`
	Package []string   `json:"package"` // as the go command takes it
	Test    string     `json:"test"`
	Flags   savedFlags `json:"flags"`
	Code    build.Code `json:"code"`
	Build   string     `json:"build"` // of lightcone

	Run        savedRun          `json:"run"`
	Survey     savedSurvey       `json:"survey"`
	Recurrence search.Recurrence `json:"recurrence"`
}

// savedFlags holds the options that affect a run.
type savedFlags struct {
	Run       string        `json:"run,omitzero"`
	Skip      string        `json:"skip,omitzero"`
	Race      bool          `json:"race,omitzero"`
	Short     bool          `json:"short,omitzero"`
	Tags      string        `json:"tags,omitzero"`
	LDFlags   string        `json:"ldflags,omitzero"`
	Parallel  int           `json:"parallel,omitzero"`
	Timeout   time.Duration `json:"timeout"`
	Scheduler string        `json:"scheduler,omitzero"`
	Leaks     bool          `json:"leaks,omitzero"`
	Args      []string      `json:"args,omitzero"`
	TZ        *string       `json:"tz,omitzero"` // the environment variable; nil if it was not set
}

// savedRun holds the parts of a guest.Job that do not depend on the flags or the machine.
type savedRun struct {
	Seed     uint64              `json:"seed"`
	Only     []string            `json:"only"`
	Skip     []string            `json:"skip,omitzero"`
	Ordered  bool                `json:"ordered,omitzero"`
	Calendar guest.Calendar      `json:"calendar,omitzero"`
	Strategy schedule.Strategy   `json:"strategy"`
	WakeTime time.Duration       `json:"wake-time"`
	Streams  kernel.Streams      `json:"streams,omitzero"`
	BusyTime time.Duration       `json:"busy-time,omitzero"`
	Script   *schedule.Decisions `json:"script,omitzero"` // nil if the failure was not minimized
	Digest   string              `json:"digest"`
}

// savedSurvey describes the seeds that found a failure.
type savedSurvey struct {
	FirstSeed uint64   `json:"first-seed"`
	Only      []string `json:"only"`
}

// newRepro returns the repro of a group, as yet without its run. shown is the failure that the report will explain.
func (s *session) newRepro(r *record, g *group, shown *outcome) *repro {
	saved := &repro{
		Format:  ReproFormat,
		Package: r.p.target,
		Test:    r.name,
		Flags: savedFlags{
			Run:       s.Run,
			Skip:      s.Skip,
			Race:      s.Race,
			Short:     s.Short,
			Tags:      s.Tags,
			LDFlags:   s.LDFlags,
			Parallel:  s.Parallel,
			Timeout:   s.Timeout,
			Scheduler: s.Scheduler,
			Leaks:     s.Leaks,
			Args:      s.Args,
			TZ:        currentTZ(),
		},
		Survey:     savedSurvey{FirstSeed: s.FirstSeed, Only: g.candidates[0].in.job.Only},
		Recurrence: *r.recurrence(g),
	}
	if g.tally == &r.ordered { // each seed had another sequence, so the survey has measured no rate
		saved.Survey.Only = shown.in.job.Only
		saved.Recurrence.Seeds = nil
		saved.Recurrence.Rates = nil
		saved.Recurrence.OtherRates = nil
	}
	return saved
}

// claimFiles returns a path for the files of a failure, without the extension. It adds a number to the given one rather than
// replace the repro of another failure or another build, which the user may still need to confirm a fix.
func (s *session) claimFiles(p *pkg, path string, r *repro, failure *outcome) string {
	isFree := func(files string) bool {
		if slices.Contains(s.claimed, files) {
			return false
		}
		if _, err := os.Lstat(files + ".json"); err != nil {
			return true
		}
		old, err := readRepro(files + ".json")
		return err == nil && old.change(p) == "" && old.Recurrence.Failure == r.Recurrence.Failure && old.target().fits(failure)
	}
	files := driver.FreePath(path, isFree)
	s.claimed = append(s.claimed, files)
	return files
}

// target recognizes the repro's failure. The identity in an older repro lacks the cause, and needs search.Outcome.Find.
func (r *repro) target() target {
	c := r.Recurrence
	return target{r.Test, search.Identity(c.Failure), search.Distinction{With: c.With, Without: c.Without}}
}

// identities returns those of the failures that the test had when the repro was saved.
func (r *repro) identities() []string {
	return append(slices.Clone(r.Recurrence.Others), r.target().identity)
}

// keepSurvey takes what the survey has shown from the file that the replay of one seed is about to replace.
func (r *repro) keepSurvey(p *pkg, file string) {
	old, err := readRepro(file)
	if err == nil && old.change(p) == "" && old.Recurrence.Failure == r.Recurrence.Failure {
		r.Survey = old.Survey
		r.Recurrence = *old.Recurrence.ForAnotherRun()
	}
}

// setRun makes a failure the repro's exact run.
func (r *repro) setRun(p *pkg, failure *outcome) {
	job := failure.in.job
	r.Code = p.code
	r.Build = release.Build()
	r.Run = savedRun{
		Seed:     job.Seed,
		Only:     job.Only,
		Skip:     job.Skip,
		Ordered:  job.Ordered,
		Calendar: job.Calendar,
		Strategy: job.Strategy,
		WakeTime: job.WakeTime,
		Streams:  job.Streams,
		BusyTime: job.BusyTime,
		Script:   job.Script,
		Digest:   failure.in.digest(),
	}
}

func (e *execution) digest() string { return fmt.Sprintf("%016x", e.Digest) }

// change says what differs from the build that saved the repro, or returns "".
func (r *repro) change(p *pkg) string {
	switch {
	case r.Code.Go != p.code.Go:
		return "The version of Go has changed"
	case r.Code != p.code:
		return "The code has changed"
	case r.Build != release.Build():
		return "The build of lightcone has changed"
	}
	return ""
}

// loadRepro reads o.Repro, and sets the options to those that it was saved with. It returns nil if there is no such option.
func (o *Options) loadRepro() (*repro, error) {
	if o.Repro == "" {
		return nil, nil
	}
	r, err := readRepro(o.Repro)
	if err != nil {
		return nil, err
	}
	f := r.Flags
	if f.LDFlags != o.LDFlags { // they can name a program to run, so only the user may give them
		return nil, fmt.Errorf("it was saved with other flags for the linker; add -ldflags=%s", shellWords([]string{f.LDFlags}))
	}
	o.Packages = r.Package
	o.Run = f.Run
	o.Skip = f.Skip
	o.Race = f.Race
	o.Short = f.Short
	o.Tags = f.Tags
	o.Parallel = f.Parallel
	o.Timeout = f.Timeout
	o.Scheduler = f.Scheduler
	o.Leaks = f.Leaks
	o.Args = f.Args
	// An older repro lacks the variable. Its zone tells only whether the variable was set.
	if zone := r.Run.Calendar.Zone; f.TZ != nil || zone != "" && zone != fixedZone {
		setTZ(f.TZ)
	}
	return r, nil
}

func readRepro(file string) (*repro, error) {
	data, err := jsonfile.Read(file)
	if err != nil {
		return nil, err
	}
	r := &repro{Flags: savedFlags{Timeout: -1}} // 0 is valid, and would hide that the field is missing
	err = jsonfile.Decode(data, r)
	isDamaged := err != nil && bytes.Contains(data, []byte(ReproFormat))
	if r.Format != ReproFormat && !isDamaged {
		return nil, fmt.Errorf("want a JSON file with the format %q, as the report of a failing test names it", ReproFormat)
	}
	if err != nil {
		return nil, err
	}
	return r, r.validate()
}

// validate reports every value that no run could use.
func (r *repro) validate() error {
	errs := []error{r.Recurrence.Validate(), r.Run.Strategy.Validate("run.strategy")}
	refuse := func(wrong bool, why string) {
		if wrong {
			errs = append(errs, errors.New(why))
		}
	}
	isFlag := func(word string) bool { return strings.HasPrefix(word, "-") }
	refuse(len(r.Package) == 0 || slices.ContainsFunc(r.Package, isFlag), "package is missing or invalid, want an import path")
	refuse(r.Test == "" || len(r.Run.Only) == 0 || len(r.Survey.Only) == 0, "test, run.only or survey.only is missing, want the names of tests")
	refuse(r.Run.BusyTime < 0 || r.Run.BusyTime > time.Second, "run.busy-time is out of range, want 0 to 1 s, in nanoseconds")
	refuse(r.Run.WakeTime <= 0, "run.wake-time is missing or negative, want a time in nanoseconds")
	_, err := time.LoadLocation(r.Run.Calendar.Zone)
	refuse(err != nil, "run.calendar.zone is unknown, want a name such as Europe/Berlin")
	refuse(r.Flags.TZ != nil && strings.ContainsRune(*r.Flags.TZ, 0), "flags.tz has a zero byte, want a value of the variable TZ")
	refuse(r.Flags.Timeout < 0, "flags.timeout is missing or negative, want 0 or more nanoseconds")
	refuse(r.Flags.Scheduler != "" && !slices.Contains(Schedulers(), r.Flags.Scheduler), "flags.scheduler is unknown, want a value of --scheduler")
	return errors.Join(errs...)
}

// saveRepro writes a repro, and returns the line with its command.
func (s *session) saveRepro(r *repro, file string) string {
	data, _ := json.MarshalIndent(r, "", "  ") // every field can be encoded
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), atomicfile.Write(file, append(data, '\n'), 0o644)); err != nil {
		return "cannot save the repro: " + err.Error()
	}
	return s.confirmLine(file)
}

const confirmLabel = "confirm a fix: "

func (s *session) confirmLine(file string) string {
	words := []string{"test", "--repro", file}
	if s.LDFlags != "" {
		words = append(words, "-ldflags="+s.LDFlags)
	}
	if s.Mod != "" {
		words = append(words, "-mod="+s.Mod)
	}
	return confirmLabel + variables(buildVariables()) + s.Command + " " + shellWords(words)
}
