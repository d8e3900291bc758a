package cluster

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml"
)

// job holds the fields of a Kubernetes Job that the fake kubectl reads.
type job struct {
	Kind     string
	Metadata struct {
		Name   string
		Labels struct{ Step string }
	}
	Spec struct {
		Completions      int
		BackoffLimit     int `yaml:"backoffLimit"`
		PodFailurePolicy struct {
			Rules []struct {
				Action      string
				OnExitCodes struct{ Values []int } `yaml:"onExitCodes"`
			}
		} `yaml:"podFailurePolicy"`
		Template struct {
			Spec struct {
				Containers []struct {
					Command, Args []string
					Env           []struct{ Name, Value string }
				}
			}
		}
	}
}

// kubectlMain is a fake kubectl, which the test binary becomes under that name. It runs a Job's pods one after another
// when the Job is applied. The folder "cluster" in the working directory holds the volume and the state of each Job.
func kubectlMain(args []string) int {
	if err := kubectl(args); err != nil {
		fmt.Fprintln(os.Stderr, "kubectl:", err)
		return 1
	}
	return 0
}

// refusalVariable has the message with which the fake cluster refuses every pod, if it is set. With "forbidden", it refuses the
// template itself.
const refusalVariable = "FAKE_REFUSAL"

// quotaConflict is a refusal that passes. The Job's pods then run for a number of polls.
const quotaConflict = "Operation cannot be fulfilled on resourcequotas: the object has been modified"

// runsAfterConflict counts a poll, and reports whether the pods are still running.
func runsAfterConflict(job string) bool {
	name := filepath.Join("cluster/jobs", job, "polls")
	polls, _ := os.ReadFile(name) // it is missing at first
	return os.WriteFile(name, append(polls, '.'), 0o644) == nil && len(polls) < 6
}

func kubectl(args []string) error {
	line := strings.Join(args, " ")
	name := "lightcone-parts"
	if strings.Contains(line, "lightcone-merge") {
		name = "lightcone-merge"
	}
	switch {
	case args[0] == "wait":
		return nil
	case args[0] == "delete":
		return os.RemoveAll("cluster/jobs")
	case args[0] == "apply" && os.Getenv(refusalVariable) == "forbidden":
		return errors.New("forbidden")
	case args[0] == "apply":
		return apply(args[2], strings.TrimPrefix(args[4], "step="))
	case args[0] == "exec":
		cmd := inPod(args[slices.Index(args, "--")+1:])
		cmd.Stdin = os.Stdin
		cmd.Stdout = os.Stdout
		cmd.Stderr = os.Stderr
		return cmd.Run()
	case args[0] == "logs":
		return printState(name, "log")
	case args[0] == "get" && args[1] == "events":
		fmt.Print(os.Getenv(refusalVariable))
		return nil
	case args[0] == "get" && strings.Contains(line, "metadata.uid"):
		return nil
	case args[0] == "get" && os.Getenv(refusalVariable) == quotaConflict && strings.Contains(line, "status.active"):
		fmt.Print(1)
		return nil
	case args[0] == "get" && os.Getenv(refusalVariable) == quotaConflict && args[1] != "pods" && runsAfterConflict(name):
		return nil
	case args[0] == "get" && !slices.Contains([]string{"", quotaConflict}, os.Getenv(refusalVariable)): // the Job has no condition
		return nil
	case args[0] == "get" && args[1] == "pods":
		return printState(name, "code")
	case args[0] == "get":
		return printState(name, "conditions")
	}
	return fmt.Errorf("unknown command %s", line)
}

func printState(job, file string) error {
	data, err := os.ReadFile(filepath.Join("cluster/jobs", job, file))
	fmt.Print(string(data))
	return err
}

// inPod returns a command whose paths on the volume lead to the fake volume.
func inPod(words []string) *exec.Cmd {
	var args []string
	for _, word := range words[1:] {
		args = append(args, strings.Replace(word, "/data/", "cluster/data/", 1))
	}
	return exec.Command(words[0], args...)
}

// apply runs the Jobs of a template that have the label step.
func apply(template, step string) error {
	data, err := os.ReadFile(template)
	if err != nil {
		return err
	}
	d := yaml.NewDecoder(strings.NewReader(string(data)))
	for {
		var j job
		switch err := d.Decode(&j); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		case j.Kind == "Job" && j.Metadata.Labels.Step == step:
			return j.run()
		}
	}
}

// run runs the Job to its end, and saves its state. A Job that exists already does not run again.
func (j job) run() error {
	dir := filepath.Join("cluster/jobs", j.Metadata.Name)
	if _, err := os.Stat(dir); err == nil {
		return nil
	}
	var log strings.Builder
	conditions := "SuccessCriteriaMet Complete"
	var code, failures int
	for index := 0; index < max(j.Spec.Completions, 1); {
		code = j.runPod(index, &log)
		if code == 0 {
			index++
			continue
		}
		failures++
		if j.failsOn(code) || failures > j.Spec.BackoffLimit {
			conditions = "FailureTarget Failed"
			break
		}
	}
	return errors.Join(
		os.MkdirAll(dir, 0o755),
		os.WriteFile(filepath.Join(dir, "log"), []byte(log.String()), 0o644),
		os.WriteFile(filepath.Join(dir, "code"), []byte(strconv.Itoa(code)), 0o644),
		os.WriteFile(filepath.Join(dir, "failures"), []byte(strconv.Itoa(failures)), 0o644),
		os.WriteFile(filepath.Join(dir, "conditions"), []byte(conditions), 0o644),
	)
}

// runPod returns the exit code of the pod with the given index.
func (j job) runPod(index int, log io.Writer) int {
	c := j.Spec.Template.Spec.Containers[0]
	values := []string{"$(JOB_COMPLETION_INDEX)", strconv.Itoa(index)}
	for _, e := range c.Env {
		values = append(values, "$("+e.Name+")", e.Value)
	}
	words := slices.Concat(c.Command, c.Args)
	for i := range words {
		words[i] = strings.NewReplacer(values...).Replace(words[i])
	}
	cmd := inPod(words)
	cmd.Stdout = log
	cmd.Stderr = log
	_ = cmd.Run() // the exit code has the result, and is -1 if the command did not start
	return cmd.ProcessState.ExitCode()
}

func (j job) failsOn(code int) bool {
	for _, rule := range j.Spec.PodFailurePolicy.Rules {
		if slices.Contains(rule.OnExitCodes.Values, code) {
			return rule.Action == "FailJob"
		}
	}
	return false
}
