package tests

import (
	"fmt"
	"math"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/runs"
	"lightcone/sim"
)

// Each study has a README.md in its directory. The page has prose and, between two markers, generated findings that
// TestFigures keeps current. The gallery is experiments/README.md, and lists all studies between the
// same markers.
const (
	generatedFrom = "<!-- from here on: written by make figures -->"
	generatedTo   = "<!-- up to here -->"
	pageName      = "README.md"
	galleryPage   = "../README.md"
)

// pageHeadings are the headings of a page, in this order.
var pageHeadings = []string{"Question", "Model", "Expectation", "Result", "Not modeled", "Run it"}

// hunted reports whether a study is a hunt scenario. Such studies have no figures, and share the gallery's page.
func hunted(s scenario.Study) bool {
	bare := strings.HasSuffix(s.Name(), "-hunt")
	return bare
}

// requireGenerated compares the text between a page's markers with the expected text, or updates the page.
func requireGenerated(t *testing.T, page, text string) {
	t.Helper()
	data, err := os.ReadFile(page)
	require.NoError(t, err)
	before, rest, ok := strings.Cut(string(data), generatedFrom+"\n")
	require.True(t, ok, "%s has no line %s", page, generatedFrom)
	have, after, ok := strings.Cut(rest, generatedTo)
	require.True(t, ok, "%s has no line %s", page, generatedTo)
	if *update && have != text {
		require.NoError(t, os.WriteFile(page, []byte(before+generatedFrom+"\n"+text+generatedTo+after), 0o644))
		return
	}
	require.Equal(t, text, have, "%s is not what the code finds: run make figures and look at the difference", page)
}

// folderOf returns the folder of a study, studies/TOPIC/NAME.
func folderOf(t *testing.T, name string) string {
	t.Helper()
	folders, err := filepath.Glob("../studies/*/" + name)
	require.NoError(t, err)
	require.Len(t, folders, 1, "folders of the study %s", name)
	return filepath.ToSlash(folders[0])
}

const studyColumns = "| study | command | question | result |\n|---|---|---|---|\n"

// sections are the gallery's sections, one for each folder in studies.
var sections = []struct{ topic, head string }{
	{"protocols", "## Protocols and clocks\n\n" + studyColumns},
	{"availability", "## Availability and durability\n\n" + studyColumns},
	{"hunts", "## Scenarios for hunts\n\nThese inject many kinds of fault at once. No check may fail unless a bug is planted.\n\n| scenario | question |\n|---|---|\n"},
	{"services", "## Systems of services\n\n" + studyColumns},
}

// TestGallery checks what the pages have in common, and that the gallery lists every study under its topic.
func TestGallery(t *testing.T) {
	rows := map[string]string{}
	for _, s := range experiments.Catalog().Studies() {
		topic := path.Base(path.Dir(folderOf(t, s.Name())))
		rows[topic] += galleryRow(t, s)
	}
	var gallery strings.Builder
	for _, section := range sections {
		gallery.WriteString("\n" + section.head + rows[section.topic])
		delete(rows, section.topic)
	}
	require.Empty(t, rows, "these topics have no section in the gallery")
	requireGenerated(t, galleryPage, gallery.String()+"\n")
}

func galleryRow(t *testing.T, s scenario.Study) string {
	t.Helper()
	name := s.Name()
	folder := strings.TrimPrefix(folderOf(t, name), "../") // as seen from the gallery
	if hunted(s) {
		return fmt.Sprintf("| [%s](%s/scenario.yaml) | %s |\n", name, folder, cell(s.About()))
	}
	scenario, err := openStudy(s)
	require.NoError(t, err)
	how := "run"
	if len(scenario.Vary) > 0 {
		how = "sweep"
	}
	return fmt.Sprintf("| [%s](%s/%s) | %s | %s | ![%s](%s/%s) |\n", name, folder, pageName, how, cell(s.About()), name, folder, checkPage(t, name))
}

// TestMapNamesEveryFolder checks the map at the top of the gallery.
func TestMapNamesEveryFolder(t *testing.T) {
	page, err := os.ReadFile(galleryPage)
	require.NoError(t, err)
	overview, _, _ := strings.Cut(string(page), generatedFrom)
	entries, err := os.ReadDir("..")
	require.NoError(t, err)
	for _, entry := range entries {
		name := entry.Name()
		if !entry.IsDir() || name == "out" {
			continue
		}
		require.Contains(t, overview, "`"+name+"`", "the map in %s lacks a folder", galleryPage)
	}
}

var linked = regexp.MustCompile(`\]\(([^)#]+)\)`)

// checkPage checks the page of a study, and returns the figure that it shows first.
func checkPage(t *testing.T, name string) (first string) {
	t.Helper()
	folder := folderOf(t, name)
	data, err := os.ReadFile(filepath.Join(folder, pageName))
	require.NoError(t, err)
	page, last := string(data), 0
	require.True(t, strings.HasPrefix(page, "# "+name+"\n"), "%s: the title is the study's name", name)
	for _, h := range pageHeadings {
		at := strings.Index(page, "\n## "+h+"\n")
		require.Greater(t, at, last, "%s: heading %s is missing or not in its place", name, h)
		last = at
	}
	links := map[string]bool{}
	for _, m := range linked.FindAllStringSubmatch(page, -1) {
		if !strings.Contains(m[1], "://") {
			links[m[1]] = true
			if first == "" && strings.HasSuffix(m[1], ".svg") {
				first = m[1]
			}
			require.FileExists(t, filepath.Join(folder, m[1]), "%s links to it", name)
		}
	}
	plots, err := filepath.Glob(filepath.Join(folder, "*.svg"))
	require.NoError(t, err)
	require.NotEmpty(t, plots, "%s has no figure", name)
	for _, p := range plots {
		require.True(t, links[filepath.Base(p)], "%s does not show %s", name, p)
	}
	return first
}

// foundByRun formats the findings of a study's run for its page.
func foundByRun(o *scenario.Outcome, files []result.File) string {
	var b strings.Builder
	fmt.Fprintf(&b, "\nSeed %d, digest `%s`.\n", o.Plan.Seed, scenario.Hex(o.Result.Digest))
	writeVerdicts(&b, o.ShownVerdicts())
	compared, rest := [][]string{}, [][]string{}
	for _, m := range o.Measures {
		if math.IsNaN(m.Value) {
			continue
		}
		m = result.InPercent(m)
		value, interval, expected := cells(m)
		if interval != "" && m.Level == 0 {
			interval += " (4 standard errors)"
		}
		row := []string{runs.MetricLabel(m.Name), value, m.Unit, interval, expected, agreementWord(m)}
		if math.IsNaN(m.Expected) {
			rest = append(rest, row[:4])
			continue
		}
		compared = append(compared, row)
	}
	writeGrid(&b, []string{"metric", "value", "unit", "95 % confidence interval", "expected", ""}, compared)
	writeGrid(&b, []string{"metric", "value", "unit", "95 % confidence interval"}, rest)
	writeFiles(&b, files)
	return b.String()
}

// foundBySweep formats the findings of a study's sweep for its page.
func foundBySweep(w *sweep.Swept, files []result.File) string {
	var b strings.Builder
	total, _ := w.Runs()
	fmt.Fprintf(&b, "\nThe sweep: %d points, %d runs, seeds %s, digest `%s`.\n", len(w.Table.Points), total, w.Sweep.Seeds(), w.Digest())
	s := w.Summary(nil)
	if s.Search != nil {
		fmt.Fprintf(&b, "\n`%s`:\n\n", strings.Join(s.Goal.Goals, "` and `"))
		for _, series := range s.Search.Series {
			fmt.Fprintf(&b, "* %s: %s.\n", series.Label, series.Answer)
		}
	}
	if s.Overview != nil {
		writeGrid(&b, s.Overview[0], s.Overview[1:])
		fmt.Fprintf(&b, "\n%s\n", strings.Join(s.Findings, "\n\n"))
	}
	writeGrid(&b, []string{"metric", "", "expected from", "points", "as expected"}, expectedInAll(w))
	if len(w.Expectations) <= maxExpectations {
		rows := [][]string{}
		for _, e := range w.Expectations {
			m := result.InPercent(result.Measure{Unit: w.UnitOf(e.Measure), Value: e.Value.Value, Low: e.Value.Low, High: e.Value.High, Expected: e.Expected})
			value, interval, expected := cells(m)
			rows = append(rows, []string{w.Sweep.Point(e.Point).Label, runs.MetricLabel(e.Measure), value, m.Unit, interval, e.Bound.String() + expected, e.Finding().String()})
		}
		writeGrid(&b, []string{"point", "metric", "value", "unit", "95 % confidence interval", "expected", ""}, rows)
	}
	writeFiles(&b, files)
	b.WriteString("\nOne run:\n")
	return b.String()
}

// maxExpectations is the maximum number of expectations that a page lists individually.
const maxExpectations = 70

// expectedInAll counts the points at which each expectation of each metric holds.
func expectedInAll(w *sweep.Swept) (rows [][]string) {
	type kind struct{ measure, statistic, source string }
	var kinds []kind
	all, good := map[kind]int{}, map[kind]int{}
	for _, e := range w.Expectations {
		k := kind{e.Measure, e.Statistic, e.Source}
		if all[k]++; all[k] == 1 {
			kinds = append(kinds, k)
		}
		if e.Finding().AsExpected() {
			good[k]++
		}
	}
	for _, k := range kinds {
		rows = append(rows, []string{runs.MetricLabel(k.measure), k.statistic, k.source, strconv.Itoa(all[k]), strconv.Itoa(good[k])})
	}
	return rows
}

// writeVerdicts lists the checks. Checks without details share one line.
func writeVerdicts(b *strings.Builder, verdicts []result.Verdict) {
	var silent []string
	rows := [][]string{}
	for _, v := range verdicts {
		if v.Verdict == sim.Pass && v.Detail == "" {
			silent = append(silent, v.Label())
			continue
		}
		rows = append(rows, []string{v.Label(), result.VerdictLabel(v.Verdict), v.Detail})
	}
	writeGrid(b, []string{"check", "", ""}, rows)
	if len(silent) > 0 {
		fmt.Fprintf(b, "\nThese checks also pass: %s.\n", strings.Join(silent, "; "))
	}
}

// writeFiles shows the figures, and links to the tables.
func writeFiles(b *strings.Builder, files []result.File) {
	var tables []string
	for _, f := range files {
		switch filepath.Ext(f.Name) {
		case ".svg":
			fmt.Fprintf(b, "\n![%s](%s)\n", titleOf(f), f.Name)
		case ".csv":
			tables = append(tables, fmt.Sprintf("[%s](%s)", f.Name, f.Name))
		}
	}
	if len(tables) > 0 {
		fmt.Fprintf(b, "\nTables: %s.\n", strings.Join(tables, ", "))
	}
}

var svgTitle = regexp.MustCompile(`(?s)<(?:title|text)[^>]*>([^<]+)<`)

// titleOf returns the title of an SVG file or, if it has none, its first text.
func titleOf(f result.File) string {
	if m := svgTitle.FindSubmatch(f.Data); m != nil {
		return strings.Join(strings.Fields(string(m[1])), " ")
	}
	return strings.TrimSuffix(f.Name, ".svg")
}

func writeGrid(b *strings.Builder, head []string, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	fmt.Fprintf(b, "\n| %s |\n|%s\n", strings.Join(head, " | "), strings.Repeat("---|", len(head)))
	for _, row := range rows {
		cells := slices.Clone(row)
		for i := range cells {
			cells[i] = cell(cells[i])
		}
		fmt.Fprintf(b, "| %s |\n", strings.Join(cells, " | "))
	}
}

// cell returns the first line of a text, made safe for a table cell.
func cell(text string) string {
	first, _, _ := strings.Cut(text, "\n")
	return strings.NewReplacer("|", `\|`, "<", "&lt;", "*", `\*`).Replace(first)
}

// cells formats a metric for a page, with the digits that the command prints.
func cells(m result.Measure) (value, interval, expected string) {
	value, interval, expected = result.Cells(m)
	return value, strings.Replace(interval, " .. ", " to ", 1), expected
}

func agreementWord(m result.Measure) string {
	switch result.Agree(m) {
	case result.Agrees:
		return "agrees"
	case result.Differs:
		return "differs"
	}
	return ""
}
