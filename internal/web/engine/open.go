package engine

import (
	"bytes"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/files/textfile"
	"lightcone/internal/input/document"
)

// Opened is the run that a set of files describes.
type Opened struct {
	Question
	Version, Digest string // set for a repro
}

// downloaded matches the first line of a scenario that was downloaded from the page.
var downloaded = regexp.MustCompile(`^# .* --seed (\d+)\s*\n`)

// open reads files as the command does: one scenario or repro, and data files (CSV tables and Prometheus metrics). If
// there are only data files, they are attached to the request's scenario.
func (e Engine) open(q *Question) (*Opened, error) {
	var main File
	var errs []error
	o := &Opened{Question: Question{Name: q.Name, Source: q.Source, Seed: q.Seed, Changes: q.Changes}}
	for _, f := range q.Chosen {
		switch text, err := textfile.Decode(f.Data); {
		case err != nil:
			errs = append(errs, fmt.Errorf("%s: got %w", f.Name, err))
		case isData(f.Name, text):
			o.Files = append(o.Files, scenario.Attachment{Name: f.Name, Text: text})
		case main.Name != "":
			errs = append(errs, fmt.Errorf("%s: got this file as well as %s, want one scenario and its data files", f.Name, main.Name))
		default:
			main = File{f.Name, document.Decoded(f.Data)}
		}
	}
	switch {
	case errs != nil:
		return nil, errors.Join(errs...)
	case main.Name == "":
		isNamed := func(f scenario.Attachment) bool { return strings.Contains(q.Source, f.Name) }
		if len(o.Files) > 0 && !slices.ContainsFunc(o.Files, isNamed) {
			return nil, fmt.Errorf("%s: got a data file that the scenario does not name; open it together with its scenario", o.Files[0].Name)
		}
		o.Files = besides(o.Files, q.Files)
	case markup.Match(main.Data): // a report quotes its scenario and its repro
		return nil, fmt.Errorf("%s: got a web page or a picture, want a scenario or a repro.json", main.Name)
	case bytes.Contains(main.Data, []byte(`"lightcone repro `)):
		return e.openRepro(main)
	case len(bytes.TrimSpace(main.Data)) == 0:
		return nil, fmt.Errorf("%s: got an empty file, want a scenario or a repro.json", main.Name)
	case resultField.Match(main.Data):
		return nil, fmt.Errorf("%s: got a result of a run; open the repro.json beside it", main.Name)
	case !scenarioKey.Match(main.Data):
		return nil, fmt.Errorf("%s: got a file without the key protocol, want a scenario or a repro.json", main.Name)
	default:
		o.Name, o.Source, o.Seed, o.Changes = scenario.NameOf(main.Name), string(main.Data), 1, nil
		if m := downloaded.FindStringSubmatch(o.Source); m != nil {
			if seed, err := strconv.ParseUint(m[1], 10, 64); err == nil {
				o.Seed = seed
			}
		}
	}
	return o, nil
}

// markup matches the start of an HTML or SVG file.
var markup = regexp.MustCompile(`^\s*<[!?a-zA-Z]`)

// resultField matches a field of the JSON files that a run or a sweep saves.
var resultField = regexp.MustCompile(`^\s*\{[\s\S]*"(digest|invoke)":`)

// scenarioKey matches any of the keys that show that a file is meant as a scenario.
var scenarioKey = regexp.MustCompile(`\b(protocol|nodes|services|system|faults|params)"?\s*:`)

// metricsLine matches a line of Prometheus metrics that a scenario does not have.
var metricsLine = regexp.MustCompile(`(?m)^(# TYPE \S|[^\s#]*_bucket[{"])`)

// isData reports whether a file is a table or Prometheus metrics. A .txt file may also be a scenario.
func isData(name, text string) bool {
	ext := path.Ext(name)
	return strings.EqualFold(ext, ".csv") || document.IsMetricsFile(name) && (ext != ".txt" || metricsLine.MatchString(text))
}

// besides returns the new files, plus the old files that they do not replace.
func besides(files, old []scenario.Attachment) []scenario.Attachment {
	for _, f := range old {
		if !slices.ContainsFunc(files, func(g scenario.Attachment) bool { return g.Name == f.Name }) {
			files = append(files, f)
		}
	}
	return files
}

func (e Engine) openRepro(f File) (*Opened, error) {
	r, err := e.Catalog.ReadRepro(f.Name, f.Data)
	if err != nil {
		return nil, err
	}
	var changes *Changes
	if r.Edits != nil || len(r.Without) > 0 {
		changes = &Changes{r.Edits, r.Without}
	}
	if len(r.Set) > 0 || r.Resolved != nil { // overrides survive later edits if they are written into the text
		r.Source, err = e.sourceOfRun(r)
	}
	for _, m := range r.Drop {
		if err == nil {
			r.Source, err = e.Catalog.Rewritten(folderOf(r.Files), r.Scenario+".yaml", r.Source, []string{fmt.Sprintf("network.drop[]=%q", m)}, false)
		}
	}
	return &Opened{Question{Name: r.Scenario, Source: r.Source, Files: r.Files, Seed: r.Seed, Changes: changes}, r.Version, r.Digest}, err
}

// sourceOfRun returns the source of a repro with its overrides written in. The short forms stay, unless they would now give
// another run.
func (e Engine) sourceOfRun(r *scenario.Repro) (string, error) {
	text, err := e.Catalog.Rewritten(folderOf(r.Files), r.Scenario+".yaml", r.Source, r.Set, false)
	saved, _ := r.Settings() // the run reports any problem
	if err != nil || saved == nil {
		return text, err
	}
	again, err := e.Catalog.ReadSaved(r.Scenario, text, r.Files, nil)
	if err == nil && scenario.HaveSameSettings(again, saved) {
		return text, nil
	}
	return saved.ResolvedText()
}
