package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"time"
)

// runner runs checks, and records their results.
type runner struct {
	table     *table
	jobs      int
	isVerbose bool // output appears as it comes, and not only after a failure
	now       func() time.Time

	mutex   sync.Mutex // guards the fields below while checks run
	history history
	out     io.Writer
}

// runAll runs some checks. A failure does not stop the others.
func (r *runner) runAll(checks []*check, seedRange int) error {
	if packages := r.table.missing(checks); packages != nil {
		return fmt.Errorf("programs are missing; run .ci/install, or apt-get install %s", strings.Join(packages, " "))
	}
	errs := make([]error, len(checks))
	slots := make(chan struct{}, r.jobs)
	var running sync.WaitGroup
	for i, c := range checks {
		slots <- struct{}{}
		running.Go(func() {
			errs[i] = r.runOne(c, seedRange)
			<-slots
		})
	}
	running.Wait()
	return errors.Join(errs...)
}

func (r *runner) runOne(c *check, seedRange int) error {
	logName := filepath.Join(outDir, c.Name+".log")
	if err := os.MkdirAll(filepath.Dir(logName), 0o755); err != nil {
		return err
	}
	log, err := os.Create(logName)
	if err != nil {
		return err
	}
	defer log.Close()

	var held bytes.Buffer
	x := &execution{table: r.table, log: log, shown: &held, mayCache: c.Cached}
	if r.isVerbose {
		x.shown = r.out
	}
	x.result = result{Check: c.Name, Commit: currentCommit(), Began: r.now(), Passed: true}
	if c.Seeded {
		x.Range = seedRange
	}
	for _, s := range c.Steps {
		if err := x.run(s); err != nil {
			fmt.Fprintln(io.MultiWriter(x.log, x.shown), err)
			x.Passed = false
		}
	}
	x.Seconds = r.now().Sub(x.Began).Seconds()
	if currentCommit() != x.Commit {
		x.Commit = noCommit
	}

	r.mutex.Lock()
	defer r.mutex.Unlock()
	if !x.Passed {
		fmt.Fprint(r.out, held.String())
		err = fmt.Errorf("%s failed; see %s", c.Name, logName)
	}
	fmt.Fprintln(r.out, x.result)
	return errors.Join(err, r.history.add(x.result))
}

func (r result) verdict() string {
	if r.Passed {
		return "ok"
	}
	return "FAILED"
}

func (r result) String() string {
	text := fmt.Sprintf("%-22s %s in %.0f s, %.0f CPU s", r.Check, r.verdict(), r.Seconds, r.CPU)
	if r.Range != 0 {
		text += fmt.Sprintf(", with the seeds of make %s RANGE=%d", r.Check, r.Range)
	}
	return text
}

// execution is a check in progress.
type execution struct {
	result
	table    *table
	log      io.Writer // gets all output
	shown    io.Writer // gets what a reader needs
	mayCache bool      // go test may reuse its results
}

func (x *execution) run(s step) error {
	if s.Test != "" {
		return x.goTest(s)
	}
	var output bytes.Buffer
	if err := x.shell(s, s.Sh, io.MultiWriter(x.log, x.shown, &output)); err != nil {
		return err
	}
	if !regexp.MustCompile("(?m)" + s.Prints).Match(output.Bytes()) {
		return fmt.Errorf("%s: no line of the output matches %q", s.Sh, s.Prints)
	}
	return nil
}

// shell runs a script in the directory and the environment of a step.
func (x *execution) shell(s step, script string, out io.Writer) error {
	if s.Env != "" {
		script = "export " + s.Env + "; " + script
	}
	fmt.Fprintf(x.log, "$ %s\n", script)
	root, err := os.Getwd()
	if err != nil {
		return err
	}
	command := exec.Command("bash", "-euo", "pipefail", "-c", script)
	command.Dir = s.Dir
	command.Stdout = out
	command.Stderr = out
	// The compiler is faster with more memory. Of two values for one variable, the later counts.
	command.Env = append([]string{"GOGC=400"}, command.Environ()...)
	command.Env = append(command.Env, "ROOT="+root, "LIGHTCONE_LONG="+tiers[s.Tier], "LIGHTCONE_RANGE=")
	if x.Range != 0 {
		command.Env = append(command.Env, fmt.Sprint("LIGHTCONE_RANGE=", x.Range))
	}
	command.Env = append(command.Env, fmt.Sprint("OFFSET=", x.Range*100_000))
	err = command.Run()
	if state := command.ProcessState; state != nil {
		x.CPU += (state.UserTime() + state.SystemTime()).Seconds()
	}
	if err != nil {
		return fmt.Errorf("%s: %w", strings.TrimSpace(script), err)
	}
	return nil
}
