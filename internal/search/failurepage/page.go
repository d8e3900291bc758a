// Package failurepage writes the page of a failure, for the commands and for Go tests.
//
// The page is the viewer of package trace, with the failure summary added. It opens on the summary's steps, and a step
// selects its event. The summary is plain HTML, which sim/trace/viewer/summary.js connects to the diagram.
package failurepage

import (
	"bytes"
	"errors"
	"slices"

	"lightcone/internal/search/timeline"
	"lightcone/sim/trace"
)

// Page describes a failed run.
type Page struct {
	Title   string // names the violated property
	Summary string // as it is printed

	Trace   *trace.Trace
	Options trace.Options // the steps, if there are any, replace its window and its marks

	// Run has written the lines of the summary that tell faults and steps. It is nil if the run has no handlers to show.
	Run *timeline.Run
}

// placeholder is where viewer.html has room for the summary. The viewer escapes all other text, so none can contain it.
const placeholder = "<!--summary-->"

// HTML returns the self-contained page.
func (p Page) HTML() ([]byte, error) {
	links := p.links()
	options := p.Options
	options.Title = p.Title
	var events []uint64
	if marks := marksOf(links); marks == nil {
		links = nil // the page then opens as a plain diagram does
	} else {
		events = p.Run.Events()
		options.Marks = marks
		options.From = 0
		options.To = 0
		options.View = trace.Omniscient
	}

	var viewer bytes.Buffer
	if err := trace.Write(&viewer, p.Trace, "html", options); err != nil {
		return nil, err
	}
	before, after, found := bytes.Cut(viewer.Bytes(), []byte(placeholder))
	if !found {
		return nil, errors.New("failurepage: viewer.html has no place for the summary, want " + placeholder)
	}
	return slices.Concat(before, section(p.Summary, links, events), after), nil
}

// links returns the lines of the summary whose events are in the trace.
func (p Page) links() []timeline.Link {
	if p.Run == nil {
		return nil
	}
	return slices.DeleteFunc(p.Run.Links(), func(l timeline.Link) bool {
		_, isRecorded := p.Trace.Index(l.Event)
		return !isRecorded
	})
}

// marksOf returns a mark for each step. The diagram numbers them in this order, as the summary does.
func marksOf(links []timeline.Link) (marks []trace.Mark) {
	for _, l := range links {
		if !l.IsFault {
			marks = append(marks, trace.Mark{Events: []uint64{l.Event}})
		}
	}
	return marks
}
