package lab

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/internal/exercise/course"
	"lightcone/internal/input/amount"
)

// gradeOptions is the argument of the Python grader, notebooks/grading/batch.py.
type gradeOptions struct {
	Path       string            `json:"path"`
	Out        string            `json:"out"`
	Assignment string            `json:"assignment"`
	Lab        string            `json:"lab"`
	Course     string            `json:"course"`
	Gradescope bool              `json:"gradescope"`
	WithoutGo  string            `json:"without_go"` // why the Go labs cannot be graded
	GoLabs     []string          `json:"go_labs"`    // the names of all Go labs
	First      uint64            `json:"first"`
	Last       uint64            `json:"last"`
	Seconds    float64           `json:"seconds"`
	Megabytes  int               `json:"megabytes"`
	Workers    int               `json:"workers"`
	Matches    map[string]string `json:"matches"` // student ids, by hand-in
	source     string
}

func (c *command) labGrade() *cobra.Command {
	var o gradeOptions
	var seeds string
	var matches []string
	var timeout time.Duration
	cmd := &cobra.Command{
		Use:   "grade HAND-IN|FOLDER",
		Short: "Grade hand-ins, and write a gradebook and feedback pages",
		Long: `Grade one notebook or Go file, or a folder of hand-ins for one lab, such as an unpacked download from Canvas or Moodle. Write a
gradebook to import, a feedback page for each student, and a page with the free-text answers. Run the same command again to
resume an interrupted batch.

Student code runs in a child process with limits on time, memory and output. This is not a security sandbox: the code has your
user's permissions. Use a container for hand-ins that you do not trust.

Grading needs python3 on the PATH, version 3.10 or later, with pandas and matplotlib. The Go labs also need Go.

Exit codes: 0 the gradebook was written, whatever the scores; 2 an error; 4 interrupted, or the grader itself failed on a
hand-in, whose grade stays empty.`,
		Args: cli.ExactArgs(1, "1: a hand-in or a folder of hand-ins"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Path, o.Seconds, o.Workers = args[0], timeout.Seconds(), cmp.Or(o.Workers, runtime.GOMAXPROCS(0))
			choice, err := o.chooseLab()
			if err := errors.Join(o.setSeeds(seeds), o.setMatches(matches), o.validate(), err); err != nil {
				return cli.Usage(cmd, err)
			}
			return c.grade(o, choice)
		},
	}
	f := cmd.Flags()
	f.StringVarP(&o.Out, "out", "o", "", "directory for the results (default out/grades-labNN, or out/grades-labNN-STUDENT for one hand-in)")
	f.StringVar(&seeds, "seeds", "1..20", "range of seeds to check the answers with; the default is the range that students use")
	f.StringVar(&o.Course, "course", "", "course.json of the teacher folder that lab pack wrote")
	f.StringArrayVar(&matches, "match", nil, "HAND-IN=ID: grade a held hand-in with the parameters of this student id; may be repeated")
	f.StringVar(&o.Lab, "lab", "", "number or name of the lab, or the folder of your own (default: the lab that most hand-ins are for)")
	f.StringVar(&o.source, "lightcone", "", "directory with lightcone's source, for the Go labs (default: the source of this program)")
	f.BoolVar(&o.Gradescope, "gradescope", false, "take FOLDER as Gradescope's /autograder, and write results/results.json there")
	f.StringVar(&o.Assignment, "assignment", "", `name of the assignment in the gradebook (default "Lab N")`)
	f.DurationVar(&timeout, "timeout", 20*time.Second, "CPU time limit for each cell, and for each call of an answer")
	f.IntVar(&o.Megabytes, "memory", 2048, "memory limit for a student's process, in MB")
	f.IntVar(&o.Workers, "workers", 0, "number of hand-ins graded at once (default: the number of cores)")
	return cmd
}

func (o *gradeOptions) setSeeds(text string) error {
	const highest = 1<<62 - 1
	first, last, err := amount.Range(text)
	if err != nil || last <= first || last > highest {
		return fmt.Errorf("lightcone: --seeds is %q, want a range of seeds such as 1001..1020", text)
	}
	o.First, o.Last = first, last
	return nil
}

func (o *gradeOptions) setMatches(matches []string) error {
	var problems []error
	o.Matches = map[string]string{}
	for _, match := range matches {
		at := strings.LastIndex(match, "=")
		handIn, id := strings.TrimSpace(match[:max(at, 0)]), strings.TrimSpace(match[at+1:])
		if handIn == "" || id == "" {
			problems = append(problems, fmt.Errorf("lightcone: --match is %q, want a hand-in and a student id, such as 657717=alovelace", match))
		} else if earlier, ok := o.Matches[handIn]; ok && earlier != id {
			problems = append(problems, fmt.Errorf("lightcone: --match gives %q the ids %q and %q, want one", handIn, earlier, id))
		}
		o.Matches[handIn] = id
	}
	return errors.Join(problems...)
}

func (o *gradeOptions) validate() error {
	var problems []error
	if _, err := os.Stat(o.Path); err != nil {
		problems = append(problems, fmt.Errorf("lightcone: %s: %w, want a hand-in or a folder of hand-ins", o.Path, errors.Unwrap(err)))
	}
	if o.Seconds < 1 || o.Seconds > 3600 {
		problems = append(problems, fmt.Errorf("lightcone: --timeout is %gs, want 1s to 1h", o.Seconds))
	}
	if o.Megabytes < 512 || o.Megabytes > 1<<20 {
		problems = append(problems, fmt.Errorf("lightcone: --memory is %d, want 512 to %d", o.Megabytes, 1<<20))
	}
	if o.Workers < 1 {
		problems = append(problems, fmt.Errorf("lightcone: --workers is %d, want at least 1", o.Workers))
	}
	return errors.Join(problems...)
}

// chooseLab returns the labs that the hand-ins may be for, and sets Lab to a name. The grader chooses among several.
func (o *gradeOptions) chooseLab() (labChoice, error) {
	var taught course.Course
	var courseErr error
	if o.Course != "" {
		if taught, courseErr = course.Read(o.Course); courseErr != nil {
			courseErr = fmt.Errorf("lightcone: --course: %w", courseErr)
		}
	}
	var values []string
	if o.Lab != "" {
		values = []string{o.Lab}
	}
	choice, err := chooseLabs(values, taught.Own)
	o.Lab = ""
	if len(choice.names) == 1 {
		o.Lab = choice.names[0]
	}
	o.GoLabs = goLabsIn(choice.all().Names())
	return choice, errors.Join(courseErr, err)
}

// gatherGoLabs returns the source of the Go labs that the hand-ins may be for, and sets WithoutGo if one is missing.
func (o *gradeOptions) gatherGoLabs(choice labChoice) course.Files {
	labs := choice.names
	if o.Lab == "" && (o.Gradescope || mayHoldGo(o.Path)) { // the grader finds out which lab it is
		labs = o.GoLabs
	}
	files, err := choice.goSource(o.source, labs)
	if err != nil {
		o.WithoutGo, files = err.Error(), course.Files{}
		for _, lab := range labs { // a Gradescope autograder has only the labs of its course
			own, _ := choice.goSource(o.source, []string{lab})
			maps.Copy(files, own)
		}
	}
	return files
}

// mayHoldGo reports whether a path is a Go file or a folder with one. A link or an unreadable folder may hide one.
func mayHoldGo(path string) (found bool) {
	_ = filepath.WalkDir(path, func(name string, d fs.DirEntry, err error) error {
		if found = err != nil || d.Type()&fs.ModeSymlink != 0 || filepath.Ext(name) == ".go"; found {
			return fs.SkipAll
		}
		return nil
	})
	return found
}

func (c *command) grade(o gradeOptions, choice labChoice) error {
	goSource := o.gatherGoLabs(choice)
	if ok, err := c.prepareLabs(choice, goSource, false); !ok {
		return err
	}
	files := choice.all().WithoutSolutions().Under("notebooks/")
	maps.Copy(files, goSource.Arranged(""))
	return c.runGrader(files, o)
}

// runGrader runs notebooks/grading/__main__.py with the options as JSON and any further arguments, and sets the exit code.
func (c *command) runGrader(files course.Files, options any, args ...string) error {
	if runtime.GOOS == "windows" {
		return errors.New("lightcone: grading, and verifying a lab, need Linux or macOS; on Windows, use WSL or a container")
	}
	python, err := exec.LookPath("python3")
	if err != nil {
		return errors.New("lightcone: python3 is not on the PATH; install Python 3.10 or later with pandas and matplotlib")
	}
	encoded, err := json.Marshal(options)
	if err != nil {
		return err
	}
	return c.withGrader(python, "grading", files, func(ctx context.Context, grader *exec.Cmd) error {
		grader.Args = slices.Concat(grader.Args, []string{string(encoded)}, args)
		// The grader stops when its standard input closes, which also happens if this process is killed.
		lifeline, err := grader.StdinPipe()
		if err != nil {
			return fmt.Errorf("lightcone: %w", err)
		}
		grader.Cancel = lifeline.Close
		err = grader.Run()
		switch code := grader.ProcessState.ExitCode(); {
		case ctx.Err() != nil && code != cli.ExitPass, code == cli.ExitUndecided:
			c.Code = cli.ExitUndecided
		case code == cli.ExitPass, code == cli.ExitUsage:
			c.Code = code
		default:
			return fmt.Errorf("lightcone: the grader failed in %s: %w", python, err)
		}
		return nil
	})
}
