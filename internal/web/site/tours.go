package site

import (
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/web/engine"
	"lightcone/sim"
)

//go:embed tours
var tourFiles embed.FS

// builtInTours names the files in the tours directory, in the order of the start page.
var builtInTours = []string{
	"clock-drift", "timing-models", "logical-clocks", "vector-clocks",
	"failure-models",
	"quorum-reads", "safe-failover", "split-brain",
	"series-parallel",
	"raft-elections", "raft-replication", "paxos",
	"two-phase-commit",
	"retry-storm", "dead-or-slow",
}

// ReadTours reads tour files and runs each of their steps. The error lists the problems of all files, including the steps that do not
// show what they expect.
func ReadTours(catalog *scenario.Catalog, files ...string) (tours []*Tour, errs error) {
	for _, file := range files {
		data, err := document.ReadFile(file, document.MaxSize)
		if err != nil {
			errs = errors.Join(errs, fmt.Errorf("site: cannot read the tour: %w", err))
			continue
		}
		t, problems := parseTour(catalog, os.DirFS(filepath.Dir(file)), file, data)
		if t != nil {
			problems = append(problems, t.check(catalog)...)
			if slices.ContainsFunc(tours, func(other *Tour) bool { return other.Name == t.Name }) {
				errs = errors.Join(errs, fmt.Errorf("%s: got a second tour named %q, want different file names, since links use them", file, t.Name))
			}
			tours = append(tours, t)
		}
		if len(problems) > 0 {
			errs = errors.Join(errs, problems.Sorted())
		}
	}
	if errs != nil {
		return nil, errs
	}
	return tours, nil
}

// withBuiltInTours appends the built-in tours to a user's. It leaves out a tour that the catalog cannot read, as when a program has
// replaced the tour's protocol.
func withBuiltInTours(catalog *scenario.Catalog, own []*Tour) []*Tour {
	tours := slices.Clone(own)
	for _, name := range builtInTours {
		t, problems := builtInTour(catalog, name)
		if len(problems) == 0 && !slices.ContainsFunc(own, func(t *Tour) bool { return t.Name == name }) {
			tours = append(tours, t)
		}
	}
	return tours
}

func builtInTour(catalog *scenario.Catalog, name string) (*Tour, document.Problems) {
	data, _ := fs.ReadFile(tourFiles, "tours/"+name+".yaml") // it is embedded
	return parseTour(catalog, tourFiles, name+".yaml", data)
}

// check runs each step as the page does, and reports the steps that do not show what they expect.
func (t *Tour) check(catalog *scenario.Catalog) (problems document.Problems) {
	for i, step := range t.Steps {
		path := document.Element("$.steps", i)
		text, at, err := t.show(catalog, step)
		switch {
		case err != nil:
			problems = append(problems, t.moved(path, err)...)
			continue
		case step.At != nil && at < *step.At:
			problems = append(problems, t.problem(path+".at", step.At.String(), fmt.Sprintf("at most %v, when the run ends", at))...)
			continue
		}
		for k, want := range step.expect {
			if !strings.Contains(text, want) {
				remedy := "a text that the page shows at this step; copy one from its headline or narration: " + text
				problems = append(problems, t.problem(document.Element(path+".expect", k), document.Quoted(want), remedy)...)
			}
		}
	}
	return problems
}

// show returns the headline and the narration of a step, and the time at which the page shows it.
func (t *Tour) show(catalog *scenario.Catalog, step Step) (text string, at sim.Time, err error) {
	run, err := runOnPage(catalog, engine.Question{Name: t.Name, Source: step.Source, Files: t.Files, Seed: t.Seed, At: step.At, Violation: t.Violation})
	if err != nil {
		return "", 0, err
	}
	return strings.TrimSpace(run.Headline + " " + run.narration()), run.Moment.At, nil
}

// pageRun is a run as the page receives it.
type pageRun struct {
	engine.Run
	engine.Refusal
	Stage json.RawMessage // the data of the diagram
}

// runOnPage runs a scenario with the page's engine.
func runOnPage(catalog *scenario.Catalog, q engine.Question) (*pageRun, error) {
	q.Verb = "run"
	question, _ := json.Marshal(q) // plain data
	var run pageRun
	if err := json.Unmarshal(engine.Engine{Catalog: catalog}.Answer(question), &run); err != nil {
		return nil, err
	}
	if run.Error != "" {
		return nil, errors.New(run.Error)
	}
	return &run, nil
}

// narration returns what the page says about the moment at which the run opens.
func (r *pageRun) narration() string {
	narration := r.Why
	if r.Scene != nil {
		for _, line := range r.Scene.Lines {
			if line.At <= r.Moment.At {
				narration = line.Text
			}
		}
	}
	return narration
}
