package gotest

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"lightcone/sim"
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
	s        *session
	p        *pkg
	events   []event         // those that have not been printed
	reported map[string]bool // the top-level tests that have their result
	failed   bool
	ended    bool
}

func (m *stream) add(action, test string) *event {
	m.events = append(m.events, event{Time: time.Now(), Action: action, Package: m.p.importPath, Test: test})
	return &m.events[len(m.events)-1]
}

func (m *stream) output(test, text string) {
	for _, piece := range pieces(text) {
		m.add("output", test).Output = piece
	}
}

// pieces splits a text into lines, and a long line between its characters. So does test2json, and readers rely on that.
func pieces(text string) (all []string) {
	const longest = 1024
	for line := range strings.Lines(text) {
		for len(line) > longest {
			end := longest
			for end > longest-utf8.UTFMax && !utf8.RuneStart(line[end]) {
				end--
			}
			all = append(all, line[:end])
			line = line[end:]
		}
		all = append(all, line)
	}
	return all
}

// test adds the events of the first record, and of the subtests that follow it. It returns the action that ended the test,
// and the remaining records.
func (m *stream) test(all []*record) (action string, rest []*record) {
	r, rest := all[0], all[1:]
	m.add("run", r.name)
	m.output(r.name, "=== RUN   "+r.name+"\n")
	output := r.output
	if len(r.diagnoses) > 0 && r.diagnoses[0].failure.in.log.tests[r.name] != nil {
		output = r.diagnoses[0].failure.in.log.tests[r.name].lines
	}
	for _, line := range output {
		m.output(r.name, line+"\n")
	}
	action = m.s.action(r)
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

// action returns the event that ends a test. It is never a pass if the test has a problem.
func (s *session) action(r *record) string {
	switch verdict := s.verdictOf(r); {
	case r.class() == passes:
		return "pass"
	case verdict == sim.Pass, verdict == sim.Undecided:
		return "skip"
	}
	return "fail"
}

// report adds the events of the top-level tests that do not have them yet.
func (m *stream) report(tests ...string) {
	for _, top := range tests {
		if m.reported[top] {
			continue
		}
		m.reported[top] = true
		for rest := m.p.family(top); len(rest) > 0; {
			var action string
			action, rest = m.test(rest)
			m.failed = m.failed || action == "fail"
		}
	}
}

func (m *stream) flush() {
	var b strings.Builder
	encoder := json.NewEncoder(&b)
	for _, e := range m.events {
		if m.s.GitHub { // a reader such as gotestsum prints the output as it is
			e.Output = defused(e.Output)
		}
		encoder.Encode(e) // every field can be encoded
	}
	m.events = nil
	m.s.print(b.String())
}

// streamOf returns the stream of a package, or nil if that takes no events.
func (s *session) streamOf(p *pkg) *stream {
	if !s.JSON || p.stream != nil && p.stream.ended {
		return nil
	}
	if p.stream == nil {
		p.stream = &stream{s: s, p: p, reported: map[string]bool{}}
		if p.buildError != "" {
			for _, piece := range pieces(p.buildError + "\n") {
				p.stream.events = append(p.stream.events, event{ImportPath: p.importPath, Action: "build-output", Output: piece})
			}
			p.stream.events = append(p.stream.events, event{ImportPath: p.importPath, Action: "build-fail"})
		}
		p.stream.add("start", "")
	}
	return p.stream
}

// streamFailure announces a test's first failure. Its result waits for its class.
func (s *session) streamFailure(r *record, news string) {
	if m := s.streamOf(r.p); m != nil {
		m.output("", r.name+" "+news+"\n")
		m.flush()
	}
}

// streamSettled prints the results that neither further seeds nor shrinking can change.
func (s *session) streamSettled(p *pkg) {
	m := s.streamOf(p)
	if m == nil {
		return
	}
	defer m.flush()
	isPending := func(g grouping) bool {
		return slices.ContainsFunc(p.series, func(e *series) bool { return e.grouping == g && !e.isDone() })
	}
	if isPending(inSequence) {
		return
	}
	sharesMore := isPending(inParallel)
	hasProblem := func(r *record) bool { return r.class().isProblem() || r.hasOutgrownEntry() }
	for _, e := range p.series {
		if e.grouping != alone || !e.isDone() || e.parallel && sharesMore {
			continue
		}
		if top := e.tests[0]; !m.reported[top] && !slices.ContainsFunc(p.families[top], hasProblem) {
			m.report(top)
		}
	}
	awaitsRemarks := p == s.lastPackage()
	if !sharesMore && !isPending(alone) && !slices.ContainsFunc(p.order, hasProblem) && !awaitsRemarks {
		s.streamEnd(p, true)
	}
}

// lastPackage returns the package whose events include the remarks. It is the last one that has tests, or nil.
func (s *session) lastPackage() *pkg {
	for _, p := range slices.Backward(s.packages) {
		if p.hasTests() {
			return p
		}
	}
	return nil
}

// endStreams prints the remaining events of all packages, and the remarks.
func (s *session) endStreams(complete bool) {
	for _, p := range s.packages {
		s.streamEnd(p, complete)
	}
	if s.JSON && s.lastPackage() == nil && s.sinceText()+s.remarks != "" {
		m := s.streamOf(&pkg{importPath: noPackage})
		m.output("", s.sinceText()+s.remarks)
		m.add("skip", "").Elapsed = new(0.0)
		m.flush()
	}
}

// streamEnd prints the remaining results of a package.
func (s *session) streamEnd(p *pkg, complete bool) {
	m := s.streamOf(p)
	if m == nil {
		return
	}
	defer m.flush()
	m.ended = true
	m.report(p.tops()...)
	m.output("", s.costs([]*pkg{p}))
	if p == s.lastPackage() {
		m.output("", s.sinceText()+s.remarks)
	}
	action := "pass"
	if m.failed {
		action = "fail"
	}
	anyPassed := slices.ContainsFunc(p.counted(), func(r *record) bool { return r.class() == passes })
	note := s.totals([]*pkg{p}, complete)
	switch {
	case p.buildError != "":
		action = "fail"
		note = "[build failed]"
	case !p.hasTests():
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
}

// logs returns the output for -v.
func (s *session) logs() string {
	var b strings.Builder
	for _, p := range s.packages {
		m := &stream{s: s, p: p, reported: map[string]bool{}}
		m.report(p.tops()...)
		for _, e := range m.events {
			b.WriteString(e.Output)
		}
	}
	return b.String()
}
