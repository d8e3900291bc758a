package command

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"lightcone/notebooks"
)

func (c *command) lab() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "lab",
		Short: "Grade the notebook labs of a course",
		Args:  cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return usage(cmd, fmt.Errorf("lightcone: lab command is %q, want grade", args[0]))
			}
			return cmd.Help()
		},
	}
	cmd.AddCommand(c.labGrade())
	return cmd
}

// gradeOptions is the argument of the Python grader, notebooks/grading/batch.py.
type gradeOptions struct {
	Path       string  `json:"path"`
	Out        string  `json:"out"`
	Assignment string  `json:"assignment"`
	Lab        int     `json:"lab"`
	First      uint64  `json:"first"`
	Last       uint64  `json:"last"`
	Seconds    float64 `json:"seconds"`
	Megabytes  int     `json:"megabytes"`
	Workers    int     `json:"workers"`
}

func (c *command) labGrade() *cobra.Command {
	var o gradeOptions
	var seeds string
	var timeout time.Duration
	cmd := &cobra.Command{
		Use:   "grade HAND-IN|FOLDER",
		Short: "Grade handed-in notebooks, and write a gradebook and feedback pages",
		Long: `Grade one notebook, or a folder of hand-ins for one lab, such as an unpacked download from Canvas or Moodle. Write a gradebook
to import, a feedback page for each student, and a page with the free-text answers. Run the same command again to resume an
interrupted batch.

Student code runs in a child process with limits on time, memory and output. This is not a security sandbox: the code has your
user's permissions. Use a container for hand-ins that you do not trust.

Grading needs python3 on the PATH, version 3.10 or later, with pandas and matplotlib.

Exit codes: 0 the gradebook was written, whatever the scores; 2 an error; 4 interrupted.`,
		Example: examples["lab"],
		Args:    exactly(1, "1: a notebook or a folder of hand-ins"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Path, o.Seconds, o.Workers = args[0], timeout.Seconds(), cmp.Or(o.Workers, runtime.GOMAXPROCS(0))
			if err := errors.Join(o.setSeeds(seeds), o.validate()); err != nil {
				return usage(cmd, err)
			}
			return c.grade(o)
		},
	}
	f := cmd.Flags()
	f.StringVarP(&o.Out, "out", "o", "", "directory for the results (default out/grades-labNN, or out/grades-labNN-STUDENT for one hand-in)")
	f.StringVar(&seeds, "seeds", "1..20", "range of seeds to check the answers with; the default is the range that students use")
	f.IntVar(&o.Lab, "lab", 0, "number of the lab (default: the lab that most hand-ins are for)")
	f.StringVar(&o.Assignment, "assignment", "", `name of the assignment in the gradebook (default "Lab N")`)
	f.DurationVar(&timeout, "timeout", 20*time.Second, "CPU time limit for each cell, and for each call of an answer")
	f.IntVar(&o.Megabytes, "memory", 2048, "memory limit for a student's process, in MB")
	f.IntVar(&o.Workers, "workers", 0, "number of hand-ins graded at once (default: the number of cores)")
	return cmd
}

func (o *gradeOptions) setSeeds(text string) error {
	from, to, _ := strings.Cut(text, "..")
	first, err1 := strconv.ParseUint(from, 10, 62)
	last, err2 := strconv.ParseUint(to, 10, 62)
	if err1 != nil || err2 != nil || last <= first {
		return fmt.Errorf("lightcone: --seeds is %q, want a range of seeds such as 1001..1020", text)
	}
	o.First, o.Last = first, last
	return nil
}

func (o *gradeOptions) validate() error {
	var problems []error
	if _, err := os.Stat(o.Path); err != nil {
		problems = append(problems, fmt.Errorf("lightcone: %s: %w, want a notebook or a folder of hand-ins", o.Path, errors.Unwrap(err)))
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

// startGrader keeps the working directory off Python's import path, since it may hold students' files.
const startGrader = `import sys
sys.path[:] = [sys.argv.pop(1)] + [p for p in sys.path if p]
import runpy
runpy.run_module("grading", run_name="__main__")`

// grade unpacks the embedded grader, and runs it with this program as its simulator.
func (c *command) grade(o gradeOptions) error {
	if runtime.GOOS == "windows" {
		return errors.New("lightcone: grading needs Linux or macOS; on Windows, use WSL or a container")
	}
	python, err := exec.LookPath("python3")
	if err != nil {
		return errors.New("lightcone: python3 is not on the PATH; install Python 3.10 or later with pandas and matplotlib")
	}
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("lightcone: %w", err)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	temp, err := os.MkdirTemp("", "lightcone-grader-")
	if err != nil {
		return fmt.Errorf("lightcone: %w", err)
	}
	defer os.RemoveAll(temp)
	dir := filepath.Join(temp, "notebooks") // replay commands name this folder
	if err := os.CopyFS(dir, notebooks.Grader); err != nil {
		return fmt.Errorf("lightcone: %w", err)
	}
	options, err := json.Marshal(o)
	if err != nil {
		return err
	}
	grader := exec.CommandContext(ctx, python, "-B", "-c", startGrader, dir, string(options))
	grader.Env = append(os.Environ(), "LIGHTCONE="+self, "PYTHONUTF8=1")
	grader.Stdout, grader.Stderr = c.out, c.err
	// The grader stops when its standard input closes, which also happens if this process is killed.
	lifeline, err := grader.StdinPipe()
	if err != nil {
		return fmt.Errorf("lightcone: %w", err)
	}
	grader.Cancel = lifeline.Close
	err = grader.Run()
	switch code := grader.ProcessState.ExitCode(); {
	case ctx.Err() != nil && code != exitPass, code == exitUndecided:
		c.code = exitUndecided
	case code == exitPass, code == exitUsage:
		c.code = code
	default:
		return fmt.Errorf("lightcone: the grader failed in %s: %w", python, err)
	}
	return nil
}
