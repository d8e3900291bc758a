package main

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
)

// programs is a scenario of whole programs, which is hunted as by lightcone hunt --keep-going.
type programs struct {
	file    string
	program string // whose version varies
	pkg     string // without the version

	// cause reports whether a failure is due to the bug. It tells apart the bugs that have the same symptom, and may be nil.
	cause func(evidence) bool
}

// scenarioVariable holds a scenarioRequest in the process that hunts a scenario. Each hunt has its own, so that its CPU
// time is known.
const scenarioVariable = "LIGHTCONE_REDISCOVER"

type scenarioRequest struct {
	Bug     string
	Version string
	First   uint64
}

func (p programs) open(version string) (*scenario.Scenario, error) {
	s, _, err := experiments.Catalog().Open(p.file, fmt.Sprintf("programs.%s.package=%s@%s", p.program, p.pkg, version))
	return s, err
}

func (p programs) command(b *builder, a attempt, version string) (*exec.Cmd, error) {
	_, err := b.once(p.file+"@"+version, func(string) error {
		s, err := p.open(version)
		if err != nil {
			return err
		}
		return s.Build()
	})
	if err != nil {
		return nil, err
	}
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	request, _ := json.Marshal(scenarioRequest{a.bug.name, version, a.first}) // it has only plain data
	cmd := exec.Command(self)
	cmd.Env = append(os.Environ(), scenarioVariable+"="+string(request))
	return cmd, nil
}

// huntScenario hunts until the process is killed, and prints a line for each failure.
func huntScenario(request string) error {
	var r scenarioRequest
	if err := json.Unmarshal([]byte(request), &r); err != nil {
		return err
	}
	bugs := knownBugs()
	bug := bugs[slices.IndexFunc(bugs, func(b bug) bool { return b.name == r.Bug })]
	p := bug.subject.(programs)
	s, err := p.open(r.Version)
	if err != nil {
		return err
	}
	h := &hunt.Hunt{Scenario: s, First: r.First, Last: r.First + math.MaxUint32, KeepGoing: true, Swarm: true}
	var causeErr error
	printed := 0
	h.Progress = func(d *hunt.Hunted) {
		for _, f := range d.Failures[printed:] {
			text, err := p.describe(d, f, regexp.MustCompile(bug.symptom))
			if err != nil {
				causeErr = err
				return
			}
			fmt.Printf("hunt: seed %d failed: %s\n", f.Seed, text)
		}
		printed = len(d.Failures)
	}
	h.More = func() bool { return causeErr == nil }
	if _, err := h.Run(); err != nil {
		return err
	}
	return causeErr
}

// describe returns a failure in one line, which matches the symptom only if the failure also has the bug's cause.
func (p programs) describe(d *hunt.Hunted, f hunt.Failure, symptom *regexp.Regexp) (string, error) {
	lines := strings.Split(f.First.Detail, "\n")
	text := f.First.Name + ": " + strings.Join(lines[:min(len(lines), 2)], " ")
	if p.cause == nil || !symptom.MatchString(text) {
		return text, nil
	}
	o, err := d.Rerun(f, scenario.Execution{Quick: true})
	if err != nil {
		return "", err
	}
	if !p.cause(evidence{text, o.Plan.Happened().String(), logsOf(o, p.program)}) {
		return "another cause", nil
	}
	return text, nil
}

// evidence describes a failing run.
type evidence struct {
	failure string
	faults  string   // as a plan, without the hits of failpoints
	logs    []string // of the servers
}

func logsOf(o *scenario.Outcome, program string) (all []string) {
	for _, f := range o.Files {
		if strings.HasPrefix(f.Name, program) && strings.HasSuffix(f.Name, ".log") {
			all = append(all, string(f.Data))
		}
	}
	return all
}

// logged reports whether any one of the logs matches a pattern.
func (e evidence) logged(pattern string) bool {
	return slices.ContainsFunc(e.logs, regexp.MustCompile(pattern).MatchString)
}
