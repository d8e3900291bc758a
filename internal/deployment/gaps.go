package deployment

import (
	"fmt"
	"slices"
	"strconv"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/unmodeled"
	"lightcone/internal/input/document"
	"lightcone/internal/text/prose"
)

// This file applies the key not-modeled to the cases. The runs find the gaps that name a fault, and report them in their notes.

// findGapsOfCases gives each further case the gap that names it, if that applies to the point.
func (p *point) findGapsOfCases() error {
	var names []string
	for _, c := range p.further {
		if c.name != givenCase {
			names = append(names, c.name)
		}
	}
	var problems document.Problems
	for i, gap := range p.given.NotModeled {
		for k, name := range gap.Cases {
			if !slices.Contains(names, name) {
				path := fmt.Sprintf("$.not-modeled[%d].cases[%d]", i, k)
				written := p.given.Document().Follow(path)
				problems = append(problems, written.Problem(path, written.String(), document.OneOf(name, names)))
			}
		}
	}
	if problems != nil {
		return problems
	}

	p.gapOfCase = map[string]caveats.Note{}
	for _, gap := range p.setup().In(p.given.NotModeled) {
		for _, name := range gap.Cases {
			p.gapOfCase[name] = gap.Note()
		}
	}
	return nil
}

func (p *point) setup() unmodeled.Setup {
	return unmodeled.NewSetup(p.given.Declaration(), p.given.Params, p.instance, p.layout)
}

// gapOf returns the first gap that any of the runs has touched.
func gapOf(trials []*trial) (caveats.Note, bool) {
	for _, t := range trials {
		for _, note := range t.Notes {
			if note.Topic == caveats.NotModeled {
				return note, true
			}
		}
	}
	return caveats.Note{}, false
}

// failoverMargin returns the seconds by which the real outage of a run may be longer than the simulated one.
func (t *trial) failoverMargin() float64 {
	if t.Outage == 0 {
		return 0
	}
	return caveats.Margin(t.Notes)
}

// listedMargin is like failoverMargin, for the entries of not-modeled.
func (t *trial) listedMargin() float64 {
	if t.Outage == 0 {
		return 0
	}
	return unmodeled.ListedMargin(t.Notes)
}

// withoutFigures returns the row of a case that is not modeled. Its figures would describe another system.
func (row *Row) withoutFigures(gap caveats.Note) *Row {
	blank := &Row{Case: row.Case, Left: row.Left, Survives: NotModeled, Why: gap.Text, Digest: row.Digest, gap: gap}
	blank.damage.limits.NotModeled = true
	for _, site := range row.Sites {
		blank.Sites = append(blank.Sites, SiteRow{Site: site.Site})
	}
	return blank
}

// withoutFigures is like that of a Row.
func (row *FurtherRow) withoutFigures(gap caveats.Note) *FurtherRow {
	blank := &FurtherRow{Name: row.Name, About: row.About, Harm: Unmodeled, Why: gap.Text, gap: gap}
	blank.damage.limits.NotModeled = true
	return blank
}

// gapSentences returns the reason for each gap that a case touches, after the names of those cases. Of the further cases, it covers
// only those that are selected.
func (p *Point) gapSentences(selects func(*FurtherRow) bool) (sentences []string) {
	var gaps sharedTexts
	for _, l := range p.lines() {
		if l.Survives == NotModeled {
			gaps.add(strconv.Quote(l.name), []string{l.gap.Text})
		}
	}
	for _, row := range p.Further {
		if row.Harm == Unmodeled && selects(row) {
			gaps.add(strconv.Quote(row.Name), []string{row.gap.Text})
		}
	}
	const maxNamed = 3
	for i, text := range gaps.texts {
		subject := "The case " + gaps.labels[i][0] + " is "
		if len(gaps.labels[i]) > 1 {
			subject = "The cases " + prose.Few(gaps.labels[i], maxNamed) + " are "
		}
		sentences = append(sentences, subject+text+".")
	}
	return sentences
}

// marginSentences says by how much, and why, the real system's failovers may be longer.
func (p *Point) marginSentences() (sentences []string) {
	for _, row := range p.singleFaults() {
		for _, note := range p.notesOf(row.trials) {
			if text := note.Sentence().Text; unmodeled.IsListedMargin(note) && !slices.Contains(sentences, text) {
				sentences = append(sentences, text)
			}
		}
	}
	return sentences
}

// unmodeledLoss returns the first loss that is not modeled, or nil. It looks either at the losses of several servers, or at the others.
func unmodeledLoss(cases []*Row, ofSeveral bool) *Row {
	for _, row := range cases {
		if row.Kind == Lost && row.Survives == NotModeled && (row.Scope == Several) == ofSeveral {
			return row
		}
	}
	return nil
}
