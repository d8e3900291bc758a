package gotest

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lightcone/internal/files/atomicfile"
	"lightcone/internal/files/outfile"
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
	Errors   int         `xml:"errors,attr"` // always 0, but Jenkins's schema requires it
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

var ownReport = regexp.MustCompile(`^<\?xml.*\n<testsuites\b`)

// checkJUnit fails if the file of --junit cannot be written, before any time is spent.
func (o *Options) checkJUnit() error {
	if o.JUnit == "" {
		return nil
	}
	if info, err := os.Stat(o.JUnit); err == nil && info.IsDir() {
		return fmt.Errorf("--junit: %s is a folder, want the name of a file", o.JUnit)
	}
	if err := outfile.Check("--junit", o.JUnit, ownReport); err != nil {
		return err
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
	report := junitReport{Suites: slices.Concat(s.earlierSuites, s.junitSuites())}
	if !slices.ContainsFunc(report.Suites, func(suite junitSuite) bool { return suite.Tests > 0 }) {
		// Jenkins fails a build whose reports have no case.
		none := junitCase{Package: noPackage, Name: "no tests", Seconds: "0", Skipped: &junitProblem{Message: s.whyNoTests()}}
		report.Suites = append(report.Suites, junitSuite{Name: noPackage, Tests: 1, Skipped: 1, Cases: []junitCase{none}})
	}
	data, err := xml.MarshalIndent(report, "", "  ")
	if err != nil {
		return err
	}
	data = []byte(xml.Header + string(data) + "\n")
	if info, err := os.Lstat(s.JUnit); err == nil && !info.Mode().IsRegular() && !isLinkToFile(s.JUnit) {
		return os.WriteFile(s.JUnit, data, 0o644) // a device or a pipe must not be replaced
	}
	return atomicfile.Write(realPath(s.JUnit), data, 0o644)
}

func (s *session) junitSuites() (suites []junitSuite) {
	for _, p := range s.packages {
		if p.hasTests() {
			suites = append(suites, s.junitSuite(p))
		}
	}
	return suites
}

// isLinkToFile reports whether a symbolic link leads to a regular file. /dev/stdout does not count, since others have its
// file open.
func isLinkToFile(link string) bool {
	info, err := os.Stat(link)
	return err == nil && info.Mode().IsRegular() && !isWithin(link, "/dev") && !isWithin(link, "/proc")
}

// noPackage stands for the package in a report that has no test.
const noPackage = "lightcone"

func (s *session) whyNoTests() string {
	return strings.TrimSpace("No test has run. " + s.sinceText())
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
			c.Failure = r.junitProblem()
			suite.Failures++
		case "skip":
			c.Skipped = r.junitProblem()
			suite.Skipped++
		}
		suite.Cases = append(suite.Cases, c)
	}
	suite.Tests = len(suite.Cases)
	return suite
}

// junitProblem has all failures of a test, since many readers show only one element for each case.
func (r *record) junitProblem() *junitProblem {
	message := r.finding()
	if ways := r.ways(); len(ways) > 1 {
		for _, d := range ways[:min(len(ways), maxExplained)] {
			message += "; " + d.title()
		}
	}
	return &junitProblem{message, r.report}
}

// The escapes of GitHub's workflow commands.
var (
	escapeMessage  = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A").Replace
	escapeProperty = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C").Replace
)

// GitHub's runner obeys a line of the log that starts with "::", even after spaces, or that has "##[" anywhere.
var workflowCommand = regexp.MustCompile(`(^|[\r\n])[\s\v\x{85}\pZ]*::|##\[`)

var insertSpace = strings.NewReplacer("::", ": :", "##[", "## [").Replace

// defused breaks up the workflow commands in a text, so that the runner obeys none of them.
func defused(text string) string {
	return workflowCommand.ReplaceAllStringFunc(text, insertSpace)
}

// defusingWriter applies defused to each write.
type defusingWriter struct{ w io.Writer }

func (d defusingWriter) Write(p []byte) (int, error) {
	_, err := io.WriteString(d.w, defused(string(p)))
	return len(p), err
}

// guardOutput defuses all that the session prints, and returns the stream for annotations, which must reach the runner as
// they are. Under -json that is standard error, since the runner would not find them in an event.
func (o *Options) guardOutput() (annotations io.Writer) {
	annotations = o.Stdout
	if o.JSON {
		annotations = o.Stderr
	}
	o.Stdout = defusingWriter{o.Stdout}
	o.Stderr = defusingWriter{o.Stderr}
	return annotations
}

// annotate obeys --github.
func (s *session) annotate(entries []entry) {
	if s.GitHub {
		s.progress.Print(s.toRunner, s.annotations(entries))
	}
}

// annotations returns an annotation for each failure of the entries, at its own line.
func (s *session) annotations(entries []entry) (text string) {
	for _, e := range entries {
		r := e[0]
		ways := r.ways()
		if len(ways) < 2 || !r.class().isFailure() {
			text += s.annotation(r, r.class(), s.verdictOf(r), ways, s.lines(e)+r.report)
			continue
		}
		for _, d := range ways {
			same := filter(r.diagnoses, func(other *diagnosis) bool { return other.bug == d.bug })
			verdict := sim.Pass
			for _, other := range same {
				verdict = max(verdict, s.verdictOfFailure(r, other))
			}
			text += s.annotation(r, d.class, verdict, same, fmt.Sprintf("%s: %s\n%s", s.title(r), r.findingOf(d), d.report))
		}
	}
	return text
}

// annotation returns an error for a problem that fails the command, and otherwise a warning. It is at the line of the first
// diagnosis, if there is any.
func (s *session) annotation(r *record, c class, verdict sim.Verdict, diagnoses []*diagnosis, message string) string {
	level := "error"
	if verdict == sim.Pass {
		level = "warning"
	}
	if level == "warning" && c == cannotBeSimulated {
		return ""
	}
	symptom := ""
	if len(diagnoses) > 0 {
		symptom = diagnoses[0].failure.symptom
	}
	title := escapeProperty(s.heading(c) + ": " + r.name)
	return fmt.Sprintf("::%s %stitle=%s::%s\n", level, s.annotatedLine(r, symptom), title, escapeMessage(strings.TrimSpace(message)))
}

var symptomPlace = regexp.MustCompile(` at (\S+\.go):(\d+)$`)

// annotatedLine returns the properties that place an annotation at the failing line, or else at the test.
func (s *session) annotatedLine(r *record, symptom string) string {
	properties := func(file, line string) string {
		root, _ := filepath.Abs(cmp.Or(os.Getenv("GITHUB_WORKSPACE"), r.p.module))
		if relative, err := filepath.Rel(root, file); err == nil {
			file = relative
		}
		return fmt.Sprintf("file=%s,line=%s,", escapeProperty(file), line)
	}
	if m := symptomPlace.FindStringSubmatch(symptom); m != nil {
		file := filepath.Join(r.p.dir, m[1])
		if _, err := os.Stat(file); err == nil {
			return properties(file, m[2])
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
