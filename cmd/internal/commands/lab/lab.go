package lab

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path"
	"path/filepath"
	"syscall"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/internal/exercise/course"
)

// Command returns the command lab.
func Command(env *cli.Env) *cobra.Command {
	c := &command{env}
	return cli.ParentCommand("lab", "Write, hand out and grade the labs of a course", "new, pack or grade", c.labNew(), c.labPack(), c.labGrade(), c.labCheck())
}

// labCheck serves the notebooks of a student folder, which holds no checks. notebooks/labkit/remote.py is its client.
func (c *command) labCheck() *cobra.Command {
	var python, courseFile string
	cmd := &cobra.Command{
		Use:    "check",
		Short:  "Check answers for a notebook",
		Hidden: true,
		Args:   cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return c.serveChecks(python, courseFile)
		},
	}
	cmd.Flags().StringVar(&python, "python", "python3", "the notebook's Python interpreter")
	cmd.Flags().StringVar(&courseFile, "course", "", "course.json of the student folder, which has the checks of the instructor's own labs")
	return cmd
}

// serveChecks runs the checker on this program's standard input and output. It runs on a student's computer for as long
// as the notebook is open, so the checks, which hold the answers' formulas, go through a pipe and not into a file.
func (c *command) serveChecks(python, courseFile string) error {
	labs, err := course.BuiltIn()
	if err != nil {
		return fmt.Errorf("lightcone: %w", err)
	}
	if courseFile != "" {
		own, err := course.ReadOwn(courseFile)
		if err != nil {
			return fmt.Errorf("lightcone: %w", err)
		}
		labs = labs.With(own)
	}
	files := labs.WithoutSolutions().Under("notebooks/")
	checks := course.Files{}
	for name, text := range files {
		if path.Dir(name) == "notebooks/checks" {
			checks[path.Base(name)] = text
			delete(files, name)
		}
	}
	return c.withGrader(python, "grading.server", files, func(_ context.Context, server *exec.Cmd) error {
		requests, err := server.StdinPipe()
		if err != nil {
			return fmt.Errorf("lightcone: %w", err)
		}
		go func() {
			defer requests.Close()
			if json.NewEncoder(requests).Encode(checks) == nil {
				_, _ = io.Copy(requests, os.Stdin) // if the server has ended, Run reports why
			}
		}()
		return server.Run()
	})
}

// startGrader keeps the working directory off Python's import path, since it may hold students' files.
const startGrader = `import sys
sys.path[:] = [sys.argv.pop(1)] + [p for p in sys.path if p]
import runpy
runpy.run_module(sys.argv.pop(1), run_name="__main__")`

// withGrader unpacks the grader's files, and passes run the command that starts one of the grader's
// modules, with this program as its simulator. An interrupt cancels the context. The files are removed afterward.
func (c *command) withGrader(python, module string, files course.Files, run func(context.Context, *exec.Cmd) error) error {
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
	if err := cli.WriteNew(temp, files); err != nil {
		return err
	}
	grader := exec.CommandContext(ctx, python, "-B", "-c", startGrader, dir, module)
	grader.Env = append(os.Environ(), "LIGHTCONE="+self, "PYTHONUTF8=1")
	grader.Stdout, grader.Stderr = c.Out, c.Err
	return run(ctx, grader)
}
