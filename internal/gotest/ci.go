package gotest

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"lightcone/sim"
)

// This file writes the results in the formats of CI systems.

type junitReport struct {
	XMLName xml.Name     `xml:"testsuites"`
	Suites  []junitSuite `xml:"testsuite"`
}

type junitSuite struct {
	Name     string      `xml:"name,attr"`
	Tests    int         `xml:"tests,attr"`
	Failures int         `xml:"failures,attr"`
	Skipped  int         `xml:"skipped,attr"`
	Cases    []junitCase `xml:"testcase"`
}

type junitCase struct {
	Package string        `xml:"classname,attr"`
	Name    string        `xml:"name,attr"`
	Seconds string        `xml:"time,attr"`
	Failure *junitProblem `xml:"failure"`
	Skipped *junitProblem `xml:"skipped"`
}

type junitProblem struct {
	Message string `xml:"message,attr"`
	Details string `xml:",chardata"`
}

// checkJUnit fails if the file of --junit cannot be written, before any time is spent.
func (o *Options) checkJUnit() error {
	if o.JUnit == "" {
		return nil
	}
	if info, err := os.Stat(o.JUnit); err == nil && info.IsDir() {
		return fmt.Errorf("--junit: %s is a folder, want the name of a file", o.JUnit)
	}
	if err := os.MkdirAll(filepath.Dir(o.JUnit), 0o755); err != nil {
		return fmt.Errorf("--junit: %w", err)
	}
	return nil
}

// writeJUnit obeys --junit.
func (s *session) writeJUnit() error {
	if s.JUnit == "" {
		return nil
	}
	var report junitReport
	for _, p := range s.packages {
		if p.hasTests() {
			report.Suites = append(report.Suites, s.junitSuite(p))
		}
	}
	data, err := xml.MarshalIndent(report, "", "  ")
	return errors.Join(err, os.WriteFile(s.JUnit, []byte(xml.Header+string(data)+"\n"), 0o644))
}

func (s *session) junitSuite(p *pkg) junitSuite {
	suite := junitSuite{Name: p.importPath}
	if p.buildError != "" {
		problem := &junitProblem{"the package cannot be built", p.buildError}
		suite.Cases = []junitCase{{Package: p.importPath, Name: startup, Seconds: "0", Failure: problem}}
		suite.Failures++
	}
	for _, r := range p.counted() {
		c := junitCase{Package: p.importPath, Name: r.name, Seconds: fmt.Sprintf("%.3f", r.elapsed.Seconds())}
		switch s.action(r) {
		case "fail":
			c.Failure = &junitProblem{r.finding(), r.report}
			suite.Failures++
		case "skip":
			c.Skipped = &junitProblem{r.finding(), r.report}
			suite.Skipped++
		}
		suite.Cases = append(suite.Cases, c)
	}
	suite.Tests = len(suite.Cases)
	return suite
}

// The escapes of GitHub's workflow commands.
var (
	escapeMessage  = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A").Replace
	escapeProperty = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C").Replace
)

// annotations obeys --github. An entry is an error if it fails the command, and a warning otherwise.
func (s *session) annotations(entries []entry) string {
	var b strings.Builder
	for _, e := range entries {
		r := e[0]
		level := "error"
		if s.verdictOf(r) == sim.Pass {
			level = "warning"
		}
		if !s.GitHub || level == "warning" && r.class() == cannotBeSimulated {
			continue
		}
		title := escapeProperty(s.heading(r.class()) + ": " + r.name)
		message := strings.TrimSpace(s.lines(e) + r.report)
		fmt.Fprintf(&b, "::%s %stitle=%s::%s\n", level, s.annotatedLine(r), title, escapeMessage(message))
	}
	return b.String()
}

var symptomPlace = regexp.MustCompile(` at (\S+\.go):(\d+)$`)

// annotatedLine returns the properties that place an annotation at the failing line, or else at the test.
func (s *session) annotatedLine(r *record) string {
	properties := func(file, line string) string {
		root, _ := filepath.Abs(cmp.Or(os.Getenv("GITHUB_WORKSPACE"), r.p.module))
		if relative, err := filepath.Rel(root, file); err == nil {
			file = relative
		}
		return fmt.Sprintf("file=%s,line=%s,", escapeProperty(file), line)
	}
	if len(r.diagnoses) > 0 {
		if m := symptomPlace.FindStringSubmatch(r.diagnoses[0].failure.symptom); m != nil {
			file := filepath.Join(r.p.dir, m[1])
			if _, err := os.Stat(file); err == nil {
				return properties(file, m[2])
			}
		}
	}
	for _, name := range r.p.testFiles {
		file := filepath.Join(r.p.dir, name)
		source, _ := os.ReadFile(file) // an annotation needs no place
		if before, _, found := strings.Cut(string(source), "func "+r.top()+"("); found {
			return properties(file, fmt.Sprint(1+strings.Count(before, "\n")))
		}
	}
	return ""
}
