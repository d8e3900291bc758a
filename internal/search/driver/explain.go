package driver

import (
	"context"
	"fmt"
	"strings"

	"lightcone/internal/search"
	"lightcone/internal/search/known"
	"lightcone/internal/search/triage"
	"lightcone/internal/text/prose"
)

// Search describes a search whose runs are in [Driver.Triage].
type Search struct {
	Runs uint64
	// Group sorts the failures into bugs. It is usually the method Bugs of the triage.
	Group func(context.Context) ([]*search.Bug, error)
	// Choose returns the findings that get a summary, each with its Bug and its Seed. The first gets most of the time.
	Choose func([]*search.Bug) []*Finding
	// Repro returns the file or the flag that repeats a bug without a repro of its finding.
	Repro func(*search.Bug) string

	WriteKnown string // the list of known failures to which the bugs are added, or ""
	Test       string // the only Go test in which they will be known, or ""

	// Checkpoint is called whenever the result has improved, for a caller that abandons the work at an interrupt. It may be nil.
	Checkpoint func(*Explained)
}

// Explained is the result of [Driver.Explain].
type Explained struct {
	Bugs     []*search.Bug
	Findings []*Finding
	Known    string // says what was added to the list of known failures, or why nothing was
	CutShort bool   // a step has run out of time

	search    Search
	isBrief   bool
	triage    *triage.Triage
	sightings []*Finding
}

// The shares of the remaining time.
const (
	groupingShare = 0.25
	firstShare    = 0.6 // if there are other findings
)

// Explain groups the failures of a search that are not known, of which there must be one, and examines some of the groups.
func (d *Driver) Explain(ctx context.Context, s Search) (*Explained, error) {
	e := &Explained{search: s, isBrief: d.IsBrief, triage: d.Triage}
	if err := d.group(ctx, e); err != nil {
		return nil, err
	}
	e.Findings = s.Choose(e.Bugs)
	e.checkpoint()
	e.Known = e.writeKnown()
	e.checkpoint()

	for i, f := range e.Findings {
		own, cancel := search.Share(ctx, shareOf(i, len(e.Findings)))
		f.Recurrence = d.Triage.Recurrence(f.Bug, e.Bugs, s.Runs)
		d.reduce(own, f)
		d.saveSightings(e)
		f.Rate = e.rate()
		d.report(own, f)
		cancel()
		e.CutShort = e.CutShort || f.CutShort
		e.checkpoint()
	}
	return e, nil
}

// shareOf returns the share of the remaining time for the i-th of n findings.
func shareOf(i, n int) float64 {
	if i == 0 && n > 1 {
		return firstShare
	}
	return 1 / float64(n-i)
}

func (d *Driver) group(ctx context.Context, e *Explained) (err error) {
	share := groupingShare
	if e.search.WriteKnown != "" { // the entries need complete groups
		share = 1
	}
	ctx, cancel := search.Share(ctx, share)
	defer cancel()
	d.Step("grouping %s", prose.Count(len(d.Triage.Failures()), "failure"))
	e.Bugs, err = e.search.Group(ctx)
	e.CutShort = ctx.Err() != nil
	return err
}

func (e *Explained) checkpoint() {
	if e.search.Checkpoint != nil {
		e.search.Checkpoint(e)
	}
}

// writeKnown returns the text for Explained.Known. The failures are worth reporting even if it cannot write them.
func (e *Explained) writeKnown() string {
	file := e.search.WriteKnown
	if file == "" {
		return ""
	}
	if e.CutShort {
		return NotGrouped(file)
	}
	added, err := e.triage.WriteKnown(file, e.search.Test, e.Bugs, int(e.search.Runs))
	if err != nil {
		return fmt.Sprint("the known failures were not written: ", err)
	}
	return known.AddedText(file, added)
}

// NotGrouped says why a list of known failures was left alone. An entry without the faults that its failure needs would
// excuse other bugs too.
func NotGrouped(file string) string {
	return file + " is unchanged, since the failures were not grouped in time; allow more time, or set the number of runs"
}

// saveSightings saves the failures that have turned up in variations of a run since the last call.
func (d *Driver) saveSightings(e *Explained) {
	for _, s := range d.Triage.Sightings()[len(e.sightings):] {
		name := fmt.Sprint("also-", len(e.sightings)+1)
		e.sightings = append(e.sightings, d.save(findingOf(s.Run, s.Symptom, name)))
	}
}

// String returns the report of a Go test.
func (e *Explained) String() string {
	var summaries []string
	for _, f := range e.Findings {
		if f.Text() != "" {
			summaries = append(summaries, f.Text())
		}
	}
	return e.frame(strings.Join(summaries, "\n"))
}

// frame puts the groups before the summaries, and the sightings and the failing seeds after them.
func (e *Explained) frame(summaries string) string {
	const newLine = "\n    "
	text := summaries
	if len(e.Bugs) > 1 {
		text = search.BugsText(e.Bugs, e.reproOf) + text
	}
	saved := e.triage.Sightings()[:len(e.sightings)]
	for line := range strings.Lines(triage.SightingsText(saved, func(i int) string { return e.sightings[i].Repro })) {
		text += newLine + strings.TrimSpace(line)
	}
	if rate := e.rate(); !strings.Contains(summaries, rate) {
		text += newLine + rate
	}
	if e.Known != "" {
		text += newLine + e.Known
	}
	return text
}

// rate returns the line about the failing seeds, or "" after a single run.
func (e *Explained) rate() string {
	if e.search.Runs <= 1 {
		return ""
	}
	text := search.FailedSeeds(e.triage.Failures(), e.search.Runs)
	if e.isBrief {
		text = fmt.Sprintf("%d of %d seeds failed", len(search.SeedsOf(e.triage.Failures())), e.search.Runs)
	}
	if len(e.Bugs) == 1 && e.Bugs[0].Needs != "" {
		text += "; needs " + string(e.Bugs[0].Needs)
	}
	return text
}

func (e *Explained) reproOf(b *search.Bug) string {
	for _, f := range e.Findings {
		if f.Bug == b && f.Repro != "" {
			return f.Repro
		}
	}
	return e.search.Repro(b)
}
