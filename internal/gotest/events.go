package gotest

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
)

// This file reports each test once, with its result over all seeds, in the formats of go test -json and go test -v.

// event is a line of go test -json. See go doc test2json.
type event struct {
	Time        time.Time `json:",omitzero"`
	ImportPath  string    `json:",omitzero"` // only in the events of a build
	Action      string
	Package     string   `json:",omitzero"`
	Test        string   `json:",omitzero"`
	Elapsed     *float64 `json:",omitzero"`
	Output      string   `json:",omitzero"`
	FailedBuild string   `json:",omitzero"`
}

// stream collects the events of one package.
type stream struct {
	p      *pkg
	events []event
}

func (m *stream) add(action, test string) *event {
	m.events = append(m.events, event{Time: time.Now(), Action: action, Package: m.p.importPath, Test: test})
	return &m.events[len(m.events)-1]
}

func (m *stream) output(test, text string) {
	for line := range strings.Lines(text) {
		m.add("output", test).Output = line
	}
}

// test adds the events of the first record, and of the subtests that follow it. It returns the action that ended the test,
// and the remaining records.
func (m *stream) test(all []*record) (action string, rest []*record) {
	r, rest := all[0], all[1:]
	m.add("run", r.name)
	m.output(r.name, "=== RUN   "+r.name+"\n")
	output := r.output
	if failures := r.failing().failures; len(failures) > 0 && failures[0].in.log.tests[r.name] != nil {
		output = failures[0].in.log.tests[r.name].lines
	}
	for _, line := range output {
		m.output(r.name, line+"\n")
	}
	action = actions[r.class()]
	for len(rest) > 0 && slices.Contains(rest[0].ancestors, r.name) {
		var inner string
		if inner, rest = m.test(rest); inner == "fail" {
			action = inner
		}
	}
	if r.class() <= failsAsKnown {
		finding := r.finding()
		if r.class() == cannotBeSimulated && !strings.Contains(finding, "cannot be simulated") {
			finding = "cannot be simulated: " + finding
		}
		m.output(r.name, indent(finding+"\n"+r.report))
	}
	m.output(r.name, fmt.Sprintf("--- %s: %s (%.2fs)\n", strings.ToUpper(action), r.name, r.elapsed.Seconds()))
	m.add(action, r.name).Elapsed = new(r.elapsed.Seconds())
	return action, rest
}

// actions has no pass for a test that was not checked.
var actions = map[class]string{
	flaky:             "fail",
	alwaysFails:       "fail",
	flakyIfHarsh:      "fail",
	nondeterministic:  "fail",
	cannotBeSimulated: "skip",
	failsAsKnown:      "skip",
	ofSubtests:        "skip",
	skips:             "skip",
	passes:            "pass",
}

func (m *stream) tests() (action string) {
	action = "pass"
	for rest := m.p.sorted(); len(rest) > 0; {
		var result string
		if result, rest = m.test(rest); result == "fail" {
			action = result
		}
	}
	return action
}

func (s *session) packageEvents(p *pkg, complete bool) []event {
	m := &stream{p: p}
	if p.buildError != "" {
		m.events = []event{
			{ImportPath: p.importPath, Action: "build-output", Output: p.buildError + "\n"},
			{ImportPath: p.importPath, Action: "build-fail"},
		}
	}
	m.add("start", "")
	action := m.tests()
	anyPassed := slices.ContainsFunc(p.counted(), func(r *record) bool { return r.class() == passes })
	note := s.totals([]*pkg{p}, complete)
	switch {
	case p.buildError != "":
		action = "fail"
		note = "[build failed]"
	case !p.hasTests:
		action = "skip"
		note = "[no test files]"
	case action == "pass" && (!anyPassed || !complete):
		action = "skip"
	}
	word := map[string]string{"pass": "ok  ", "fail": "FAIL", "skip": "?   "}[action]
	m.output("", fmt.Sprintf("%s\t%s\t%s\n", word, p.importPath, note))
	end := m.add(action, "")
	end.Elapsed = new(0.0)
	for _, name := range p.tests {
		if r := p.records[name]; r != nil {
			*end.Elapsed += r.elapsed.Seconds()
		}
	}
	if p.buildError != "" {
		end.FailedBuild = p.importPath
	}
	return m.events
}

// events returns the output for -json.
func (s *session) events(complete bool) string {
	var b strings.Builder
	encoder := json.NewEncoder(&b)
	for _, p := range s.packages {
		for _, e := range s.packageEvents(p, complete) {
			encoder.Encode(e) // every field can be encoded
		}
	}
	return b.String()
}

// logs returns the output for -v.
func (s *session) logs() string {
	var b strings.Builder
	for _, p := range s.packages {
		m := &stream{p: p}
		m.tests()
		for _, e := range m.events {
			b.WriteString(e.Output)
		}
	}
	return b.String()
}
