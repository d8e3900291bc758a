package gotest

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/host/launch"
)

// This file reads the failures that a test has reported in its log.

// logged is an entry of a test's log.
type logged struct {
	message    string
	place      string // such as "a_test.go:12"; may be empty
	start, end int    // its lines, among those of the test
	statement
}

// entries returns the entries that start in a range of a test's lines.
func (e *execution) entries(t *loggedTest, start, end int) (all []logged) {
	for i := start; i < end; i++ {
		m := logEntry.FindStringSubmatch(t.lines[i])
		if m == nil {
			continue
		}
		entry := logged{place: m[1], start: i, end: i + 1, statement: e.statementAt(m[1])}
		lines := []string{t.lines[i][4:]}
		for ; entry.end < end && strings.HasPrefix(t.lines[entry.end], "        "); entry.end++ {
			lines = append(lines, t.lines[entry.end][4:])
		}
		entry.message = strings.Join(lines, "\n")
		all = append(all, entry)
	}
	return all
}

// statementAt looks up a place in the package's folder, since a log does not name the folder.
func (e *execution) statementAt(place string) statement {
	file, number, _ := strings.Cut(place, ":")
	line, _ := strconv.Atoi(number) // no statement is on line 0
	if !filepath.IsAbs(file) {
		file = filepath.Join(e.job.Dir, file)
	}
	return e.sources.at(file, line)
}

// failingEntries returns the entries with which a test has failed. The log marks each call of Fail, and the message is usually
// the entry just before the mark. Other goroutines may log in between, so the source decides if it can.
func (e *execution) failingEntries(t *loggedTest) (all []logged) {
	start := 0
	afterRequire := false // testify's require calls Errorf and then FailNow, so its second mark has no message
	for i, end := range e.marksOf(t) {
		entries := e.entries(t, start, end)
		start = end
		failing := filter(entries, func(entry logged) bool { return assertingCall.MatchString(entry.callee) })
		if len(failing) == 0 && len(entries) > 0 && !afterRequire {
			if last := entries[len(entries)-1]; i == 0 || !last.onlyLogs {
				failing = append(failing, last)
			}
		}
		if len(failing) == 0 && i == 0 {
			text, place := printedFailure(t.lines)
			text = cmp.Or(text, "the test was marked as failed, without a message")
			failing = append(failing, logged{message: text, place: place, statement: e.statementAt(place)})
		}
		afterRequire = slices.ContainsFunc(failing, func(entry logged) bool { return strings.HasPrefix(entry.callee, "require.") })
		all = append(all, failing...)
	}
	return all
}

// marksOf returns the marks of a test, without the one that package testing adds if the test's own goroutine panics.
func (e *execution) marksOf(t *loggedTest) []int {
	if len(t.marks) > 0 && e.panicsInRunnerOf(t) {
		return t.marks[:len(t.marks)-1]
	}
	return t.marks
}

const raceWarning = "WARNING: DATA RACE\n"

var raceReport = regexp.MustCompile(`(?s)(==================\n)?` + raceWarning + `.*?\n==================`)

// withoutRaces removes the reports of the race detector from a log, since they are failures of their own.
func withoutRaces(lines []string) []string {
	log := strings.Join(lines, "\n")
	if !strings.Contains(log, raceWarning) {
		return lines
	}
	return strings.Split(strings.TrimRight(raceReport.ReplaceAllString(log, ""), "\n"), "\n")
}

// racesIn returns a message for each report of the race detector in some lines.
func racesIn(lines []string) (messages []string) {
	for _, rest := range strings.Split(strings.Join(lines, "\n"), raceWarning)[1:] {
		if report := launch.Race(raceWarning + rest); report != "" {
			messages = append(messages, "data race\n"+report)
		}
	}
	return messages
}

// reported returns the failures in a test's log, in their order. They are copies of o.
func (e *execution) reported(o outcome, t *loggedTest) (failures []*outcome) {
	o.status = failed
	races := racesIn(t.lines)
	addRaces := func() {
		for _, message := range races {
			race := o
			race.message = message
			race.symptom = raceSymptom
			race.goesOn = true
			failures = append(failures, &race)
		}
		races = nil
	}
	hasRaces := len(races) > 0
	for _, entry := range e.failingEntries(t) {
		if strings.Contains(entry.message, launch.RaceMessage) {
			if !hasRaces { // the report is in the log of a test that ran in parallel
				races = []string{e.race()}
			}
			addRaces()
			continue
		}
		f := o
		f.message = entry.message
		f.symptom = failureAt + entry.place
		f.cause = joinFindings(entry.name, messageDetail(entry.message))
		f.goesOn = entry.goesOn
		f.linesBefore = entry.start
		if entry.end == 0 { // it has no entry, so any line may say why
			f.linesBefore = t.marks[0]
		}
		failures = append(failures, &f)
	}
	addRaces() // package testing does not get to look for them if the test hangs
	return failures
}
