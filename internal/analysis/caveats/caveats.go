package caveats

import (
	"slices"
	"sort"
	"unicode/utf8"
)

// The room that the notes after the figures may take on a screen.
const (
	Lines = 3
	Width = 104 // without the label "note: "
)

const ellipsis = " ..."

// Sorted holds notes by where they appear. Damage and warnings come before the figures, and the others after them.
type Sorted struct {
	Explanations []Note // next to the checks that failed
	Damage       []Note
	Warnings     []Note // a dead service, and then a setup that decides the result
	Others       []Note
}

// Sort separates the notes of a run or a sweep.
func Sort(notes []Note) Sorted {
	var s Sorted
	for _, n := range notes {
		switch n.Class {
		case Explanation:
			s.Explanations = append(s.Explanations, n)
		case Damage:
			s.Damage = append(s.Damage, n)
		case Dead, Setup:
			s.Warnings = append(s.Warnings, n)
		default:
			s.Others = append(s.Others, n)
		}
	}
	sortByRank(s.Warnings)
	return s
}

func sortByRank(notes []Note) {
	sort.SliceStable(notes, func(i, j int) bool { return notes[i].Class.rank() < notes[j].Class.rank() })
}

// Opening returns the damage and the warnings, with their labels.
func (s Sorted) Opening() []string {
	return append(Labeled("damage", s.Damage), Labeled("warning", s.Warnings)...)
}

// Labeled returns the text of each note after a label.
func Labeled(label string, notes []Note) (texts []string) {
	for _, n := range notes {
		texts = append(texts, label+": "+n.Text)
	}
	return texts
}

// Suffix returns the words that follow the verdict of a run with these notes, in the terminal and in the report.
func (s Sorted) Suffix(passed bool) string {
	qualifies := func(n Note) bool { return n.Class != Advice && n.Class != Routine }
	switch {
	case len(s.Damage) > 0 && passed:
		return ", with damage"
	case len(s.Warnings) > 0:
		return ", with a warning"
	case len(s.Explanations) > 0 || slices.ContainsFunc(s.Others, qualifies):
		return ", with a note"
	}
	return ""
}

// Brief returns the notes that change how the results read, the most important first, as far as they fit in Lines
// lines. It cuts off the details of a note before it leaves out another note. The first note is returned even if it does
// not fit.
func Brief(notes []Note) []string {
	kept := slices.DeleteFunc(slices.Clone(notes), func(n Note) bool { return n.Class == Routine })
	sortByRank(kept)
	for n := min(len(kept), Lines); n > 0; n-- {
		brief := Texts(kept[:n])
		for i := n - 1; i >= 0 && height(brief...) > Lines; i-- {
			brief[i] = kept[i].shortened()
		}
		if height(brief...) <= Lines || n == 1 {
			return brief
		}
	}
	return nil
}

// height returns the number of lines that the texts take on a screen.
func height(texts ...string) int {
	lines := 0
	for _, text := range texts {
		lines += (utf8.RuneCountInString(text) + Width - 1) / Width
	}
	return lines
}

// shortened returns the head of a note if only that fits on one line, and otherwise the whole note.
func (n Note) shortened() string {
	if n.Head == "" || height(n.Text) == 1 || height(n.Head+ellipsis) > 1 {
		return n.Text
	}
	return n.Head + ellipsis
}
